using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Hosts;

/// <summary>The table service for <see cref="PoolCalls"/>.</summary>
sealed class PoolService(TableTransaction tx, Input input)
{
    readonly HostInvitations _invitations = new(tx);

    public JsonObject Run(string action) => PoolJson.Default.ToOutput(action switch
    {
        nameof(PoolCalls.Invite) => Of(_invitations.Invite(Read<NewHostInvitation>())),
        nameof(PoolCalls.Check) => Check(Read<HostClaim>()),
        nameof(PoolCalls.Claim) => Claim(Read<HostClaim>()),
        nameof(PoolCalls.Revoke) => Of(_invitations.Revoke(Read<PoolRequest>().Id!)),
        nameof(PoolCalls.ListInvitations) => Of([.. _invitations.All()]),
        nameof(PoolCalls.List) => List(),
        nameof(PoolCalls.ListLevels) => ListLevels(),
        nameof(PoolCalls.Remove) => Remove(Read<PoolRequest>().Keys[0]),
        nameof(PoolCalls.Heard) => Hear(Read<PoolRequest>().Keys),
        _ => throw Refusal.UnknownAction(action),
    });

    /// <summary>Removes all hosts, and ends their invitations.</summary>
    /// <returns>The number of hosts.</returns>
    public static int RemoveAll(TableTransaction tx)
    {
        new HostInvitations(tx).RevokeAll();
        var hosts = HostRows.All(tx).ToList();
        // No app moves to a host that is about to be removed.
        hosts.ForEach(host => HostRows.Remove(tx, host));
        hosts.ForEach(host => HostPresence.OnRemoved(tx, host.Key));
        return hosts.Count;
    }

    T Read<T>() => PoolJson.Default.Decode<T>(input);

    HostListing Of(params HostInvitationRow[] rows) => new() { Invitations = [.. rows.Select(_invitations.Listed)] };

    ListedHost Listed(HostRow host) => new(host, MemberLeases.CountApps(tx, host.Key),
        DrainRules.IsDrained(tx, host.Key), IsLost: !HostPresence.IsPresent(tx, host));

    HostListing Hear(IReadOnlyList<Bytes32> hosts)
    {
        HostPresence.Hear(tx, hosts);
        return new();
    }

    HostListing List() => new()
    {
        Hosts = [.. HostRows.All(tx).Select(Listed)],
        Removed = [.. HostRows.AllRemoved(tx).Select(one => one.Key)],
    };

    HostListing ListLevels() => new()
    {
        Hosts = [.. HostRows.All(tx).Select(one => Listed(one) with { Level = HostSupport.Find(tx, one.Key)?.Level })],
    };

    HostListing Check(HostClaim claim)
    {
        var listing = Of(_invitations.Check(claim));
        return HostRows.Find(tx, claim.Key) is { } known ? listing with { Hosts = [Listed(known)] } : listing;
    }

    HostListing Claim(HostClaim claim)
    {
        var invitation = _invitations.Check(claim);
        var host = HostRows.Find(tx, claim.Key) ?? _invitations.Admit(invitation, claim);
        return Of(invitation) with { Hosts = [Listed(host)] };
    }

    HostListing Remove(Bytes32 key)
    {
        if (HostRows.Find(tx, key) is { } current)
        {
            _invitations.RevokeThoseOf(current);
            HostRows.Remove(tx, current);
            HostPresence.OnRemoved(tx, key);
            NetworkEvents.Raise(
                tx, new(NetworkEvent.HostRemoved, current.Name, $"{current.Name} was removed") { IsSilent = true });
        }
        var host = HostRows.FindRemoved(tx, key)
            ?? throw new Refusal(JoinCalls.NotFound, "there is no such host; see `quil host ls`");
        return new()
        {
            Hosts = [Listed(host)],
            Apps = [.. tx.All<AppRow>(AppRows.Prefix).Where(IsExposed).Select(one => one.Name)],
        };

        bool IsExposed(AppRow app) => app.Pool == host.Pool || HostRoles.PoolsGiven(tx, app.Serial).Contains(host.Pool);
    }
}
