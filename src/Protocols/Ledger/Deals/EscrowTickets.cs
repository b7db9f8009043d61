using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>What tickets have paid into one escrow.</summary>
/// <param name="Recent">The paid tickets that had not expired when the last one was paid.</param>
sealed record EscrowTickets(UInt128 Units, ulong Count, IReadOnlyList<(ulong Checkpoint, ulong Counter)> Recent)
    : ICanonical<EscrowTickets>
{
    const int RecentMax = (int)(TicketTerms.LifeFrames + 1) * TicketTerms.PerFrameMax;

    public static EscrowTickets None { get; } = new(0, 0, []);

    /// <summary>Whether it was paid. An expired ticket may have been forgotten.</summary>
    public bool Has(Ticket ticket) => Recent.Contains((ticket.Checkpoint.Number, ticket.Counter));

    /// <param name="frame">The frame that includes the ticket.</param>
    public EscrowTickets With(Ticket ticket, UInt128 units, ulong frame)
    {
        var paid = new EscrowTickets(Units + units, Count + 1,
        [
            .. Recent.Where(one => one.Checkpoint + TicketTerms.LifeFrames >= frame),
            (ticket.Checkpoint.Number, ticket.Counter),
        ]);
        Invariant.Require(paid.Recent.Count <= RecentMax, "the frames of a ticket's life bound the paid tickets");
        return paid;
    }

    public bool Equals(EscrowTickets? other)
        => other is not null && (Units, Count) == (other.Units, other.Count) && Recent.SequenceEqual(other.Recent);

    public override int GetHashCode() => HashCode.Combine(Units, Count);

    public void Write(CanonicalWriter writer)
    {
        writer.U128(Units);
        writer.U64(Count);
        writer.Count(Recent.Count);
        foreach (var (checkpoint, counter) in Recent)
        {
            writer.U64(checkpoint);
            writer.U64(counter);
        }
    }

    public static EscrowTickets Read(ref CanonicalReader reader) => new(
        reader.U128(), reader.U64(), reader.List(RecentMax, 2 * 8, static (ref r) => (r.U64(), r.U64())));
}
