using System.Buffers.Binary;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Frames;

/// <summary>The chain's commitment to the content of one shard.</summary>
/// <param name="ShardId">The shard's 32-byte address.</param>
/// <param name="ContentRoot">Root of its records.</param>
/// <param name="ChunkRoot">Merkle root of its chunks of 1,024 bytes, which storage proofs open.</param>
/// <param name="LeafCount">Number of chunks, up to 2^32 - 1.</param>
/// <param name="Bytes">Bytes in the chunks.</param>
/// <param name="IndexRoot">Zero, or the format and the full chunk count of a sum trie.</param>
/// <param name="Segments">Segments of the index, or <see cref="Last"/>.</param>
sealed record ShardEntry(
    Bytes32 ShardId, Bytes32 ContentRoot, Bytes32 ChunkRoot, uint LeafCount, ulong Bytes, Bytes32 IndexRoot,
    uint Segments) : ICanonical<ShardEntry>
{
    internal const int BytesExact = 32 * 4 + 4 + 8 + 4;

    /// <summary>The segment count that marks a shard's last entry before it is split or merged.</summary>
    public const uint Last = uint.MaxValue;

    public bool IsLast => Segments == Last;

    /// <summary>The root of the sum trie that commits to the chunks from chain level 6; null for a list.</summary>
    internal ChunkSum? Trie => IndexRoot.IsZero ? null : new ChunkSum(ChunkRoot, IndexRoot.Prefix);

    /// <summary>The index root is then u64be chunks || 23 zero bytes || 0x01.</summary>
    internal ShardEntry WithTrie(ChunkSum root)
    {
        var format = new byte[Bytes32.Length];
        BinaryPrimitives.WriteUInt64BigEndian(format, root.Chunks);
        format[^1] = 1;
        return this with
        {
            ChunkRoot = root.Hash,
            LeafCount = uint.CreateSaturating(root.Chunks),
            IndexRoot = new Bytes32(format),
        };
    }

    /// <summary>H_qa/state(C(entry)), its value in the shards trie.</summary>
    public Bytes32 ValueHash() => ChainHashes.State.Of(Canonical.ToArray(this));

    public void Write(CanonicalWriter writer)
    {
        writer.B32(ShardId);
        writer.B32(ContentRoot);
        writer.B32(ChunkRoot);
        writer.U32(LeafCount);
        writer.U64(Bytes);
        writer.B32(IndexRoot);
        writer.U32(Segments);
    }

    public static ShardEntry Read(ref CanonicalReader reader) => new(
        reader.B32(), reader.B32(), reader.B32(), reader.U32(), reader.U64(), reader.B32(), reader.U32());
}

/// <summary>How many batches of one author a shard entry covers.</summary>
/// <param name="Author">Ed25519 key of the node that wrote the batches.</param>
/// <param name="Sequence">The newest covered batch, from 1.</param>
readonly record struct AuthorCut(Bytes32 Author, ulong Sequence);
