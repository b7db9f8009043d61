using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The rules for one request that concerns validators.</summary>
/// <param name="chain">Gives the members.</param>
/// <param name="market">The market before the request.</param>
/// <param name="state">The validators before the request.</param>
/// <param name="frame">The frame that executes the request.</param>
/// <param name="signer">An address.</param>
sealed class RegistryRules(
    ChainState chain, MarketState market, ValidatorState state, ulong frame, ConsensusProfile profile, Bytes32 signer)
{
    ulong Epoch => profile.Validators.EpochOf(frame);

    public MarketOutcome Execute(IValidatorRequest request, UInt128 fee) => request switch
    {
        ConsensusVote vote when chain.Level >= ChainLevel.Safety => Count(vote),
        _ when !state.IsScheduled => RequestResult.ConsensusClosed,
        RegisterValidator register => Register(register, fee),
        LeaveValidators leave => Leave(leave),
        ConfirmSeats confirm => Confirm(confirm),
        _ => RequestResult.BadBody,
    };

    /// <summary>Updates the signer's stake after a market request of it has succeeded.</summary>
    public ValidatorState After(IMarketRequest request)
    {
        if (state.Registry.Find(signer) is not { } validator)
            return state;
        if (request is StorageOffer offer && validator.Status == ValidatorStatus.Active)
            return state.With(validator.WithBond(StakedBond(offer), Epoch));
        // Otherwise a newcomer would need a customer, or a deal with itself.
        if (request is Ticket && chain.Level >= ChainLevel.Defaults)
            return state.With(validator.With(validator.Stake.WithProof(0, frame, profile.Market), Epoch));
        if (request is not ProveDeal proof || market.Offers.Find(signer) is not { } standing)
            return state;
        // Invented bytes would win seats, and with them the emission of a fair launch.
        var proved = market.Totals.CountsDeals
            ? market.DealOf(proof.Account, standing.Holder)!.Challenge!.Pay.ByteFrames : 0;
        return state.With(validator.With(validator.Stake.WithProof(proved, frame, profile.Market), Epoch));
    }

    MarketOutcome Count(ConsensusVote vote)
    {
        if (!chain.Ring.IsActive(Bytes32.Zero, signer))
            return RequestResult.NotAuthorized;
        if (!market.IsOpen)
            return RequestResult.MarketClosed;
        if (state.IsScheduled)
            return RequestResult.NoChange;
        return state.Opening.With(signer, vote, chain.Ring, frame + profile.Validators.NoticeFrames) is { } opening
            ? state with { Opening = opening } : RequestResult.NoChange;
    }

    MarketOutcome Register(RegisterValidator request, UInt128 fee)
    {
        var (old, escrow) = (state.Registry.Find(signer), market.EscrowAt(signer));
        if (CheckRegistration(request, old) is { } failure)
            return failure;
        if (fee > escrow.Available)
            return RequestResult.EscrowTooLow;
        var validator = (old ?? new Validator(signer, default, [])) with
        {
            Key = request.Key,
            Addresses = request.Addresses,
            Sequence = request.Sequence + 1,
            Status = ValidatorStatus.Active,
        };
        var next = state.With(validator.WithBond(StakedBond(market.Offers.Find(signer)), Epoch));
        return new MarketOutcome(RequestResult.Applied, market.With(escrow with { FeesPaid = escrow.FeesPaid + fee }),
            request.Key == old?.Key ? next : next.With(new SigningKey(request.Key, signer)));
    }

    RequestResult? CheckRegistration(RegisterValidator request, Validator? old)
    {
        if (old?.Status == ValidatorStatus.Slashed)
            return RequestResult.Slashed;
        var keepsKey = request.Key == old?.Key;
        if (request.Sequence != (old?.Sequence ?? 0)
            || (keepsKey && old!.Status == ValidatorStatus.Active && old.Addresses.SequenceEqual(request.Addresses)))
            return RequestResult.NoChange;
        if (!keepsKey && IsTaken(ChainHashes.AddressOf(request.Key)))
            return RequestResult.KeyUsed;
        // A holder that has given notice may still have to replace the key of its seats.
        if (old?.Seats > 0)
            return null;
        return market.Offers.Find(signer) is not { IsLeaving: false } offer ? RequestResult.NoOffer
            : offer.Bond < state.Opening.BondMin ? RequestResult.BondBelowMinimum
            : null;
    }

    bool IsTaken(Bytes32 address) => address == signer || state.Keys.Find(address) is not null
        || chain.Ring.Find(Bytes32.Zero, address) is not null;

    MarketOutcome Leave(LeaveValidators request)
    {
        if (state.Registry.Find(signer) is not { } validator)
            return RequestResult.UnknownValidator;
        if (validator.Status != ValidatorStatus.Active || validator.Sequence != request.Sequence)
            return RequestResult.NoChange;
        return state.With(
            validator.WithBond(0, Epoch) with { Status = ValidatorStatus.Left, Sequence = request.Sequence + 1 });
    }

    MarketOutcome Confirm(ConfirmSeats request)
    {
        if (state.SignerAt(signer) is not { IsCandidate: true } winner || ChainHashes.AddressOf(winner.Key) != signer)
            return RequestResult.UnknownValidator;
        return SeatDraws.Confirm(state, winner.Owner, request.Seed) is { } next ? next : RequestResult.NoChange;
    }

    UInt128 StakedBond(StorageOffer? offer)
        => offer is { IsLeaving: false } && offer.Bond >= state.Opening.BondMin ? offer.Bond : UInt128.Zero;
}
