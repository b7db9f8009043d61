using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Sql.Snapshot;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;

namespace QuilActors.Storage.Plugins;

/// <summary>Akka.Persistence.Sql's snapshot store, extended to log an unreadable snapshot and fall back to the previous
/// one.</summary>
sealed class SqlSnapshotPlugin : SqlSnapshotStore
{
    readonly ILoggingAdapter _log = Context.GetLogger();
    readonly EventStores _stores = Context.System.Events();
    readonly SnapshotTable _table;

    /// <summary>Akka.Persistence looks for a constructor with the plugin's settings.</summary>
    public SqlSnapshotPlugin(Config config)
        : base(config)
        => _table = new SnapshotTable(_stores.Database
            ?? throw new ConfigurationException("the system has no database"));

    // A snapshot that is durable before its events could leave a gap in the stream.
    protected override async Task SaveAsync(
        SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken)
    {
        await _stores.Database!.Flush(metadata.PersistenceId);
        await base.SaveAsync(metadata, snapshot, cancellationToken);
    }

    protected override async Task<SelectedSnapshot?> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        // The library's first query takes a second to compile, which a start without snapshots is spared.
        if (_stores.Database!.Appender is not null && await _table.List(persistenceId) is [])
            return null;
        for (var upTo = criteria.MaxSequenceNr; ;)
        {
            try
            {
                var loaded = await base.LoadAsync(
                    persistenceId, new SnapshotSelectionCriteria(upTo, criteria.MaxTimeStamp), cancellationToken);
                return loaded is { Snapshot: IIncrementalSnapshot part }
                    ? new SelectedSnapshot(loaded.Metadata, await part.CompleteAsync(_stores.Journal!)) : loaded;
            }
            catch (Exception e) when (e is not JournalFaultException && JournalDatabase.CauseOf(e) is null)
            {
                if ((await _table.List(persistenceId)).LastOrDefault(one => one.SequenceNumber <= upTo) is not { } bad)
                    throw;
                _log.Warning(e, "snapshot {0} of {1} cannot be read, trying an older one",
                    bad.SequenceNumber, persistenceId);
                upTo = bad.SequenceNumber - 1;
            }
        }
    }
}
