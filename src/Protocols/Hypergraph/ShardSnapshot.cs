using System.Buffers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>Where an author's log ends at a cut.</summary>
/// <param name="Author">The author's public key.</param>
/// <param name="Sequence">The sequence number of the last batch.</param>
/// <param name="Hash">The hash of the last batch.</param>
readonly record struct LogEnd(Bytes32 Author, ulong Sequence, Bytes32 Hash)
{
    internal static void WriteAll(CanonicalWriter writer, IReadOnlyList<LogEnd> ends)
    {
        writer.Count(ends.Count);
        foreach (var end in ends)
        {
            writer.B32(end.Author);
            writer.U64(end.Sequence);
            writer.B32(end.Hash);
        }
    }

    internal static IReadOnlyList<LogEnd> ReadAll(ref CanonicalReader reader) => reader.List(
        HypergraphLimits.AuthorsMax, (2 * Bytes32.Length) + 8, static (ref r) => new LogEnd(r.B32(), r.U64(), r.B32()));
}

/// <summary>A shard snapshot, or one page of it: the state at a cut without the batches that produced it. Log
/// compaction stores one, and a replica that lacks compacted batches receives one. Immutable.</summary>
/// <param name="Ends">The end of every log, sorted by author.</param>
/// <param name="Hlc">The largest timestamp.</param>
/// <param name="Begun">When the shard's first op was written.</param>
/// <param name="Ops">The ops that have not been superseded.</param>
sealed record ShardSnapshot(IReadOnlyList<LogEnd> Ends, ulong Hlc, Instant Begun, OpSequence Ops)
{
    const byte Version = 1;

    public VersionVector Versions => VersionVector.Of(Ends.Select(end => (end.Author, end.Sequence)));

    /// <summary>Covers all batches up to the cut.</summary>
    public Bytes32 EndsHash => Hashes.Sha256([.. Ends.SelectMany(static end => end.Hash.ToArray())]);

    public byte[] ToArray()
    {
        var output = new ArrayBufferWriter<byte>(1024 + Ops.Bytes.Length);
        var writer = new CanonicalWriter(output);
        writer.U8(Version);
        LogEnd.WriteAll(writer, Ends);
        writer.U64(Hlc);
        writer.I64(Begun.UnixMilliseconds);
        writer.Count(Ops.Count);
        writer.Raw(Ops.Bytes);
        return output.WrittenSpan.ToArray();
    }

    /// <param name="bytes">Not copied, so they must not change afterwards.</param>
    /// <param name="past">Null if the bytes are not a valid snapshot.</param>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, out ShardSnapshot? past)
    {
        var reader = new CanonicalReader(bytes.Span);
        if (reader.U8() != Version)
            reader.Fail();
        var ends = LogEnd.ReadAll(ref reader);
        var (hlc, begun) = (reader.U64(), Instant.FromUnixMilliseconds(reader.I64()));
        var count = reader.Count(int.MaxValue, Bytes32.Length + Op.CoveredBytesMin);
        var ops = reader.Failed ? null : OpSequence.Read(bytes[^reader.Remaining..], count);
        past = ops is null ? null : new ShardSnapshot(ends, hlc, begun, ops);
        return past is not null;
    }
}
