using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>The money and obligations of one account or holder. The balance is derived from lifetime totals, so the
/// record itself accounts for every unit.</summary>
/// <param name="Owner">A consensus address, and its key in the map.</param>
sealed record Escrow(Bytes32 Owner) : ICanonical<Escrow>
{
    public const int BytesMin = Bytes32.Length + (8 * 16) + (2 * 4) + (2 * 8);

    /// <summary>Set in the encoded <see cref="DealCount"/> for the optional parts that end the record.</summary>
    const uint CertificateFlag = 1u << 31, VouchersFlag = 1u << 30, TicketsFlag = 1u << 29;

    static readonly TaggedHash Tag = new("qa/market/escrow");

    public UInt128 Funded { get; init; }

    public UInt128 RentEarned { get; init; }

    public UInt128 EmissionEarned { get; init; }

    public UInt128 RentPaid { get; init; }

    public UInt128 FeesPaid { get; init; }

    public UInt128 Withdrawn { get; init; }

    /// <summary>The bond of its offer.</summary>
    public UInt128 Bond { get; init; }

    /// <summary>The sum of <see cref="ChainDeal.Reserve"/> over its deals as an account.</summary>
    public UInt128 Reserved { get; init; }

    /// <summary>The number of those deals, by which a client knows that it has seen them all.</summary>
    public int DealCount { get; init; }

    /// <summary>The highest account epoch that it has used.</summary>
    public uint Epoch { get; init; }

    /// <summary>The sum of <see cref="ChainDeal.BondedBytes"/> over its deals as a holder.</summary>
    public ulong BondedBytes { get; init; }

    /// <summary>The earliest frame in which a holder that has left and has no bonded bytes can lower its bond.
    /// </summary>
    public ulong BondUnlocksAt { get; init; }

    /// <summary>Null unless the key was named by a <see cref="ReplaceKey"/>. An account has its newest certificate. Its
    /// owner and its signers have one that leads to the account.</summary>
    public KeyCertificate? Certificate { get; init; }

    public EscrowVouchers Vouchers { get; init; }

    public EscrowTickets Tickets { get; init; } = EscrowTickets.None;

    /// <summary>Without the bond.</summary>
    public UInt128 Balance
        => Funded + RentEarned + EmissionEarned + Vouchers.Earned + Tickets.Units
            - RentPaid - Vouchers.Paid - FeesPaid - Withdrawn - Bond;

    /// <summary>What rent and fees can take.</summary>
    public UInt128 Unlocked => Balance - Vouchers.Locked;

    /// <summary>What can be withdrawn, bonded or reserved for more storage.</summary>
    public UInt128 Available => Balance - UInt128.Min(Balance, Reserved);

    public Bytes32 ValueHash() => Tag.Of(output => Write(new CanonicalWriter(output)));

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Owner);
        writer.U128(Funded);
        writer.U128(RentEarned);
        writer.U128(EmissionEarned);
        writer.U128(RentPaid);
        writer.U128(FeesPaid);
        writer.U128(Withdrawn);
        writer.U128(Bond);
        writer.U128(Reserved);
        writer.U32((uint)DealCount | (Certificate is null ? 0 : CertificateFlag)
            | (Vouchers == default ? 0 : VouchersFlag) | (Tickets.Count == 0 ? 0 : TicketsFlag));
        writer.U32(Epoch);
        writer.U64(BondedBytes);
        writer.U64(BondUnlocksAt);
        Certificate?.Write(writer);
        if (Vouchers != default)
            Vouchers.Write(writer);
        if (Tickets.Count > 0)
            Tickets.Write(writer);
    }

    /// <summary>Whether it has something that only its owner's signature can cause.</summary>
    public bool HasOwnerSigned() => DealCount > 0 || Bond + Withdrawn + RentPaid + RentEarned + Tickets.Units > 0;

    public static Escrow Read(ref CanonicalReader reader) => new(reader.B32())
    {
        Funded = reader.U128(),
        RentEarned = reader.U128(),
        EmissionEarned = reader.U128(),
        RentPaid = reader.U128(),
        FeesPaid = reader.U128(),
        Withdrawn = reader.U128(),
        Bond = reader.U128(),
        Reserved = reader.U128(),
        DealCount = ReadDealCount(ref reader, out var flags),
        Epoch = reader.U32(),
        BondedBytes = reader.U64(),
        BondUnlocksAt = reader.U64(),
        Certificate = (flags & CertificateFlag) != 0 ? KeyCertificate.Read(ref reader) : null,
        Vouchers = (flags & VouchersFlag) != 0 ? EscrowVouchers.Read(ref reader) : default,
        Tickets = (flags & TicketsFlag) != 0 ? EscrowTickets.Read(ref reader) : EscrowTickets.None,
    };

    static int ReadDealCount(ref CanonicalReader reader, out uint flags)
    {
        var encoded = reader.U32();
        flags = encoded & (CertificateFlag | VouchersFlag | TicketsFlag);
        var count = (int)(encoded - flags);
        if (count > MarketTerms.DealsPerAccountMax)
            reader.Fail();
        return count;
    }
}
