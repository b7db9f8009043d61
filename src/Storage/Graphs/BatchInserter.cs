using QuilActors.Storage.Indexes;

namespace QuilActors.Storage.Graphs;

/// <summary>Batches rows into multi-row INSERT OR IGNORE statements, which halves the time. Existing rows are ignored,
/// and so are the all-null rows that pad the last batch, because each table has a NOT NULL column.</summary>
sealed class BatchInserter(IndexConnection connection, BatchInserter.Table table)
{
    const int AtOnce = 32;

    IndexConnection.Cursor _rows;
    int _given;

    public BatchInserter Add(long value)
    {
        Cursor().With(_given, value);
        return Added();
    }

    public BatchInserter Add(ReadOnlySpan<byte> value)
    {
        Cursor().With(_given, value);
        return Added();
    }

    /// <summary>Writes the buffered rows, which no query sees before this.</summary>
    public void Flush()
    {
        if (_given == 0)
            return;
        for (; _given < AtOnce * table.Columns; _given++)
            _rows.WithNull(_given + 1);
        _given = 0;
        _rows.Finish();
    }

    IndexConnection.Cursor Cursor() => _given++ == 0 ? _rows = connection.Open(table.Sql) : _rows;

    BatchInserter Added()
    {
        if (_given == AtOnce * table.Columns)
            Flush();
        return this;
    }

    public sealed record Table(string Name, int Columns)
    {
        public string Sql { get; } = $"INSERT OR IGNORE INTO {Name} VALUES "
            + string.Join(',', Enumerable.Repeat($"({string.Join(',', Enumerable.Repeat('?', Columns))})", AtOnce));
    }
}
