using System.Buffers;
using System.IO.Compression;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Spaces.Graphs;

/// <summary>Encodes and decodes a graph's updates and snapshots. A decoder returns null for what it does not
/// understand as a whole.</summary>
static class GraphContent
{
    const int LinesBytesMax = SpaceLimits.MessageBytesMax - 2 * sizeof(uint);

    /// <exception cref="GraphException">It is too large, or has a term that is not Unicode.</exception>
    public static GraphDraft Update(SpaceId id, GraphChange change, Entropy entropy)
    {
        if (Lines(change.Deleted, LinesBytesMax) is not { } deleted
            || Lines(change.Inserted, LinesBytesMax - deleted.Length) is not { } inserted)
            return InParts(ContentType.UpdateInParts, id, [change.Deleted, change.Inserted], entropy);
        return new GraphDraft(ContentType.Update, Fields.Join(writer =>
        {
            writer.Bytes(deleted);
            writer.Bytes(inserted);
        }), []);
    }

    /// <exception cref="GraphException">It is too large.</exception>
    public static GraphDraft Snapshot(SpaceId id, QuadSet graph, Entropy entropy)
        => InParts(ContentType.Snapshot, id, [graph], entropy);

    public static GraphChange? ReadUpdate(SpaceId id, GraphEntry entry, IReadOnlyList<byte[]> parts, GraphLimits limits)
    {
        if (entry.Type == ContentType.UpdateInParts)
            return FromParts(id, entry, parts, limits) is [var first, var second] ? new(first, second) : null;
        var reader = new CanonicalReader(entry.Content);
        return entry is { Type: ContentType.Update, Content.Length: <= SpaceLimits.MessageBytesMax }
            && QuadLineReader.Read(reader.Bytes(LinesBytesMax)) is { } deleted
            && QuadLineReader.Read(reader.Bytes(LinesBytesMax)) is { } inserted && reader.Complete
                ? new GraphChange(deleted, inserted)
                : null;
    }

    public static QuadSet? ReadSnapshot(SpaceId id, GraphEntry entry, IReadOnlyList<byte[]> parts, GraphLimits limits)
        => FromParts(id, entry, parts, limits)?[0];

    /// <summary>What an entry says that its parts inflate to; 0 if it is malformed or has none.</summary>
    public static long InflatedBytes(GraphEntry entry) => StreamOf(entry)?.Lengths.Sum() ?? 0;

    static byte[]? Lines(QuadSet quads, int bytesMax)
    {
        var lines = new ArrayBufferWriter<byte>();
        foreach (var chunk in QuadLineWriter.Chunks(quads, SpaceLimits.StatementBytesMax))
        {
            if (lines.WrittenCount + chunk.Length > bytesMax)
                return null;
            lines.Write(chunk.Span);
        }
        return lines.WrittenSpan.ToArray();
    }

    static GraphDraft InParts(ContentType type, SpaceId id, QuadSet[] sets, Entropy entropy)
    {
        var lengths = new long[sets.Length];
        using var packed = new MemoryStream();
        using (var deflate = new DeflateStream(packed, CompressionLevel.Optimal, leaveOpen: true))
        {
            for (var set = 0; set < sets.Length; set++)
            {
                foreach (var chunk in QuadLineWriter.Chunks(sets[set], SpaceLimits.StatementBytesMax))
                {
                    deflate.Write(chunk.Span);
                    lengths[set] += chunk.Length;
                    RequireFits(lengths.Sum(), packed.Length);
                }
            }
        }
        RequireFits(lengths.Sum(), packed.Length);
        var (key, parts) = (entropy(Kdf.KeyBytes), new List<byte[]>());
        for (var rest = packed.GetBuffer().AsSpan(0, (int)packed.Length); !rest.IsEmpty;)
        {
            var length = Math.Min(rest.Length, SpaceLimits.PieceBytesMax);
            parts.Add(SpaceParts.Close(id, key, parts.Count, rest[..length], entropy));
            rest = rest[length..];
        }
        return new GraphDraft(type, Fields.Join(writer =>
        {
            writer.Raw(key);
            foreach (var length in lengths)
                writer.I64(length);
        }), parts);
    }

    static void RequireFits(long bytes, long compressedBytes)
    {
        if (bytes > SpaceLimits.StreamBytesMax || compressedBytes > SpaceLimits.PartsMax * SpaceLimits.PieceBytesMax)
        {
            throw new GraphException(GraphFault.TooLarge,
                $"the statements take more than {SpaceLimits.StreamBytesMax >> 20} MiB as N-Quads, "
                + $"or more than {SpaceLimits.PartsMax} MiB when compressed", "store fewer or shorter statements");
        }
    }

    static (byte[] Key, long[] Lengths)? StreamOf(GraphEntry entry)
    {
        var reader = new CanonicalReader(entry.Content);
        var key = reader.Secret();
        long[] lengths = entry.Type switch
        {
            ContentType.Snapshot => [reader.Number()],
            ContentType.UpdateInParts => [reader.Number(), reader.Number()],
            _ => [],
        };
        return reader.Complete && lengths.Sum() <= SpaceLimits.StreamBytesMax ? (key, lengths) : null;
    }

    static QuadSet[]? FromParts(SpaceId id, GraphEntry entry, IReadOnlyList<byte[]> parts, GraphLimits limits)
    {
        if (StreamOf(entry) is not var (key, lengths))
            return null;
        var sets = new QuadSet[lengths.Length];
        using var packed = new PieceStream(parts.Select((part, index)
            => SpaceParts.Open(id, key, index, entry.Parts[index], part) ?? throw new InvalidDataException()));
        using var lines = new DeflateStream(packed, CompressionMode.Decompress);
        try
        {
            for (var set = 0; set < sets.Length; set++)
            {
                if (QuadLineReader.Read(lines, lengths[set], limits.Statements) is not { } quads)
                    return null;
                sets[set] = quads;
            }
            return sets;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }
}
