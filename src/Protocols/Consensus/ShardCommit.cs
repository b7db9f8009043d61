using System.Collections.Immutable;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>A shard's committed entry and its origin.</summary>
/// <param name="Entry">The entry.</param>
/// <param name="Cut">The batches it covers.</param>
/// <param name="BaseFrame">The frame at which it was made.</param>
/// <param name="Frame">The frame that included it.</param>
sealed record ShardCommit(ShardEntry Entry, IReadOnlyList<AuthorCut> Cut, ulong BaseFrame, ulong Frame)
{
    const int BytesMin = ShardEntry.BytesExact + 4 + 2 * 8;

    internal static void WriteAll(CanonicalWriter writer, ImmutableSortedDictionary<Bytes32, ShardCommit> shards)
    {
        writer.Count(shards.Count);
        foreach (var shard in shards.Values)
        {
            shard.Entry.Write(writer);
            ShardUpdate.WriteCut(writer, shard.Cut);
            writer.U64(shard.BaseFrame);
            writer.U64(shard.Frame);
        }
    }

    internal static ImmutableSortedDictionary<Bytes32, ShardCommit> ReadAll(ref CanonicalReader reader)
    {
        var shards = ImmutableSortedDictionary.CreateBuilder<Bytes32, ShardCommit>();
        for (var left = reader.Count(1 << ConsensusLimits.ShardBitsMax, BytesMin); left > 0; left--)
        {
            var entry = ShardEntry.Read(ref reader);
            shards[entry.ShardId] = new ShardCommit(
                entry, ShardUpdate.ReadCut(ref reader), reader.U64(), reader.U64());
        }
        return shards.ToImmutable();
    }
}
