using System.Buffers.Binary;
using QuilActors.Crypto.Sodium;

namespace QuilActors.Sandbox.Volumes;

/// <summary>The number of blocks that are not all zeros, and the XOR of their hashes.</summary>
readonly record struct ContentSum(long Blocks, ulong Hash)
{
    /// <param name="hash">Zero for a block of zeros.</param>
    public static ContentSum OfBlock(ulong hash) => new(hash == 0 ? 0 : 1, hash);

    public static ContentSum operator +(ContentSum a, ContentSum b) => new(a.Blocks + b.Blocks, a.Hash ^ b.Hash);

    public static ContentSum operator -(ContentSum a, ContentSum b) => new(a.Blocks - b.Blocks, a.Hash ^ b.Hash);
}

/// <summary>The terms of a volume's checksum, which is their XOR. It detects faults, not forgery.</summary>
static class VolumeHashes
{
    const int Block = VolumeState.BlockBytes;

    /// <param name="offset">Of the first of the whole blocks.</param>
    /// <param name="hashes">Receives that of each block, unless it is empty.</param>
    public static ContentSum OfBlocks(long inode, long offset, ReadOnlySpan<byte> blocks, Span<ulong> hashes = default)
    {
        var sum = default(ContentSum);
        for (var at = 0; at < blocks.Length; at += Block)
        {
            var hash = OfBlock(inode, offset + at, blocks.Slice(at, Block));
            if (!hashes.IsEmpty)
                hashes[at / Block] = hash;
            sum += ContentSum.OfBlock(hash);
        }
        return sum;
    }

    /// <returns>Zero for a block of zeros.</returns>
    public static ulong OfBlock(long inode, long offset, ReadOnlySpan<byte> block)
        => block.ContainsAnyExcept((byte)0) ? Hash(inode, offset, block) : 0;

    /// <summary>For the parts of a local file, each of which gets the result for the previous one.</summary>
    public static ulong OfPart(ulong previous, ReadOnlySpan<byte> part) => Hash(0, unchecked((long)previous), part);

    public static ulong OfEntry(long directory, string name, long inode)
        => inode == 0 ? 0 : Hash(-directory, inode, name);

    public static ulong OfAttributes(ReadOnlySpan<byte> record) => Hash(0, 1, record);

    public static ulong OfName(string name) => Hash(0, 0, name);

    static ulong Hash(long first, long second, string name)
    {
        Span<byte> bytes = stackalloc byte[ByteNames.NameBytesMax];
        return Hash(first, second, bytes[..ByteNames.Encoding.GetBytes(name, bytes)]);
    }

    static ulong Hash(long first, long second, ReadOnlySpan<byte> bytes)
    {
        Span<byte> key = stackalloc byte[SipHash.KeyBytes];
        BinaryPrimitives.WriteInt64BigEndian(key, first);
        BinaryPrimitives.WriteInt64BigEndian(key[sizeof(long)..], second);
        return SipHash.Of(key, bytes);
    }
}
