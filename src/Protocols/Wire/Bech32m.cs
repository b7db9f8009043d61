namespace QuilActors.Protocols.Wire;

/// <summary>Bech32m (BIP 350): a prefix, the separator 1, groups of five bits and a checksum of six characters, which
/// detects every error in up to four characters.</summary>
static class Bech32m
{
    public const string Alphabet = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
    const int ChecksumChars = 6, TextCharsMax = 90;
    const uint Residue = 0x2bc830a3;

    static ReadOnlySpan<uint> Generator => [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];

    /// <param name="prefix">In lower case.</param>
    public static string Encode(string prefix, ReadOnlySpan<byte> groups)
    {
        byte[] all = [.. groups, .. new byte[ChecksumChars]];
        var checksum = Remainder(prefix, all) ^ Residue;
        for (var i = 1; i <= ChecksumChars; i++, checksum >>= 5)
            all[^i] = (byte)(checksum & 31);
        return $"{prefix}1{string.Concat(all.Select(static group => Alphabet[group]))}";
    }

    /// <summary>Unlike the standard, this also accepts mixed case.</summary>
    public static bool TryDecode(string text, out string prefix, out byte[] groups)
    {
        (prefix, groups) = ("", []);
        var separator = text.LastIndexOf('1');
        if (text.Length > TextCharsMax || separator < 1 || text.Length - separator <= ChecksumChars
            || text.AsSpan().ContainsAnyExceptInRange('!', '~'))
            return false;
        text = text.ToLowerInvariant();
        byte[] all = [.. text[(separator + 1)..]
            .Select(static c => unchecked((byte)Alphabet.IndexOf(c, StringComparison.Ordinal)))];
        if (all.Contains(byte.MaxValue) || Remainder(text[..separator], all) != Residue)
            return false;
        (prefix, groups) = (text[..separator], all[..^ChecksumChars]);
        return true;
    }

    /// <summary>The same bits in groups of another size; the last group is padded with zeros.</summary>
    public static byte[] Regroup(ReadOnlySpan<byte> groups, int fromBits, int toBits)
    {
        var result = new byte[(groups.Length * fromBits + toBits - 1) / toBits];
        for (var at = 0; at < groups.Length * fromBits; at++)
        {
            var bit = (groups[at / fromBits] >> (fromBits - 1 - at % fromBits)) & 1;
            result[at / toBits] |= (byte)(bit << (toBits - 1 - at % toBits));
        }
        return result;
    }

    static uint Remainder(string prefix, byte[] groups)
    {
        int[] values = [.. prefix.Select(static c => c >> 5), 0, .. prefix.Select(static c => c & 31), .. groups];
        var remainder = 1u;
        foreach (var value in values)
        {
            var overflow = remainder >> 25;
            remainder = ((remainder & 0x1ffffff) << 5) ^ (uint)value;
            for (var bit = 0; bit < Generator.Length; bit++)
                remainder ^= ((overflow >> bit) & 1) * Generator[bit];
        }
        return remainder;
    }
}
