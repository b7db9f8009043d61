using System.Diagnostics.Metrics;
using QuilActors.Actors.Ports;

namespace QuilActors.Gateways.Metrics;

/// <summary>The steward's figures about stripes and holders.</summary>
static class StorageMetrics
{
    public static void Register(Meter meter, AdminFeed feed)
    {
        Gauge("quil_storage_capacity_bytes", now => now.CapacityBytes, "Bytes of blocks that the holders can store.");
        Gauge("quil_storage_free_bytes", now => now.FreeBytes, "Bytes of further blocks that fit on the holders.");
        Gauge("quil_storage_striped_bytes", now => now.StripedBytes, "Size of the live blocks in stripes.");
        Gauge("quil_storage_unstriped_bytes", now => now.UnstripedBytes, "Size of the blocks that await striping.");
        Gauge("quil_storage_retired_bytes", now => now.RetiredBytes, "Bytes on holders that await deletion.");
        Gauge("quil_storage_stripes", now => now.Stripes, "Stripes in use.");
        Gauge("quil_storage_stripes_degraded", now => now.DegradedStripes, "Stripes with an unavailable piece.");
        Gauge("quil_storage_stripes_unreadable", now => now.UnreadableStripes,
            "Stripes with too few available pieces to be read.");
        Gauge("quil_storage_spare_pieces_min", now => (now.Weakest?.Available - now.Weakest?.Needed) ?? 0,
            "Pieces that the weakest stripe can still lose.");
        Gauge("quil_storage_unknown_pieces", now => now.UnknownPieces, "Pieces that belong to no known stripe.");
        Gauge("quil_storage_recovery_point_timestamp_seconds",
            now => (now.RecoveryPoint?.Time.UnixMilliseconds ?? 0) / 1000,
            "When the newest recovery point was made; 0 if there is none.");
        Gauge("quil_storage_money_ends_timestamp_seconds",
            now => (now.Market?.MoneyEnds?.UnixMilliseconds ?? 0) / 1000,
            "When the money for rented holders is used up; 0 if that is not in sight.");
        Paid("quil_storage_read_units", now => now.ReadUnits, "What the account has paid for reads in all.");
        Paid("quil_storage_work_units", now => now.WorkUnits, "What the account has paid for jobs in all.");
        Gauge("quil_storage_reads_unpaid", now => now.Market?.Vouchers is { LeavesReadsUnpaid: true } ? 1 : 0,
            "1 while the budget or the money does not cover reads.");
        meter.CreateObservableGauge("quil_storage_holders", () => Enum.GetValues<HolderCondition>().Select(state
            => new Measurement<int>(feed.Storage.Holders.Count(holder => holder.State == state),
                new KeyValuePair<string, object?>("state", $"{state}".ToLowerInvariant()))),
            description: "Holders, by state.");

        void Paid(string name, Func<VoucherView, UInt128> read, string description)
            => Gauge(name, now => now.Market?.Vouchers is { } paid ? long.CreateSaturating(read(paid)) : 0,
                description);

        void Gauge(string name, Func<StorageStatusView, long> read, string description)
            => meter.CreateObservableGauge(name, () => read(feed.Storage), description: description);
    }
}
