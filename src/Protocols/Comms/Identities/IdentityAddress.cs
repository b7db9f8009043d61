using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Identities;

/// <summary>The hash of an <see cref="IdentityRecord"/>. As text: Qx, then hash and checksum in base32.</summary>
readonly record struct IdentityAddress(Bytes32 Hash) : IComparable<IdentityAddress>
{
    public const string Prefix = "Qx";
    public const int TextChars = 60;
    const int ChecksumBytes = 4;

    /// <summary>Ignores case and surrounding white space.</summary>
    public static bool TryParse(string text, out IdentityAddress address, [NotNullWhen(false)] out string? fault)
    {
        address = default;
        var lower = text.Trim().ToLowerInvariant();
        var odd = Array.FindIndex(lower.ToCharArray(), static c => c is not (>= 'a' and <= 'z' or >= '2' and <= '7'));
        fault = !lower.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase) ? $"an address must begin with {Prefix}"
            : lower.Length != TextChars ? $"an address must have {TextChars} characters, not {lower.Length}"
            : odd >= 0 ? $"character {odd + 1} is '{lower[odd]}'; an address has only letters and the digits 2 to 7"
            : null;
        if (fault is not null)
            return false;
        if (Base32.TryDecode(lower.AsSpan(Prefix.Length), out var bytes)
            && bytes.AsSpan(Bytes32.Length).SequenceEqual(ChecksumOf(bytes.AsSpan(0, Bytes32.Length))))
        {
            address = new IdentityAddress(new Bytes32(bytes.AsSpan(0, Bytes32.Length)));
            return true;
        }
        fault = "the checksum of the address does not match: a character was mistyped";
        return false;
    }

    public int CompareTo(IdentityAddress other) => Hash.CompareTo(other.Hash);

    public override string ToString() => Prefix + Base32.Encode([.. Hash.ToArray(), .. ChecksumOf(Hash.ToArray())]);

    public string ToShortString() => ToString()[..10];

    static byte[] ChecksumOf(ReadOnlySpan<byte> hash) => Kdf.Hash([], hash).ToArray()[..ChecksumBytes];

    public static bool operator <(IdentityAddress left, IdentityAddress right) => left.Hash < right.Hash;

    public static bool operator >(IdentityAddress left, IdentityAddress right) => left.Hash > right.Hash;

    public static bool operator <=(IdentityAddress left, IdentityAddress right) => left.Hash <= right.Hash;

    public static bool operator >=(IdentityAddress left, IdentityAddress right) => left.Hash >= right.Hash;
}
