using System.Numerics;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The rules for one request that concerns a deal.</summary>
/// <param name="chain">Gives the members and the final frame.</param>
/// <param name="market">The market before the request.</param>
/// <param name="signer">A public key.</param>
sealed class DealRules(ChainState chain, MarketState market, ulong frame, MarketTerms terms, Bytes32 signer)
{
    public MarketOutcome Set(SetDeal set, UInt128 fee)
    {
        if (set.UsesVouchers && !market.IsOpen)
            return RequestResult.MarketClosed;
        var (old, escrow) = (Find(set.Account, set.Holder), market.EscrowOf(set.Account));
        var epoch = market.IsOpen ? set.Epoch : escrow.Epoch;
        var failure = CheckAccount(set.Account, set.Epoch)
            ?? (old is null ? CheckOpening(set, escrow) : CheckChange(set, old, epoch > escrow.Epoch));
        if (failure is { } result)
            return result;
        if (fee > escrow.Unlocked)
            return RequestResult.EscrowTooLow;
        // Accruing rounds down, so a new allowance alone must not do it, or jobs would change the emission.
        var keepsAccrual = set.UsesVouchers && set.LimitBytes == old?.LimitBytes;
        var deal = keepsAccrual ? market.DealOf(set.Account, set.Holder)! : old ?? Open(set);
        var vouchers = set.Allowance > deal.Vouchers.Allowance
            ? deal.Vouchers with { Allowance = set.Allowance, ReleasedAt = 0 } : deal.Vouchers;
        var next = market.With(escrow with { Epoch = epoch, FeesPaid = escrow.FeesPaid + fee })
            .With(deal with { LimitBytes = set.LimitBytes, Vouchers = vouchers }, terms);
        escrow = next.EscrowOf(set.Account);
        if ((set.LimitBytes > deal.LimitBytes || vouchers != deal.Vouchers) && escrow.Balance < escrow.Reserved)
            return RequestResult.EscrowTooLow;
        return next;
    }

    public MarketOutcome Commit(DealManifest manifest)
    {
        if (manifest.Holder != signer)
            return RequestResult.NotAuthorized;
        if (Find(manifest.Account, signer) is not { } deal)
            return RequestResult.UnknownDeal;
        if (HasEnded(deal))
            return RequestResult.DealEnded;
        if (manifest.ListRoot == deal.Content.ListRoot)
            return RequestResult.NoChange;
        if (deal.Commits >= MarketTerms.CommitsPerPeriodMax)
            return RequestResult.LimitReached;
        var content = DealContent.Of(manifest);
        var kept = Provable(deal, content.Bytes);
        var next = market.With(
            deal with { Content = content, Accrued = kept, Commits = (byte)(deal.Commits + 1) }, terms);
        var holder = next.EscrowOf(deal.Holder);
        if (holder.Bond < MarketTerms.BondFor(holder.BondedBytes, market.Totals.BondPerTiB))
            return RequestResult.BondTooLow;
        return next with { Totals = next.Totals.WithForfeit(deal.Accrued.EmissionUnits - kept.EmissionUnits) };
    }

    public MarketOutcome Prove(ProveDeal proof)
    {
        if (Find(proof.Account, signer) is not { } deal)
            return RequestResult.UnknownDeal;
        if (deal.OpenChallenge is not { } challenge || challenge.Seed != proof.Seed)
            return RequestResult.NotChallenged;
        if (!challenge.IsProvedBy(proof.Samples))
            return RequestResult.BadProof;
        // So an escrow holds only the pay of final frames.
        if (challenge.Frame > chain.Final)
            return RequestResult.NotFinal;
        return Pay(deal with { Challenge = challenge with { IsAnswered = true }, IdlePeriods = 0 }, challenge.Pay);
    }

    public MarketOutcome End(EndDeal end)
    {
        if (signer != end.Holder && CheckAccount(end.Account, end.Epoch) is { } failure)
            return failure;
        if (Find(end.Account, end.Holder) is not { } deal || deal.OpenedAt != end.OpenedAt)
            return RequestResult.UnknownDeal;
        if (deal.End != DealEnd.None)
            return RequestResult.DealEnded;
        var reason = signer == end.Holder ? DealEnd.ByHolder : DealEnd.ByAccount;
        // An open challenge keeps its deadline, or the account could cancel a period's rent.
        var due = deal.OpenChallenge is null ? Math.Min(deal.Due, frame) : deal.Due;
        return market.With(deal.Ended(reason, terms) with { Due = due }, terms);
    }

    /// <summary>It leaves the deal's accrual alone, so not even rounding lets vouchers change the emission.</summary>
    /// <param name="voucher">Its signature is verified.</param>
    public MarketOutcome Redeem(Voucher voucher, UInt128 fee)
    {
        if (market.Deals.Find(voucher.Deal) is not { } deal || !voucher.IsFor(deal))
            return RequestResult.UnknownDeal;
        if (deal.Holder != signer || !SignsVouchers(voucher.Signer, deal.Account))
            return RequestResult.NotAuthorized;
        var (pay, redeemed) = (deal.Vouchers.PayFor(voucher.Total), deal.Vouchers.Redeemed);
        if (pay.Sum == 0)
            return RequestResult.NoChange;
        if (frame < deal.Vouchers.RedeemableAt)
            return RequestResult.LimitReached;
        if (pay.Sum <= fee)
            return RequestResult.FeeTooLow;
        var vouchers = deal.Vouchers with
        {
            Redeemed = new VoucherTotal(redeemed.Reads + pay.Reads, redeemed.Work + pay.Work),
            RedeemableAt = frame + terms.PeriodFrames,
        };
        var idlePeriods = deal.Content.Bytes == 0 ? default : deal.IdlePeriods;
        var (account, holder) = (market.EscrowOf(deal.Account), market.EscrowOf(deal.Holder));
        return market.With(account with { Vouchers = account.Vouchers.WithPaid(pay) })
            .With(holder with { Vouchers = holder.Vouchers.WithEarned(pay), FeesPaid = holder.FeesPaid + fee })
            .With(deal with { Vouchers = vouchers, IdlePeriods = idlePeriods }, terms);
    }

    public MarketOutcome Release(ReleaseAllowance release, UInt128 fee)
    {
        if (CheckAccount(release.Account, release.Epoch) is { } failure)
            return failure;
        if (market.DealOf(release.Account, release.Holder) is not { } deal)
            return RequestResult.UnknownDeal;
        if (HasEnded(deal))
            return RequestResult.DealEnded;
        var (vouchers, escrow) = (deal.Vouchers, market.EscrowOf(release.Account));
        if (deal.IsReleasing || vouchers.Allowance != release.Allowance || vouchers.Locked <= deal.ReadReserve)
            return RequestResult.NoChange;
        if (fee > escrow.Unlocked)
            return RequestResult.EscrowTooLow;
        return market.With(escrow with { FeesPaid = escrow.FeesPaid + fee })
            .With(deal with { Vouchers = vouchers with { ReleasedAt = frame + terms.VoucherGraceFrames } }, terms);
    }

    bool SignsVouchers(Bytes32 key, Bytes32 account)
    {
        var own = market.EscrowOf(key);
        return key == market.SignerOf(account)
            || (own.Certificate?.Account == account && frame < own.Vouchers.KeyExpiresAt);
    }

    ChainDeal? Find(Bytes32 account, Bytes32 holder)
        => market.DealOf(account, holder)?.AccruedTo(frame, market.Totals.PoolIndex, terms);

    bool HasEnded(ChainDeal deal) => deal.End != DealEnd.None || deal.IsBonded != market.IsOpen;

    RequestResult? CheckAccount(Bytes32 account, uint epoch)
    {
        if (market.IsOpen ? signer != account : !chain.Ring.IsActive(Bytes32.Zero, ChainHashes.AddressOf(signer)))
            return RequestResult.NotAuthorized;
        return epoch < market.EscrowOf(account).Epoch ? RequestResult.Superseded : null;
    }

    RequestResult? CheckOpening(SetDeal set, Escrow escrow)
    {
        if (escrow.DealCount >= MarketTerms.DealsPerAccountMax || market.Deals.Count >= MarketTerms.DealsMax)
            return RequestResult.LimitReached;
        if (!market.IsOpen)
            return set.Price > 0 ? RequestResult.WrongPrice : null;
        if (market.OfferOf(set.Holder) is not { IsLeaving: false } offer)
            return RequestResult.NoOffer;
        return set.Price < offer.Price || set.ReadPrice < offer.ReadPrice ? RequestResult.WrongPrice : null;
    }

    RequestResult? CheckChange(SetDeal set, ChainDeal deal, bool raisesEpoch)
        => HasEnded(deal) ? RequestResult.DealEnded
            : set.Price != deal.Price ? RequestResult.WrongPrice
            : set.LimitBytes == deal.LimitBytes && set.Allowance <= deal.Vouchers.Allowance && !raisesEpoch
                ? RequestResult.NoChange
            : null;

    ChainDeal Open(SetDeal set)
    {
        var deal = new ChainDeal(set.Account, set.Holder, set.Price, terms.Deposit(market.Totals.BondPerTiB), frame);
        return deal with
        {
            Due = frame + terms.PeriodFrames,
            AccruedAt = frame,
            PoolIndex = market.Totals.PoolIndex,
            Vouchers = new DealVouchers { ReadPrice = set.ReadPrice },
        };
    }

    /// <summary>A list that shrinks keeps only that share of the period's pay, since the challenge will not sample
    /// what was removed.</summary>
    DealAccrual Provable(ChainDeal deal, ulong bytes) => bytes >= deal.Content.Bytes ? deal.Accrued : new DealAccrual(
        (UInt128)((BigInteger)deal.Accrued.ByteFrames * terms.Billed(bytes) / terms.Billed(deal.Content.Bytes)),
        (UInt128)((BigInteger)deal.Accrued.EmissionUnits * bytes / deal.Content.Bytes));

    MarketState Pay(ChainDeal deal, DealAccrual pay)
    {
        var (account, holder) = (market.EscrowOf(deal.Account), market.EscrowOf(deal.Holder));
        // Or the members of a fair launch could prepare deals without a bond, and collect from the first frame on.
        var forfeit = market.Totals.Tickets is not null && !deal.IsBonded ? pay.EmissionUnits : 0;
        var emission = pay.EmissionUnits - forfeit;
        var owed = deal.Arrears + terms.Rent(pay.ByteFrames, deal.Price);
        var rent = UInt128.Min(owed, account.Unlocked);
        var since = rent == owed ? 0 : deal.Arrears == 0 ? frame : deal.ArrearsSince;
        holder = holder with
        {
            RentEarned = holder.RentEarned + rent,
            EmissionEarned = holder.EmissionEarned + emission,
        };
        var totals = (market.Totals with { PoolUnits = checked(market.Totals.PoolUnits - emission) })
            .WithForfeit(forfeit);
        return (market with { Totals = totals }).With(account with { RentPaid = account.RentPaid + rent }).With(holder)
            .With(deal with { Arrears = owed - rent, ArrearsSince = since }, terms);
    }
}
