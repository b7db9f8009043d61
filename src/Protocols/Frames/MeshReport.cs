using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Frames;

/// <summary>One member's gossip scores of the others in an epoch, without P7, quantised to 256 steps. A single report
/// is subjective and easy to manipulate, so only the median counts.</summary>
/// <param name="Filter">The chain.</param>
/// <param name="Epoch">The epoch it is about; frames of the next one include it.</param>
/// <param name="Reporter">Consensus address.</param>
/// <param name="Entries">By rising address, each once.</param>
/// <param name="Signature">Ed25519 over H_qa/mesh(C(1-4)).</param>
sealed record MeshReport(
    Bytes32 Filter, uint Epoch, Bytes32 Reporter, IReadOnlyList<MeshEntry> Entries, ReadOnlyMemory<byte> Signature)
    : ICanonical<MeshReport>
{
    internal const int BytesMin = 32 + 4 + 32 + 4 + FrameLimits.SignatureBytes;

    /// <summary>What the reporter signs.</summary>
    public Bytes32 SignedHash() => ChainHashes.Mesh.Of(output => WriteContent(new CanonicalWriter(output)));

    public void Write(CanonicalWriter writer)
    {
        WriteContent(writer);
        writer.Raw(Signature.Span);
    }

    public static MeshReport Read(ref CanonicalReader reader)
    {
        var (filter, epoch, reporter) = (reader.B32(), reader.U32(), reader.B32());
        var entries = reader.List(
            FrameLimits.MeshEntriesMax, MeshEntry.BytesExact, static (ref r) => new MeshEntry(r.B32(), r.U8()));
        return new MeshReport(filter, epoch, reporter, entries, reader.Raw(FrameLimits.SignatureBytes).ToArray());
    }

    void WriteContent(CanonicalWriter writer)
    {
        writer.B32(Filter);
        writer.U32(Epoch);
        writer.B32(Reporter);
        writer.Count(Entries.Count);
        foreach (var (peer, score) in Entries)
        {
            writer.B32(peer);
            writer.U8(score);
        }
    }
}

/// <param name="Peer">Consensus address.</param>
/// <param name="Score">q = floor(255 clamp(S, 0, 200) / 200).</param>
readonly record struct MeshEntry(Bytes32 Peer, byte Score)
{
    internal const int BytesExact = 32 + 1;
}
