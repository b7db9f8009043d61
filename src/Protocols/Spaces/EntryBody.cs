using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Spaces;

/// <summary>The types of data entries. A reader may meet others, which later versions write.</summary>
enum ContentType : byte
{
    Text = 1,
    Bytes = 2,
    Update = 3,
    UpdateInParts = 4,
    Snapshot = 5,

    /// <summary>It only raises the floor of a chat in which nobody writes.</summary>
    Trim = 6,
    SpaceAdded = 16,
    SeedAdded = 17,
    SpaceDropped = 18,
    WordsWelcome = 19,
}

/// <summary>What an entry's box holds, besides the author's signature.</summary>
/// <param name="Type">A <see cref="ContentType"/>, or the type of an <see cref="EpochChange"/>.</param>
sealed record EntryBody(long Author, Instant Time, byte Type, byte[] Content)
{
    /// <summary>Null if the box is for another key or place, or does not hold a body.</summary>
    public static SignedBody? Open(SpaceId id, SpaceEntry entry, ReadOnlySpan<byte> entryKey)
        => Padme.Unpad(Seal.Unwrap(entryKey, entry.Box, [.. id.ToArray(), .. entry.HeaderBytes])) is { } plain
            ? SpaceFields.Decode(plain, Read)
            : null;

    public byte[] Close(
        SpaceId id, Bytes32 transcript, ReadOnlySpan<byte> header, ReadOnlySpan<byte> memberSeed,
        ReadOnlySpan<byte> entryKey, Entropy entropy)
    {
        var signature = Ed25519.Sign(MemberKeys.SigningSeedOf(memberSeed), SignedMessage(id, transcript, header));
        var padded = Padme.Pad([.. Fields.Join(Write), .. signature]);
        return Seal.Wrap(entryKey, padded, [.. id.ToArray(), .. header], entropy);
    }

    public byte[] SignedMessage(SpaceId id, Bytes32 transcript, ReadOnlySpan<byte> header)
        => [.. "qa/space/author\0"u8, .. id.ToArray(), .. transcript.ToArray(), .. header, .. Fields.Join(Write)];

    public void Write(CanonicalWriter writer)
    {
        writer.I64(Author);
        writer.Time(Time);
        writer.U8(Type);
        writer.Bytes(Content);
    }

    static SignedBody Read(ref CanonicalReader reader) => new(
        new EntryBody(reader.Number(), reader.Time(), reader.U8(), reader.Bytes(SpaceLimits.ContentBytesMax).ToArray()),
        reader.Raw(Ed25519.SignatureBytes).ToArray());
}

sealed record SignedBody(EntryBody Body, byte[] Signature);
