using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>What the operator wants of a holder. The numbers are stored.</summary>
enum HolderState : byte
{
    InUse = 0,
    Draining = 1,
}

/// <summary>A holder that the account uses.</summary>
/// <param name="Key">Its Ed25519 key.</param>
/// <param name="Addresses">Multiaddresses; may be empty for a member.</param>
/// <param name="Zone">Its failure domain; null if it shares none.</param>
/// <param name="SizeBytes">The most to store there; null for what it offers.</param>
sealed record HolderRecord(
    Bytes32 Key, string Name, IReadOnlyList<string> Addresses, string? Zone = null, long? SizeBytes = null,
    HolderState State = HolderState.InUse)
{
    public const int AddressesMax = 16, TextBytesMax = 1024;

    const byte Version = 1, RentedVersion = 2;

    /// <summary>It has or had a deal on the account's market.</summary>
    public bool IsRented { get; init; }

    public static HolderRecord Rented(Bytes32 key, IReadOnlyList<string> addresses)
        => new(key, $"r-{key.ToShortString()}", addresses) { IsRented = true };

    public void Write(CanonicalWriter writer)
    {
        writer.U8(IsRented ? RentedVersion : Version);
        writer.B32(Key);
        writer.Text(Name);
        writer.Count(Addresses.Count);
        foreach (var address in Addresses)
            writer.Text(address);
        writer.Text(Zone ?? "");
        writer.I64(SizeBytes ?? -1);
        writer.U8((byte)State);
    }

    public static HolderRecord Read(ref CanonicalReader reader)
    {
        var version = reader.U8();
        var holder = new HolderRecord(reader.B32(), reader.Text(TextBytesMax),
            reader.List(AddressesMax, 4, static (ref r) => r.Text(TextBytesMax)),
            reader.Text(TextBytesMax) is { Length: > 0 } zone ? zone : null,
            reader.I64() is >= 0 and var size ? size : null, (HolderState)reader.U8());
        if (version is not (Version or RentedVersion) || holder.State > HolderState.Draining)
            reader.Fail();
        return holder with { IsRented = version == RentedVersion };
    }
}
