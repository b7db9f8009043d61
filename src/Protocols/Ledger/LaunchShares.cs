using System.Numerics;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger;

/// <summary>How a fair launch divides the emission. The tickets are one more prover of each frame, which scores all
/// that founders and validators do not get, so no work of those raises their part. Deals score nothing, because the
/// ledger cannot tell a customer from a seller's second key.</summary>
static class LaunchShares
{
    public const string TicketsName = "tickets";

    /// <summary>W of the emission, so that invented bytes cannot lower it. Below level 9 it is only W's minimum.
    /// </summary>
    public const ulong WorldStateBytes = 16UL << 40;

    /// <summary>Validators get one of this many parts, and tickets can collect the others.</summary>
    public const uint Parts = 10;

    /// <summary>Founders get one unit for this many that tickets collect.</summary>
    public const uint FoundersDivisor = 100;

    /// <summary>Founders get at least one of this many parts, which pays their fees.</summary>
    public const uint ClosedParts = 100_000;

    const uint DealPartsMax = 8;

    /// <summary>No key has this address, so only tickets can collect its earnings.</summary>
    public static Bytes32 TicketsAddress { get; } = new TaggedHash("qa/ticket/pool").Of(ReadOnlySpan<byte>.Empty);

    /// <summary>From level 9, what exceeds the <see cref="TicketShare"/> is burned.</summary>
    public static UInt128 TicketUnitsIn(FrameReward reward)
        => reward.Provers.FirstOrDefault(static prover => prover.Prover == TicketsAddress)?.Units ?? 0;

    /// <summary>The most that a frame adds to the pot.</summary>
    public static UInt128 TicketShare(UInt128 emission) => emission * (Parts - 1) / Parts;

    /// <summary>The scores of all provers, by ascending address.</summary>
    /// <param name="consensus">The members; or, once consensus is open, the validators and a founder that leads.
    /// </param>
    public static IReadOnlyList<ProverReward> AddTickets(
        IReadOnlyList<ProverReward> consensus, FrameWork work, UInt128 emission)
    {
        var collected = UInt128.Min(work.CollectedUnits!.Value, TicketShare(emission));
        var founders = UInt128.Max(collected / FoundersDivisor, UInt128.Max(emission / ClosedParts, 1));
        UInt128 total;
        if (work.Seats is null)
            total = (UInt128)((((BigInteger)Sum(consensus) * emission) + founders - 1) / founders);
        else
        {
            // The tenth is for the points of all seats, so the validators get nothing of the founders' seats.
            total = (UInt128)(Parts * (WorkScore.LeaderWeight + ValidatorPool.VoteWeight)) << 32;
            consensus = [.. consensus.Select(prover => prover.Prover == ValidatorPool.Address ? prover
                : prover with { LeaderScore = checked(total * founders) / emission })];
        }
        return With(consensus, new ProverReward(TicketsAddress, checked(total - Sum(consensus)), 0, 0, 0, 0));
    }

    /// <summary>The same below level 9. The members get a tenth, and deals get up to eight, as far as they fill the
    /// world state.</summary>
    /// <param name="world">W as used.</param>
    public static IReadOnlyList<ProverReward> AddDealsAndTickets(
        IReadOnlyList<ProverReward> members, FrameWork work, ulong world)
    {
        var (part, isOpen) = (Sum(members), work.Launch == LaunchPhase.Open);
        var deals = isOpen ? (UInt128)((BigInteger)part * DealPartsMax * Math.Min(work.DealBytes, world) / world) : 0;
        var tickets = checked(part * ((isOpen ? Parts : ClosedParts) - 1)) - deals;
        return With(
            members, new(DealPool.Address, deals, 0, work.DealBytes, 0, 0), new(TicketsAddress, tickets, 0, 0, 0, 0));
    }

    static UInt128 Sum(IReadOnlyList<ProverReward> provers)
        => provers.Aggregate(UInt128.Zero, static (sum, prover) => checked(sum + prover.Score));

    static ProverReward[] With(IReadOnlyList<ProverReward> provers, params ProverReward[] pools)
        => [.. provers.Concat(pools.Where(static pool => pool.Score > 0)).OrderBy(static prover => prover.Prover)];
}
