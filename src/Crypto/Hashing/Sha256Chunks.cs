using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics.X86;

namespace QuilActors.Crypto.Hashing;

/// <summary>Multi-buffer SHA-256 of Merkle leaves: each chunk is prefixed by a domain byte (the mark) and its index.
/// With AVX-512, sixteen are hashed at once. Digests have the layout of <see cref="Sha256Pairs"/>.</summary>
static unsafe class Sha256Chunks
{
    const int DigestWords = 4;
    const int BlockBytes = 64;

    /// <summary>The mark and the number, big endian.</summary>
    const int HeadBytes = 1 + sizeof(uint);

    /// <summary>digests[i] = SHA-256(mark || first + i || chunk i). The last chunk may be shorter.</summary>
    /// <exception cref="ArgumentException">The output does not have exactly one digest per chunk.</exception>
    public static void Hash(byte mark, uint first, ReadOnlySpan<byte> data, int chunkBytes, Span<ulong> digests)
    {
        var count = (data.Length + chunkBytes - 1) / chunkBytes;
        if (digests.Length != count * DigestWords)
            throw new ArgumentException("one digest for each chunk is needed", nameof(digests));
        var i = 0;
        // The SIMD path reads whole blocks, so a chunk must fill the first one.
        if (Lanes16.IsSupported && chunkBytes >= BlockBytes)
        {
            var whole = data.Length / chunkBytes;
            fixed (byte* from = data)
            fixed (ulong* to = digests)
                for (; whole - i >= Lanes16.Count; i += Lanes16.Count)
                    HashLanes(mark, first + (uint)i, from + (long)i * chunkBytes, chunkBytes, to + i * DigestWords);
        }
        Span<byte> head = stackalloc byte[HeadBytes];
        Span<byte> digest = stackalloc byte[DigestWords * sizeof(ulong)];
        for (; i < count; i++)
        {
            var rest = data[(i * chunkBytes)..];
            var chunk = rest[..Math.Min(rest.Length, chunkBytes)];
            WriteHead(head, mark, first + (uint)i);
            ShortSha256.Hash(head, chunk, digest);
            for (var word = 0; word < DigestWords; word++)
                digests[i * DigestWords + word] = BinaryPrimitives.ReadUInt64BigEndian(digest[(word * 8)..]);
        }
    }

    static void WriteHead(Span<byte> message, byte mark, uint number)
    {
        message[0] = mark;
        BinaryPrimitives.WriteUInt32BigEndian(message[1..], number);
    }

    [SkipLocalsInit]
    static void HashLanes(byte mark, uint first, byte* chunks, int chunkBytes, ulong* digests)
    {
        const int count = 16;
        var state = stackalloc Lanes16[8];
        for (var i = 0; i < 8; i++)
            state[i] = Lanes16.All(Sha256Pairs.InitialState[i]);
        var words = stackalloc Lanes16[BlockBytes / sizeof(uint)];
        var places = stackalloc byte*[count];
        // The first block and what follows the last whole one are put together here.
        var edge = stackalloc byte[count * 2 * BlockBytes];

        for (var lane = 0; lane < count; lane++)
        {
            var block = new Span<byte>(edge + lane * BlockBytes, BlockBytes);
            WriteHead(block, mark, first + (uint)lane);
            new ReadOnlySpan<byte>(chunks + lane * chunkBytes, BlockBytes - HeadBytes).CopyTo(block[HeadBytes..]);
            places[lane] = edge + lane * BlockBytes;
        }
        Lanes16.LoadBlocks(places, words);
        Sha256Pairs.Compress(state, words);

        var at = BlockBytes - HeadBytes;
        for (; at + BlockBytes <= chunkBytes; at += BlockBytes)
        {
            // The processor does not foresee sixteen strided reads, so this fetches the next chunks in order.
            var ahead = chunks + count * (chunkBytes + at - (BlockBytes - HeadBytes));
            for (var lane = 0; lane < count; lane++)
            {
                places[lane] = chunks + lane * chunkBytes + at;
                Sse.Prefetch1(ahead + lane * BlockBytes);
            }
            Lanes16.LoadBlocks(places, words);
            Sha256Pairs.Compress(state, words);
        }

        var rest = chunkBytes - at;
        var restBytes = rest + 1 + sizeof(ulong) <= BlockBytes ? BlockBytes : 2 * BlockBytes;
        for (var lane = 0; lane < count; lane++)
        {
            var end = new Span<byte>(edge + lane * restBytes, restBytes);
            end.Clear();
            new ReadOnlySpan<byte>(chunks + lane * chunkBytes + at, rest).CopyTo(end);
            end[rest] = 0x80;
            BinaryPrimitives.WriteUInt64BigEndian(end[^sizeof(ulong)..], 8 * (ulong)(HeadBytes + chunkBytes));
        }
        for (var done = 0; done < restBytes; done += BlockBytes)
        {
            for (var lane = 0; lane < count; lane++)
                places[lane] = edge + lane * restBytes + done;
            Lanes16.LoadBlocks(places, words);
            Sha256Pairs.Compress(state, words);
        }

        var parts = stackalloc uint[8 * count];
        for (var i = 0; i < 8; i++)
            state[i].Store(parts + i * count);
        for (var lane = 0; lane < count; lane++)
            for (var i = 0; i < DigestWords; i++)
                digests[lane * DigestWords + i] =
                    (ulong)parts[2 * i * count + lane] << 32 | parts[(2 * i + 1) * count + lane];
    }
}
