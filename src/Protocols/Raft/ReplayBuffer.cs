using QuilActors.Protocols.Os.Table;

namespace QuilActors.Protocols.Raft;

/// <summary>Collects the changes of many journal events, to apply only the last one of each row, in key order. Applied
/// one by one, each row with a random key, such as a FIFO deduplication id, would read and write a page.</summary>
sealed class ReplayBuffer
{
    readonly Dictionary<string, Row> _changes = [];

    public long Bytes { get; private set; }

    public void Add(IEnumerable<Row> changes)
    {
        foreach (var change in changes)
        {
            Bytes += change.Bytes - (_changes.GetValueOrDefault(change.Key)?.Bytes ?? 0);
            _changes[change.Key] = change;
        }
    }

    public Rows ApplyTo(Rows rows)
        => rows.With(_changes.Values.OrderBy(static change => change.Key, StringComparer.Ordinal));
}
