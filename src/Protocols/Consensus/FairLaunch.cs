using System.Globalization;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;

namespace QuilActors.Protocols.Consensus;

/// <summary>What founders and voters are told about a network's launch. No rule depends on it.</summary>
static class FairLaunch
{
    /// <summary>In units for each TiB. One ticket of a young mainnet then pays the smallest bond.</summary>
    public const ulong SuggestedBond = 10 * Emission.UnitsPerQuil;

    /// <summary>The squarings a second of the core for which shares are stated: one of a 2 GHz Xeon.</summary>
    public const double CoreSquarings = 37_000;

    /// <summary>The size of the party that voters are warned of.</summary>
    public const int PartyCores = 100;

    /// <summary>Who gets the emission of a new network.</summary>
    public static string FoundersNote(ConsensusProfile profile)
    {
        var world = profile.IsFairLaunch ? LaunchShares.WorldStateBytes : ScoreUnitReward.WorldStateBytesMin;
        var basis = Emission.Basis(profile.EmissionDifficulty, world);
        var daily = (double)Emission.OfFrame(basis, 1, (int)TimeSpan.MillisecondsPerDay) / Emission.UnitsPerQuil;
        return profile.IsFairLaunch
            ? Said($"fair launch: once the market is open, anybody can mine nine tenths of {daily:N0} QUIL a day; ")
                + "the members get a hundredth of what is mined, and at least enough for fees"
            : Said($"founders' launch: the members get all the emission, {daily:N0} QUIL a day while the network is ")
                + "empty, and nobody else can earn without coins from them";
    }

    /// <summary>The winners in a frame of so many cores, at the target's ceiling.</summary>
    public static double WinnersAtCeiling(ConsensusProfile profile, double cores)
        => cores * CoreSquarings * profile.SlotMilliseconds / 1_000
            / profile.Tickets.Squarings / profile.Tickets.TriesMin;

    /// <summary>The part of all tickets that <see cref="PartyCores"/> further cores would win.</summary>
    public static double PartyShare(ConsensusProfile profile, TicketPool pool, ulong frames)
    {
        // At the ceiling the target says nothing about the miners, so their tickets are counted instead.
        var terms = profile.Tickets;
        var others = pool.Surplus > terms.HalfLifeFrames / 8 ? (double)terms.TargetMax / terms.TargetAt(pool.Surplus)
            : Math.Min(1, (double)pool.Paid / Math.Max(1, frames));
        var party = WinnersAtCeiling(profile, PartyCores);
        return party / (party + others);
    }

    static string Said(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
