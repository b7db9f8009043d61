using System.Globalization;
using System.Text;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services.AdminTokens;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Backups;
using QuilActors.Protocols.Services.Graphs;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Protocols.Services.Leases;
using QuilActors.Protocols.Services.Mqtt;
using QuilActors.Protocols.Services.Settings;

namespace QuilActors.Protocols.Services;

/// <summary>Which rows of the service table move to new members when an account is restored.</summary>
static class PortableRows
{
    /// <summary>More numbers than the old members can have issued since the rows were saved.</summary>
    const long CounterSkip = 1L << 32;

    public static IEnumerable<Row> Of(Rows rows) => rows.Under("").Where(Includes);

    /// <summary>All rows except the Raft voters, the level, the named leases, admin tokens, invitations, servers,
    /// hosts, the graph log, events, the DNS hook, the progress of backups and restarts, and what starts builds or
    /// deletes previews.</summary>
    public static bool Includes(Row row) => row.Key != RaftReplica.VotersKey
        && row.Key != TableTransaction.LevelKey
        && row.Key != BackupState.Key
        && row.Key != RestartLease.Key
        && !row.Key.StartsWith(LeaseService.Prefix, StringComparison.Ordinal)
        // A host may have been removed, or a token revoked, since the rows were saved.
        && !HostRows.Admits(row)
        && !row.Key.StartsWith(AdminTokenService.Prefix, StringComparison.Ordinal)
        && !row.Key.StartsWith(DashboardLinks.Prefix, StringComparison.Ordinal)
        && !row.Key.StartsWith(AlertService.StatePrefix, StringComparison.Ordinal)
        && !row.Key.StartsWith(JoinService.Prefix, StringComparison.Ordinal)
        && !row.Key.StartsWith(GraphLog.Prefix, StringComparison.Ordinal)
        && !row.Key.StartsWith(RepositoryPoll.Prefix, StringComparison.Ordinal)
        && !row.Key.StartsWith(RepositoryPoll.DuePrefix, StringComparison.Ordinal)
        && !row.Key.StartsWith(BuildRows.QueuePrefix, StringComparison.Ordinal)
        && Alarms.KindOf(row.Key) is not (LeaseService.Alarm or BuildRows.Alarm or PreviewRules.Alarm);

    /// <summary>Whether the row also changes while nobody uses the account.</summary>
    public static bool IsBookkeeping(Row row) => row.Key == TableTransaction.CounterKey
        || row.Key.StartsWith(MemberLeases.Prefix, StringComparison.Ordinal)
        || Alarms.KindOf(row.Key) is not null || row.Key.StartsWith(BrokerRows.Hubs, StringComparison.Ordinal);

    /// <summary>Advances the counter, so that fencing tokens and sequence numbers keep rising, and holds apps and
    /// builds.</summary>
    /// <param name="epochs">How many account epochs after the saved one the new members have.</param>
    public static Row Restored(Row row, uint epochs)
        => row.Key != TableTransaction.CounterKey ? RestoredApps.Hold(RestoredBuilds.Cancel(row)) : row with
        {
            Value = Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture,
                $"{long.Parse(row.Value, CultureInfo.InvariantCulture) + (epochs * CounterSkip)}")),
        };
}
