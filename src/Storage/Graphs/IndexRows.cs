namespace QuilActors.Storage.Graphs;

/// <summary>Inserts into one table, some dozens by one statement: that takes half the time. A row that is there is left
/// alone, and so are the empty ones at the end, since each table has a column that takes no null.</summary>
sealed class IndexRows(IndexConnection connection, IndexRows.Table table)
{
    const int AtOnce = 32;

    IndexConnection.Cursor _rows;
    int _given;

    public IndexRows Add(long value)
    {
        Cursor().With(_given, value);
        return Added();
    }

    public IndexRows Add(ReadOnlySpan<byte> value)
    {
        Cursor().With(_given, value);
        return Added();
    }

    /// <summary>Until then no statement sees the newest rows.</summary>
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

    IndexRows Added()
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
