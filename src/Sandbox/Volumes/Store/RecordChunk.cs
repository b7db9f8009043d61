using System.IO.Compression;

namespace QuilActors.Sandbox.Volumes;

/// <summary>The stored form of whole records: a version, and the records compressed with Brotli, or as they are. A
/// result is valid until the next call, since large temporary arrays would cause full garbage collections.</summary>
sealed class RecordChunk
{
    /// <summary>A chunk ends with the record that reaches <see cref="FullBytes"/>.</summary>
    public const int FullBytes = 15 << 18, BytesMax = 5 << 20;

    const byte Version = 1, PlainVersion = 2;
    const int Quality = 1, WindowBits = 18, Samples = 8, SampleBytes = 16 << 10;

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

    /// <summary>Compresses the records only if one of some samples shrinks.</summary>
    public ReadOnlyMemory<byte> EncodeBulk(ReadOnlySpan<byte> records)
    {
        var buffer = SpareBuffers.ChunkOf(this);
        for (var at = 0; at + SampleBytes <= records.Length; at += Math.Max(SampleBytes, records.Length / Samples))
        {
            if (BrotliEncoder.TryCompress(records.Slice(at, SampleBytes), buffer, out var length, Quality, WindowBits)
                && length < SampleBytes / 32 * 31)
                return Encode(records);
        }
        buffer[0] = PlainVersion;
        records.CopyTo(buffer.AsSpan(1));
        return buffer.AsMemory(0, 1 + records.Length);
    }

    public ReadOnlySpan<byte> Decode(ReadOnlySpan<byte> chunk) => DecodeToMemory(chunk).Span;

    public ReadOnlyMemory<byte> DecodeToMemory(ReadOnlySpan<byte> chunk)
    {
        var buffer = SpareBuffers.ChunkOf(this);
        if (chunk is [PlainVersion, .. var plain] && plain.TryCopyTo(buffer))
            return buffer.AsMemory(0, plain.Length);
        return chunk is [Version, .. var packed] && BrotliDecoder.TryDecompress(packed, buffer, out var length)
            ? buffer.AsMemory(0, length) : throw RecordReader.Malformed();
    }
}
