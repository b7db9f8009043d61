namespace QuilActors.Protocols.Ledger;

/// <summary>One point of a supply projection. Amounts are in QUIL and for display only.</summary>
/// <param name="Day">Days after its start.</param>
/// <param name="WorldGib">Size of the world state in GiB; 0 where it does not count.</param>
/// <param name="PerDay">Issued a day at that time.</param>
/// <param name="Supply">The total supply.</param>
readonly record struct SupplyPoint(int Day, double WorldGib, double PerDay, double Supply);

/// <summary>Projects the supply of QUIL from the published emission rules, assuming that the network grows
/// exponentially with a fixed doubling time.</summary>
static class SupplyProjection
{
    /// <summary>The supply in QUIL on <see cref="Start"/>.</summary>
    public const double SupplyAtStart = 340e6;

    const double TensOfSecondsPerDay = 8_640;
    const double GibPerPib = 1 << 20;
    const double SecondsPerDay = 86_400;

    /// <summary>Reward of one core for one proof in the score era: 1,200,000 units.</summary>
    const double QuilPerProof = 1_200_000.0 / Emission.UnitsPerQuil;

    public static DateOnly Start { get; } = new(2024, 6, 23);

    /// <summary>Emission by the size of the world state: the more data there is, the less is issued.</summary>
    /// <param name="worldGib">GiB at the start.</param>
    /// <param name="doublingDays">Days in which it doubles.</param>
    /// <param name="difficulty">The VDF difficulty. From 10^8 on, more is issued for a large world state.</param>
    /// <param name="rings">Rings of provers: each halves what is left unissued.</param>
    /// <param name="day">Days after the start.</param>
    public static SupplyPoint ByBasis(double worldGib, double doublingDays, ulong difficulty, int rings, int day)
    {
        // Integrates (2^20 / W)^(1 / 2^g) over an exponentially growing W.
        var power = Math.Pow(2, -Emission.Generation(difficulty));
        var issued = 1 - Math.Pow(2, -rings);
        var atStart = TensOfSecondsPerDay * Math.Pow(GibPerPib / worldGib, power) * issued;
        var left = Math.Pow(2, -power * day / doublingDays);
        return new SupplyPoint(day, worldGib * Math.Pow(2, day / doublingDays), atStart * left,
            SupplyAtStart + atStart * doublingDays / (power * Math.Log(2)) * (1 - left));
    }

    /// <summary>Emission by cores, as before the chain had a world state: the more cores, the more is issued.</summary>
    /// <param name="cores">At the start.</param>
    /// <param name="doublingDays">Days in which they double.</param>
    /// <param name="secondsPerProof">Each core makes a proof in that time.</param>
    /// <param name="day">Days after the start.</param>
    public static SupplyPoint ByScore(double cores, double doublingDays, double secondsPerProof, int day)
    {
        var atStart = cores * SecondsPerDay / secondsPerProof * QuilPerProof;
        var grown = Math.Pow(2, day / doublingDays);
        return new SupplyPoint(day, 0, atStart * grown,
            SupplyAtStart + atStart * doublingDays / Math.Log(2) * (grown - 1));
    }
}
