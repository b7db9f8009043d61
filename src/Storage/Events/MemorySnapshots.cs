using Akka.Persistence;

namespace QuilActors.Storage.Events;

/// <summary>An in-memory snapshot store.</summary>
sealed class MemorySnapshots : ISnapshots, ISnapshotCatalog
{
    readonly Lock _gate = new();
    readonly Dictionary<string, SortedList<long, SnapshotRow>> _snapshots = new(StringComparer.Ordinal);

    /// <summary>An independent store with the same snapshots.</summary>
    internal MemorySnapshots Copy()
    {
        var copy = new MemorySnapshots();
        lock (_gate)
        {
            foreach (var (id, rows) in _snapshots)
                copy._snapshots.Add(id, new SortedList<long, SnapshotRow>(rows));
        }
        return copy;
    }

    /// <inheritdoc />
    public ValueTask Save(SnapshotRow row)
    {
        lock (_gate)
        {
            if (!_snapshots.TryGetValue(row.Id, out var rows))
                _snapshots.Add(row.Id, rows = []);
            rows[row.SequenceNumber] = row;
        }
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc />
    public ValueTask<SnapshotRow?> Load(string id, SnapshotSelectionCriteria criteria)
    {
        lock (_gate)
        {
            return ValueTask.FromResult(_snapshots.TryGetValue(id, out var rows)
                ? rows.Values.LastOrDefault(row => criteria.Fits(row.SequenceNumber, row.Created))
                : null);
        }
    }

    /// <inheritdoc />
    public ValueTask Delete(string id, SnapshotSelectionCriteria criteria)
    {
        lock (_gate)
        {
            if (_snapshots.TryGetValue(id, out var rows))
            {
                foreach (var row in rows.Values.ToArray())
                {
                    if (criteria.Fits(row.SequenceNumber, row.Created))
                        rows.Remove(row.SequenceNumber);
                }
            }
        }
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc />
    public ValueTask<IReadOnlyList<SnapshotSummary>> List(string id)
    {
        lock (_gate)
        {
            return ValueTask.FromResult<IReadOnlyList<SnapshotSummary>>(
                _snapshots.TryGetValue(id, out var rows)
                    ? [.. rows.Values.Select(row => new SnapshotSummary(
                        id, row.SequenceNumber, row.Created, row.Manifest, row.Snapshot.Length))]
                    : []);
        }
    }
}
