using System.IO.Compression;

namespace QuilActors.Sandbox.Volumes;

/// <summary>The stored form of whole records: a version, and the records compressed with Brotli. A result is valid
/// until the next call, since large temporary arrays would cause full garbage collections.</summary>
sealed class RecordChunk
{
    /// <summary>A chunk ends with the record that reaches <see cref="FullBytes"/>.</summary>
    public const int FullBytes = 15 << 18, BytesMax = 5 << 20;

    const byte Version = 1;
    const int Quality = 1, WindowBits = 18;

    /// <returns>Empty if there are no records.</returns>
    public ReadOnlyMemory<byte> Encode(ReadOnlySpan<byte> records)
    {
        if (records.IsEmpty)
            return default;
        var buffer = SpareBuffers.ChunkOf(this);
        buffer[0] = Version;
        return BrotliEncoder.TryCompress(records, buffer.AsSpan(1), out var length, Quality, WindowBits)
            ? buffer.AsMemory(0, 1 + length) : throw new InvalidOperationException("the records exceed a chunk");
    }

    public ReadOnlySpan<byte> Decode(ReadOnlySpan<byte> chunk) => DecodeToMemory(chunk).Span;

    public ReadOnlyMemory<byte> DecodeToMemory(ReadOnlySpan<byte> chunk)
    {
        var buffer = SpareBuffers.ChunkOf(this);
        return chunk is [Version, .. var packed] && BrotliDecoder.TryDecompress(packed, buffer, out var length)
            ? buffer.AsMemory(0, length) : throw RecordReader.Malformed();
    }
}
