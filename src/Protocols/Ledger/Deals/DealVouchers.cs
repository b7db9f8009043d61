using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>The part of a <see cref="ChainDeal"/> that concerns vouchers. It is encoded only if it is not the default.
/// </summary>
/// <param name="ReadPrice">Units for reading one TiB. It never changes.</param>
/// <param name="Allowance">The highest total that the chain pays. It falls only after a notice.</param>
/// <param name="RedeemableAt">The earliest frame of the next <see cref="Redeem"/>.</param>
/// <param name="ReleasedAt">After the deal's end or a notice, the frame from which the locked money can return.</param>
readonly record struct DealVouchers(
    ulong ReadPrice, ulong Allowance, VoucherTotal Redeemed, ulong RedeemableAt, ulong ReleasedAt)
{
    /// <summary>What only this deal's vouchers can take from the account's escrow.</summary>
    public ulong Locked => Allowance - Redeemed.Sum;

    /// <summary>What redeeming a voucher with this total would pay.</summary>
    public VoucherTotal PayFor(VoucherTotal total)
    {
        var units = Math.Clamp(total.Sum, Redeemed.Sum, Allowance) - Redeemed.Sum;
        var work = Math.Min(units, total.Max(Redeemed).Work - Redeemed.Work);
        return new VoucherTotal(units - work, work);
    }

    public void Write(CanonicalWriter writer)
    {
        writer.U64(ReadPrice);
        writer.U64(Allowance);
        Redeemed.Write(writer);
        writer.U64(RedeemableAt);
        writer.U64(ReleasedAt);
    }

    public static DealVouchers Read(ref CanonicalReader reader)
    {
        var read = new DealVouchers(reader.U64(), VoucherTotal.ReadUnits(ref reader), VoucherTotal.Read(ref reader),
            reader.U64(), reader.U64());
        if (read == default || read.Redeemed.Sum > read.Allowance)
            reader.Fail();
        return read;
    }
}

/// <summary>The part of an <see cref="Escrow"/> that concerns vouchers. It is encoded only if it is not the default.
/// </summary>
/// <param name="Locked">The sum of <see cref="DealVouchers.Locked"/> over its deals as an account.</param>
/// <param name="KeyExpiresAt">For a key that was replaced, the frame from which its vouchers are void.</param>
readonly record struct EscrowVouchers(
    UInt128 ReadsEarned, UInt128 WorkEarned, UInt128 ReadsPaid, UInt128 WorkPaid, UInt128 Locked, ulong KeyExpiresAt)
{
    public UInt128 Earned => ReadsEarned + WorkEarned;

    public UInt128 Paid => ReadsPaid + WorkPaid;

    public EscrowVouchers WithEarned(VoucherTotal pay)
        => this with { ReadsEarned = ReadsEarned + pay.Reads, WorkEarned = WorkEarned + pay.Work };

    public EscrowVouchers WithPaid(VoucherTotal pay)
        => this with { ReadsPaid = ReadsPaid + pay.Reads, WorkPaid = WorkPaid + pay.Work };

    public void Write(CanonicalWriter writer)
    {
        writer.U128(ReadsEarned);
        writer.U128(WorkEarned);
        writer.U128(ReadsPaid);
        writer.U128(WorkPaid);
        writer.U128(Locked);
        writer.U64(KeyExpiresAt);
    }

    public static EscrowVouchers Read(ref CanonicalReader reader)
    {
        var read = new EscrowVouchers(
            reader.U128(), reader.U128(), reader.U128(), reader.U128(), reader.U128(), reader.U64());
        if (read == default)
            reader.Fail();
        return read;
    }
}
