using Microsoft.Data.Sqlite;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Journal;

/// <summary>The table <c>blob_log</c>, which is created with its first row. <see cref="SqliteAppender"/> writes it.
/// </summary>
sealed class SqliteBlobLog : IBlobLog
{
    const string Schema = "CREATE TABLE IF NOT EXISTS blob_log(number INTEGER PRIMARY KEY, data BLOB NOT NULL)";

    readonly Lock _gate = new();
    readonly List<(long Number, ReadOnlyMemory<byte> Data)> _unwritten = [];
    List<byte[]> _recovered = [];
    Bounds _stored;
    long _position, _trimmed;

    public SqliteBlobLog(SqliteConnection connection)
    {
        if (SqliteSchema.Scalar(connection, "SELECT 1 FROM sqlite_schema WHERE name = 'blob_log'") is null)
            return;
        using var command = connection.Statement("SELECT number, data FROM blob_log ORDER BY number");
        using var rows = command.ExecuteReader();
        while (rows.Read())
        {
            _stored = new Bounds(0, _position = rows.GetInt64(0));
            _recovered.Add(rows.GetFieldValue<byte[]>(1));
        }
    }

    public long Position => Interlocked.Read(ref _position);

    public IReadOnlyList<byte[]> TakeRecovered() => Interlocked.Exchange(ref _recovered, []);

    public void Add(ReadOnlyMemory<byte> blob)
    {
        lock (_gate)
            _unwritten.Add((Interlocked.Increment(ref _position), blob));
    }

    public void Trim(long position)
    {
        lock (_gate)
        {
            _trimmed = Math.Max(_trimmed, position);
            _unwritten.RemoveAll(blob => blob.Number <= position);
        }
    }

    /// <summary>Adds the pending changes to the open transaction. They stay pending until it has committed.</summary>
    public Bounds Write(PreparedStatements statements)
    {
        (long Number, ReadOnlyMemory<byte> Data)[] blobs;
        long trimmed;
        lock (_gate)
            (blobs, trimmed) = ([.. _unwritten], _trimmed);
        if (Math.Min(trimmed, _stored.Last) > _stored.Trimmed)
            statements.Execute("DELETE FROM blob_log WHERE number <= ?", trimmed);
        if (blobs.Length > 0 && _stored.Last == 0)
            statements.Execute(Schema);
        foreach (var (number, data) in blobs)
            statements.Execute("INSERT OR REPLACE INTO blob_log VALUES(?, ?)", number, data);
        return new Bounds(trimmed, blobs.Length > 0 ? blobs[^1].Number : _stored.Last);
    }

    public void OnCommitted(Bounds written)
    {
        _stored = written;
        lock (_gate)
            _unwritten.RemoveAll(blob => blob.Number <= written.Last);
    }

    /// <summary>The numbers in the table are above Trimmed and at most Last.</summary>
    public readonly record struct Bounds(long Trimmed, long Last);
}
