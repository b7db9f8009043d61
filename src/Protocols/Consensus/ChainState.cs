using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The state that a header commits to: the result of all ancestors that are due for execution. It is immutable
/// and shared between frames, so every branch has its state without undo logs.</summary>
sealed class ChainState
{
    /// <summary>How many checkpoints back a claim may refer. A frame is final two checkpoints later.</summary>
    internal const int CheckpointsMax = 16;

    // Boxed: readers on other threads see a whole root or none.
    StrongBox<Bytes32>? _stateRoot, _scoreRoot;

    ChainState(
        ulong executedUpTo, ImmutableSortedDictionary<Bytes32, ShardCommit> shards, ProverRing ring,
        ImmutableSortedDictionary<Bytes32, ScoreEntry> scores, ImmutableSortedSet<(ulong Expires, Bytes32 Hash)> seen,
        MerkleMap<Coin> coins)
    {
        ExecutedUpTo = executedUpTo;
        Shards = shards;
        Ring = ring;
        Scores = scores;
        Seen = seen;
        Coins = coins;
    }

    /// <summary>Number of the newest frame whose requests have been executed.</summary>
    public ulong ExecutedUpTo { get; }

    /// <summary>By shard address; only shards with an entry.</summary>
    public ImmutableSortedDictionary<Bytes32, ShardCommit> Shards { get; }

    public ProverRing Ring { get; private set; }

    /// <summary>Scores and earnings of executed frames, by prover.</summary>
    public ImmutableSortedDictionary<Bytes32, ScoreEntry> Scores { get; }

    /// <summary>Requests that were included and have not expired.</summary>
    internal ImmutableSortedSet<(ulong Expires, Bytes32 Hash)> Seen { get; }

    /// <summary>The unspent coins, by id.</summary>
    public MerkleMap<Coin> Coins { get; }

    /// <summary>The branch's most recent checkpoints, oldest first.</summary>
    internal ImmutableQueue<RecordedCheckpoint> Checkpoints { get; private set; } = [];

    /// <summary>The newest checkpoint that is final by the votes in the branch's frames.</summary>
    public ulong Final { get; private set; }

    /// <summary>The pending membership changes.</summary>
    internal PendingRingChanges PendingChanges { get; private set; } = PendingRingChanges.None;

    /// <summary>Which identity follows which.</summary>
    public Successions Successions { get; private set; } = Successions.None;

    /// <summary>Null until the first reshard request.</summary>
    public Resharding? Resharding { get; private set; }

    /// <summary>The <see cref="ChainLevel"/> under which the children of this state's frame are validated.</summary>
    internal int Level { get; private set; } = ChainLevel.Initial;

    /// <summary>Deals, escrows and offers; empty below <see cref="ChainLevel.Market"/>.</summary>
    internal MarketState Market { get; private set; } = MarketState.None;

    /// <summary>Validators and their seats; empty until a member votes to open consensus.</summary>
    internal ValidatorState Validators { get; private set; } = ValidatorState.None;

    /// <summary>The voters for votes that have this state's frame as their source.</summary>
    internal ImmutableArray<Voter> Voters => Validators.IsOpen ? Validators.Committee.Voters : Voter.Of(Ring);

    /// <summary>H_qa/state(ledgerRoot || <see cref="RestRoot"/>).</summary>
    public Bytes32 StateRoot => (_stateRoot ??= new(RootOf(Coins.Root, RestRoot))).Value;

    /// <summary>The root of everything but the coins.</summary>
    internal Bytes32 RestRoot => Level < ChainLevel.Market ? LevelRoot : RootOf(LevelRoot, Market.Summary.Root);

    /// <summary>The root of everything but the coins and the market.</summary>
    internal Bytes32 LevelRoot => Validators.IsEmpty ? BaseRoot : RootOf(BaseRoot, Validators.Summary.Root);

    /// <summary>The same without the validators. The level is hashed in only above the initial one, so older chains
    /// keep their roots.</summary>
    internal Bytes32 BaseRoot
        => Level == ChainLevel.Initial ? SuccessionsRoot : RootOf(SuccessionsRoot, ChainLevel.Encode(Level));

    /// <summary>Likewise, successions are hashed in only if there are any.</summary>
    Bytes32 SuccessionsRoot => Successions.IsEmpty ? ShardsRoot : RootOf(ShardsRoot, Successions.Root);

    /// <summary>Likewise, the resharding state is hashed in only if there is one.</summary>
    Bytes32 ShardsRoot => Resharding is null ? EntriesRoot : RootOf(EntriesRoot, Resharding.Root);

    Bytes32 EntriesRoot => MapRoot.Of(Shards.Select(pair => (pair.Key, pair.Value.Entry.ValueHash())));

    public Bytes32 ScoreRoot => (_scoreRoot ??= new(MapRoot.Of(
        Scores.Select(pair => (pair.Key, pair.Value.ValueHash()))))).Value;

    /// <summary>W: bytes of all deals that count and of all shard entries, including data that new shards have not
    /// committed.</summary>
    public ulong WorldStateBytes => (Market.Totals.CountsDeals ? Market.Totals.PaidBytes : 0)
        + Math.Max(BytesOf(Shards), Resharding is null ? 0 : BytesOf(Resharding.Closed));

    internal static ChainState First(ProverRing ring) => new(0,
        ImmutableSortedDictionary<Bytes32, ShardCommit>.Empty, ring,
        ImmutableSortedDictionary<Bytes32, ScoreEntry>.Empty, [], CoinRules.None);

    internal ChainState With(
        ulong executedUpTo, ImmutableSortedDictionary<Bytes32, ShardCommit> shards, ProverRing ring,
        ImmutableSortedDictionary<Bytes32, ScoreEntry> scores, ImmutableSortedSet<(ulong Expires, Bytes32 Hash)> seen,
        MerkleMap<Coin> coins)
        => new(executedUpTo, shards, ring, scores, seen, coins)
        {
            Checkpoints = Checkpoints,
            Final = Final,
            Level = Level,
            Market = Market,
            Validators = Validators,
            PendingChanges = PendingChanges,
            Successions = Successions,
            Resharding = Resharding,
            _stateRoot = ReferenceEquals(shards, Shards) && ReferenceEquals(coins, Coins) ? _stateRoot : null,
            _scoreRoot = ReferenceEquals(scores, Scores) ? _scoreRoot : null,
        };

    internal ChainState With(Successions successions)
    {
        if (successions == Successions)
            return this;
        var next = Copy();
        (next.Successions, next._stateRoot) = (successions, null);
        return next;
    }

    internal ChainState With(Resharding resharding)
    {
        var next = Copy();
        (next.Resharding, next._stateRoot) = (resharding, null);
        return next;
    }

    internal ChainState With(MarketState market)
    {
        if (ReferenceEquals(market, Market))
            return this;
        var next = Copy();
        (next.Market, next._stateRoot) = (market, null);
        return next;
    }

    internal ChainState With(ValidatorState validators)
    {
        if (ReferenceEquals(validators, Validators))
            return this;
        var next = Copy();
        (next.Validators, next._stateRoot) = (validators, null);
        return next;
    }

    internal ChainState WithLevel(int level)
    {
        var next = Copy();
        (next.Level, next._stateRoot) = (level, null);
        return next;
    }

    /// <summary>Records this state as a checkpoint, for the frames after it.</summary>
    internal ChainState WithCheckpoints(Checkpoint at)
    {
        // The voters rarely change, so share the previous checkpoint's array.
        var voters = Voters;
        if (!Checkpoints.IsEmpty && Checkpoints.Last().Voters is var last && last.SequenceEqual(voters))
            voters = last;
        return WithCheckpoints([.. Checkpoints.Append(new RecordedCheckpoint(at, Scores.ToImmutableSortedDictionary(
            static pair => pair.Key, static pair => checked(pair.Value.Accrued + pair.Value.Confirmed)), voters, []))
            .TakeLast(CheckpointsMax)]);
    }

    internal ChainState WithCheckpoints(ImmutableQueue<RecordedCheckpoint> checkpoints)
    {
        var next = Copy();
        next.Checkpoints = checkpoints;
        return next;
    }

    /// <summary>Replaces the checkpoints after votes were counted, and advances finality.</summary>
    internal ChainState WithVotes(ImmutableQueue<RecordedCheckpoint> checkpoints)
    {
        var next = WithCheckpoints(checkpoints);
        next.Final = Math.Max(Final, checkpoints.LastOrDefault(static past => past.IsFinal)?.At.Number ?? 0);
        return next;
    }

    internal ChainState WithMembership(ProverRing ring, PendingRingChanges moves)
    {
        var next = Copy();
        (next.Ring, next.PendingChanges) = (ring, moves);
        return next;
    }

    internal ChainState WithMembership(PendingRingChanges moves) => WithMembership(Ring, moves);

    /// <summary>Restores the stored finality and membership changes.</summary>
    internal ChainState WithFinality(ulong final, PendingRingChanges moves)
    {
        var next = WithMembership(moves);
        next.Final = final;
        return next;
    }

    /// <summary>Keeps the cached roots, which stay valid while shards, coins and scores are unchanged.</summary>
    ChainState Copy() => (ChainState)MemberwiseClone();

    static ulong BytesOf(ImmutableSortedDictionary<Bytes32, ShardCommit> shards)
        => shards.Values.Aggregate(0UL, static (sum, shard) => checked(sum + shard.Entry.Bytes));

    internal static Bytes32 RootOf(Bytes32 left, Bytes32 right)
    {
        Span<byte> roots = stackalloc byte[2 * Bytes32.Length];
        left.CopyTo(roots);
        right.CopyTo(roots[Bytes32.Length..]);
        return ChainHashes.State.Of(roots);
    }
}
