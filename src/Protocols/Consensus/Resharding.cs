using System.Collections.Immutable;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The chain's resharding state. After a reshard request each shard accepts one more entry, its last. When all
/// have it, the next generation replaces them. The last entries are kept until every new shard has an entry of its own,
/// and only then is another request accepted.</summary>
/// <param name="Generation">The generation of the current shards.</param>
/// <param name="ShardBits">There are 2^bits of them.</param>
/// <param name="Wanted">The shard bits of the next generation; null if none is requested.</param>
/// <param name="Since">The first frame whose state had that request or, without one, this generation.</param>
/// <param name="Closed">The last entries of the generation before, by shard address.</param>
sealed record Resharding(
    uint Generation, int ShardBits, int? Wanted, ulong Since, ImmutableSortedDictionary<Bytes32, ShardCommit> Closed)
{
    const byte Nothing = byte.MaxValue;

    /// <summary>No split or merge is under way.</summary>
    public bool IsSteady => Wanted is null && Closed.IsEmpty;

    internal Bytes32 Root => ChainHashes.State.Of(output =>
    {
        var writer = new CanonicalWriter(output);
        WriteHead(writer);
        writer.B32(MapRoot.Of(Closed.Select(static pair => (pair.Key, pair.Value.Entry.ValueHash()))));
    });

    /// <summary>The state of a chain that has never been resharded.</summary>
    public static Resharding First(Genesis genesis)
        => new(0, genesis.ShardBits, null, 0, ImmutableSortedDictionary<Bytes32, ShardCommit>.Empty);

    /// <summary>Executes a reshard request.</summary>
    /// <param name="frame">The frame whose state is being computed.</param>
    /// <returns>Null if the request is refused.</returns>
    internal Resharding? After(Reshard wish, ulong frame)
        => IsSteady && wish.Generation == Generation + 1 && wish.Generation <= ShardPlacement.GenerationMax
            && Math.Abs(wish.ShardBits - ShardBits) == 1 && wish.ShardBits <= ConsensusLimits.ShardBitsMax
            ? this with { Wanted = wish.ShardBits, Since = frame }
            : null;

    /// <summary>Advances resharding after a frame's shard entries have been executed.</summary>
    internal ChainState Settle(ChainState state, Bytes32 app, ulong frame)
    {
        if (IsSteady || state.Shards.Count < 1 << ShardBits)
            return state;
        if (Wanted is not { } bits)
            return state.With(this with { Closed = Closed.Clear() });
        if (!state.Shards.Values.All(static shard => shard.Entry.IsLast))
            return state;
        var next = new ShardPlacement(app, bits, Generation + 1);
        return state.With(state.ExecutedUpTo, state.Shards.Clear(),
                state.Ring.WithShards(next.Numbers.Select(next.ShardAddress)), state.Scores, state.Seen, state.Coins)
            .With(new Resharding(next.Generation, bits, null, frame, state.Shards));
    }

    internal void Write(CanonicalWriter writer)
    {
        WriteHead(writer);
        ShardCommit.WriteAll(writer, Closed);
    }

    internal static Resharding Read(ref CanonicalReader reader)
    {
        var (generation, bits, wanted) = (reader.U32(), reader.U8(), reader.U8());
        if (generation > ShardPlacement.GenerationMax || bits > ConsensusLimits.ShardBitsMax
            || wanted is > ConsensusLimits.ShardBitsMax and not Nothing)
            reader.Fail();
        return new(generation, bits, wanted == Nothing ? null : wanted, reader.U64(), ShardCommit.ReadAll(ref reader));
    }

    void WriteHead(CanonicalWriter writer)
    {
        writer.U32(Generation);
        writer.U8((byte)ShardBits);
        writer.U8((byte)(Wanted ?? Nothing));
        writer.U64(Since);
    }
}
