using System.Buffers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>The insertion or deletion of one statement.</summary>
/// <param name="Address">The data address of its vertex.</param>
/// <param name="Body">The body of an inserted statement; empty for a deletion.</param>
readonly record struct StatementWrite(Bytes32 Address, ReadOnlyMemory<byte> Body)
{
    /// <param name="ops">The result of <see cref="Statements.Insert"/> or <see cref="Statements.Delete"/>.</param>
    public static StatementWrite Of(OpBody[] ops)
    {
        if (ops[0] is not AddAtom { Content: var content })
            return new(ops[0].Key.Id.Data, ReadOnlyMemory<byte>.Empty);
        // A committed write that the shards refuse would block all later transactions.
        return content.Body.Length <= HypergraphLimits.BodyBytesMax && Statements.Read(content) is not null
            ? new StatementWrite(content.Id.Data, content.Body)
            : throw new GraphException(GraphFault.Syntax, "the update inserts a statement that cannot be stored");
    }

    public OpBody[] Ops(Bytes32 app) => Body.IsEmpty
        ? [Statements.Delete(AtomKey.Vertex(app, Address))]
        : Statements.Insert(AtomContent.Addressed(AtomKind.Vertex, app, Statements.Type, Body, [], 0));
}

/// <summary>The writes of one transaction, in parts that each fit one log entry and one batch. A part is a sequence of
/// addresses, each followed by a length-prefixed body.</summary>
sealed record WriteSet(IReadOnlyList<byte[]> Parts, long Inserted, long Deleted)
{
    /// <summary>Every member holds a write set in memory until it is applied.</summary>
    public const int BytesMax = 64 << 20;

    const int PartBytes = 256 << 10;

    public static WriteSet Empty { get; } = new([], 0, 0);

    /// <returns>Null if the writes exceed the limit.</returns>
    public static WriteSet? Of(IEnumerable<StatementWrite> writes, int bytesMax = BytesMax, int partBytes = PartBytes)
    {
        var (parts, part) = (new List<byte[]>(), new ArrayBufferWriter<byte>());
        var (inserted, deleted, closedBytes) = (0L, 0L, 0L);
        foreach (var write in writes)
        {
            if (part.WrittenCount >= partBytes)
            {
                parts.Add(part.WrittenSpan.ToArray());
                closedBytes += part.WrittenCount;
                part.ResetWrittenCount();
            }
            var writer = new CanonicalWriter(part);
            writer.B32(write.Address);
            writer.Bytes(write.Body.Span);
            if (closedBytes + part.WrittenCount > bytesMax)
                return null;
            if (write.Body.IsEmpty) deleted++;
            else inserted++;
        }
        return part.WrittenCount == 0 ? Empty : new WriteSet([.. parts, part.WrittenSpan.ToArray()], inserted, deleted);
    }

    public static List<StatementWrite> Read(byte[] part)
    {
        var writes = new List<StatementWrite>();
        var reader = new CanonicalReader(part);
        while (!reader.Complete)
        {
            var address = reader.B32();
            var length = reader.Bytes(HypergraphLimits.BodyBytesMax).Length;
            Invariant.Require(!reader.Failed, "a logged write set is well formed");
            writes.Add(new StatementWrite(address, part.AsMemory(part.Length - reader.Remaining - length, length)));
        }
        return writes;
    }
}
