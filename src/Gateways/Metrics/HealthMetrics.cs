using System.Diagnostics.Metrics;
using QuilActors.Actors;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Rollback;

namespace QuilActors.Gateways.Metrics;

/// <summary>Health, replication and storage. Every series exists from the start, so that alerts can rely on it.
/// </summary>
static class HealthMetrics
{
    static readonly StateParts[] Parts = [StateParts.Shards, StateParts.Table, StateParts.Finality, StateParts.Chat];

    public static void Register(Meter meter, AdminFeed feed)
    {
        Gauge("quil_ready", _ => feed.Status?.Health?.Ready == true ? 1 : 0, "1 if the node can serve.");
        meter.CreateObservableGauge("quil_health",
            () => HealthModel.Checks.Select(check => Of(LevelOf(feed.Status?.Health, check), "check", check)),
            description: "Result of a health check: 0 ok, 1 warning, 2 fault.");
        meter.CreateObservableGauge("quil_learner", () => Parts.Select(part
            => Of(feed.Vitals.Facts.State.IsLearner(part) ? 1 : 0, "part", $"{part}".ToLowerInvariant())),
            description: "1 while a part catches up after its state was lost or rolled back.");
        Gauge("quil_members_active", now => now.Facts.ActiveMembers, "Active members of the network.");
        Gauge("quil_members_reachable", now => now.Facts.ActiveMembers - now.Unreachable.Count,
            "Active members that this node can reach, itself included.");
        Gauge("quil_replication_lag_batches", now => now.Facts.LagBatches,
            "Batches that other members have and this node lacks.");
        Gauge("quil_replication_lag_seconds", now => now.Facts.Lag.TotalSeconds,
            "How long this node has known of batches that it still lacks.");
        Gauge("quil_replication_lag_bytes", now => now.Facts.CatchUp.BytesLeft,
            "Estimated size of the blocks that this node has yet to copy.");
        Gauge("quil_replication_remaining_seconds", now => now.Facts.CatchUp.TimeLeft?.TotalSeconds ?? 0,
            "Estimated time until this node has caught up; 0 if it has, or makes no progress.");
        Gauge("quil_shard_coverage_min", now => now.Shards.Select(now.ReplicasOf).DefaultIfEmpty().Min(),
            "Reachable members that hold the least replicated shard.");
        Gauge("quil_disk_free_bytes", now => now.Facts.Disk.Free, "Free space on the data folder's disk.");
        Gauge("quil_disk_size_bytes", now => now.Facts.Disk.Total, "Size of the data folder's disk.");
        Gauge("quil_stored_bytes", now => now.Space.BlobBytes, "Size of the stored blocks.");
        Gauge("quil_stored_log_bytes", _ => feed.LogBytes, "Size of the stored logs and samples, including copies.");
        Gauge("quil_stored_blocks", now => now.Space.Blobs, "Stored blocks.");
        Gauge("quil_blocks_missing", now => now.Blocks.Missing, "Blocks that await repair from another member.");
        Gauge("quil_blocks_lost", now => now.Blocks.Lost, "Blocks of which no member has an intact copy.");
        Gauge("quil_scrub_completed_timestamp_seconds", now => now.Blocks.Scrub.CompletedMs / 1000,
            "When the last scrub pass ended; 0 if none has.");
        Gauge("quil_backup_timestamp_seconds", now => now.Facts.LastBackupMs / 1000,
            "When the last verified scheduled backup was made; 0 if there is none.");
        meter.CreateObservableCounter("quil_blocks_repaired_total", () => feed.Vitals.Blocks.Repaired,
            description: "Missing or damaged blocks that were replaced from another member.");
        meter.CreateObservableCounter("quil_scrub_bytes_total", () => feed.Vitals.Blocks.Scrub.Bytes,
            description: "Bytes that the scrub has verified.");

        void Gauge(string name, Func<NodeVitals, double> read, string description)
            => meter.CreateObservableGauge(name, () => read(feed.Vitals), description: description);
    }

    static int LevelOf(NodeHealth? health, string check)
        => health?.Issues.FirstOrDefault(issue => issue.Check == check) is not { } worst ? 0 : worst.IsFault ? 2 : 1;

    static Measurement<int> Of(int value, string label, string text)
        => new(value, new KeyValuePair<string, object?>(label, text));
}
