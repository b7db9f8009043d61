using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>One chunk, and its path to the piece's root.</summary>
sealed record PieceProof(ReadOnlyMemory<byte> Chunk, MultiProof Path)
{
    public bool Proves(PieceEntry piece, uint chunk) => Path.Indices is [var index] && index == chunk
        && Path.Verify(piece.Root, piece.Chunks, [Chunk]) == MultiProofReject.None;

    public void Write(CanonicalWriter writer)
    {
        writer.Bytes(Chunk.Span);
        Path.Write(ref writer);
    }

    public static PieceProof Read(ref CanonicalReader reader)
        => new(reader.Bytes(FrameLimits.ChunkBytesMax).ToArray(), MultiProof.Read(ref reader));
}
