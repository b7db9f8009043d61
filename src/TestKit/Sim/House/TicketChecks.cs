using System.Collections.Immutable;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.House;

/// <summary>A fair launch's part of invariants I5, I6 and I9. It remembers the paid tickets and the burned fees of each
/// branch, independently of the chain's state.</summary>
sealed class TicketChecks(HouseNetwork network)
{
    static readonly Bytes32[] Pools = [DealPool.Address, ValidatorPool.Address, LaunchShares.TicketsAddress];

    readonly Dictionary<Bytes32, (ImmutableHashSet<Bytes32> Puzzles, UInt128 Fees)> _branches = [];

    /// <summary>The invariant that a frame breaks, and how; null if there is none.</summary>
    /// <param name="frame">A node has just accepted it.</param>
    /// <param name="parent">It has been checked, or is the genesis.</param>
    /// <param name="emitted">By the frame and its ancestors.</param>
    /// <param name="fees">What its execution has burned of coins.</param>
    public (string Name, string What)? Fault(FrameNode frame, FrameNode parent, UInt128 emitted, UInt128 fees)
    {
        if (frame.State.Market.Totals.Tickets is not { } pool)
            return null;
        var (puzzles, burned) = _branches.GetValueOrDefault(parent.Selector, ([], 0));
        var applied = frame.Executed.Where(static one => one.Result == RequestResult.Applied)
            .Select(static one => (one.Frame, one.Hash)).ToHashSet();
        puzzles = puzzles.Union(parent.Pending.SelectMany(due => due.Requests
            .Where(request => Ticket.IsKindOf(request) && applied.Contains((due.Number, request.RequestHash())))
            .Select(PuzzleOf)));
        _branches[frame.Selector] = (puzzles, burned += fees);
        if (frame.Frame.Body.Requests.Where(Ticket.IsKindOf).Any(request => !IsProved(request)))
            return (FrameChecks.DelayIsProved, "has a forged ticket");
        if (pool.Paid != (ulong)puzzles.Count)
            return (FrameChecks.PaidOnce, $"has paid {pool.Paid} times for {puzzles.Count} tickets");
        var market = frame.State.Market;
        burned += market.Totals.BurnedUnits + Sum(market.Escrows.Select(static escrow => escrow.FeesPaid));
        return SupplyOf(frame) is var supply && supply + burned == emitted ? null
            : (FrameChecks.SupplyAddsUp, $"has a supply of {supply} units, with {emitted} emitted and {burned} burned");
    }

    static Bytes32 PuzzleOf(Request request)
    {
        var ticket = request.BodyAs<Ticket>()!;
        return Ticket.PuzzleOf(ticket.Checkpoint, request.PublicKey, ticket.Counter);
    }

    /// <summary>All units that somebody has, or can still get.</summary>
    static UInt128 SupplyOf(FrameNode frame)
    {
        var (state, totals) = (frame.State, frame.State.Market.Totals);
        return Sum(state.Coins.Select(static coin => coin.Amount))
            + Sum(state.Market.Escrows.Select(static escrow => escrow.Balance + escrow.Bond))
            + Sum(state.Scores.Values.ExceptBy(Pools, static one => one.Prover).Select(static one => one.Accrued))
            + Sum(frame.Pending.Select(static pending => pending.Reward.EmissionUnits))
            + totals.PoolUnits + totals.Tickets!.PotUnits + state.Validators.Pot.Units;
    }

    static UInt128 Sum(IEnumerable<UInt128> units) => units.Aggregate(UInt128.Zero, static (sum, one) => sum + one);

    bool IsProved(Request request) => request.BodyAs<Ticket>()!.Output.Span.SequenceEqual(
        network.Prove(PuzzleOf(request), network.Genesis.Profile.Tickets.Squarings, network.Genesis.Profile));
}
