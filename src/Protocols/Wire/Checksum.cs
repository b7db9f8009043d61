using System.Buffers.Binary;
using System.Numerics;

namespace QuilActors.Protocols.Wire;

/// <summary>A checksum that detects disk corruption, but not forgery.</summary>
static class Checksum
{
    /// <summary>CRC-32C without the final inversion, so data followed by its little-endian checksum gives
    /// zero.</summary>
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
