using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Mix;

/// <summary>A member's announcement that it takes part in a batch.</summary>
/// <param name="LastBatch">The last batch that it wants to run.</param>
/// <param name="Pledge">A commitment to its coin contribution. It is fresh, which makes each roster unique.</param>
sealed record Ticket(long LastBatch, Bytes32 Pledge) : ICanonical<Ticket>
{
    public static Ticket? Of(Letter? letter)
        => letter?.Head.Kind == LetterKind.Ticket && Canonical.TryRead<Ticket>(letter.Body.Span, out var ticket)
            ? ticket
            : null;

    public static Bytes32 PledgeOf(ReadOnlySpan<byte> coin) => Kdf.Hash("qa/mix/pledge/v1\0"u8, coin);

    public void Write(CanonicalWriter writer)
    {
        writer.I64(LastBatch);
        writer.B32(Pledge);
    }

    public static Ticket Read(ref CanonicalReader reader) => new(reader.I64(), reader.B32());
}

/// <summary>Who sends in a batch, in the order of their slots. The first of them mix, and the first of those deal.
/// </summary>
sealed class Roster(int mixers, (int Member, Bytes32 Pledge)[] seats) : ICanonical<Roster>
{
    public int[] Senders { get; } = [.. seats.Select(static seat => seat.Member)];

    public int[] Mixers => field ??= [.. Senders.Take(mixers)];

    /// <summary>The leader's choice; null while the tickets are too few.</summary>
    public static Roster? Choose(BatchPlan plan, IReadOnlyDictionary<int, Ticket> tickets)
    {
        var epoch = plan.Epoch;
        var chosen = epoch.Turns(plan.Number).Where(tickets.ContainsKey).ToList();
        foreach (var benched in plan.Benched)
        {
            // A member that is needed as a mixer goes last, so that it does not deal.
            if (chosen.Remove(benched) && chosen.Count < epoch.Rules.CheckedMixersMin)
                chosen.Add(benched);
        }
        // Rotate the senders in case not all fit.
        var others = tickets.Keys.Except(chosen).OrderBy(member => (member + plan.Number) % epoch.Keys.Count);
        var roster = new Roster(
            chosen.Count, [.. chosen.Concat(others).Take(epoch.Seats).Select(one => (one, tickets[one].Pledge))]);
        return roster.Fits(epoch) ? roster : null;
    }

    public bool Fits(MixEpoch epoch)
        => mixers >= epoch.Rules.MixersMin && mixers <= seats.Length
            && seats.Length >= epoch.SendersMin && seats.Length <= epoch.Seats
            && Senders.All(member => member >= 0 && member < epoch.Keys.Count)
            && Senders.Distinct().Count() == seats.Length && Mixers.All(epoch.Committee.Contains);

    public Bytes32 PledgeAt(int place) => seats[place].Pledge;

    public Bytes32 IdIn(BatchPlan plan) => Kdf.Hash("qa/mix/roster/v1\0"u8, Fields.Join(writer =>
    {
        writer.B32(plan.Epoch.Id);
        writer.I64(plan.Number);
        Write(writer);
    }));

    public void Write(CanonicalWriter writer)
    {
        writer.U8((byte)mixers);
        writer.Count(seats.Length);
        foreach (var (member, pledge) in seats)
        {
            writer.U32((uint)member);
            writer.B32(pledge);
        }
    }

    public static Roster Read(ref CanonicalReader reader) => new(reader.U8(), reader.List(
        MixRules.SendersMax, sizeof(uint) + Bytes32.Length, static (ref r) => ((int)r.U32(), r.B32())));
}
