using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;

namespace QuilActors.Protocols.Consensus;

/// <summary>Which market requests a node pools, and which a leader includes. This is policy, not a validity rule.
/// </summary>
sealed class MarketAdmission
{
    /// <summary>Trial runs for one frame, which bound the leader's time.</summary>
    const int TrialsMax = 256;

    readonly MarketRules _rules;
    int _trials, _proofs, _tickets;

    /// <summary>Starts the selection for a child of the parent, after the requests that await execution.</summary>
    public MarketAdmission(FrameNode parent, ConsensusProfile profile)
    {
        _rules = MarketRules.Trial(parent, profile);
        foreach (var request in parent.Pending.SelectMany(static frame => frame.Requests))
        {
            if (IMarketRequest.IsKind(request.Kind))
                _rules.Execute(request);
        }
    }

    /// <summary>Why a well-formed request is not pooled; null if it is. A valid proof may wait for the votes that make
    /// its challenge final on this branch.</summary>
    public static RequestResult? Refusal(Request request, FrameNode head, ConsensusProfile profile)
    {
        var result = MarketRules.Trial(head, profile).Execute(request);
        return result is RequestResult.Applied or RequestResult.NotFinal ? null : result;
    }

    public static string Explain(RequestResult result) => result switch
    {
        RequestResult.MarketClosed => "the market is not open; its members must run `quil market open`",
        RequestResult.NotAuthorized => "the signer is not the account, holder or member that may request this",
        RequestResult.Superseded => "the account was restored elsewhere, so this network cannot change its deals",
        RequestResult.NoChange => "the request has already taken effect, or is outdated",
        RequestResult.NoOffer => "the holder has no offer, or is leaving",
        RequestResult.WrongPrice => "the price is below the offer's, differs from the deal's, or needs an open market",
        RequestResult.EscrowTooLow => "the escrow balance does not cover this, the fee and the reserved rent",
        RequestResult.BondTooLow => "the bond does not cover this size; raise the bond",
        RequestResult.BondLocked => "the bond is locked until a term after the holder's notice, last deal and seat",
        RequestResult.UnknownDeal => "there is no such deal",
        RequestResult.DealEnded => "the deal has ended; a new one can be opened after its last challenge",
        RequestResult.LimitReached => "there are too many deals, or the deal has changed too often in this period",
        RequestResult.NotChallenged => "the challenge has been answered or has expired",
        RequestResult.BadProof => "the proof does not open the challenged chunks",
        RequestResult.FeeTooLow => "the amount does not exceed the fee",
        RequestResult.UnknownCoin or RequestResult.CoinLocked => "there is no such coin, or it was spent",
        RequestResult.NotOwner => "the coin does not belong to the signer",
        RequestResult.ConsensusClosed => "the market's members have not voted to open consensus",
        RequestResult.BondBelowMinimum => "the bond is below this market's minimum for validators; raise the bond",
        RequestResult.KeyUsed => "the signing key has been used before; register a new one",
        RequestResult.UnknownValidator => "the signer is not a validator, has left, or has replaced this key",
        RequestResult.Slashed => "this holder's validator has equivocated, and cannot register again",
        RequestResult.TicketExpired => "the ticket's checkpoint has expired, or this node does not have it yet",
        RequestResult.TicketAboveTarget => "the ticket's output does not win at the target of its checkpoint",
        _ => $"the request is not valid ({result})",
    };

    /// <summary>The result of a request after those selected so far; null if it must wait for a later frame.</summary>
    public RequestResult? Try(Request request)
    {
        if (Ticket.IsKindOf(request))
            return TryTicket(request);
        var isProof = request.Kind == (byte)RequestKind.ProveDeal;
        // Proofs are tried first, and those that wait for finality must leave trials for other requests.
        if (isProof ? _trials >= TrialsMax / 2 || _proofs == MarketTerms.ProofsPerFrameMax : _trials == TrialsMax)
            return null;
        _trials++;
        var result = _rules.Execute(request);
        if (isProof && result == RequestResult.Applied)
            _proofs++;
        return result == RequestResult.NotFinal ? null : result;
    }

    /// <summary>A ticket that fails leaves the pool, and has cost its maker far more than the trial. These trials are
    /// not counted, so that the expired tickets of a burst cannot keep the valid ones waiting.</summary>
    RequestResult? TryTicket(Request request)
    {
        if (_tickets == TicketTerms.PerFrameMax)
            return null;
        var result = _rules.Execute(request);
        if (result == RequestResult.Applied)
            _tickets++;
        return result;
    }
}
