using System.Runtime.CompilerServices;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;
using Member = QuilActors.Protocols.Frames.Member;

namespace QuilActors.Protocols.Consensus;

/// <summary>The genesis configuration that all nodes of a network share.</summary>
/// <param name="Profile">Constants of the network.</param>
/// <param name="Filter">The chain; never zero, which is the master clock's.</param>
/// <param name="TimeMs">The timestamp of frame 0, in milliseconds since 1970-01-01 UTC.</param>
/// <param name="Seed">1 to 256 bytes; the first input of the master clock.</param>
/// <param name="App">The application whose shards are proved.</param>
/// <param name="ShardBits">2^bits shards.</param>
/// <param name="MemberKeys">Ed25519 keys, ascending; all Active from frame 0 on, in the filter and every shard.</param>
sealed record Genesis(
    ConsensusProfile Profile, Bytes32 Filter, long TimeMs, ReadOnlyMemory<byte> Seed, Bytes32 App, int ShardBits,
    IReadOnlyList<Bytes32> MemberKeys)
{
    public const int SeedBytesMax = 256;

    /// <summary>Frames beyond the last reported head that a running node may have executed already.</summary>
    const ulong ExecutedAhead = 3;

    readonly Memo _memo = new();
    readonly RecoveryCell _recovery = new();
    readonly Bytes32? _firstFilter;

    /// <summary>A modified copy must recompute its ring.</summary>
    Genesis(Genesis original)
    {
        (Profile, Filter, TimeMs, Seed) = (original.Profile, original.Filter, original.TimeMs, original.Seed);
        (App, ShardBits, MemberKeys) = (original.App, original.ShardBits, original.MemberKeys);
        (Level, AccountEpoch, _firstFilter) = (original.Level, original.AccountEpoch, original._firstFilter);
        _recovery = original._recovery;
        _memo = new Memo();
    }

    /// <summary>The <see cref="ChainLevel"/> at frame 0.</summary>
    internal int Level { get; init; } = ChainLevel.Initial;

    /// <summary>0 for an account's first network. Each restore from the holders creates one with a higher epoch.
    /// </summary>
    internal uint AccountEpoch { get; init; }

    /// <summary>The filter of the account's first network, from which its names and keys are derived.</summary>
    internal Bytes32 FirstFilter { get => _firstFilter ?? Filter; init => _firstFilter = value; }

    /// <summary>The newest recovery ordered by the operators. It is not part of the genesis file.</summary>
    public Recovery? Recovery { get => _recovery.Newest; init => _recovery = new RecoveryCell { Newest = value }; }

    /// <summary>All recoveries, newest first.</summary>
    internal IEnumerable<Recovery> Recoveries => Recovery?.History ?? [];

    /// <summary>Adds recoveries while the node runs. They may concern only frames that it has not executed, so the
    /// rules still give one result for each frame.</summary>
    /// <exception cref="GenesisException">It changes a known recovery, or comes too late.</exception>
    internal void Adopt(Recovery next, ulong head)
    {
        var added = next.History.TakeWhile(one => one.From > (Recovery?.From ?? 0)).ToList();
        if ((added.Count == 0 ? next : added[^1].Previous)?.ToJson() != Recovery?.ToJson())
            throw new GenesisException("it drops or changes a recovery that this node already follows");
        if (added.Count == 0)
            return;
        if (added[^1].From <= head + ExecutedAhead)
            throw new GenesisException($"it arrived too late for frame {added[^1].From}");
        _recovery.Newest = next;
    }

    /// <summary>Addresses of the shards, by shard number.</summary>
    public IReadOnlyList<Bytes32> ShardAddresses() => [.. Placement.Numbers.Select(Placement.ShardAddress)];

    /// <summary>The shards that the network begins with.</summary>
    public ShardPlacement Placement => new(App, ShardBits);

    /// <summary>First 16 hex digits of the filter, as in topic and actor names.</summary>
    public string ShortFilter => Filter.ToString()[..16];

    internal ChainId Chain => ChainId.Of(Filter);

    /// <summary>The members at frame 0.</summary>
    public ProverRing Ring() => _memo.Ring ??= MakeRing();

    /// <summary>The selector of frame 0, which identifies the network.</summary>
    public Bytes32 FirstSelector()
        => (_memo.First ??= new StrongBox<Bytes32>(FirstHeader(FirstState()).Selector())).Value;

    /// <summary>The difficulty, in squarings, of a child of this parent.</summary>
    public uint DifficultyBehind(FrameHeader parent) => Profile.AdjustedDifficultyMax is { } max
        ? Math.Min(max, new Asert(0, TimeMs - Profile.SlotMilliseconds, Profile.DataDifficulty)
            .Next(parent.Number, parent.TimestampMs))
        : Profile.DataDifficulty;

    ProverRing MakeRing()
    {
        var shards = ShardAddresses().Prepend(Bytes32.Zero).ToArray();
        return ProverRing.Of(MemberKeys.SelectMany(key => shards.Select(shard => new Member(
            shard, ChainHashes.AddressOf(key), key, 0, 0, MemberState.Active, 0))));
    }

    internal ChainState FirstState() => ChainState.First(Ring()).WithLevel(Level)
        .With(Profile.IsFairLaunch ? MarketState.Fair : MarketState.None);

    internal FrameHeader FirstHeader(ChainState state) => new(
        Filter, 0, Bytes32.Zero, 0, TimeMs, Profile.DataDifficulty, Bytes32.Zero, Bytes32.Zero, state.StateRoot,
        Bytes32.Zero, state.ScoreRoot, state.Ring.Root, Bytes32.Zero, ReadOnlyMemory<byte>.Empty,
        new byte[FrameLimits.SignatureBytes]);

    /// <summary>Shared by the copies of a genesis, and read by several actors.</summary>
    sealed record RecoveryCell
    {
        public Recovery? Newest { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }
    }

    /// <summary>A cache of derived values, ignored by record equality.</summary>
    sealed class Memo : IEquatable<Memo>
    {
        public ProverRing? Ring { get; set; }

        public StrongBox<Bytes32>? First { get; set; }

        public bool Equals(Memo? other) => other is not null;

        public override bool Equals(object? obj) => obj is Memo;

        public override int GetHashCode() => 0;
    }
}
