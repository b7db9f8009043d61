using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Oblivious;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Lookups;

/// <summary>A request for a <see cref="PageTable"/>, in the format of <see cref="Exchange"/>.</summary>
sealed record PageRequest(RequestKind Kind, Bytes32 Table, ReadOnlyMemory<byte> Body)
{
    public const string MediaType = "application/octet-stream";
    public const int BytesMax = Exchange.HeadBytes + PageLayout.PagesMax * sizeof(uint);

    /// <exception cref="GraphException">It is not such a request.</exception>
    public static PageRequest Parse(byte[] bytes)
    {
        var reader = new CanonicalReader(bytes);
        var (version, kind, _, table) = (reader.U8(), (RequestKind)reader.U8(), reader.U32(), reader.B32());
        return !reader.Failed && version == Exchange.Version
            && kind is RequestKind.Hello or RequestKind.Fetch or RequestKind.Lookup
            ? new PageRequest(kind, table, bytes.AsMemory(Exchange.HeadBytes))
            : throw new GraphException(GraphFault.Syntax,
                $"the body is not an oblivious lookup message of version {Exchange.Version}",
                "use a client of the node's release");
    }

    /// <summary>The reply when the table is no longer kept.</summary>
    public static byte[] Stale() => Exchange.Refusal(ObliviousStatus.Stale);
}
