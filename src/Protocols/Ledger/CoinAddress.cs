using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger;

/// <summary>A consensus address as text with a checksum: Bech32m with the prefix <c>quil</c>, of a
/// <see cref="ChainId"/> and the address's 32 bytes. The short form has only the 32 bytes.</summary>
static class CoinAddress
{
    const string Prefix = "quil", Start = Prefix + "1";
    const int TextChars = 69, ShortChars = 63;

    public static string Format(Bytes32 address, ChainId chain) => Encode([.. chain.ToArray(), .. address.ToArray()]);

    /// <summary>The short form, which names no chain.</summary>
    public static string Format(Bytes32 address) => Encode(address.ToArray());

    /// <summary>Null unless the text is a valid address that names its chain.</summary>
    public static ChainId? ChainOf(string text)
        => Decode(text.Trim()) is { Length: > Bytes32.Length } bytes ? ChainId.Read(bytes) : null;

    public static bool HasChecksum(string text) => Decode(text.Trim()) is not null;

    /// <summary>Why the text must not be used on this chain; null unless it is an address of another one.</summary>
    public static string? ChainFault(string text, ChainId chain) => ChainOf(text) is { } named && named != chain
        ? $"this address is of another chain, {named}, and its owner would not see coins on this one, {chain}; ask "
            + "for the address on this chain (an account shows its address on a market with "
            + "`quil token balance --market`, and pays there with --market)"
        : null;

    /// <summary>Also accepts the short form and 64 hex digits. Case and surrounding spaces are ignored.</summary>
    public static bool TryParse(string text, ChainId chain, out Bytes32 address, [NotNullWhen(false)] out string? fault)
        => TryParse(text, out address, out fault) && (fault = ChainFault(text, chain)) is null;

    /// <summary>Accepts an address of any chain, so a payer must also ask for its <see cref="ChainFault"/>.</summary>
    public static bool TryParse(string text, out Bytes32 address, [NotNullWhen(false)] out string? fault)
    {
        (text, fault) = (text.Trim(), null);
        if (Bytes32.TryParse(text, out address))
            return true;
        if (Decode(text) is { } bytes)
        {
            address = new Bytes32(bytes.AsSpan(^Bytes32.Length));
            return true;
        }
        fault = FaultOf(text);
        return false;
    }

    static string Encode(ReadOnlySpan<byte> bytes) => Bech32m.Encode(Prefix, Bech32m.Regroup(bytes, 8, 5));

    static byte[]? Decode(string text)
        => text.Length is TextChars or ShortChars && Bech32m.TryDecode(text, out var prefix, out var groups)
            && prefix == Prefix && Bech32m.Regroup(groups, 5, 8) is [.. var bytes, 0] ? bytes : null;

    static string FaultOf(string text)
    {
        if (text.StartsWith("Qx", StringComparison.OrdinalIgnoreCase))
            return $"this is a chat address; a coin address begins with {Start}";
        if (!text.StartsWith(Start, StringComparison.OrdinalIgnoreCase))
            return $"an address begins with {Start}, or is 64 hex digits";
        if (text.Length is not (TextChars or ShortChars))
        {
            return $"an address has {TextChars} characters, or {ShortChars} without its chain, and this one has "
                + $"{text.Length}";
        }
        var odd = Array.FindIndex(text.ToCharArray(), Start.Length,
            static c => !Bech32m.Alphabet.Contains(c, StringComparison.OrdinalIgnoreCase));
        return odd >= 0
            ? $"character {odd + 1} of the address is not valid; 1, b, i and o never follow {Start}"
            : "the checksum of the address does not match: a character is mistyped";
    }
}
