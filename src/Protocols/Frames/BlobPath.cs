using System.Buffers.Binary;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Frames;

/// <summary>The hash of a node in the Merkle sum trie of a shard's blobs, and the number of chunks below it.</summary>
readonly record struct ChunkSum(Bytes32 Hash, ulong Chunks)
{
    public const int BytesExact = Bytes32.Length + sizeof(ulong);

    static readonly TaggedHash LeafTag = new("qa/blob/leaf"), BranchTag = new("qa/blob/branch");

    /// <param name="root">The list root of the blob's chunks.</param>
    public static ChunkSum OfBlob(Bytes32 root, uint chunks)
    {
        Span<byte> content = stackalloc byte[BytesExact];
        new ChunkSum(root, chunks).CopyTo(content);
        return new(LeafTag.Of(content), chunks);
    }

    public static ChunkSum OfBranch(ChunkSum low, ChunkSum high)
    {
        Span<byte> content = stackalloc byte[2 * BytesExact];
        low.CopyTo(content);
        high.CopyTo(content[BytesExact..]);
        return new(BranchTag.Of(content), unchecked(low.Chunks + high.Chunks));
    }

    /// <summary>The chunk that an index of a challenge selects. Indices have 32 bits, so beyond 4 TiB each stands for
    /// an equal share of the chunks, within which the seed chooses.</summary>
    public ulong ChunkAt(uint index, Bytes32 seed)
        => (ulong)((index * (UInt128)Chunks + seed.Prefix % Chunks) / uint.CreateSaturating(Chunks));

    void CopyTo(Span<byte> bytes)
    {
        Hash.CopyTo(bytes);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[Bytes32.Length..], Chunks);
    }
}

/// <summary>The path from a blob up to the root of the sum trie. It also proves how many chunks precede the blob.
/// </summary>
sealed record BlobPath(IReadOnlyList<(bool IsLow, ChunkSum Sum)> Siblings)
{
    const int DepthMax = 8 * Bytes32.Length;

    public static BlobPath Read(ref CanonicalReader reader) => new(
        reader.List(DepthMax, 1 + ChunkSum.BytesExact, static (ref r) => (r.Flag(), new ChunkSum(r.B32(), r.U64()))));

    public void Write(CanonicalWriter writer)
    {
        writer.Count(Siblings.Count);
        foreach (var (isLow, sum) in Siblings)
        {
            writer.Flag(isLow);
            writer.B32(sum.Hash);
            writer.U64(sum.Chunks);
        }
    }

    /// <returns>The root, and the number that a chunk of the blob has in the whole shard.</returns>
    public (ChunkSum Root, ulong Chunk) Fold(ChunkSum blob, ulong chunk)
    {
        var node = blob;
        foreach (var (isLow, sibling) in Siblings)
        {
            node = isLow ? ChunkSum.OfBranch(sibling, node) : ChunkSum.OfBranch(node, sibling);
            chunk = unchecked(chunk + (isLow ? sibling.Chunks : 0));
        }
        return (node, chunk);
    }
}
