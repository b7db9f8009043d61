using System.Numerics;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger;

/// <summary>How a fair launch divides the emission. Deals and tickets are two more provers of each frame, whose scores
/// are multiples of that of the members or validators, so no work of those changes their tenth.</summary>
static class LaunchShares
{
    public const string TicketsName = "tickets";

    /// <summary>W is at least 16 TiB, so that an empty network emits little more than a small market.</summary>
    public const ulong WorldStateBytesMin = 16UL << 40;

    /// <summary>Members or validators get one of this many parts.</summary>
    public const uint Parts = 10, DealPartsMax = 8;

    /// <summary>While nobody else can earn, the members get one of this many parts, which pays their fees.</summary>
    public const uint ClosedParts = 100_000;

    /// <summary>No key has this address, so only tickets can collect its earnings.</summary>
    public static Bytes32 TicketsAddress { get; } = new TaggedHash("qa/ticket/pool").Of(ReadOnlySpan<byte>.Empty);

    public static UInt128 TicketUnitsIn(FrameReward reward)
        => reward.Provers.FirstOrDefault(static prover => prover.Prover == TicketsAddress)?.Units ?? 0;

    /// <summary>The scores of all provers, by ascending address. Deals get their parts only as far as they fill the
    /// world state, so the first of them earns no more for each byte than later ones do.</summary>
    /// <param name="world">W as used.</param>
    public static IReadOnlyList<ProverReward> AddTo(IReadOnlyList<ProverReward> members, FrameWork work, ulong world)
    {
        var part = members.Aggregate(UInt128.Zero, static (sum, member) => checked(sum + member.Score));
        var isOpen = work.Launch == LaunchPhase.Open;
        var deals = isOpen ? (UInt128)((BigInteger)part * DealPartsMax * Math.Min(work.DealBytes, world) / world) : 0;
        var tickets = checked(part * ((isOpen ? Parts : ClosedParts) - 1)) - deals;
        ProverReward[] pools =
            [new(DealPool.Address, deals, 0, work.DealBytes, 0, 0), new(TicketsAddress, tickets, 0, 0, 0, 0)];
        return [.. members.Concat(pools.Where(static pool => pool.Score > 0)).OrderBy(static prover => prover.Prover)];
    }
}
