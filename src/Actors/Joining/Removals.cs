using System.Collections.Concurrent;
using System.Text;
using Akka.Actor;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Services;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Joining;

/// <summary>On the event stream: this node follows a new recovery, which the others need too.</summary>
sealed record RecoveryAdopted;

/// <summary>Carries out the steps of a <see cref="RemovalPlan"/>, and exchanges its recovery with the other members. A
/// failure is a <see cref="Refusal"/>.</summary>
sealed class Removals(ActorSystem system, NodePorts ports, NodeActors actors)
{
    /// <summary>The newest recovery that each member has sent.</summary>
    readonly ConcurrentDictionary<Bytes32, string> _offers = new();

    Bytes32 Own => ports.Identity.PublicKey;

    public async Task<RemovalView> StepAsync(IReadOnlyList<string> servers, bool force)
    {
        var survey = await MemberSurvey.TakeAsync(ports, actors);
        survey.RequireAuthority();
        var plan = PlanOf(survey) with
        {
            Lost = [.. servers.Select(name => KeyOf(name, survey))],
            MayLackData = !force && survey.Standing.ActiveKeys is [_, _] pair && !await HasAllWritesAsync(pair),
        };
        return new RemovalView(plan.Survivors.Length, plan.Next() switch
        {
            RemovalStep.Revoke => await RevokeAsync(plan.Lost.Except(plan.Revoked).First()),
            RemovalStep.Recover => await ProposeAsync(plan),
            RemovalStep.AwaitRecovery => $"waiting for the eviction at frame {plan.Recovery!.From}",
            RemovalStep.AwaitFinality => "waiting until the removal is final",
            RemovalStep.Done => null,
            var obstacle => throw Explain(obstacle, plan, survey),
        });
    }

    /// <summary>Follows the recovery that another member has sent.</summary>
    public async Task AcceptAsync(Bytes32 sender, ReadOnlyMemory<byte> json)
    {
        var survey = await MemberSurvey.TakeAsync(ports, actors);
        var plan = PlanOf(survey);
        if (!plan.Survivors.Contains(sender) || survey.Standing.IsMarketOpen)
            throw new Refusal(Refusal.Denied, "only an active member of a private network may send a recovery");
        var offered = Recovery.Parse(Encoding.UTF8.GetString(json.Span), ports.Genesis);
        var text = _offers[sender] = offered.ToJson();
        if ((plan.IsRecovering && plan.Recovery!.MemberKeys.SequenceEqual(offered.MemberKeys))
            || ports.Genesis.Recoveries.Any(known => known.ToJson() == text))
            return;
        var missed = offered.History.TakeWhile(one => one.From > (plan.Recovery?.From ?? 0));
        var isPast = missed.All(plan.Reflects);
        var isMissed = (isPast || !survey.Standing.IsRecent)
            && plan.IsConfirmedBy(Own, _offers.Where(one => one.Value == text).Select(static one => one.Key));
        if (survey.Standing.State == MemberState.Active && !isMissed && !plan.Allows(offered))
            throw new Refusal(Refusal.Denied, "the recovery does not evict exactly the revoked members");
        Adopt(offered, isMissed && isPast ? 0 : plan.Head);
    }

    /// <summary>Sends this node's recovery to a member that has connected, and may have been away at the time.
    /// </summary>
    /// <returns>Whether nothing remains to be sent.</returns>
    public async Task<bool> OfferAsync(Bytes32 peer)
    {
        var survey = await MemberSurvey.TakeAsync(ports, actors);
        return survey.Standing.IsMarketOpen || !survey.Reachable.Contains(peer)
            || !survey.Standing.CurrentKeys.Contains(peer) || survey.Standing.KeyHistory.Excludes(peer)
            || await SendAsync(peer, ports.Genesis.Recovery!) is { IsRefusal: false };
    }

    /// <summary>Sends a recovery to all other members, including those that are joining.</summary>
    /// <returns>Whether its frame has passed, so that nobody can adopt it any more.</returns>
    public async Task<bool> SpreadAsync(Recovery recovery)
    {
        var survey = await MemberSurvey.TakeAsync(ports, actors);
        if (survey.Standing.Head >= recovery.From)
            return true;
        var servers = survey.Reachable.Except([Own])
            .Where(key => survey.Standing.CurrentKeys.Contains(key) || survey.Standing.KeyHistory.Admits(key));
        await Task.WhenAll(servers.Select(server => SendAsync(server, recovery)));
        return false;
    }

    static Refusal Explain(RemovalStep obstacle, RemovalPlan plan, MemberSurvey survey) => obstacle switch
    {
        RemovalStep.Running => MemberSurvey.Conflict($"{survey.NamesOf(plan.Running)} is running",
            "if it has just failed, repeat this in a minute; to retire it, first run `quil shard leave` on it, and "
                + "stop it"),
        RemovalStep.NoMajority => MemberSurvey.Conflict(
            $"only {plan.Survivors.Length} of {survey.Standing.ActiveKeys.Count} members would remain, which is no "
                + "majority", "bring one back, or see docs/operations/recovery.md"),
        RemovalStep.MayLackData => MemberSurvey.Conflict(
            "this server cannot tell that it has caught up with the other one, so it may lack acknowledged writes",
            "bring the other back, or add --force to continue with the data that is here"),
        _ => MemberSurvey.Conflict(
            $"{survey.NamesOf(plan.Survivors.Except(plan.Reachable))} is not reachable, and would miss the eviction",
            "start it, or name it too if it is lost"),
    };

    static Bytes32 KeyOf(string name, MemberSurvey survey)
    {
        if (survey.Names.TryGetValue(name, out var named))
            return named;
        if (CoinAddress.ChainFault(name, ChainId.Of(survey.Standing.Filter)) is { } fault)
            throw new Refusal(JoinCalls.NotFound, fault);
        var isId = CoinAddress.TryParse(name, out var id, out _);
        var matches = survey.Standing.Members.Select(static one => one.Member)
            .Where(one => isId ? one.Address == id || one.PublicKey == id : one.Address.ToShortString() == name);
        return matches.ToList() is [var member] ? member.PublicKey : throw new Refusal(JoinCalls.NotFound,
            $"'{name}' does not name one server; use a name, address or key from `quil shard members -o wide`");
    }

    RemovalPlan PlanOf(MemberSurvey survey) => new(
        [.. survey.Standing.Members.Select(static one => (one.Member.PublicKey, one.Member.State, one.Since))],
        survey.Standing.Head, survey.Standing.Final, ports.Genesis.Recovery)
    { Revoked = ports.Keys.Current.History.Revoked, Reachable = survey.Reachable };

    /// <summary>Every quorum of two includes this node. It has the earlier writes too if its shards have been read,
    /// and its table's voters chosen, with this node and without a third.</summary>
    async Task<bool> HasAllWritesAsync(IReadOnlyList<Bytes32> pair)
    {
        var shards = await actors.Shards.Ask<BaselineRead>(new GetBaseline(), Deadlines.Replica);
        var table = await actors.Files.Ask<TableHealth>(new GetTableHealth(), Deadlines.Replica);
        return !RollbackStatus.Of(system).Verdict.IsLearner(StateParts.Shards | StateParts.Table)
            && NeedsThisNode(shards.Members)
            && (table is { Voters: null, LacksLeader: false } || NeedsThisNode(table.Voters ?? []));

        bool NeedsThisNode(IReadOnlyList<Bytes32> members) => members.Contains(Own) && members.All(pair.Contains);
    }

    void Adopt(Recovery recovery, ulong head)
    {
        ports.SharedFiles!.Adopt(recovery, head);
        system.EventStream.Publish(new RecoveryAdopted());
    }

    async Task<string> RevokeAsync(Bytes32 key)
    {
        var (result, message) = await actors.Keys.Ask<KeyOutcome>(
            new RevokeNode(key), ChangeKeys.WaitMax + Deadlines.Replica);
        if (result != KeyResult.Done)
            throw new Refusal(result == KeyResult.Refused ? JoinCalls.Conflict : Refusal.Unavailable, message);
        actors.Storage.Tell(new AnnounceKeys(), ActorRefs.NoSender);
        return "revoking the key";
    }

    async Task<string> ProposeAsync(RemovalPlan plan)
    {
        var (recovery, chooser) = (plan.Propose(ports.Genesis.Filter), plan.Survivors[0]);
        if (chooser == Own)
            Adopt(recovery, plan.Head);
        else if (await SendAsync(chooser, recovery) is { IsRefusal: true } refused)
            throw new Refusal(Refusal.Unavailable, refused.Message);
        return "scheduling the eviction";
    }

    Task<Answer?> SendAsync(Bytes32 member, Recovery recovery)
        => PeerProtocols.Evict.AskAsync(actors.Net, PeerId.FromEd25519(member.ToArray()), recovery, Deadlines.Replica);
}
