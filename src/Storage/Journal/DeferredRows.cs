using QuilActors.Storage.Events;

namespace QuilActors.Storage.Journal;

/// <summary>The rows of <see cref="IRecomputable"/> events that wait for a commit. What is durable is always a prefix
/// of each stream, and a lagging row never precedes any earlier row. Thread-safe.</summary>
sealed class DeferredRows
{
    /// <summary>About 30 frames of an idle node, far fewer than a projection can catch up with.</summary>
    public const int RowsMax = 64;

    readonly Lock _gate = new();
    readonly List<Entry> _entries = [];

    /// <param name="id">Null for any stream.</param>
    public bool Has(string? id = null)
    {
        lock (_gate)
            return _entries.Exists(entry => id is null || entry.Id == id);
    }

    /// <returns>False if too many would wait. The caller must then commit them.</returns>
    public bool TryAdd(IReadOnlyList<(string Id, JournalRow Row)> rows, bool mayLag)
    {
        lock (_gate)
        {
            if (_entries.Count + rows.Count > RowsMax)
                return false;
            foreach (var (id, row) in rows)
                _entries.Add(new Entry(id, row, mayLag));
            return true;
        }
    }

    /// <summary>The rows that a commit must store before its own. Lagging rows are left out if possible, because each
    /// stream in a commit costs a page of the index.</summary>
    public List<Entry> Before(List<(string Id, JournalRow Row)> own, bool wantsAll)
    {
        lock (_gate)
        {
            var due = _entries.FindAll(static entry => !entry.MayLag);
            var streams = due.Select(static entry => entry.Id).Concat(own.Select(static row => row.Id)).ToHashSet();
            return wantsAll || _entries.Exists(entry => entry.MayLag && streams.Contains(entry.Id))
                ? [.. _entries] : due;
        }
    }

    /// <summary>After a failed commit they stay, because their actors have moved on.</summary>
    public void OnCommitted(List<Entry> stored)
    {
        lock (_gate)
            stored.ForEach(entry => _entries.Remove(entry));
    }

    public sealed record Entry(string Id, JournalRow Row, bool MayLag);
}
