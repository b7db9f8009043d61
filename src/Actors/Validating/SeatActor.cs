using Akka.Actor;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Market;
using QuilActors.Actors.Net;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Validating;

/// <summary>/user/seats of a ledger node: connects to the other seats, confirms the seats that this validator wins, and
/// reports to its holder.</summary>
sealed class SeatActor : ReceiveActor, IWithTimers
{
    const int SlotsPerRound = 2;

    static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(20);

    readonly ActorSystem _system = Context.System;
    readonly ChainSettings _chain;
    readonly OfferAddresses _rule;
    readonly LedgerExchange _exchange;
    readonly IActorRef _consensus, _market, _clock, _reachability;
    string? _failure;

    SeatActor(
        ChainSettings chain, OfferAddresses rule, AddressProbe probe, LedgerExchange exchange, IActorRef consensus,
        IActorRef market)
    {
        (_chain, _rule, _exchange, _consensus, _market) = (chain, rule, exchange, consensus, market);
        _clock = Context.ActorOf(
            NodeProps.Of(() => new SeatClockActor(chain.Net, chain.Genesis.Profile.TimestampAheadMax)), "clock");
        _reachability = Context.ActorOf(
            NodeProps.Of(() => new ReachabilityActor(chain.Net, rule, probe)), "reachability");
        Receive<RoundDue>(_ => Background.Pipe(ObserveAsync, Self));
        Receive<Observed>(OnObserved);
        Receive<Status.Failure>(_ => EndRound(exchange.Report with { Problem = "its chain does not answer" }));
        Receive<ChainStopped>(stopped => _failure = $"the chain stopped: {stopped.Reason}"
            + (stopped.IsOutdated ? $"; {UnsupportedLevelException.Remedy}" : ""));
        // The next round repeats a confirmation until it has taken effect.
        Receive<RequestAccepted>(_ => { });
        Receive<RequestRefused>(_ => { });
        Receive<LevelStanding>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    StateVerdict Verdict => RollbackStatus.Of(_system).Verdict;

    public static Props Props(
        ChainSettings chain, OfferAddresses rule, AddressProbe probe, LedgerExchange exchange, IActorRef consensus,
        IActorRef market)
        => NodeProps.Of(() => new SeatActor(chain, rule, probe, exchange, consensus, market));

    protected override void PreStart()
    {
        _system.EventStream.Subscribe(Self, typeof(ChainStopped));
        Self.Tell(new RoundDue());
    }

    protected override void PostStop() => _system.EventStream.Unsubscribe(Self);

    async Task<Observed> ObserveAsync()
    {
        var guide = _exchange.Guide;
        var status = await _consensus.Ask<ChainStatus>(GetChainStatus.Instance, AskTimeout);
        var standing = await _consensus.Ask<MembershipStatus>(GetMembers.Instance, AskTimeout);
        var peers = await _chain.Net.Ask<PeerList>(new GetPeers(), AskTimeout);
        return new Observed(guide, status, standing, peers,
            await _clock.Ask<SeatClocks>(new CompareClocks(standing.Validators.Committee, peers), AskTimeout),
            (await _market.Ask<FinalMarketRead>(new GetFinalMarket(), AskTimeout)).Final,
            guide.Trusted is { At: var at }
                && await _consensus.Ask<object>(new GetFrame(at.Number), AskTimeout) is ChainFrame own
                && own.Selector != at.Selector,
            await _reachability.Ask<Reachability>(new CheckReachability(standing.Validators, peers), AskTimeout));
    }

    void OnObserved(Observed seen)
    {
        var (guide, status, standing, peers, clocks, final, isDiverged, reachability) = seen;
        var isBehind = standing.Head < guide.Trusted?.At.Number;
        SeatDialer.Connect(
            _chain.Net, NodeRandomness.Of(_system).Random, standing, peers, _rule, guide.Nodes, isBehind);
        var isCurrent = !isBehind && !isDiverged && status.Phase is ChainPhase.Following or ChainPhase.Leading;
        if (isCurrent && Verdict.IsTrusted(StateParts.Finality))
            Confirm(standing.Validators, standing.Head);
        // Levels rise one at a time, each after its own notice.
        if (isCurrent)
            _consensus.Tell(new GetLevelStanding(Math.Min(guide.Level, standing.Level + 1)));

        var view = new LedgerView($"{(isBehind && status.Reason is "" ? ChainPhase.Syncing : status.Phase)}",
            status.Reason, standing.Head, status.Finality?.Final.Number ?? 0, peers.Items.Count);
        EndRound(new LedgerReport(view)
        {
            Final = isCurrent ? final : null,
            Validators = standing.Validators,
            Problem = clocks.Problem ?? ProblemOf(seen, isCurrent),
            AddressProblem = reachability.Problem,
        });
    }

    void Confirm(ValidatorState state, ulong head)
    {
        // Repetitions within a checkpoint are the same request.
        var checkpoint = head - (head % (ulong)_chain.Genesis.Profile.CheckpointFrames);
        foreach (var due in state.SignerAt(_chain.Identity.Address) is { } own ? state.ConfirmationsDue(own.Owner) : [])
            _market.Tell(new SubmitOwn(due, checkpoint));
    }

    string? ProblemOf(Observed seen, bool isCurrent)
    {
        if (seen.IsDiverged)
        {
            return $"its chain differs from the market's at frame {seen.Guide.Trusted!.At.Number}; if that lasts, "
                + "check market.json and its recovery, and run `quil validator rekey` to fetch the chain again";
        }
        if (seen.Status.Head?.Timestamp - Clock.Now(_system) is { TotalMinutes: > 1 } ahead)
        {
            return $"its newest frame is {(long)ahead.TotalSeconds} s ahead of its clock; set that, as with "
                + "`timedatectl set-ntp true`; if it was ahead before, the chain waits for that time";
        }
        if (seen.Status.Phase == ChainPhase.Degraded)
            return seen.Status.Reason;
        if (seen.Final?.Level is { Level: >= ChainLevel.Highest, RisesAt: > 0 and var frame })
            return $"the seats have voted for a higher level from frame {frame}; {UnsupportedLevelException.Remedy}";
        var state = seen.Standing.Validators;
        if (!isCurrent)
            return seen.Guide.Trusted?.Keys.Contains(_chain.Identity.PublicKey) == true ? "it is catching up" : null;
        if (seen.Status.Finality is { IsLate: true })
        {
            return "finality is late, because a third of the seats do not vote or cannot be reached; if their keys "
                + "are lost, see `quil validator recover`";
        }
        return state.Committee.Keys.Zip(state.Rotation.Missed)
            .Any(seat => seat.First == _chain.Identity.PublicKey && seat.Second > 1)
            ? "the chain lacks its recent votes; check this machine's clock and network" : null;
    }

    void EndRound(LedgerReport report)
    {
        _exchange.Report = report with
        {
            Failure = _failure,
            LostHistory = Verdict.IsLearner(StateParts.Finality) ? Verdict.Reason : null,
        };
        Timers.StartSingleTimer(nameof(RoundDue), new RoundDue(),
            SlotsPerRound * TimeSpan.FromMilliseconds(_chain.Genesis.Profile.SlotMilliseconds));
    }

    sealed record RoundDue;

    /// <param name="IsDiverged">Its branch has another frame in the place of the trusted checkpoint.</param>
    sealed record Observed(
        LedgerGuide Guide, ChainStatus Status, MembershipStatus Standing, PeerList Peers, SeatClocks Clocks,
        FinalMarket? Final, bool IsDiverged, Reachability Reachability);
}
