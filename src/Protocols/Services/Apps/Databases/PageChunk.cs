using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The stored form of up to <see cref="DatabaseLimits.ChunkBytes"/> of pages: a version, the page numbers,
/// and the pages compressed with Brotli.</summary>
static class PageChunk
{
    const byte Version = 1;
    const int HeaderBytes = 1 + sizeof(int), Quality = 1, WindowBits = 18;

    public static byte[] Encode(IReadOnlyList<int> numbers, ReadOnlySpan<byte> pages)
    {
        var start = HeaderBytes + (numbers.Count * sizeof(int));
        var buffer = ArrayPool<byte>.Shared.Rent(start + BrotliEncoder.GetMaxCompressedLength(pages.Length));
        buffer[0] = Version;
        BinaryPrimitives.WriteInt32BigEndian(buffer.AsSpan(1), numbers.Count);
        for (var index = 0; index < numbers.Count; index++)
            BinaryPrimitives.WriteInt32BigEndian(buffer.AsSpan(HeaderBytes + (index * sizeof(int))), numbers[index]);
        var fits = BrotliEncoder.TryCompress(pages, buffer.AsSpan(start), out var written, Quality, WindowBits);
        Invariant.Require(fits, "compressed pages fit into their buffer");
        var chunk = buffer[..(start + written)];
        ArrayPool<byte>.Shared.Return(buffer);
        return chunk;
    }

    /// <param name="image">The file that the pages belong to.</param>
    /// <param name="pages">Receives the pages.</param>
    /// <returns>Their numbers.</returns>
    public static int[] Decode(ReadOnlySpan<byte> chunk, DatabaseImage image, Span<byte> pages)
    {
        var numbers = NumbersOf(chunk, image);
        return BrotliDecoder.TryDecompress(chunk[StartOf(numbers)..], pages, out var written)
            ? Complete(numbers, image, written) : throw Malformed();
    }

    /// <summary>Like <see cref="Decode"/>, for pages that this process must not decompress.</summary>
    /// <returns>Their numbers, and the input of an <see cref="IPageUnpacker"/>.</returns>
    public static (int[] Numbers, ReadOnlyMemory<byte> Packed) Split(ReadOnlyMemory<byte> chunk, DatabaseImage image)
    {
        var numbers = NumbersOf(chunk.Span, image);
        return (numbers, chunk[StartOf(numbers)..]);
    }

    /// <param name="written">The length of the decompressed pages.</param>
    public static int[] Complete(int[] numbers, DatabaseImage image, int written)
        => written == (long)numbers.Length * image.PageSize ? numbers : throw Malformed();

    static int[] NumbersOf(ReadOnlySpan<byte> chunk, DatabaseImage image)
    {
        var reader = new CanonicalReader(chunk);
        reader.Version(Version);
        var numbers = reader.List(image.PageCount, sizeof(int), static (ref r) => unchecked((int)r.U32()));
        return !reader.Failed && numbers.All(number => number >= 1 && number <= image.PageCount)
            ? numbers : throw Malformed();
    }

    static int StartOf(int[] numbers) => HeaderBytes + (numbers.Length * sizeof(int));

    static DatabaseException Malformed() => DatabaseException.Damaged("stored pages cannot be decoded");
}
