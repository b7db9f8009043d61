using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Scoring;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The event with a node's penalties. Their decay follows from it, and needs no further event.</summary>
/// <param name="Rules">See <see cref="RulesOf"/>.</param>
sealed record PenaltyRecord(uint Rules, Instant At, IReadOnlyList<Penalty> Items) : ICanonical<PenaltyRecord>
{
    /// <summary>Less than one offence.</summary>
    const double Tolerance = 0.5;

    /// <summary>Changes when the node learns new rules. Without those it may have blamed honest peers, so it then
    /// forgets its penalties.</summary>
    public static uint RulesOf(int highestLevel, int recoveries) => (uint)((recoveries << 8) | highestLevel);

    /// <summary>What is left at a later time.</summary>
    public List<Penalty> LeftAt(Instant now, PeerScoreSettings settings)
    {
        var age = now > At ? now - At : TimeSpan.Zero;
        return [.. Items.Where(one => one.Decay < 1 || age < settings.RetainScore)
            .Select(one => one with { Count = one.Count * Math.Pow(one.Decay, age.TotalSeconds) })
            .Where(one => one.Count >= settings.DecayToZero)];
    }

    /// <summary>Whether a restart would bring back about these penalties.</summary>
    public bool Predicts(IReadOnlyList<Penalty> actual, Instant now, PeerScoreSettings settings)
        => LeftAt(now, settings).Select(static one => one with { Count = -one.Count }).Concat(actual)
            .GroupBy(static one => (one.Peer, one.Kind, one.Key), static one => one.Count)
            .All(static counts => Math.Abs(counts.Sum()) < Tolerance);

    public void Write(CanonicalWriter writer)
    {
        writer.U32(Rules);
        writer.I64(At.Ticks);
        writer.Count(Items.Count);
        foreach (var item in Items)
            item.Write(writer);
    }

    public static PenaltyRecord Read(ref CanonicalReader reader)
        => new(reader.U32(), new(reader.I64()), reader.List(Penalty.StoredMax, Penalty.BytesMin, Penalty.Read));
}
