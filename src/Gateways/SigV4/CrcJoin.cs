using System.Diagnostics;

namespace QuilActors.Gateways.SigV4;

/// <summary>Combines the CRCs of parts into the CRC of the whole. A CRC is a polynomial remainder over GF(2), so
/// appending n bits multiplies it by x^n. Bits are in reflected order: the highest bit stands for x^0.</summary>
static class CrcJoin
{
    /// <param name="name">One of <see cref="BodyDigests.Joinable"/>.</param>
    /// <param name="parts">Each part's big-endian CRC and its size in bytes.</param>
    public static byte[] Join(string name, IEnumerable<(byte[] Crc, ulong Size)> parts)
    {
        var (polynomial, bits) = name switch
        {
            "x-amz-checksum-crc32" => (0xEDB88320UL, 32),
            "x-amz-checksum-crc32c" => (0x82F63B78UL, 32),
            "x-amz-checksum-crc64nvme" => (0x9A6C9329AC4BC9B5UL, 64),
            _ => throw new UnreachableException(name),
        };
        var whole = parts.Aggregate(0UL, (sum, part)
            => Multiply(sum, PowerOfX(8 * (UInt128)part.Size, polynomial, bits), polynomial, bits)
                ^ part.Crc.Aggregate(0UL, (number, next) => number << 8 | next));
        return [.. Enumerable.Range(1, bits / 8).Select(i => (byte)(whole >> (bits - 8 * i)))];
    }

    static ulong PowerOfX(UInt128 exponent, ulong polynomial, int bits)
    {
        var (power, square) = (1UL << (bits - 1), 1UL << (bits - 2));
        for (; exponent > 0; exponent >>= 1)
        {
            if ((exponent & 1) == 1)
                power = Multiply(power, square, polynomial, bits);
            square = Multiply(square, square, polynomial, bits);
        }
        return power;
    }

    static ulong Multiply(ulong left, ulong right, ulong polynomial, int bits)
    {
        var product = 0UL;
        for (var bit = 1UL << (bits - 1); bit > 0; bit >>= 1)
        {
            if ((left & bit) != 0)
                product ^= right;
            right = (right & 1) == 0 ? right >> 1 : right >> 1 ^ polynomial;
        }
        return product;
    }
}
