using System.Diagnostics.Metrics;

namespace QuilActors.Gateways.Metrics;

/// <summary>The metrics of a standalone holder.</summary>
static class HolderMetrics
{
    public static void Register(Meter meter, Func<HolderProcessView> view)
    {
        Gauge("quil_holder_used_bytes", now => now.UsedBytes, "Size of the listed pieces.");
        Gauge("quil_holder_free_bytes", now => now.FreeBytes, "Room for further pieces.");
        Gauge("quil_holder_pieces", now => now.Pieces, "Listed pieces.");
        Gauge("quil_holder_pieces_damaged", now => now.DamagedPieces, "Listed pieces that it cannot read.");
        Gauge("quil_holder_pieces_unlisted", now => now.UnlistedPieces, "Stored pieces that no list has.");
        Gauge("quil_holder_trash_bytes", now => now.TrashBytes, "Size of the dropped pieces that can be restored.");
        OnChain("quil_holder_final_frame", now => now.Frame, "The newest final frame that it has read.");
        OnChain("quil_holder_deals", now => now.Deals.Count, "Accounts that it serves.");
        OnChain("quil_holder_deals_under_notice", now => now.Deals.Count(deal => deal.Notice is not null),
            "Accounts whose pieces it will delete.");
        OnChain("quil_holder_deals_unprovable", now => now.Deals.Count(deal => deal.LastPeriod is { HasFailed: true }),
            "Deals whose current challenge it cannot answer.");
        OnChain("quil_holder_paid_bytes", now => now.Deals.Sum(deal => (double)deal.PaidBytes),
            "Bytes for which the chain pays it.");
        OnChain("quil_holder_rent_units", now => (double)now.RentUnits, "Rent that it has earned in all.");
        OnChain("quil_holder_emission_units", now => (double)now.EmissionUnits, "Emission that it has earned in all.");
        OnChain("quil_holder_bond_units", now => (double)now.BondUnits, "Its bond.");

        void Gauge(string name, Func<HolderProcessView, double> read, string description)
            => meter.CreateObservableGauge(name, () => read(view()), description: description);

        void OnChain(string name, Func<HolderMarketView, double> read, string description)
            => Gauge(name, now => now.Market is { } market ? read(market) : 0, description);
    }
}
