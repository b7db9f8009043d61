using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The rules of a fair launch's tickets. Their VDF proofs are verified with that of their frame, so execution
/// takes the outputs as true.</summary>
static class TicketRules
{
    /// <summary>What a ticket needs to be in a frame, apart from its signature and its VDF proof.</summary>
    public static bool IsWellFormed(Request request, ConsensusProfile profile)
        => profile.IsFairLaunch && IMarketRequest.Of(request) is Ticket ticket
            && ticket.Output.Length == profile.VdfOutputBytes
            && ticket.HasStamp(request.PublicKey, profile.Tickets.StampBits);

    /// <summary>Fills the pot with a frame's share, and burns the overflow. It stays empty until the market opens.
    /// </summary>
    public static MarketState Credit(MarketState market, FrameReward reward, TicketTerms terms)
    {
        if (market.Totals is not { Tickets: { } before } totals)
            return market;
        var units = LaunchShares.TicketUnitsIn(reward);
        var share = totals.CountsDeals ? units : UInt128.Min(units, LaunchShares.TicketShare(reward.EmissionUnits));
        var pool = totals.IsOpen ? before.WithShare(share, terms) : before;
        var burned = checked(totals.BurnedUnits + before.PotUnits + units - pool.PotUnits);
        return market with { Totals = totals with { Tickets = pool, BurnedUnits = burned } };
    }

    /// <summary>Ages the founders' average, and fixes the target in the state of a checkpoint. Those from before the
    /// market opened have none, so nobody can work ahead.</summary>
    public static MarketState Advance(MarketState market, ulong frame, int level, ConsensusProfile profile)
    {
        if (market.Totals is not { Tickets: { } before } totals)
            return market;
        // Each frame pays by the average, so it ages here even if its leaders hold back the execution.
        var pool = level >= ChainLevel.Defaults ? before.Aged(profile.Tickets) : before;
        if (totals.IsOpen && frame % (ulong)profile.CheckpointFrames == 0)
            pool = pool.WithCheckpoint(frame, profile.Tickets);
        return pool == before ? market : market with { Totals = totals with { Tickets = pool } };
    }

    /// <param name="chain">Gives the branch's checkpoints.</param>
    /// <param name="signer">The key in the puzzle.</param>
    /// <param name="payee">The key whose escrow the signer controls.</param>
    public static MarketOutcome Pay(
        ChainState chain, MarketState market, Ticket ticket, Bytes32 signer, Bytes32 payee, ulong frame,
        TicketTerms terms)
    {
        if (market.Totals is not { IsOpen: true, Tickets: { } pool } totals)
            return RequestResult.MarketClosed;
        var number = ticket.Checkpoint.Number;
        if (number >= frame || frame - number > TicketTerms.LifeFrames || pool.TargetOf(number) is not { } target
            || !chain.Checkpoints.Any(past => past.At == ticket.Checkpoint))
            return RequestResult.TicketExpired;
        if (!ticket.Wins(signer, target))
            return RequestResult.TicketAboveTarget;
        var escrow = market.EscrowOf(payee);
        // A key that was paid for it may have become an account's signer since.
        if (escrow.Tickets.Has(ticket)
            || (chain.Level >= ChainLevel.Defaults && market.EscrowOf(signer).Tickets.Has(ticket)))
            return RequestResult.NoChange;
        var paid = market.With(escrow with { Tickets = escrow.Tickets.With(ticket, pool.PayUnits(terms), frame) });
        return paid with { Totals = totals with { Tickets = pool.WithTicket(terms) } };
    }
}
