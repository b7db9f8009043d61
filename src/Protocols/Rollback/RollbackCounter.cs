using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Rollback;

/// <summary>A point in the history of a node's journal. The default value stands for no stamp.</summary>
/// <param name="Run">Drawn at each start, so that two runs from the same backup differ.</param>
/// <param name="Counter">Rises with every stamp.</param>
/// <param name="Tag">A MAC under the node's own key: a peer cannot invent evidence of a rollback.</param>
readonly record struct RollbackCounter(ulong Run, ulong Counter, Bytes32 Tag)
{
    public const int Bytes = 8 + 8 + Bytes32.Length;

    public void Write(CanonicalWriter writer)
    {
        writer.U64(Run);
        writer.U64(Counter);
        writer.B32(Tag);
    }

    public static RollbackCounter Read(ref CanonicalReader reader) => new(reader.U64(), reader.U64(), reader.B32());
}

/// <summary>What a node keeps outside its data folder.</summary>
/// <param name="HasPeers">The network had other members, which an empty journal no longer shows.</param>
readonly record struct StateMarker(RollbackCounter Stamp, bool HasPeers);
