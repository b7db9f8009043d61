using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Joining;

/// <summary>The table service that holds invitations and the servers' names. A claim is one transaction, so a token
/// binds to one key, whichever members it is presented to.</summary>
sealed class JoinService(TableTransaction tx, Input input)
{
    public const string Prefix = "join/";
    public const int ServersMax = 7, InvitationsMax = 100;
    public const long SecondsMax = 7 * TimeSpan.SecondsPerDay;

    const string Invitations = Prefix + "invitation/", Servers = Prefix + "server/";

    public static Refusal Unknown => NotValid("is not one of this network");

    public static Refusal NotValid(string cause)
        => new(Refusal.Denied, $"the token {cause}; get a new one with `quil server invite`");

    public static ServerRow[] ServersIn(TableTransaction rows) => [.. rows.All<ServerRow>(Servers)];

    public JsonObject Run(string action)
    {
        InvitationRow[] concerned = action switch
        {
            nameof(JoinCalls.Invite) => [Invite(JoinJson.Default.Decode<NewInvitation>(input))],
            nameof(JoinCalls.Check) => [Bind(JoinJson.Default.Decode<InvitationClaim>(input))],
            nameof(JoinCalls.Claim) => [Claim(JoinJson.Default.Decode<InvitationClaim>(input))],
            nameof(JoinCalls.List) => [.. All()],
            nameof(JoinCalls.Revoke) => [Revoke(input.Required("Id"))],
            _ => throw Refusal.UnknownAction(action),
        };
        return JoinJson.Default.ToOutput(new JoinRows(concerned, Current(), tx.Now));
    }

    IEnumerable<InvitationRow> All() => tx.All<InvitationRow>(Invitations).OrderBy(static one => one.Created);

    List<ServerRow> Current() => [.. tx.All<ServerRow>(Servers)
        .Where(one => !tx.Account.Keys.Current.History.Revoked.Contains(one.PublicKey()))];

    InvitationRow Invite(NewInvitation request)
    {
        if (tx.Get<InvitationRow>(Invitations + request.Hash) is { } repeated)
            return repeated;
        if (request.Seconds is < 1 or > SecondsMax)
            throw Input.Wrong("the lifetime of an invitation", $"1 to {SecondsMax} seconds");
        tx.RequireAdminSpace();
        MakeRoom(request.Exclusions);
        foreach (var member in request.Members)
            Register(member);
        return Store(
            new(request.Hash, tx.Now, tx.Now + (1_000 * request.Seconds), request.CreatedBy, request.Exclusions));
    }

    /// <summary>Ended invitations stay until the limit, so that a refusal can name its cause.</summary>
    void MakeRoom(int exclusions)
    {
        if (tx.Rows.CountUnder(Invitations) < InvitationsMax)
            return;
        var ended = All().FirstOrDefault(one => one.EndAt(tx.Now, exclusions) is not null) ?? throw new Refusal(
            Refusal.OverLimit, $"{InvitationsMax} invitations are open; end one with `quil server invite revoke`");
        tx.Remove(Invitations + ended.Hash);
    }

    void Register(ServerRow member)
    {
        var known = Current().Find(one => one.Name == member.Name);
        if (known is null || (known.Key == member.Key && member.Addresses.Count > 0))
            tx.Put(Servers + member.Name, member);
    }

    InvitationRow Claim(InvitationClaim claim)
    {
        var bound = Bind(claim);
        Register(new ServerRow(bound.Server!, claim.Key, claim.Addresses));
        return Store(bound);
    }

    InvitationRow Bind(InvitationClaim claim)
    {
        var invitation = tx.Get<InvitationRow>(Invitations + claim.Hash) ?? throw Unknown;
        if (invitation.Key is { } first && first != claim.Key)
            throw NotValid($"was already used by {invitation.Server}");
        if (invitation.EndAt(tx.Now, claim.Exclusions) is var (_, cause))
            throw NotValid(cause);
        return invitation with { Key = claim.Key, Server = NameFor(claim.Key) };
    }

    string NameFor(string key)
    {
        var servers = Current();
        var free = Enumerable.Range(1, ServersMax).Select(static number => $"n{number}")
            .Except(servers.Select(static one => one.Name));
        return servers.Find(one => one.Key == key)?.Name ?? free.FirstOrDefault() ?? throw new Refusal(
            Refusal.OverLimit, $"a network has at most {ServersMax} servers; free a name with `quil server remove`");
    }

    InvitationRow Revoke(string id)
    {
        var invitation = All().FirstOrDefault(one => one.Id.Equals(id, StringComparison.OrdinalIgnoreCase))
            ?? throw new Refusal(JoinCalls.NotFound, $"there is no invitation '{id}'; see `quil server invite ls`");
        return invitation.Key is null ? Store(invitation with { IsRevoked = true }) : throw new Refusal(
            JoinCalls.Conflict, $"{invitation.Server} has already used this invitation; if that server is not yours, "
                + $"run `quil shard revoke {invitation.Key}` and follow docs/operations/theft.md");
    }

    InvitationRow Store(InvitationRow invitation)
    {
        tx.Put(Invitations + invitation.Hash, invitation);
        return invitation;
    }
}
