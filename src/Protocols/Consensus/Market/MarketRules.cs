using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Executes the market requests of one frame in order. A request that fails changes nothing and pays no fee,
/// so nodes pool and include only requests that succeed in a trial run.</summary>
/// <param name="before">The state before the frame.</param>
/// <param name="coins">The frame's coins, shared with its other requests.</param>
sealed class MarketRules(ChainState before, ulong frame, ConsensusProfile profile, CoinRules coins)
{
    /// <summary>The market after the requests executed so far.</summary>
    public MarketState Market { get; private set; } = before.Market;

    /// <summary>The validators after those requests.</summary>
    public ValidatorState Validators { get; private set; } = before.Validators;

    /// <summary>The frame whose state is being computed, if it is later than the one with the requests.</summary>
    public ulong? ExecutedIn { get; init; }

    /// <summary>Rules for a trial run of requests in a child of <paramref name="head"/>.</summary>
    public static MarketRules Trial(FrameNode head, ConsensusProfile profile)
        => new(head.State, head.Number + 1, profile, new CoinRules(head.State, head.Number + 1));

    /// <summary>The checks that a request must pass to be in a frame, apart from its signatures.</summary>
    public static bool IsWellFormed(Request request, int level)
        => IMarketRequest.Of(request) is { } body && level >= LevelOf(body);

    /// <summary>Whether a signature inside the request's body is invalid.</summary>
    public static bool HasBadSignature(Request request, SignatureScheme scheme) => IMarketRequest.Of(request) switch
    {
        CommitManifest commit => !commit.Manifest.IsSignedBy(
            commit.Signer ?? commit.Manifest.Account, commit.AccountSignature, scheme),
        RegisterValidator register => !register.ProvesPossession(request.Filter, request.PublicKey, scheme),
        Redeem redeem => !redeem.Voucher.IsSigned(request.Filter, scheme),
        _ => false,
    };

    /// <summary>Credits the pools with their shares of a frame's reward. This precedes its requests.</summary>
    public void Credit(FrameReward reward)
    {
        if (reward.Provers.FirstOrDefault(static prover => prover.Prover == DealPool.Address) is { } pool)
            Market = Market with { Totals = Market.Totals.WithEmission(pool.Units) };
        Market = TicketRules.Credit(Market, reward, profile.Tickets);
    }

    /// <param name="request">It is signed and well-formed.</param>
    public RequestResult Execute(Request request)
    {
        if (Market.PrincipalOf(request.PublicKey) is not { } signer)
            return RequestResult.NotAuthorized;
        var deals = new DealRules(before, Market, frame, profile.Market, signer);
        var body = IMarketRequest.Of(request);
        MarketOutcome outcome = body switch
        {
            not null when UsesVouchers(body) && before.Level < ChainLevel.Resilience => RequestResult.BadBody,
            SetDeal set => deals.Set(set, Market.IsOpen ? FeeOf(request) : UInt128.Zero),
            CommitManifest commit when commit.Signer != Market.EscrowOf(commit.Manifest.Account).Certificate?.Signer
                => RequestResult.NotAuthorized,
            CommitManifest commit => deals.Commit(commit.Manifest),
            ProveDeal proof => deals.Prove(proof),
            EndDeal end => deals.End(end),
            Redeem redeem => deals.Redeem(redeem.Voucher, FeeOf(request)),
            ReleaseAllowance release when before.Level >= LevelOf(release) => deals.Release(release, FeeOf(request)),
            FundEscrow fund => Fund(fund, signer, FeeOf(request)),
            WithdrawEscrow withdraw => Withdraw(withdraw, signer, request),
            ReplaceKey replace when before.Level >= LevelOf(replace) => Replace(replace, request),
            StorageOffer offer when offer.Holder == signer => Offer(offer, FeeOf(request)),
            MarketVote vote => CountVote(vote.BondPerTiB, ChainHashes.AddressOf(signer)),
            Ticket ticket => TicketRules.Pay(before, Market, ticket, request.PublicKey, signer, frame, profile.Tickets),
            IValidatorRequest asked => Registry(signer).Execute(asked, FeeOf(request)),
            _ => RequestResult.BadBody,
        };
        (Market, Validators) = (outcome.Market ?? Market, outcome.Validators ?? Validators);
        if (outcome.Result == RequestResult.Applied && Validators.IsScheduled)
            Validators = Registry(signer).After(body!);
        return outcome.Result;
    }

    static int LevelOf(IMarketRequest body)
        => body is ReleaseAllowance ? ChainLevel.Longevity
            : UsesVouchers(body) ? ChainLevel.Resilience
            : body is IValidatorRequest or ReplaceKey or CommitManifest { Signer: not null } ? ChainLevel.Safety
            : ChainLevel.Market;

    static bool UsesVouchers(IMarketRequest body)
        => body is Redeem or SetDeal { UsesVouchers: true } or StorageOffer { UsesVouchers: true };

    RegistryRules Registry(Bytes32 signer)
        => new(before, Market, Validators, ExecutedIn ?? frame, profile, ChainHashes.AddressOf(signer));

    UInt128 FeeOf(Request request) => profile.FeesAt(before).Of(request);

    MarketOutcome Fund(FundEscrow fund, Bytes32 signer, UInt128 fee)
    {
        var result = coins.FindSpendable(fund.Coin, ChainHashes.AddressOf(signer), out var coin);
        if (result != RequestResult.Applied)
            return result;
        if (coin!.Amount <= fee)
            return RequestResult.FeeTooLow;
        coins.Spend([coin]);
        var escrow = Market.EscrowAt(fund.To);
        return Market.With(escrow with { Funded = escrow.Funded + coin.Amount, FeesPaid = escrow.FeesPaid + fee });
    }

    MarketOutcome Withdraw(WithdrawEscrow withdraw, Bytes32 signer, Request request)
    {
        var (escrow, fee) = (Market.EscrowOf(signer), FeeOf(request));
        if (withdraw.Withdrawn != escrow.Withdrawn)
            return RequestResult.NoChange;
        if (withdraw.Amount > escrow.Available)
            return RequestResult.EscrowTooLow;
        if (withdraw.Amount <= fee)
            return RequestResult.FeeTooLow;
        var units = withdraw.Amount - fee;
        coins.Make(request.RequestHash(), 0, units, escrow.Owner);
        return Market.With(escrow with { Withdrawn = escrow.Withdrawn + units, FeesPaid = escrow.FeesPaid + fee });
    }

    MarketOutcome Replace(ReplaceKey replace, Request request)
    {
        var (certificate, fee) = (replace.Certificate, Market.IsOpen ? FeeOf(request) : UInt128.Zero);
        var account = Market.EscrowOf(certificate.Account);
        var (owner, signer) = (Market.EscrowOf(certificate.Owner), Market.EscrowOf(certificate.Signer));
        if (account.Certificate == certificate)
            return RequestResult.NoChange;
        if (fee > account.Unlocked || (account.DealCount == 0 && account.Balance == 0))
            return RequestResult.EscrowTooLow;
        // All three keys have signed, so nobody's key is bound to an account against its will.
        if (request.PublicKey != certificate.Signer || signer.Certificate is not null
            || (owner.Certificate ?? certificate).Account != certificate.Account
            || !certificate.Follows(account.Certificate))
            return RequestResult.NotAuthorized;
        var next = Market.With(owner with { Certificate = certificate })
            .With(signer with { Certificate = certificate })
            .With(account with { Certificate = certificate, Epoch = replace.Epoch, FeesPaid = account.FeesPaid + fee });
        if (account.Vouchers.Locked == 0)
            return next;
        // Each replaced key has its own deadline, so further rotations cannot void its vouchers early.
        var replaced = next.EscrowOf(Market.SignerOf(certificate.Account));
        var vouchers = replaced.Vouchers with { KeyExpiresAt = frame + profile.Market.VoucherGraceFrames };
        return next.With(replaced with { Vouchers = vouchers });
    }

    MarketOutcome Offer(StorageOffer offer, UInt128 fee)
    {
        var (old, escrow) = (Market.OfferOf(offer.Holder), Market.EscrowOf(offer.Holder));
        if (CheckOffer(offer, old, escrow) is var result && result != RequestResult.Applied)
            return result;
        // Giving notice is free, so that a holder without a balance can get its bond back.
        if (offer.IsLeaving && old is { IsLeaving: false })
            (escrow, fee) = (escrow with { BondUnlocksAt = frame + profile.Market.TermFrames }, UInt128.Zero);
        var funds = escrow.Available + escrow.Bond;
        if (offer.Bond > funds || fee > funds - offer.Bond)
            return RequestResult.EscrowTooLow;
        var offers = offer.Bond == 0 ? Market.Offers.Without(offer.Key) : Market.Offers.With(offer.Key, offer);
        escrow = escrow with { Bond = offer.Bond, FeesPaid = escrow.FeesPaid + fee };
        return Market.With(escrow) with { Offers = offers };
    }

    RequestResult CheckOffer(StorageOffer offer, StorageOffer? old, Escrow escrow)
    {
        if (!Market.IsOpen)
            return RequestResult.MarketClosed;
        if (offer == old || (old is null && offer.IsLeaving))
            return RequestResult.NoChange;
        // Accounts draw offers by bond, so the same coins must not back one offer after another.
        if (offer.Bond < escrow.Bond
            && (old is { IsLeaving: false } || escrow.BondedBytes > 0 || frame < escrow.BondUnlocksAt
                || Validators.Registry.Find(escrow.Owner)?.IsLocked(before.Final) == true))
            return RequestResult.BondLocked;
        return (offer.IsLeaving && offer.Bond == 0)
            || offer.Bond >= profile.Market.OfferBond(offer.SizeBytes, Market.Totals.BondPerTiB)
            ? RequestResult.Applied : RequestResult.BondTooLow;
    }

    MarketOutcome CountVote(ulong bond, Bytes32 member)
    {
        if (!before.Ring.IsActive(Bytes32.Zero, member))
            return RequestResult.NotAuthorized;
        if (Market.IsOpen)
            return RequestResult.NoChange;
        var totals = Market.Totals;
        List<(Bytes32 Member, ulong BondPerTiB)> votes = [(member, bond),
            .. totals.Votes.Where(vote => vote.Member != member && before.Ring.IsActive(Bytes32.Zero, vote.Member))];
        votes.Sort();
        if (votes.Count(vote => vote.BondPerTiB == bond) >= Voter.QuorumSize(before.Ring.Active(Bytes32.Zero).Count))
            return Market with { Totals = totals with { BondPerTiB = bond, Votes = [] } };
        if (votes.SequenceEqual(totals.Votes))
            return RequestResult.NoChange;
        return Market with { Totals = totals with { Votes = votes } };
    }
}

/// <summary>What a request has changed, or the reason why the request failed.</summary>
readonly record struct MarketOutcome(RequestResult Result, MarketState? Market, ValidatorState? Validators = null)
{
    public static implicit operator MarketOutcome(RequestResult failure) => new(failure, null);

    public static implicit operator MarketOutcome(MarketState market) => new(RequestResult.Applied, market);

    public static implicit operator MarketOutcome(ValidatorState state) => new(RequestResult.Applied, null, state);
}
