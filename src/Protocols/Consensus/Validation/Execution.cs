using System.Collections.Immutable;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Delayed execution of frames. A frame's requests run in ascending H_qa/order(beacon || requestHash),
/// with the <see cref="FrameBeacon"/> of pulse p + D_o, once that pulse exists. An instance never changes once it is
/// returned, so the <see cref="ExecutionCache"/> can share it.</summary>
sealed class Execution
{
    readonly Genesis _genesis;
    readonly ConsensusProfile _profile;

    /// <summary>Number of the frame whose state is being computed.</summary>
    readonly ulong _number;
    ImmutableSortedDictionary<ulong, ReadOnlyMemory<byte>> _used =
        ImmutableSortedDictionary<ulong, ReadOnlyMemory<byte>>.Empty;
    ImmutableQueue<PendingFrame> _pending;
    List<ShardCommit> _committed = [];
    List<ExecutedRequest> _executed = [];

    /// <summary>Begins the execution for a child of <paramref name="parent"/>.</summary>
    public Execution(FrameNode parent, Genesis genesis)
    {
        (_genesis, _profile, _number) = (genesis, genesis.Profile, parent.Number + 1);
        State = parent.StateForChild(_profile);
        _pending = parent.Pending;
    }

    /// <summary>The state that a child of the parent describes.</summary>
    public ChainState State { get; private set; }

    public ImmutableQueue<PendingFrame> Pending => _pending;

    public IReadOnlyList<ShardCommit> Committed => _committed;

    public IReadOnlyList<ExecutedRequest> Executed => _executed;

    /// <summary>y of the pulse that the child names.</summary>
    public ReadOnlyMemory<byte> MasterOutputY { get; private set; }

    /// <summary>The pulses that the execution used.</summary>
    public FramePulses Pulses => new(_used);

    /// <summary>The pulse that orders the oldest pending frame.</summary>
    ulong Ordering => _pending.Peek().MasterNumber + _profile.OrderDelayPulses;

    public bool IsDueAt(ulong masterNumber) => !_pending.IsEmpty && Ordering <= masterNumber;

    /// <summary>Whether the pulses that it used are among these.</summary>
    public bool AgreesWith(IPulses masters)
        => _used.All(used => masters.TryGetY(used.Key, out var y) && y.Span.SequenceEqual(used.Value.Span));

    /// <summary>Executes the oldest pending frame, which is due.</summary>
    public Execution Next(IPulses masters)
    {
        var (run, frame) = (Fork(), _pending.Peek());
        run.Execute(frame, FrameBeacon.Of(run.Use(Ordering, masters), frame.Salt));
        run._pending = _pending.Dequeue();
        return run;
    }

    /// <summary>Completes the state of a child that names this pulse, when no pending frame is due any more.</summary>
    public Execution Finish(FrameNode parent, ulong masterNumber, IPulses masters, MemberRules members)
    {
        var run = Fork();
        run.MasterOutputY = run.Use(masterNumber, masters);
        run.ApplyDue(parent, members);
        return run;
    }

    Execution Fork()
    {
        var copy = (Execution)MemberwiseClone();
        (copy._committed, copy._executed) = ([.. _committed], [.. _executed]);
        return copy;
    }

    /// <summary>The changes that need no request. The members and their shards are frozen once consensus is open.
    /// </summary>
    void ApplyDue(FrameNode parent, MemberRules members)
    {
        State = State.With(TicketRules.Advance(State.Market, _number, State.Level, _profile));
        var seeds = SeedRules.After(parent, _profile);
        if (seeds != State.Validators.Seeds)
            State = State.With(State.Validators with { Seeds = seeds });
        if (State.Validators.IsOpen)
            State = State.With(SeedRules.Challenge(State, _number, _profile));
        else
        {
            State = State.With(
                DealTurns.Take(State.Market, _profile.Market, State.ExecutedUpTo, State.Final, parent.Selector));
            State = State.Resharding?.Settle(State, _genesis.App, _number) ?? State;
            State = members.ApplyDueChanges(State, _number);
        }
        State = ValidatorRules.Advance(State, parent.Frame, seeds.Of(_profile.Validators.EpochOf(_number)), _genesis);
    }

    ReadOnlyMemory<byte> Use(ulong pulse, IPulses masters)
    {
        var known = masters.TryGetY(pulse, out var y);
        Invariant.Require(known, $"pulse {pulse} is known before a frame joins that needs it");
        _used = _used.SetItem(pulse, y);
        return y;
    }

    void Execute(PendingFrame frame, ReadOnlyMemory<byte> beacon)
    {
        State = ValidatorPay.Credit(State, frame.Reward, frame.Leader);
        var shards = State.Shards;
        var seen = State.Seen.ToBuilder();
        var coins = new CoinRules(State, frame.Number, _profile.FeesAt(State));
        var market = new MarketRules(State, frame.Number, _profile, coins) { ExecutedIn = _number };
        market.Credit(frame.Reward);
        foreach (var (request, hash) in Ordered(frame.Requests, beacon))
        {
            var result = RequestResult.Duplicate;
            if (seen.Add((request.Expires, hash)))
            {
                result = RequestResult.BadShardUpdate;
                if (market.Market.PrincipalOf(request.PublicKey) is null)
                    result = RequestResult.NotAuthorized;
                else if (IPcasRequest.Of(request) is { } asked)
                {
                    result = coins.TryBurnFee(request, hash, out _)
                        ? Execute(asked, frame.Number) : RequestResult.FeeTooLow;
                }
                else if (IMarketRequest.IsKind(request.Kind))
                    result = market.Execute(request);
                // It took effect in the child of its frame.
                else if (SeedStep.IsKindOf(request) || LevelFork.IsKindOf(request))
                    result = RequestResult.Applied;
                else if (request.Kind == (byte)RequestKind.Reshard)
                    result = Reshard(request);
                else if (request.Kind != (byte)RequestKind.ShardUpdate)
                    result = coins.Execute(request, hash);
                else if (ShardUpdateRules.TryApply(request, frame.Number, shards, State.Ring, State.Level,
                    State.Resharding?.Wanted is not null, out var commit))
                {
                    shards = shards.SetItem(commit.Entry.ShardId, commit);
                    _committed.Add(commit);
                    result = RequestResult.Applied;
                }
            }
            _executed.Add(new ExecutedRequest(hash, frame.Number, result));
        }
        while (seen.Count > 0 && seen.Min.Expires < frame.Number)
            seen.Remove(seen.Min);
        var ring = State.Ring.WithProofResults(
            frame.Number, frame.Accepted, frame.Missed, ProofTurns.AreInForce(State));
        State = State
            .With(frame.Number, shards, ring, Scored(coins.Scores, frame.Reward), seen.ToImmutable(), coins.Coins)
            .With(State.Successions.Aged(frame.Number)).With(market.Market).With(market.Validators);
    }

    RequestResult Reshard(Request request)
    {
        if (!State.Ring.IsActive(Bytes32.Zero, ChainHashes.AddressOf(request.PublicKey))
            || (State.Resharding ?? Resharding.First(_genesis)).After(request.BodyAs<Reshard>()!, _number)
                is not { } next)
            return RequestResult.BadReshard;
        State = State.With(next);
        return RequestResult.Applied;
    }

    RequestResult Execute(IPcasRequest request, ulong frame)
    {
        var (successions, refusal) = State.Successions.After(
            request, frame, new PcasTerms(_profile.TimelockFrames, TakesDevKeys: !_profile.Secure));
        State = State.With(successions);
        return refusal switch
        {
            null => RequestResult.Applied,
            CommsError.Replay => RequestResult.Duplicate,
            CommsError.PcasTooEarly => RequestResult.PcasTooEarly,
            CommsError.PcasExpired => RequestResult.PcasExpired,
            CommsError.PcasMismatch => RequestResult.PcasMismatch,
            CommsError.PcasNotClique => RequestResult.PcasNotClique,
            CommsError.PcasSpent => RequestResult.PcasSpent,
            CommsError.BadSignature => RequestResult.BadSignature,
            _ => throw new System.Diagnostics.UnreachableException(),
        };
    }

    internal static IEnumerable<(Request Request, Bytes32 Hash)> Ordered(
        IReadOnlyList<Request> requests, ReadOnlyMemory<byte> beacon)
        => requests.Select(request => (Request: request, Hash: request.RequestHash()))
            .OrderBy(item => ChainHashes.Order.Of(output =>
            {
                var writer = new CanonicalWriter(output);
                writer.Raw(beacon.Span);
                writer.B32(item.Hash);
            }));

    static ImmutableSortedDictionary<Bytes32, ScoreEntry> Scored(
        ImmutableSortedDictionary<Bytes32, ScoreEntry> scores, FrameReward reward)
    {
        if (reward.Provers.Count == 0 && scores.Values.All(entry => entry.Score == 0))
            return scores;
        var next = scores.ToBuilder();
        foreach (var entry in scores.Values)
            next[entry.Prover] = entry with { Score = 0 };
        foreach (var prover in reward.Provers)
        {
            var before = next.GetValueOrDefault(prover.Prover) ?? new ScoreEntry(prover.Prover, 0, 0, 0, 0);
            next[prover.Prover] = before with
            {
                Score = prover.Score,
                Accrued = checked(before.Accrued + prover.Units),
            };
        }
        return next.ToImmutable();
    }
}
