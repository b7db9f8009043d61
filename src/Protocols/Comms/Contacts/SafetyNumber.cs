using System.Buffers.Binary;
using QuilActors.Protocols.Comms.Identities;

namespace QuilActors.Protocols.Comms.Contacts;

/// <summary>Sixty digits that two people compare out of band. Each half depends on one identity only, so a man in the
/// middle needs a second preimage, not just a collision.</summary>
static class SafetyNumber
{
    const int GroupsPerHalf = 6;

    /// <summary>Twelve groups of five, the same at both ends.</summary>
    public static string Of(IdentityAddress one, IdentityAddress other)
        => string.Join(' ', new[] { HalfOf(one), HalfOf(other) }.Order(StringComparer.Ordinal));

    /// <summary>Only digits count.</summary>
    public static bool AreEqual(string number, string typed)
        => number.Where(char.IsAsciiDigit).SequenceEqual(typed.Where(char.IsAsciiDigit));

    static string HalfOf(IdentityAddress address) => string.Join(' ',
        Kdf.Derive(address.Hash.ToArray(), [], "qa/safety/v1\0"u8, GroupsPerHalf * sizeof(ulong)).Chunk(sizeof(ulong))
            .Select(static word => $"{BinaryPrimitives.ReadUInt64BigEndian(word) % 100_000:00000}"));
}
