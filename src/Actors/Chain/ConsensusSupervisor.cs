using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Ledger;
using QuilActors.Actors.Persistence;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>/user/consensus: the master clock and one coordinator per filter. It answers the queries of
/// <see cref="GetChainStatus"/>, <see cref="GetFrame"/>, <see cref="ListFrames"/>, <see cref="GetEarnings"/>,
/// <see cref="GetShardEntries"/>, <see cref="GetCoins"/>, <see cref="GetFinalProof"/>, <see cref="GetLight"/> and takes
/// <see cref="SubmitRequest"/> and <see cref="SubmitWork"/>. A broken invariant stops the chain at once, the fourth
/// failure within a minute does too: a wrong chain is worse than a stopped one. It then says so by
/// <see cref="ChainStopped"/> and stays stopped.</summary>
sealed class ConsensusSupervisor : ReceiveActor
{
    const int FailuresMax = 3;

    readonly ChainSettings _settings;
    readonly IActorRef _master;
    IActorRef? _filter, _restarting;

    /// <summary>The coordinator's <see cref="ChainQueryActor"/>.</summary>
    IActorRef? _queries;

    /// <summary>The pooled requests, kept while the chain restarts.</summary>
    IReadOnlyList<Request> _left = [];
    string _awaited = "reading the master clock's journal";
    string? _cause;
    string? _stopped;
    bool _isForked, _isOutdated;

    ConsensusSupervisor(ChainSettings settings)
    {
        _settings = settings;
        ChainCodecs.Register(Context.System);
        _master = Context.Watch(Context.ActorOf(NodeProps.Of(() => new MasterClock(settings)), "master-clock"));
        Receive<MasterAdvanced>(OnMaster);
        Receive<FirstPulseBegun>(_ => _awaited = "computing the first pulse of the master clock");
        Receive<MasterGap>(gap => _filter?.Tell(gap));
        Receive<ImportMasters>(_master.Forward);
        Receive<RestartChain>(restart =>
        {
            (_restarting, _filter, _queries, _left) = (_filter, null, null, restart.Requests);
            // A poison pill lets it answer the queries already in its mailbox.
            _restarting.Tell(PoisonPill.Instance);
        });
        Receive<QueriesServed>(served =>
        {
            if (Sender.Equals(_filter))
                _queries = Context.WatchWith(served.By, new QueriesEnded(served.By));
        });
        Receive<QueriesEnded>(ended => _queries = ended.Of.Equals(_queries) ? null : _queries);
        Receive<Terminated>(OnStopped);
        Receive<GetChainStatus>(query => Route(query, () => NotStarted()));
        Receive<GetFrame>(query => Query(query, () => new ChainFrameMissing(query.Number)));
        Receive<ListFrames>(query => Query(query, () => new ChainFrames([])));
        Receive<GetEarnings>(query => Query(query, () => new ChainEarnings(
            0, Bytes32.Zero, 0, 0, 0, 0, 0, [], [])));
        Receive<GetCoins>(query => Query(query, () => CoinList.None));
        Receive<GetCoinIndex>(query => Query(query, () => CoinIndex.Empty));
        Receive<GetSuccessions>(query => Route(query, () => SuccessionsRead.None));
        Receive<GetBranch>(query => Query(query, Array.Empty<FrameNode>));
        Receive<GetRound>(query => Query(query, () => ChainRound.None));
        Receive<GetLight>(query => Query(query, () => new LightRead(null)));
        Receive<GetFinalProof>(query => Query(query, () => new FinalProof(null)));
        Receive<GetMembers>(query => Route(query, () => MembershipStatus.None));
        Receive<SetDesiredMembership>(query => Route(query, () => MembershipStatus.None));
        Receive<VoteForLevel>(query => Route(query, () => MembershipStatus.None));
        Receive<GetLevelStanding>(query => Route(query, () => LevelStanding.Unknown));
        Receive<ExpelMember>(query => Route(query, () => MembershipStatus.None));
        Receive<AdmitMember>(query => Route(query, () => MembershipStatus.None));
        Receive<GetShardEntries>(query => Route(query, () => new ShardEntryList(0, [])));
        Receive<SubmitRequest>(submit => Route(submit, () => new RequestRefused(
            submit.Request.RequestHash(), "the chain is starting")));
        Receive<SubmitWork>(submit => _filter?.Forward(submit));
    }

    public static Props Props(ChainSettings settings) => NodeProps.Of(() => new ConsensusSupervisor(settings));

    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(
        FailuresMax, TimeSpan.FromMinutes(1),
        cause =>
        {
            _cause = cause.Message;
            _isForked |= cause is ForkedException;
            _isOutdated |= cause is UnsupportedLevelException;
            return cause is InvariantBrokenException or ForkedException or UnsupportedLevelException
                ? Directive.Stop : Directive.Restart;
        });

    void OnStopped(Terminated ended)
    {
        if (ended.ActorRef.Equals(_restarting))
        {
            _restarting = null;
            _master.Tell(GetPulseWindow.Instance);
            return;
        }
        _stopped ??= _cause ?? $"the journal of {ended.ActorRef.Path.Name} cannot be read or written";
        (_filter, _queries) = (null, null);
        Context.Stop(_master);
        foreach (var child in Context.GetChildren().Where(child => !child.Equals(ended.ActorRef)))
            Context.Stop(child);
        Context.System.EventStream.Publish(new ChainStopped(_stopped, _isForked) { IsOutdated = _isOutdated });
    }

    void OnMaster(MasterAdvanced advanced)
    {
        if (_stopped is not null || _restarting is not null)
            return;
        if (_filter is null)
        {
            _filter = Context.Watch(Context.ActorOf(
                NodeProps.Of(() => new RoundCoordinator(_settings, _master)),
                $"filter-{_settings.Genesis.ShortFilter}"));
            _filter.Tell(new RequeueRequests(_left));
            (_left, _awaited) = ([], "restarting the chain");
        }
        _filter.Tell(advanced);
    }

    void Route(object query, Func<object> early) => Forward(_filter, query, early);

    void Query(object query, Func<object> early) => Forward(_queries, query, early);

    void Forward(IActorRef? to, object query, Func<object> early)
    {
        if (to is null)
            Sender.Tell(early());
        else
            to.Forward(query);
    }

    ChainStatus NotStarted()
    {
        var (genesis, profile) = (_settings.Genesis, _settings.Genesis.Profile);
        return new ChainStatus(
            _stopped is null ? ChainPhase.Recovering : ChainPhase.Degraded,
            _stopped is null ? _awaited : $"stopped: {_stopped}",
            profile.Name, genesis.Filter, Bytes32.Zero, null, Bytes32.Zero, 0, 0,
            new ChainVdf(profile.VdfProfile, profile.DataDifficulty, 0, 0, 0, profile.Secure), false, 0, 0, [], 0);
    }

    sealed record QueriesEnded(IActorRef Of);
}

/// <summary>A safety violation: the members finalized two conflicting branches.</summary>
sealed class ForkedException(string message) : ChainStoppedException(message);

/// <summary>Resolves the VDF profile of a consensus profile.</summary>
static class VdfLink
{
    /// <exception cref="ChainStoppedException">The profile is not known.</exception>
    public static VdfProfile Profile(ConsensusProfile profile)
        => VdfProfile.TryFind(profile.VdfProfile, out var vdf) && vdf.ProofBytes == profile.VdfOutputBytes ? vdf
            : throw new ChainStoppedException($"the VDF profile '{profile.VdfProfile}' is not known");

    public static VerifyVdf CheckOf(SeedStep step, ConsensusProfile profile)
        => new(step.Input.ToArray(), profile.Seeds.StepDifficulty, step.Output, Profile(profile));

    /// <param name="request">A well-formed ticket.</param>
    public static VerifyVdf CheckOf(Request request, ConsensusProfile profile)
    {
        var ticket = request.BodyAs<Ticket>()!;
        return new(Ticket.PuzzleOf(ticket.Checkpoint, request.PublicKey, ticket.Counter).ToArray(),
            profile.Tickets.Squarings, ticket.Output, Profile(profile));
    }
}
