using QuilActors.Actors.Admin;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Joining;

/// <summary>A member's side of inviting and admitting servers. It keeps no state, so any member can continue what
/// another began. A failure is a <see cref="Refusal"/>.</summary>
sealed class Invitations(NodePorts ports, NodeActors actors)
{
    readonly TableClient _table = new(actors.Files);
    readonly Account _account = new(ports.Genesis.FirstFilter, ports.ClusterKey);

    KeyHistory History => ports.Keys.Current.History;

    public async Task<InvitationView> InviteAsync(long seconds, string createdBy)
    {
        // A home that has nothing to share fails here, and not on the new server.
        ports.SharedFiles!.Export();
        var survey = await MemberSurvey.TakeAsync(ports, actors);
        survey.RequireAuthority();
        var contacts = RequireVoters(survey).Select(key => new JoinToken.Contact(key, AddressesOf(key, survey)));
        var token = JoinToken.Issue(_account, ports.Genesis.FirstSelector(), contacts, ports.RandomBytes.Invoke);
        ServerRow[] members = [.. survey.Names.Where(one => survey.Standing.CurrentKeys.Contains(one.Value))
            .Select(one => new ServerRow(one.Key, $"{one.Value}", ServerRow.TextsOf(AddressesOf(one.Value, survey))))];
        var call = JoinCalls.Invite(new(token.Hash, seconds, createdBy, History.Exclusions, members));
        return (await ViewAsync(call))[0] with { Token = token.ToText() };
    }

    /// <summary>A token that is valid once the table has its hash.</summary>
    public async Task<JoinToken> IssueForHostsAsync()
    {
        var survey = await MemberSurvey.TakeAsync(ports, actors);
        var contacts = survey.Reachable.Intersect(survey.Standing.ActiveKeys).Where(key => !History.Excludes(key))
            .Select(key => new JoinToken.Contact(key, AddressesOf(key, survey)));
        return JoinToken.Issue(
            _account, ports.Genesis.FirstSelector(), contacts, ports.RandomBytes.Invoke, Invitee.Host);
    }

    public Task<InvitationView[]> ListAsync() => ViewAsync(JoinCalls.List());

    public async Task<InvitationView> RevokeAsync(string id) => (await ViewAsync(JoinCalls.Revoke(id)))[0];

    public bool WasIssued(JoinRequest request) => JoinToken.WasIssued(_account, request.Token);

    /// <summary>Binds the token to the key, admits the key, and only then reveals the secrets.</summary>
    public async Task<JoinGrant> AnswerAsync(Bytes32 key, JoinRequest request)
    {
        if (History.Revoked.Contains(key))
        {
            throw new Refusal(Refusal.Denied, "this server was removed from the network; stop its node, move the "
                + "contents of its home away, and repeat this command");
        }
        var claim = new InvitationClaim(
            JoinToken.HashOf(request.Token), History.Exclusions, $"{key}", ServerRow.TextsOf(request.Addresses));
        if (!request.IsClaim)
        {
            return new JoinGrant((await AskAsync(JoinCalls.Check(claim))).Now, [], [])
            { Genesis = GenesisFile.ToJson(ports.Genesis) };
        }
        // Read before the admission, which fails if a rotation has replaced them.
        var files = ports.SharedFiles!.Export();
        var rows = await AskAsync(JoinCalls.Claim(claim));
        ports.SharedFiles.AddNames(rows.Servers);
        await AdmitAsync(new AdmitNode(key) { ExclusionsMax = rows.Invitations[0].Exclusions });
        return new JoinGrant(rows.Now, rows.Servers, files);
    }

    /// <summary>Learns the names of the servers that other members have admitted.</summary>
    public async Task CopyNamesAsync() => ports.SharedFiles!.AddNames((await AskAsync(JoinCalls.List())).Servers);

    /// <summary>A join needs finality.</summary>
    List<Bytes32> RequireVoters(MemberSurvey survey)
    {
        var active = survey.Standing.ActiveKeys;
        var present = survey.Reachable.Intersect(active).Where(key => !History.Excludes(key)).ToList();
        var absent = survey.NamesOf(active.Except(present));
        return present.Count >= Voter.QuorumSize(active.Count) ? present : throw MemberSurvey.Conflict(
            $"no server can join without the vote of {absent}",
            $"bring it back, or if it is lost for good, run `quil server remove {absent}` first");
    }

    Multiaddr[] AddressesOf(Bytes32 member, MemberSurvey survey)
        => MemberSurvey.AddressesOf(member, survey.Peers, ports);

    async Task AdmitAsync(AdmitNode admission)
    {
        var outcome = await actors.Keys.Ask<KeyOutcome>(admission, ChangeKeys.WaitMax + Deadlines.Replica);
        if (outcome.Result == KeyResult.Done)
            return;
        // If the invitation has ended meanwhile, the next attempt says so.
        throw new Refusal(Refusal.Unavailable, outcome.Message);
    }

    async Task<JoinRows> AskAsync(Call call) => JoinCalls.Read(await _table.AskAsync(call));

    async Task<InvitationView[]> ViewAsync(Call call)
    {
        var rows = await AskAsync(call);
        return [.. rows.Invitations.Select(one => new InvitationView(
            one.Id, one.Key is not null ? "used" : one.EndAt(rows.Now, History.Exclusions)?.State ?? "open",
            Instant.FromUnixMilliseconds(one.Created), Instant.FromUnixMilliseconds(one.Expires), one.CreatedBy,
            one.Server))];
    }
}
