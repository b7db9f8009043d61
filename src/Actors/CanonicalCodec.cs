using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.IO.Compression;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors;

/// <summary>Stores records in their canonical encoding under one manifest.</summary>
sealed class CanonicalCodec<T>(string manifest) : IEventCodec where T : class, ICanonical<T>
{
    internal const int CanonicalBinary = 1001;

    public int Identifier => CanonicalBinary;

    public string Manifest => manifest;

    public bool Handles(object payload) => payload is T;

    public byte[] Encode(object payload) => Canonical.ToArray((T)payload);

    public object Decode(ReadOnlySpan<byte> bytes)
        => Canonical.TryRead<T>(bytes, out var record) ? record
            : throw new InvalidDataException($"cannot decode an event with manifest '{manifest}'");
}

/// <summary>Stores a record as its uncompressed length and its Brotli-compressed canonical encoding. Records about many
/// members and shards repeat the same hashes, so they compress well.</summary>
/// <param name="read">Decodes an earlier version of the record; if set, the codec is read-only.</param>
sealed class CompressedCodec<T>(string manifest, CanonicalRead<T>? read = null) : IEventCodec
    where T : class, ICanonical<T>
{
    const int LengthBytes = 4;
    const int PlainBytesMax = 64 * 1024 * 1024;

    /// <summary>Higher levels gain nothing: most of a frame is hashes and signatures.</summary>
    const int Quality = 3;
    const int WindowBits = 16;

    public int Identifier => CanonicalCodec<T>.CanonicalBinary;

    public string Manifest => manifest;

    public bool Handles(object payload) => read is null && payload is T;

    public byte[] Encode(object payload)
    {
        var plain = Canonical.ToArray((T)payload);
        var packed = new byte[LengthBytes + BrotliEncoder.GetMaxCompressedLength(plain.Length)];
        BinaryPrimitives.WriteInt32BigEndian(packed, plain.Length);
        var isPacked = BrotliEncoder.TryCompress(
            plain, packed.AsSpan(LengthBytes), out var written, Quality, WindowBits);
        Invariant.Require(isPacked, "a compressed event fits into its bound");
        return packed[..(LengthBytes + written)];
    }

    public object Decode(ReadOnlySpan<byte> bytes)
        => TryUnpack(bytes, out var plain) && TryRead(plain, out var record) ? record
            : throw new InvalidDataException($"cannot decode an event with manifest '{manifest}'");

    bool TryRead(byte[] plain, [NotNullWhen(true)] out T? record)
    {
        if (read is null)
            return Canonical.TryRead(plain, out record);
        var reader = new CanonicalReader(plain);
        record = read(ref reader);
        return reader.Complete;
    }

    static bool TryUnpack(ReadOnlySpan<byte> bytes, out byte[] plain)
    {
        var length = bytes.Length < LengthBytes ? -1 : BinaryPrimitives.ReadInt32BigEndian(bytes);
        plain = length is < 0 or > PlainBytesMax ? [] : new byte[length];
        if (plain.Length != length)
            return false;
        return BrotliDecoder.TryDecompress(bytes[LengthBytes..], plain, out var written) && written == length;
    }
}
