using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>The state of a fair launch. The tickets' share of each frame goes into a bounded pot, of which a ticket
/// takes a fixed part. A ticket's pay thus hardly depends on the frame that includes it, nor on the others there, so a
/// leader gains nothing by leaving them out.</summary>
sealed record TicketPool : ICanonical<TicketPool>
{
    /// <summary>As many as a chain's state has checkpoints.</summary>
    const int TargetsMax = 16;

    /// <summary><see cref="RecentUnits"/> is encoded as the target of this checkpoint, which no chain reaches. Holders
    /// and wallets that know only level 8 can therefore still verify the market.</summary>
    const ulong RecentMark = ulong.MaxValue;

    /// <summary>What tickets can still collect.</summary>
    public UInt128 PotUnits { get; init; }

    /// <summary>The number of all tickets that were paid.</summary>
    public ulong Paid { get; init; }

    public UInt128 PaidUnits { get; init; }

    /// <summary>Tickets less frames since the target was last at its ceiling. It never falls below zero, so an idle
    /// time saves up nothing.</summary>
    public ulong Surplus { get; init; }

    /// <summary>The targets of the newest checkpoints since the market opened, oldest first.</summary>
    public IReadOnlyList<(ulong Checkpoint, ulong Target)> Targets { get; init; } = [];

    /// <summary>What tickets have collected, less what <see cref="Aged"/> has taken. Null below level 9.</summary>
    public ulong? RecentUnits { get; init; }

    /// <summary>The exponential moving average of what tickets collect in a frame. Over all frames, it adds up to at
    /// most what they have collected.</summary>
    public ulong? CollectedUnits(TicketTerms terms) => RecentUnits / terms.PotFrames;

    /// <summary>Null if no ticket of this checkpoint counts.</summary>
    public ulong? TargetOf(ulong checkpoint)
        => Targets.FirstOrDefault(known => known.Checkpoint == checkpoint) is { Target: > 0 and var target }
            ? target : null;

    /// <summary>What the next ticket gets.</summary>
    public UInt128 PayUnits(TicketTerms terms) => PotUnits / terms.PotFrames;

    /// <summary>After a frame with this share. The caller burns what the pot has not kept.</summary>
    public TicketPool WithShare(UInt128 units, TicketTerms terms) => this with
    {
        PotUnits = UInt128.Min(PotUnits + units, checked(units * terms.PotFrames)),
        Surplus = Math.Max(Surplus, 1) - 1,
    };

    public TicketPool WithTicket(TicketTerms terms) => this with
    {
        PotUnits = PotUnits - PayUnits(terms),
        Paid = Paid + 1,
        PaidUnits = PaidUnits + PayUnits(terms),
        Surplus = Surplus + 1,
        RecentUnits = checked(RecentUnits + (ulong)PayUnits(terms)),
    };

    /// <summary>After each frame from level 9 on.</summary>
    public TicketPool Aged(TicketTerms terms) => RecentUnits is null
        ? this with { RecentUnits = 0, Targets = [.. Targets.TakeLast(TargetsMax - 1)] }
        : this with { RecentUnits = RecentUnits - CollectedUnits(terms) };

    public TicketPool WithCheckpoint(ulong number, TicketTerms terms) => this with
    {
        Targets = [.. Targets.Append((number, terms.TargetAt(Surplus)))
            .TakeLast(RecentUnits is null ? TargetsMax : TargetsMax - 1)],
    };

    public void Write(CanonicalWriter writer)
    {
        writer.U128(PotUnits);
        writer.U64(Paid);
        writer.U128(PaidUnits);
        writer.U64(Surplus);
        var targets = RecentUnits is { } recent ? [.. Targets, (RecentMark, recent)] : Targets;
        writer.Count(targets.Count);
        foreach (var (checkpoint, target) in targets)
        {
            writer.U64(checkpoint);
            writer.U64(target);
        }
    }

    public static TicketPool Read(ref CanonicalReader reader)
    {
        var pool = new TicketPool
        {
            PotUnits = reader.U128(),
            Paid = reader.U64(),
            PaidUnits = reader.U128(),
            Surplus = reader.U64(),
            Targets = reader.List(TargetsMax, 2 * 8, static (ref r) => (r.U64(), r.U64())),
        };
        return pool.Targets is [.., (RecentMark, var recent)]
            ? pool with { RecentUnits = recent, Targets = [.. pool.Targets.SkipLast(1)] } : pool;
    }
}
