using System.Data.Common;
using Microsoft.Data.Sqlite;
using QuilActors.Storage.Journal;

namespace QuilActors.Storage.Backup;

/// <summary>A journal file of an earlier backup, from which a new copy inherits the rows that have not changed. The
/// copy lists them as ranges of row ids in its table <c>inherited</c>. A layer is never written.</summary>
sealed class JournalLayer(int number, string file) : IDisposable
{
    public const string Schema = "CREATE TABLE inherited(layer INTEGER, source TEXT, low INTEGER, high INTEGER)";

    /// <summary>The tables whose rows can be inherited.</summary>
    public static readonly string[] Tables = ["journal", "snapshot"];

    readonly SqliteConnection _connection = JournalImage.Connect(file, SqliteOpenMode.ReadOnly);
    (string Name, DbCommand Find)? _table;
    (long Low, long High)? _range;

    public int Number => number;

    /// <summary>The size of the inherited payloads.</summary>
    public long UsedBytes { get; private set; }

    /// <summary>Copies the rows that a journal inherits from a layer into it, so that it needs that file no more.
    /// </summary>
    public static async Task AbsorbAsync(SqliteConnection copy, int number, string file)
    {
        await copy.Execute("ATTACH @file AS earlier", ("file", file));
        foreach (var table in Tables)
        {
            await copy.Execute($"""
                INSERT INTO main.{table} SELECT kept.* FROM main.inherited CROSS JOIN earlier.{table} AS kept
                WHERE layer = @layer AND source = @table AND kept.rowid BETWEEN low AND high
                """, ("layer", number), ("table", table));
        }
        await copy.Execute("DELETE FROM main.inherited WHERE layer = @layer; DETACH earlier", ("layer", number));
    }

    /// <summary>False after a conversion, which the earlier plain text must not outlive.</summary>
    public async Task<bool> IsEncryptedLikeAsync(EncryptionState? state)
        => await EncryptionState.ReadAsync(_connection, file) is var own
            && (own?.IsOn, own?.IsComplete) == (state?.IsOn, state?.IsComplete);

    public async Task<bool> IsMostlyUsedAsync() => 2 * UsedBytes > (double)(await _connection.Scalar(
        "SELECT (SELECT total(length(message)) FROM journal) + (SELECT total(length(snapshot)) FROM snapshot)"))!;

    public async Task BeginTableAsync(string table, string[] columns)
    {
        await _connection.Execute("BEGIN");
        var isEqual = string.Join(" AND ", columns.Select(static column => $"{column} IS @{column}"));
        _table = (table, RowCopier.Prepare(_connection, $"SELECT rowid FROM {table} WHERE {isEqual}", columns));
    }

    /// <summary>Inherits a row if the layer has one that is equal in every column.</summary>
    public async Task<bool> TryInheritAsync(SqliteConnection copy, object[] row)
    {
        var (table, find) = _table!.Value;
        if (await RowCopier.Bind(find, row).ExecuteScalarAsync() is not long id)
            return false;
        UsedBytes += RowCopier.PayloadBytes(row);
        if (_range is (_, var high) && id != high + 1
            && !id.Equals(await _connection.Scalar($"SELECT min(rowid) FROM {table} WHERE rowid > @id", ("id", high))))
            await EndRangeAsync(copy);
        _range = (_range?.Low ?? id, id);
        return true;
    }

    public async Task EndTableAsync(SqliteConnection copy)
    {
        await EndRangeAsync(copy);
        await _table!.Value.Find.DisposeAsync();
        await _connection.Execute("COMMIT");
    }

    public void Dispose() => _connection.Dispose();

    async Task EndRangeAsync(SqliteConnection copy)
    {
        if (_range is not var (low, high))
            return;
        _range = null;
        await copy.Execute("INSERT INTO inherited VALUES(@layer, @table, @low, @high)",
            ("layer", number), ("table", _table!.Value.Name), ("low", low), ("high", high));
    }
}
