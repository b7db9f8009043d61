using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>What a holder offers to jobs; the default if it runs none.</summary>
/// <param name="EngineId">Equal ids give equal results and fuel.</param>
/// <param name="FuelPrice">Units for <see cref="FuelPerPrice"/> fuel.</param>
readonly record struct ComputeOffer(ushort Cores, Bytes32 EngineId, ulong FuelPrice)
{
    public const ulong FuelPerPrice = 1_000_000_000_000;
}

/// <summary>A holder's offer, both as the request that sets it and as the chain's record. A change of the bond comes
/// from, or returns to, the holder's escrow. A bond of zero removes the offer.</summary>
/// <param name="Holder">The signer's public key.</param>
/// <param name="Addresses">Multiaddresses. The chain checks only that they are printable ASCII.</param>
/// <param name="SizeBytes">Zero announces that the holder leaves.</param>
/// <param name="Price">The least price of new deals, in units for one TiB and one term.</param>
sealed record StorageOffer(Bytes32 Holder, IReadOnlyList<string> Addresses, ulong SizeBytes, ulong Price, UInt128 Bond)
    : IMarketRequest, ICanonical<StorageOffer>
{
    public const int AddressesMax = 4, AddressBytesMax = 256, BytesMin = Bytes32.Length + 4 + 8 + 8 + 16;

    public const ulong SizeBytesMax = 1UL << 50;

    /// <summary>Set in the encoded size if the read price and the cores end the record.</summary>
    const ulong VouchersFlag = 1UL << 63;

    static readonly TaggedHash Tag = new("qa/market/offer");

    /// <summary>The least read price of new deals, in units for one TiB.</summary>
    public ulong ReadPrice { get; init; }

    public ComputeOffer Compute { get; init; }

    public bool UsesVouchers => ReadPrice > 0 || Compute != default;

    /// <summary>The cost of storing one TiB for a term and reading it once, by which accounts compare offers.</summary>
    public ulong ComparedPrice => ulong.CreateSaturating((UInt128)Price + ReadPrice);

    public RequestKind Kind => RequestKind.Offer;

    public Bytes32 Subject => default;

    public Bytes32 Key => ChainHashes.AddressOf(Holder);

    public bool IsLeaving => SizeBytes == 0;

    public bool Equals(StorageOffer? other) => other is not null && Addresses.SequenceEqual(other.Addresses)
        && (Holder, SizeBytes, Price, Bond) == (other.Holder, other.SizeBytes, other.Price, other.Bond)
        && (ReadPrice, Compute) == (other.ReadPrice, other.Compute);

    public override int GetHashCode() => Holder.GetHashCode();

    public Bytes32 ValueHash() => Tag.Of(ToArray());

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Holder);
        WriteAddresses(writer, Addresses);
        writer.U64(SizeBytes | (UsesVouchers ? VouchersFlag : 0));
        writer.U64(Price);
        writer.U128(Bond);
        if (!UsesVouchers)
            return;
        writer.U64(ReadPrice);
        writer.U16(Compute.Cores);
        writer.B32(Compute.EngineId);
        writer.U64(Compute.FuelPrice);
    }

    public static StorageOffer Read(ref CanonicalReader reader)
    {
        var holder = reader.B32();
        var addresses = ReadAddresses(ref reader);
        var offer = new StorageOffer(holder, addresses, reader.U64(), reader.U64(), reader.U128());
        var isExtended = offer.SizeBytes >= VouchersFlag;
        if (isExtended)
        {
            offer = offer with
            {
                SizeBytes = offer.SizeBytes - VouchersFlag,
                ReadPrice = reader.U64(),
                Compute = new ComputeOffer(reader.U16(), reader.B32(), reader.U64()),
            };
        }
        if (offer.SizeBytes > SizeBytesMax || (addresses.Length == 0 && !offer.IsLeaving)
            || isExtended != offer.UsesVouchers)
            reader.Fail();
        return offer;
    }

    public static void WriteAddresses(CanonicalWriter writer, IReadOnlyList<string> addresses)
    {
        writer.Count(addresses.Count);
        foreach (var address in addresses)
            writer.Text(address);
    }

    public static string[] ReadAddresses(ref CanonicalReader reader)
    {
        var addresses = reader.List(AddressesMax, 4, static (ref r) => r.Text(AddressBytesMax));
        if (addresses.Any(static text => text.Length == 0 || text.AsSpan().ContainsAnyExceptInRange('!', '~')))
            reader.Fail();
        return addresses;
    }
}
