using System.Diagnostics.CodeAnalysis;

namespace QuilActors.Protocols.Peers;

/// <summary>Base58 with Bitcoin's alphabet, no checksum. Its cost is quadratic, so both directions are bounded.
/// </summary>
static class Base58
{
    /// <summary>Longest input of either direction: a peer id has 52 characters.</summary>
    public const int LengthMax = 256;

    // 58^5, the most digits that fit a word: five times fewer steps each way.
    const uint LimbBase = 58 * 58 * 58 * 58 * 58;
    const int LimbDigits = 5;

    const string Alphabet = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";

    /// <exception cref="ArgumentOutOfRangeException">More than <see cref="LengthMax"/> bytes.</exception>
    public static string Encode(ReadOnlySpan<byte> bytes)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(bytes.Length, LengthMax);
        var zeros = bytes.IndexOfAnyExcept((byte)0) is var first and >= 0 ? first : bytes.Length;
        var rest = bytes[zeros..];
        Span<uint> limbs = stackalloc uint[LengthMax * 138 / 100 / LimbDigits + 1];
        var used = 0;
        while (!rest.IsEmpty)
        {
            // Whole words at the end, so that only the first step takes fewer bytes.
            var taken = (rest.Length - 1) % sizeof(uint) + 1;
            ulong carry = 0;
            foreach (var value in rest[..taken])
                carry = carry << 8 | value;
            for (var i = 0; i < used; i++)
            {
                carry += (ulong)limbs[i] << 8 * taken;
                (carry, var limb) = Math.DivRem(carry, LimbBase);
                limbs[i] = (uint)limb;
            }
            for (; carry > 0; carry /= LimbBase)
                limbs[used++] = (uint)(carry % LimbBase);
            rest = rest[taken..];
        }
        Span<char> text = stackalloc char[zeros + used * LimbDigits];
        text[..zeros].Fill(Alphabet[0]);
        var at = text.Length;
        foreach (var limb in limbs[..used])
        {
            var left = limb;
            for (var i = 0; i < LimbDigits; i++, left /= 58)
                text[--at] = Alphabet[(int)(left % 58)];
        }
        // The first limb may begin with digits of value 0, which look like the zero bytes before them.
        var empty = text.IndexOfAnyExcept(Alphabet[0]) is var digit and >= 0 ? digit - zeros : 0;
        return new string(text[empty..]);
    }

    /// <summary>False for a character outside the alphabet or a text over <see cref="LengthMax"/>.</summary>
    public static bool TryDecode(ReadOnlySpan<char> text, [NotNullWhen(true)] out byte[]? bytes)
    {
        bytes = null;
        if (text.Length > LengthMax)
            return false;
        var zeros = text.IndexOfAnyExcept('1') is var first and >= 0 ? first : text.Length;
        Span<byte> reversed = stackalloc byte[LengthMax];
        var used = 0;
        foreach (var character in text[zeros..])
        {
            var carry = Alphabet.IndexOf(character);
            if (carry < 0)
                return false;
            for (var i = 0; i < used; i++, carry >>= 8)
            {
                carry += reversed[i] * 58;
                reversed[i] = (byte)carry;
            }
            for (; carry > 0; carry >>= 8)
                reversed[used++] = (byte)carry;
        }
        bytes = new byte[zeros + used];
        for (var i = 0; i < used; i++)
            bytes[zeros + i] = reversed[used - 1 - i];
        return true;
    }
}
