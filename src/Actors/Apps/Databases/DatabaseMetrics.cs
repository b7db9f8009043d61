using System.Diagnostics.Metrics;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>The metrics of the databases whose primary is this node.</summary>
static class DatabaseMetrics
{
    public static void Register(Meter meter, DatabasePorts ports)
    {
        meter.CreateObservableGauge("quil_app_database_bytes", () => ByApp(static status => status.Bytes),
            description: "The size of an app's database. Only its primary reports the metrics of a database.");
        meter.CreateObservableGauge("quil_app_database_wal_bytes", () => ByApp(static status => status.WalBytes),
            description: "Committed pages in a database's write-ahead log that await a checkpoint.");
        meter.CreateObservableGauge("quil_app_database_history_bytes",
            () => ByApp(static status => status.History.Bytes),
            description: "The stored size of a database's snapshots and log.");
        meter.CreateObservableGauge("quil_app_database_history_limit_bytes",
            () => ByApp(static status => status.History.Limit),
            description: "The size above which the oldest part of a database's history is deleted.");
        meter.CreateObservableGauge("quil_app_database_damaged", () => ByApp(static status => status.IsDamaged ? 1 : 0),
            description: "1 while a database's stored history is damaged, and its primary has the only intact copy.");
        meter.CreateObservableGauge("quil_app_database_position", () => ByApp(static status => status.Sequence),
            description: "The number of a database's last replicated batch.");
        meter.CreateObservableGauge("quil_app_database_replicating",
            () => ByApp(static status => status.Phase == DatabasePhase.Replicating ? 1 : 0),
            description: "1 while commits are replicated, 0 during a restore, a release command or a start.");
        meter.CreateObservableCounter("quil_app_database_rounds_total", () => ByApp(static status => status.Rounds),
            description: "Replication rounds, including those that only confirm the lease.");
        meter.CreateObservableCounter("quil_app_database_round_seconds_total",
            () => ByApp(static status => status.RoundSeconds),
            description: "Total duration of a database's replication rounds.");
        // Every cause starts at 0, or Prometheus would not see its first increase.
        meter.CreateObservableCounter("quil_app_database_failures_total",
            () => Enum.GetValues<DatabaseFault>().Select(cause => new Measurement<long>(
                ports.Failures.GetValueOrDefault(cause), Tag("cause", $"{cause}".ToLowerInvariant()))),
            description: "How often this node shut an output gate and stopped an app, by cause.");
        meter.CreateObservableCounter("quil_disk_faults_total", () => ports.DiskFaults.Found.Count,
            description: "Places at which this node's disk returned wrong bytes: in volumes, databases, unpacked "
                + "files and blocks.");

        IEnumerable<Measurement<double>> ByApp(Func<DatabaseStatus, double> read)
            => ports.Sessions.Select(one => new Measurement<double>(read(one.Value.Status), Tag("app", one.Key)));
    }

    static KeyValuePair<string, object?> Tag(string name, string value) => new(name, value);
}
