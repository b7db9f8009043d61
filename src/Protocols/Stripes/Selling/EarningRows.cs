using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Divides what a holder has earned by kind of work. The amounts come from one proved state alone, so they add
/// up to its escrow whatever the holder has missed or lost. Only quantities and rates need its own records.</summary>
static class EarningRows
{
    const double GiBPerTiB = 1 << 10, GfuelPerPrice = 1_000;

    /// <param name="deals">The holder's present ones.</param>
    public static IReadOnlyList<EarningRowView> Of(
        MarketPosition position, IEnumerable<ChainDeal> deals, PayoutLog log, ConsensusProfile profile)
    {
        var (escrow, offer, pay) = (position.Escrow, position.Offer, position.Validator?.Pay ?? default);
        Invariant.Require(pay.Units <= escrow.EmissionEarned, "a validator's pay is part of its escrow's emission");
        var daily = log.DailyUnits(position.Head, profile.Market);
        var frameDays = (double)profile.SlotMilliseconds / TimeSpan.MillisecondsPerDay;
        var stored = (double)log.Storage.ByteFrames / MarketTerms.TiB * frameDays;
        var termDays = profile.Market.TermFrames * frameDays;
        var read = deals.Select(static deal => deal.Vouchers).Where(static one => one.ReadPrice > 0).ToList();
        EarningRowView[] rows =
        [
            new("tickets", "winners", escrow.Tickets.Count, escrow.Tickets.Units, Daily(PayoutReason.Tickets)),
            Priced(new("rent", "TiB-days", stored, escrow.RentEarned, Daily(PayoutReason.Rent)),
                log.Storage.RentUnits, offer?.Price / termDays),
            Priced(new("emission", "TiB-days", stored, escrow.EmissionEarned - pay.Units, Daily(PayoutReason.Emission)),
                log.Storage.EmissionUnits, price: null),
            Priced(new("reads", "GiB read", read.Sum(static one => one.Redeemed.Reads * GiBPerTiB / one.ReadPrice),
                    escrow.Vouchers.ReadsEarned, Daily(PayoutReason.Reads)),
                read.Aggregate(UInt128.Zero, static (sum, one) => sum + one.Redeemed.Reads),
                offer?.ReadPrice / GiBPerTiB),
            Priced(new("jobs", "Gfuel", 0, escrow.Vouchers.WorkEarned, Daily(PayoutReason.Jobs)),
                measuredUnits: 0, offer?.Compute.FuelPrice / GfuelPerPrice),
            Validating("votes", pay.Votes, pay.ForVotes.Units),
            Validating("frames", pay.Frames, pay.ForFrames.Units),
        ];
        // The others would always be empty.
        return [.. rows.Where(row => row.Units > 0 || row.Kind switch
        {
            "tickets" => profile.IsFairLaunch,
            "emission" => position.Head.Totals.CountsDeals,
            "votes" or "frames" => position.Validator is not null,
            _ => true,
        })];

        UInt128 Daily(PayoutReason reason, double part = 1)
            => UInt128.CreateSaturating(Math.Round(daily.GetValueOrDefault(reason) * part));

        EarningRowView Validating(string kind, ulong count, UInt128 units) => new(kind, kind, count, units,
            units == 0 ? 0 : Daily(PayoutReason.Validating, (double)units / (double)pay.Units));
    }

    /// <summary>Adds the quantity of the pay that was not measured: at the measured price, or else at the offer's.
    /// </summary>
    /// <param name="measuredUnits">The pay for the row's quantity so far.</param>
    static EarningRowView Priced(EarningRowView row, UInt128 measuredUnits, double? price)
    {
        if (row.Units <= measuredUnits)
            return row;
        price = measuredUnits > 0 ? (double)measuredUnits / row.Quantity : price;
        var rest = price > 0 ? (double)(row.Units - measuredUnits) / price : null;
        return row with { Quantity = row.Quantity + rest, IsEstimate = true };
    }
}
