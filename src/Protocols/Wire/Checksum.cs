using System.Buffers.Binary;
using System.Numerics;

namespace QuilActors.Protocols.Wire;

/// <summary>Finds what a disk has damaged, not what somebody has forged.</summary>
public static class Checksum
{
    /// <summary>CRC-32C without the last inversion: bytes that are followed by it, little-endian, come to zero.
    /// </summary>
    public static uint Of(ReadOnlySpan<byte> bytes)
    {
        var sum = uint.MaxValue;
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
            sum = BitOperations.Crc32C(sum, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        foreach (var one in bytes)
            sum = BitOperations.Crc32C(sum, one);
        return sum;
    }
}
