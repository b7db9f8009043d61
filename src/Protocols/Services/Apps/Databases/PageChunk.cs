using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using QuilActors.Protocols.Comms;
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
        var reader = new CanonicalReader(chunk);
        reader.Version(Version);
        var numbers = reader.List(image.PageCount, sizeof(int), static (ref r) => unchecked((int)r.U32()));
        return !reader.Failed && numbers.All(number => number >= 1 && number <= image.PageCount)
            && BrotliDecoder.TryDecompress(reader.Raw(reader.Remaining), pages, out var written)
            && written == (long)numbers.Length * image.PageSize
            ? numbers : throw DatabaseException.Damaged("stored pages cannot be decoded");
    }
}
