using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>Where a challenged chunk is.</summary>
/// <param name="Tree">The hashes over the blob's chunks.</param>
/// <param name="Chunk">Its number in the blob.</param>
/// <param name="Path">Only in a <see cref="BlobTrie"/>.</param>
sealed record ChunkLocation(BlobRef Blob, PrunedTree Tree, uint Chunk, BlobPath? Path = null)
{
    public uint Run => Chunk / PrunedTree.RunLeaves;

    /// <summary>Its number in the run.</summary>
    public int Place => (int)(Chunk % PrunedTree.RunLeaves);
}

/// <param name="Index">The challenge's index.</param>
/// <param name="Leaves">The leaf hashes of the chunk's run.</param>
sealed record OpenedChunk(uint Index, ChunkLocation Location, Bytes32[] Leaves);

/// <summary>The commitment to a shard's blobs at one cut: a version of the <see cref="BlobTrie"/>, or a
/// <see cref="ChunkTree"/> below chain level 6. Thread-safe.</summary>
interface IChunkTree
{
    Bytes32 Root { get; }

    int BlobCount { get; }

    /// <summary>False once its stored nodes are gone.</summary>
    bool IsAvailable => true;

    /// <summary>Sets the fields of an entry that describe the chunks.</summary>
    ShardEntry Describe(ShardEntry entry);

    /// <returns>Null if it is not available.</returns>
    ChunkLocation? Locate(uint index, Bytes32 seed);

    /// <param name="chunks">By ascending index.</param>
    ChunkProof Prove(IReadOnlyList<OpenedChunk> chunks);
}
