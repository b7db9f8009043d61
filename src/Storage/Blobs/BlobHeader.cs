using System.Buffers.Binary;
using System.Numerics;
using QuilActors.Protocols.Wire;

namespace QuilActors.Storage.Blobs;

/// <summary>Describes a blob in a pack or a segment (little endian): checksum u32 (CRC-32C of length and hash), length
/// u32, timestamp u64, hash 32. Only the timestamp is ever overwritten, and it lies within one sector.</summary>
/// <param name="GivenMs">When it was put, in Unix milliseconds; 0 once it is deleted.</param>
readonly record struct BlobHeader(Bytes32 Hash, int Length, long GivenMs)
{
    public const int Bytes = 48, TimestampOffset = 8;

    const int LengthOffset = 4, HashOffset = 16;

    /// <summary>The timestamp that marks a blob as deleted.</summary>
    public static ReadOnlySpan<byte> Deleted => [0, 0, 0, 0, 0, 0, 0, 0];

    /// <returns>Null if the bytes are no header.</returns>
    public static BlobHeader? Read(ReadOnlySpan<byte> bytes)
        => BinaryPrimitives.ReadInt32LittleEndian(bytes[LengthOffset..]) is > 0 and var length
            && BinaryPrimitives.ReadUInt32LittleEndian(bytes) == CheckOf(bytes)
            ? new BlobHeader(new Bytes32(bytes[HashOffset..Bytes]), length,
                BinaryPrimitives.ReadInt64LittleEndian(bytes[TimestampOffset..]))
            : null;

    public byte[] ToArray()
    {
        var bytes = new byte[Bytes];
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(LengthOffset), Length);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(TimestampOffset), GivenMs);
        Hash.CopyTo(bytes.AsSpan(HashOffset));
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, CheckOf(bytes));
        return bytes;
    }

    static uint CheckOf(ReadOnlySpan<byte> header)
    {
        var check = BitOperations.Crc32C(~0u, BinaryPrimitives.ReadUInt32LittleEndian(header[LengthOffset..]));
        for (var i = HashOffset; i < Bytes; i += sizeof(ulong))
            check = BitOperations.Crc32C(check, BinaryPrimitives.ReadUInt64LittleEndian(header[i..]));
        return ~check;
    }
}
