using QuilActors.Protocols.Services.Alerts;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Joining;

namespace QuilActors.Protocols.Services.Hosts;

/// <summary>The invitations with which hosts join. A claim is one transaction, so a token admits no more hosts than it
/// says, whichever members it is presented to.</summary>
sealed class HostInvitations(TableTransaction tx)
{
    const string Prefix = HostRows.Invitations;

    public static Refusal Unknown => NotValid("is not one of this network");

    int Exclusions => tx.Account.Keys.Current.History.Exclusions;

    public IEnumerable<HostInvitationRow> All() => tx.All<HostInvitationRow>(Prefix).OrderBy(one => one.Terms.Created);

    public ListedInvitation Listed(HostInvitationRow row)
        => new(row, row.IsUsedUp ? "used" : row.Terms.EndAt(tx.Now, Exclusions)?.State ?? "open");

    public HostInvitationRow Invite(NewHostInvitation request)
    {
        if (tx.Get<HostInvitationRow>(Prefix + request.Hash) is { } repeated)
            return repeated;
        var pool = PoolNames.Parse(request.Pool) ?? throw new Refusal(Refusal.Invalid,
            $"'{PoolNames.Members}' stands for the servers; choose another name for the pool, such as web");
        if (request.Seconds is < 1 or > JoinService.SecondsMax)
            throw Input.Wrong("the lifetime of an invitation", $"1 to {JoinService.SecondsMax} seconds");
        if (request.Count is < 1 or > HostRows.HostsMax)
            throw Input.Wrong("the number of hosts", $"1 to {HostRows.HostsMax}");
        RequireRoomForHost();
        tx.RequireAdminSpace();
        MakeRoom();
        var expires = tx.Now + (1_000 * request.Seconds);
        return Store(new(new(request.Hash, tx.Now, expires, request.CreatedBy, Exclusions), pool, request.Count, []));
    }

    /// <summary>A host that has joined with the token may repeat its claim, even after the invitation has ended.
    /// </summary>
    public HostInvitationRow Check(HostClaim claim)
    {
        var invitation = tx.Get<HostInvitationRow>(Prefix + claim.Hash) ?? throw Unknown;
        if (HostRows.FindRemoved(tx, claim.Key) is { } removed)
            throw new Refusal(HostedCalls.Removed, $"{removed.Name} was removed; it can only join with a new key");
        var known = HostRows.Find(tx, claim.Key);
        if (known is not null && invitation.Hosts.Contains(known.Name))
            return invitation;
        if (invitation.Terms.EndAt(tx.Now, Exclusions) is var (_, cause))
            throw NotValid(cause);
        if (known is not null)
        {
            return known.Pool == invitation.Pool ? invitation : throw new Refusal(JoinCalls.Conflict,
                $"this machine is {known.Name} of the pool {known.Pool}; to change its pool, first run "
                    + $"`quil host rm {known.Name}`");
        }
        if (invitation.IsUsedUp)
            throw NotValid($"was already used by {(invitation.Hosts is [var one] ? one : "its number of hosts")}");
        RequireRoomForHost();
        return invitation;
    }

    public HostRow Admit(HostInvitationRow invitation, HostClaim claim)
    {
        tx.RequireAdminSpace();
        var host = HostRows.Add(tx, claim.Key, invitation.Pool);
        Store(invitation with { Hosts = [.. invitation.Hosts, host.Name] });
        NetworkEvents.Raise(tx, new(NetworkEvent.HostJoined, host.Name, $"{host.Name} has joined the pool {host.Pool}")
        { IsSilent = true });
        return host;
    }

    public HostInvitationRow Revoke(string id)
    {
        var invitation = All().FirstOrDefault(one => one.Terms.Id.Equals(id, StringComparison.OrdinalIgnoreCase))
            ?? throw new Refusal(JoinCalls.NotFound, $"there is no invitation '{id}'; see `quil host invite ls`");
        if (invitation.IsUsedUp)
        {
            throw new Refusal(JoinCalls.Conflict, "this invitation is used up; find its hosts in "
                + "`quil host invite ls`, and remove any that is not yours");
        }
        return Store(invitation with { Terms = invitation.Terms with { IsRevoked = true } });
    }

    public void RevokeAll() => RevokeOpen(All());

    /// <summary>The machine of a removed host may have kept its token.</summary>
    public void RevokeThoseOf(HostRow host) => RevokeOpen(All().Where(one => one.Hosts.Contains(host.Name)));

    static Refusal NotValid(string cause)
        => new(Refusal.Denied, $"the token {cause}; get a new one with `quil host invite`");

    void RevokeOpen(IEnumerable<HostInvitationRow> invitations)
    {
        foreach (var open in invitations.Where(static one => !one.IsUsedUp && !one.Terms.IsRevoked))
            Store(open with { Terms = open.Terms with { IsRevoked = true } });
    }

    void RequireRoomForHost()
    {
        if (HostRows.Count(tx) >= HostRows.HostsMax)
        {
            throw new Refusal(Refusal.OverLimit,
                $"a network has at most {HostRows.HostsMax} hosts; remove one with `quil host rm`");
        }
    }

    /// <summary>Ended invitations stay until the limit, so that a refusal can name its cause.</summary>
    void MakeRoom()
    {
        if (tx.Rows.CountUnder(Prefix) < JoinService.InvitationsMax)
            return;
        var ended = All().FirstOrDefault(one => one.IsUsedUp || one.Terms.EndAt(tx.Now, Exclusions) is not null)
            ?? throw new Refusal(Refusal.OverLimit,
                $"{JoinService.InvitationsMax} invitations are open; end one with `quil host invite revoke`");
        tx.Remove(Prefix + ended.Terms.Hash);
    }

    HostInvitationRow Store(HostInvitationRow invitation)
    {
        tx.Put(Prefix + invitation.Terms.Hash, invitation);
        return invitation;
    }
}
