using System.Buffers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>Where an author's log ends at a cut.</summary>
/// <param name="Author">Whose.</param>
/// <param name="Sequence">Number of the last batch.</param>
/// <param name="Hash">Of the last batch.</param>
public readonly record struct LogEnd(Bytes32 Author, ulong Sequence, Bytes32 Hash)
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

/// <summary>A shard at a cut, without the batches that led there: what a replica keeps of the past, and what one
/// without any past is given. Immutable.</summary>
/// <param name="Ends">Of all logs, authors ascending.</param>
/// <param name="Hlc">The largest stamp of all.</param>
/// <param name="Begun">When the shard's first op was written.</param>
/// <param name="Ops">What they add up to.</param>
public sealed record ShardPast(IReadOnlyList<LogEnd> Ends, ulong Hlc, Instant Begun, OpSequence Ops)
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

    /// <param name="bytes">They are kept, and must stay as they are.</param>
    /// <param name="past">Null when they are none.</param>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, out ShardPast? past)
    {
        var reader = new CanonicalReader(bytes.Span);
        if (reader.U8() != Version)
            reader.Fail();
        var ends = LogEnd.ReadAll(ref reader);
        var (hlc, begun) = (reader.U64(), Instant.FromUnixMilliseconds(reader.I64()));
        var count = reader.Count(int.MaxValue, Bytes32.Length + Op.CoveredBytesMin);
        var ops = reader.Failed ? null : OpSequence.Read(bytes[^reader.Remaining..], count);
        past = ops is null ? null : new ShardPast(ends, hlc, begun, ops);
        return past is not null;
    }
}
