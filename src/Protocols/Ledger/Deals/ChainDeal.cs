using System.Numerics;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>Why a deal has ended.</summary>
enum DealEnd : byte
{
    None,
    ByAccount,
    ByHolder,

    /// <summary>It had no proof for a term, or it had no bond when the market opened.</summary>
    Expired,
}

/// <summary>The chain's record of the deal between an account and a holder, of which there is at most one. The account
/// sets the price and the limit, and the holder commits the content.</summary>
/// <param name="Account">A public key.</param>
/// <param name="Holder">A public key.</param>
/// <param name="Price">Units for one TiB and one term. It never changes.</param>
/// <param name="Deposit">Zero for a deal of a closed market.</param>
/// <param name="OpenedAt">The frame that distinguishes it from earlier deals of the same parties.</param>
sealed record ChainDeal(Bytes32 Account, Bytes32 Holder, ulong Price, UInt128 Deposit, ulong OpenedAt)
    : ICanonical<ChainDeal>
{
    public const int BytesMin = 253;

    /// <summary>The keys of one account's deals share this many leading bits.</summary>
    public const int AccountPrefixBits = 128;

    /// <summary>Set in the encoded <see cref="End"/> if <see cref="Vouchers"/> ends the record.</summary>
    const byte VouchersFlag = 0x80;

    const ulong ReadReserveBytesMin = 1 << 30;

    static readonly TaggedHash Tag = new("qa/market/deal"), KeyTag = new("qa/market/key");

    /// <summary>The most that the account pays for; zero once the deal has ended.</summary>
    public ulong LimitBytes { get; init; }

    public DealContent Content { get; init; }

    /// <summary>The earliest frame of its next turn, which also ends the time to answer its challenge.</summary>
    public ulong Due { get; init; }

    /// <summary>The pay of the current period, up to <see cref="AccruedAt"/>.</summary>
    public DealAccrual Accrued { get; init; }

    public ulong AccruedAt { get; init; }

    /// <summary>The <see cref="MarketTotals.PoolIndex"/> at that frame.</summary>
    public UInt128 PoolIndex { get; init; }

    /// <summary>Rent for proved periods that the account's escrow could not pay.</summary>
    public UInt128 Arrears { get; init; }

    /// <summary>The frame since which it has had arrears; zero without any.</summary>
    public ulong ArrearsSince { get; init; }

    /// <summary>Turns since its last proof.</summary>
    public ushort IdlePeriods { get; init; }

    /// <summary>Manifests committed since its last turn.</summary>
    public byte Commits { get; init; }

    public DealEnd End { get; init; }

    /// <summary>That of its last turn, even if answered; null if that period accrued nothing.</summary>
    public DealChallenge? Challenge { get; init; }

    public DealVouchers Vouchers { get; init; }

    public DealChallenge? OpenChallenge => Challenge is { IsAnswered: false } ? Challenge : null;

    public Bytes32 Key => KeyOf(Account, Holder);

    public bool IsBonded => Deposit > 0;

    public ulong PaidBytes => Math.Min(Content.Bytes, LimitBytes);

    /// <summary>The notice of a <see cref="ReleaseAllowance"/> is running.</summary>
    internal bool IsReleasing => End == DealEnd.None && Vouchers.ReleasedAt > 0;

    /// <summary>The price of reading all that it stores, and at least a GiB.</summary>
    internal UInt128 ReadReserve
        => (UInt128)Math.Max(PaidBytes, ReadReserveBytesMin) * Vouchers.ReadPrice / MarketTerms.TiB;

    /// <summary>The first half of the account's address, and the second half of a hash of both keys.</summary>
    public static Bytes32 KeyOf(Bytes32 account, Bytes32 holder)
    {
        const int half = AccountPrefixBits / 8;
        Span<byte> both = stackalloc byte[2 * Bytes32.Length], key = stackalloc byte[Bytes32.Length];
        account.CopyTo(both);
        holder.CopyTo(both[Bytes32.Length..]);
        KeyTag.Of(both).CopyTo(key);
        ChainHashes.AddressOf(account).CopyTo(both);
        both[..half].CopyTo(key);
        return new Bytes32(key);
    }

    /// <summary>What the account cannot withdraw: the deposit, what it owes, the unredeemed allowance, and a term's
    /// rent for the limit.</summary>
    public UInt128 Reserve(MarketTerms terms) => Deposit + Arrears + Vouchers.Locked
        + terms.RentPerTerm(LimitBytes, Price)
        + terms.Rent(Accrued.ByteFrames + (OpenChallenge?.Pay.ByteFrames ?? UInt128.Zero), Price);

    public ulong BondedBytes(MarketTerms terms) => IsBonded ? terms.Billed(Content.Bytes) : 0;

    /// <summary>Brings <see cref="Accrued"/> up to date. This must precede each change of <see cref="PaidBytes"/>.
    /// </summary>
    public ChainDeal AccruedTo(ulong frame, UInt128 poolIndex, MarketTerms terms)
    {
        var byteFrames = (UInt128)terms.Billed(PaidBytes) * (frame - AccruedAt);
        var units = (UInt128)(((BigInteger)unchecked(poolIndex - PoolIndex) * PaidBytes) >> 64);
        var accrued = new DealAccrual(Accrued.ByteFrames + byteFrames, Accrued.EmissionUnits + units);
        return this with { Accrued = accrued, AccruedAt = frame, PoolIndex = poolIndex };
    }

    /// <summary>Ends it at <see cref="AccruedAt"/>.</summary>
    public ChainDeal Ended(DealEnd reason, MarketTerms terms) => this with
    {
        End = reason,
        LimitBytes = 0,
        Vouchers = Vouchers with { ReleasedAt = Vouchers.Locked > 0 ? AccruedAt + terms.VoucherGraceFrames : 0 },
    };

    /// <summary>Ends the notice, and keeps only the <see cref="ReadReserve"/> locked.</summary>
    public ChainDeal Released()
    {
        var allowance = Vouchers.Redeemed.Sum + (ulong)UInt128.Min(Vouchers.Locked, ReadReserve);
        return this with { Vouchers = Vouchers with { Allowance = allowance, ReleasedAt = 0 } };
    }

    public Bytes32 ValueHash() => Tag.Of(output => Write(new CanonicalWriter(output)));

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Account);
        writer.B32(Holder);
        writer.U64(Price);
        writer.U128(Deposit);
        writer.U64(OpenedAt);
        writer.U64(LimitBytes);
        Content.Write(writer);
        writer.U64(Due);
        Accrued.Write(writer);
        writer.U64(AccruedAt);
        writer.U128(PoolIndex);
        writer.U128(Arrears);
        writer.U64(ArrearsSince);
        writer.U16(IdlePeriods);
        writer.U8(Commits);
        writer.U8((byte)((byte)End | (Vouchers == default ? 0 : VouchersFlag)));
        writer.Flag(Challenge is not null);
        Challenge?.Write(writer);
        if (Vouchers != default)
            Vouchers.Write(writer);
    }

    public static ChainDeal Read(ref CanonicalReader reader)
    {
        var deal = new ChainDeal(reader.B32(), reader.B32(), reader.U64(), reader.U128(), reader.U64())
        {
            LimitBytes = reader.U64(),
            Content = DealContent.Read(ref reader),
            Due = reader.U64(),
            Accrued = DealAccrual.Read(ref reader),
            AccruedAt = reader.U64(),
            PoolIndex = reader.U128(),
            Arrears = reader.U128(),
            ArrearsSince = reader.U64(),
            IdlePeriods = reader.U16(),
            Commits = reader.U8(),
            End = (DealEnd)reader.U8(),
            Challenge = reader.Flag() ? DealChallenge.Read(ref reader) : null,
        };
        if ((byte)deal.End >= VouchersFlag)
            deal = deal with { End = deal.End - VouchersFlag, Vouchers = DealVouchers.Read(ref reader) };
        if (deal.End > DealEnd.Expired)
            reader.Fail();
        return deal;
    }
}
