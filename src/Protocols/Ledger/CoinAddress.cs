using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger;

/// <summary>A consensus address as text with a checksum: its 32 bytes in Bech32m with the prefix <c>quil</c>.</summary>
static class CoinAddress
{
    const string Prefix = "quil", Start = Prefix + "1";
    const int TextChars = 63;

    public static string Format(Bytes32 address) => Bech32m.Encode(Prefix, Bech32m.Regroup(address.ToArray(), 8, 5));

    /// <summary>Also accepts 64 hex digits. Case and surrounding spaces are ignored.</summary>
    public static bool TryParse(string text, out Bytes32 address, [NotNullWhen(false)] out string? fault)
    {
        (text, fault) = (text.Trim(), null);
        if (Bytes32.TryParse(text, out address))
            return true;
        if (text.Length == TextChars && Bech32m.TryDecode(text, out var prefix, out var groups) && prefix == Prefix
            && Bech32m.Regroup(groups, 5, 8) is [.. var bytes, 0])
        {
            address = new Bytes32(bytes);
            return true;
        }
        fault = FaultOf(text);
        return false;
    }

    static string FaultOf(string text)
    {
        if (text.StartsWith("Qx", StringComparison.OrdinalIgnoreCase))
            return $"this is a chat address; a coin address begins with {Start}";
        if (!text.StartsWith(Start, StringComparison.OrdinalIgnoreCase))
            return $"an address begins with {Start}, or is 64 hex digits";
        if (text.Length != TextChars)
            return $"an address has {TextChars} characters, and this one has {text.Length}";
        var odd = Array.FindIndex(text.ToCharArray(), Start.Length,
            static c => !Bech32m.Alphabet.Contains(c, StringComparison.OrdinalIgnoreCase));
        return odd >= 0
            ? $"character {odd + 1} of the address is not valid; 1, b, i and o never follow {Start}"
            : "the checksum of the address does not match: a character is mistyped";
    }
}
