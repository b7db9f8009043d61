using System.Buffers.Binary;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Frames;

/// <summary>The Merkle proof for the challenged chunks of one blob.</summary>
/// <param name="First">The shard-wide index of its first chunk; in a sum trie, the challenge's index.</param>
/// <param name="Chunks">Proves chunks by their index in the blob.</param>
readonly record struct BlobOpening(uint First, MultiProof Chunks)
{
    /// <summary>Only in a sum trie, where each challenged chunk has an opening of its own.</summary>
    internal BlobPath? Path { get; init; }
}

/// <summary>A two-level Merkle proof for chunks of a shard. Each blob has a tree of its chunks, and the shard's tree
/// has a leaf per blob. A blob is therefore hashed once, even if others are added or removed before it.</summary>
/// <param name="List">Proves the blobs' leaves. Without <paramref name="Blobs"/> this is the flat format, in which it
/// proves the chunks directly in a single tree. It is empty for a sum trie.</param>
/// <param name="Blobs">The opened blobs, in order.</param>
sealed record ChunkProof(MultiProof List, IReadOnlyList<BlobOpening> Blobs)
{
    internal const int LeafBytes = 8 + Bytes32.Length;

    const int BlobBytesMin = 16;

    /// <summary>u32be first chunk || u32be chunks || root of its chunks.</summary>
    public static byte[] LeafOf(uint first, uint chunks, Bytes32 root)
    {
        var leaf = new byte[LeafBytes];
        WriteLeaf(leaf, first, chunks, root);
        return leaf;
    }

    internal static void WriteLeaf(Span<byte> leaf, uint first, uint chunks, Bytes32 root)
    {
        BinaryPrimitives.WriteUInt32BigEndian(leaf, first);
        BinaryPrimitives.WriteUInt32BigEndian(leaf[4..], chunks);
        root.CopyTo(leaf[8..]);
    }

    /// <summary>The chunk root of an entry: H_qa/chunks(u32be blobs || root of their leaves).</summary>
    public static Bytes32 RootOf(uint blobs, Bytes32 list)
    {
        Span<byte> content = stackalloc byte[4 + Bytes32.Length];
        BinaryPrimitives.WriteUInt32BigEndian(content, blobs);
        list.CopyTo(content[4..]);
        return ChainHashes.Chunks.Of(content);
    }

    /// <summary>Verifies that these are the entry's chunks at these ascending indices.</summary>
    public bool Opens(ShardEntry entry, IReadOnlyList<uint> numbers, IReadOnlyList<ReadOnlyMemory<byte>> chunks)
        => Opens(entry.ChunkRoot, entry.LeafCount, numbers, chunks);

    internal bool Opens(
        Bytes32 chunkRoot, uint leafCount, IReadOnlyList<uint> numbers, IReadOnlyList<ReadOnlyMemory<byte>> chunks)
    {
        if (Blobs.Count == 0)
        {
            return List.Indices.SequenceEqual(numbers)
                && List.Verify(chunkRoot, leafCount, chunks) == MultiProofReject.None;
        }
        var leaves = new List<ReadOnlyMemory<byte>>(Blobs.Count);
        var opened = 0;
        foreach (var (first, proof) in Blobs)
        {
            var count = proof.Indices.Count;
            if (!numbers.Skip(opened).Take(count).Select(static number => (long)number)
                .SequenceEqual(proof.Indices.Select(place => (long)first + place))
                || proof.Fold([.. chunks.Skip(opened).Take(count)], out var root) != MultiProofReject.None)
                return false;
            leaves.Add(LeafOf(first, proof.LeafCount, root));
            opened += count;
        }
        return opened == numbers.Count && List.Fold(leaves, out var list) == MultiProofReject.None
            && RootOf(List.LeafCount, list) == chunkRoot;
    }

    internal static ChunkProof InTrie(IReadOnlyList<BlobOpening> chunks) => new(new MultiProof(0, [], []), chunks);

    /// <summary>Verifies that these are the chunks of a sum trie that a challenge's ascending indices select.</summary>
    internal bool Opens(
        ChunkSum trie, Bytes32 seed, IReadOnlyList<uint> indices, IReadOnlyList<ReadOnlyMemory<byte>> chunks)
    {
        return List is { LeafCount: 0, Indices: [], Siblings: [] }
            && Blobs.Select(static blob => blob.First).SequenceEqual(indices)
            && Blobs.Zip(chunks, OpensChunk).All(static isOpened => isOpened);

        bool OpensChunk(BlobOpening blob, ReadOnlyMemory<byte> chunk)
            => blob is { Path: { } path, Chunks: { Indices: [var place] } inBlob }
                && inBlob.Fold([chunk], out var root) == MultiProofReject.None
                && path.Fold(ChunkSum.OfBlob(root, inBlob.LeafCount), place) == (trie, trie.ChunkAt(blob.First, seed));
    }

    public void Write(ref CanonicalWriter writer)
    {
        List.Write(ref writer);
        if (Blobs.Count == 0)
            return;
        writer.Count(Blobs.Count);
        foreach (var blob in Blobs)
        {
            writer.U32(blob.First);
            blob.Chunks.Write(ref writer);
            blob.Path?.Write(writer);
        }
    }

    /// <summary>Reads a proof that extends to the end of the input. The flat format has no blob count.</summary>
    public static ChunkProof Read(ref CanonicalReader reader)
    {
        var list = MultiProof.Read(ref reader);
        return new ChunkProof(list, reader.Remaining == 0 ? [] : reader.List(FrameLimits.ChunksMax, BlobBytesMin,
            (ref r) => new BlobOpening(r.U32(), MultiProof.Read(ref r))
            {
                Path = list.LeafCount == 0 ? BlobPath.Read(ref r) : null,
            }));
    }
}
