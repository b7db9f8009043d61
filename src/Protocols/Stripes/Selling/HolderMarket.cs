using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Reconciles a holder with the final state of its chain: its offer, and each deal's list, proof and notice.
/// A notice lasts a term both in final frames and by the holder's clock, so neither a wrong clock nor forged frames
/// can shorten it, and a halted market deletes nothing. Nor does one that never had the deal.</summary>
/// <param name="send">Submits a request, which may be lost.</param>
/// <param name="warn">Tells the operator.</param>
sealed class HolderMarket(
    HolderAccounts accounts, Genesis genesis, Action<IMarketRequest> send, Action<string> warn)
{
    /// <summary>How often an idle holder reads all its deals.</summary>
    public const int PollsPerPeriod = 8;

    /// <summary>A little longer than a request needs to become final.</summary>
    const ulong ResendFrames = 40;

    readonly Dictionary<(RequestKind Kind, Bytes32 Subject), ulong> _resendAt = [];
    Instant _now;

    public ConsensusProfile Profile => genesis.Profile;

    public ChainId Chain => genesis.Chain;

    /// <summary>The holder makes tickets while its bond is short.</summary>
    public bool EarnsBond { get; init; }

    /// <summary>The newest verified state; null until the chain has been read.</summary>
    public MarketPosition? Position { get; private set; }

    /// <summary>Null for a holder of one account, and until the chain has been read.</summary>
    public OfferPlan? Plan { get; private set; }

    MarketTerms Terms => Profile.Market;

    ulong Frame => Position!.Head.Frame;

    /// <summary>Takes the answer to a poll of these accounts, and returns the steps that act on it.</summary>
    public List<HolderStep> Observe(MarketPosition position, IReadOnlyList<Bytes32> asked, Instant now)
    {
        // An offer that grows with its bond need not wait for the time of a resend.
        if (EarnsBond && position.Offer != Position?.Offer)
            _resendAt.Remove((RequestKind.Offer, default));
        (Position, _now) = (position, now);
        foreach (var (key, _) in _resendAt.Where(pair => pair.Value <= Frame).ToList())
            _resendAt.Remove(key);
        if (position.Head.Totals.BondPerTiB is > 0 and var bond)
            accounts.BondBytes = long.CreateSaturating(position.Escrow.Bond * MarketTerms.TiB / bond);
        return [.. asked.Select(account => HolderStep.Guard(
            () => Reconcile(account, position.Deals.FirstOrDefault(deal => deal.Account == account))))];
    }

    /// <summary>Makes, changes or withdraws the offer. Call it after <see cref="Observe"/>.</summary>
    public void Offer(ulong price, IReadOnlyList<string> addresses, ulong readPrice = 0, ComputeOffer compute = default)
    {
        var size = accounts.IsLeaving ? 0 : SizeToOffer();
        var wanted = new StorageOffer(accounts.Options.Key, addresses, size, price, 0);
        Plan = OfferPlan.Of(Position!, wanted with { ReadPrice = readPrice, Compute = compute }, Profile, EarnsBond);
        if (Plan.Request is { } request && TryBegin(request.Kind, request.Subject, ResendFrames))
            send(request);
    }

    /// <summary>Turns the earnings into a coin once a term, for a member, whose wallet knows no escrow.</summary>
    public void Withdraw()
    {
        var escrow = Position!.Escrow;
        if (escrow.Available > 0 && TryBegin(RequestKind.WithdrawEscrow, default, Terms.TermFrames))
            send(new WithdrawEscrow(escrow.Available, escrow.Withdrawn));
    }

    /// <summary>No node has pooled the request, so it is tried again at the next final frame.</summary>
    public void OnRefused(IMarketRequest request, MarketHead head)
        => _resendAt[(request.Kind, request.Subject)] = head.Frame + 1;

    /// <summary>The setting, as far as the disk has room. Each change costs a fee, so the offer follows the room in
    /// steps of an eighth.</summary>
    ulong SizeToOffer()
    {
        var (setting, offered) = ((ulong)(accounts.Options.SizeBytes ?? 0), Position!.Offer?.SizeBytes ?? 0);
        var room = Math.Max((ulong)accounts.Space().SizeBytes, Terms.DealBytesMin);
        // It is rounded down, so that the bond does not change while the user sends it.
        var step = 1UL << Math.Max(0, (int)ulong.Log2(room) - 3);
        var size = room >= setting ? setting : Math.Max(room - (room % step), Terms.DealBytesMin);
        return size < setting && offered <= setting && Math.Max(size, offered) - Math.Min(size, offered) <= size / 8
            ? offered : size;
    }

    HolderStep Reconcile(Bytes32 account, ChainDeal? record)
    {
        var isNew = record is { End: DealEnd.None, IsBonded: true };
        if ((accounts.Find(account) ?? (isNew ? accounts.Admit(account) : null)) is not { } deal)
            return HolderStep.Done;
        // A disk that takes no more writes can still prove what it has.
        var updated = HolderStep.Guard(() => Update(account, deal, record));
        if (record?.OpenChallenge is not { AwaitsSeed: false } challenge || accounts.Find(account) is null)
            return updated;
        if (deal.FailedSeed != challenge.Seed)
            accounts.Lookups.Add(account);
        return TryBegin(RequestKind.ProveDeal, account, Math.Min(ResendFrames, Terms.PeriodFrames / 2))
            ? deal.Prove(send) : updated;
    }

    HolderStep Update(Bytes32 account, HeldDeal deal, ChainDeal? record)
    {
        var certificate = Position!.Certificates.FirstOrDefault(one => one.Account == account);
        deal.Core.Billing.Observe(genesis.Filter, record, certificate?.Signer ?? account);
        RedeemIfDue(deal.Core.Billing, record);
        deal.Observe(record, Frame);
        deal.Core.Billing.Expire(Frame, Terms);
        // A holder that was away, or is new to the account, learns of a rotation before any member calls.
        if (certificate is not null)
            deal.Core.Access.Offer(certificate);
        if (deal.IsCommitDue(Terms))
        {
            accounts.Lookups.Add(account);
            if (TryBegin(RequestKind.CommitManifest, account, ResendFrames))
                send(deal.Commit(Frame));
        }
        // The chain never makes a holder delete the pieces of its own account.
        if (accounts.Own is null && Recognize(account, deal, record))
            Enforce(account, deal.Core, record);
        return HolderStep.Done;
    }

    void RedeemIfDue(DealBilling billing, ChainDeal? record)
    {
        if (billing.Voucher is not { } voucher || Frame < record?.Vouchers.RedeemableAt)
            return;
        var request = new Redeem(voucher);
        if (billing.UnredeemedUnits > Profile.FeesAt(0, ChainLevel.Highest).Of(request)
            && TryBegin(request.Kind, request.Subject, Math.Min(ResendFrames, Terms.PeriodFrames / 2)))
            send(request);
    }

    /// <summary>Whether this state of the market says what became of the deal. An absent deal has ended only if the
    /// holder has recorded it on the same chain, at an earlier frame.</summary>
    bool Recognize(Bytes32 account, HeldDeal deal, ChainDeal? record)
    {
        var (core, seen) = (deal.Core, deal.Core.Log.State);
        var isSameChain = seen.Market == genesis.Filter;
        if (isSameChain && (Frame < seen.OpenedAt || core.Log.Standing.IsNewerThan(Frame)))
            return false;
        if (record is not null)
        {
            // The frames of another chain mean nothing here, and nor does a notice for arrears that were paid.
            if (!isSameChain || (core.Log.Standing is { Notice: DealNotice.Arrears } old
                && record.ArrearsSince > old.NoticeAt))
                core.Log.SetStanding(default);
            core.Log.State = seen with { Market = genesis.Filter, OpenedAt = record.OpenedAt };
        }
        (var wasUnknown, deal.IsUnknown) = (deal.IsUnknown, record is null && !isSameChain);
        if (deal.IsUnknown && !TryRemove(account, core) && !wasUnknown)
            warn($"the market knows no deal with account {account}; its pieces are kept until `quil holder prune`");
        return !deal.IsUnknown;
    }

    bool TryRemove(Bytes32 account, HolderCore core)
    {
        var isEmpty = core.Trash.Count == 0 && core.IsEmpty;
        if (!isEmpty && !core.Trash.IsDealExpired)
            return false;
        accounts.Remove(account);
        if (!isEmpty)
            warn($"deleted the pieces of account {account}, whose time in the trash is over");
        return true;
    }

    void Enforce(Bytes32 account, HolderCore core, ChainDeal? record)
    {
        var log = core.Log;
        var (before, notice) = (log.Standing, NoticeOf(record, log.Deal.Pieces));
        log.SetStanding(before.Next(record?.LimitBytes ?? 0, notice, Frame, _now));
        var deadline = log.Standing.NoticeAt + Terms.TermFrames;
        if (before.Notice == DealNotice.None && notice != DealNotice.None && !core.IsEmpty)
            warn($"account {account}: {HolderViews.Describe(notice)}; its pieces are kept until frame {deadline}");
        var term = TimeSpan.FromMilliseconds(Profile.SlotMilliseconds) * Terms.TermFrames;
        if (notice == DealNotice.None || ((Frame < deadline || _now - log.Standing.NoticeTime < term) && !core.IsEmpty))
        {
            core.Trash.HasDeal = false;
        }
        else if (record is null || (notice == DealNotice.OverLimit && record.OpenedAt > deadline))
        {
            if (!core.Trash.HasDeal && !core.IsEmpty)
                warn($"moved the pieces of account {account} to the trash, because its notice period is over");
            core.Trash.HasDeal = true;
            TryRemove(account, core);
        }
        // The proof comes first, because it collects the arrears of an account that has paid in the meantime.
        else if (record is { End: DealEnd.None, OpenChallenge: null }
            && TryBegin(RequestKind.EndDeal, record.Key, ResendFrames))
        {
            send(new EndDeal(account, record.Holder, 0, record.OpenedAt));
        }
    }

    DealNotice NoticeOf(ChainDeal? record, PieceList pieces)
        => record is not { End: DealEnd.None } ? DealNotice.Ended
            : record.Arrears > 0 ? DealNotice.Arrears
            : (ulong)pieces.Bytes > Terms.Billed(record.LimitBytes) ? DealNotice.OverLimit
            : Position!.Offer is not { IsLeaving: false } ? DealNotice.Leaving
            : DealNotice.None;

    bool TryBegin(RequestKind kind, Bytes32 subject, ulong frames) => _resendAt.TryAdd((kind, subject), Frame + frames);
}
