using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>What a holder stores of one deal's payments.</summary>
/// <param name="Market">The filter of the deal's chain.</param>
/// <param name="WorkCharged">The units that the account's tasks have cost.</param>
sealed record DealBill(Bytes32 Market, ulong OpenedAt, Voucher? Voucher = null, ulong WorkCharged = 0)
{
    public void Write(CanonicalWriter writer)
    {
        writer.B32(Market);
        writer.U64(OpenedAt);
        writer.Flag(Voucher is not null);
        Voucher?.Write(writer);
        writer.U64(WorkCharged);
    }

    public static DealBill Read(ref CanonicalReader reader)
        => new(reader.B32(), reader.U64(), reader.Flag() ? Voucher.Read(ref reader) : null, reader.U64());
}

/// <summary>A holder's side of one account's vouchers. It accepts only those that the chain would pay in full, and
/// stores each before it answers. Until it has read the deal from the chain, reads are free.</summary>
sealed class DealBilling(HolderLog log, SignatureScheme signatures)
{
    readonly ReadCredit _credit = new();
    ChainDeal? _deal;
    Bytes32 _market, _signer;
    ulong? _voidAt;

    /// <summary>The highest one of the present deal.</summary>
    public Voucher? Voucher => Bill.Voucher;

    /// <summary>What the account has paid, redeemed or not.</summary>
    public VoucherTotal Paid => (Voucher?.Total ?? default).Max(Terms.Redeemed);

    public ulong UnredeemedUnits => Terms.PayFor(Voucher?.Total ?? default).Sum;

    /// <summary>What the account has paid for tasks, less what they have cost. Reads do not affect it.</summary>
    public long WorkBalance => (long)Paid.Work - (long)Bill.WorkCharged;

    /// <summary>Since the holder started.</summary>
    public long SlowedReads { get; private set; }

    DealVouchers Terms => _deal?.Vouchers ?? default;

    DealBill Bill => log.Bill is { } stored && stored.Market == _market && stored.OpenedAt == _deal?.OpenedAt
        ? stored : new DealBill(_market, _deal?.OpenedAt ?? 0);

    /// <summary>Takes the record of a final frame.</summary>
    /// <param name="signer">The key that signs for the account in that frame.</param>
    public void Observe(Bytes32 market, ChainDeal? deal, Bytes32 signer)
        => (_market, _deal, _signer) = (market, deal, signer);

    /// <summary>Forgets the voucher of a replaced key once it is void, so that it cannot block lower, valid ones.
    /// </summary>
    /// <exception cref="HolderDiskException">The disk failed.</exception>
    public void Expire(ulong frame, MarketTerms terms)
    {
        _voidAt = Voucher is { } held && held.Signer != _signer ? _voidAt ?? frame + terms.VoucherGraceFrames : null;
        if (frame >= _voidAt)
            log.SetBill(Bill with { Voucher = null });
    }

    /// <summary>Durably adds the cost of a task.</summary>
    /// <exception cref="HolderDiskException">The disk failed.</exception>
    public void Charge(ulong units)
    {
        var charged = Bill.WorkCharged + Math.Min(units, VoucherTotal.UnitsMax - Bill.WorkCharged);
        if (_deal is not null && units > 0)
            log.SetBill(Bill with { WorkCharged = charged });
    }

    /// <summary>Delays a read that exceeds the account's credit.</summary>
    public HolderStep Pace(HolderStep read, int bytes, Instant now)
    {
        var delay = Terms.ReadPrice > 0 && read is HolderStep.DiskWork ? _credit.Take(bytes, now) : TimeSpan.Zero;
        if (delay == TimeSpan.Zero)
            return read;
        SlowedReads++;
        return new HolderStep.Delayed(delay, read);
    }

    /// <summary>Answers <see cref="HolderRequest.Pay"/>.</summary>
    public HolderStep Accept(Voucher? offered)
    {
        if (_deal is null)
            return HolderFault.Conflict;
        if (offered is not null && IsImprovement(offered))
        {
            if (!offered.IsFor(_deal) || offered.Signer != _signer || offered.Total.Sum > Terms.Allowance)
                return HolderFault.Conflict;
            // It might not be redeemed before the allowance returns.
            if (_deal.IsReleasing
                && (offered.Total.Work > Paid.Work || offered.Total.Reads > Terms.Redeemed.Reads + _deal.ReadReserve))
                return HolderFault.Conflict;
            if (!offered.IsSigned(_market, signatures))
                return HolderFault.Malformed;
            var forReads = offered.Total.Reads - Paid.Reads;
            log.SetBill(Bill with { Voucher = offered });
            if (Terms.ReadPrice > 0)
                _credit.Repay(forReads, Terms.ReadPrice);
        }
        return HolderStep.Success(writer => Voucher?.Write(writer));
    }

    bool IsImprovement(Voucher offered)
        => offered.Total.Covers(Paid) && (offered.Total != Voucher?.Total || offered.Signer != Voucher?.Signer);
}
