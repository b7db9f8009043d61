using System.Data.Common;
using Microsoft.Data.Sqlite;
using QuilActors.Storage.Journal;

namespace QuilActors.Storage.Backup;

/// <summary>What an incremental copy of a journal may build on.</summary>
/// <param name="Layers">Verified files, each numbered by its index.</param>
/// <param name="OwnStream">Is never inherited, since the checks of a backup read it without the layers.</param>
/// <param name="RequireRoom">Throws unless the disk can take that many bytes.</param>
sealed record JournalReuse(IReadOnlyList<string> Layers, string OwnStream, Action<long> RequireRoom)
{
    /// <summary>Receives the numbers of the layers that the copy needs.</summary>
    public List<int> Kept { get; } = [];
}

/// <summary>Copies a journal row by row, except for what it can inherit from a <see cref="JournalLayer"/>.</summary>
/// <param name="reuse">Null for a full copy.</param>
sealed class RowCopier(DbConnection source, SqliteConnection copy, JournalReuse? reuse)
{
    /// <summary>A new row is looked up in every layer.</summary>
    const int LayersMax = 8;

    const long RoomStep = 4 << 20;

    readonly List<JournalLayer> _layers = [];
    long _room;

    public static DbCommand Prepare(DbConnection connection, string sql, string[] columns)
        => connection.Statement(sql, [.. columns.Select(static column => ("@" + column, (object)DBNull.Value))]);

    public static DbCommand Bind(DbCommand command, object[] row)
    {
        for (var i = 0; i < row.Length; i++)
            command.Parameters[i].Value = row[i];
        return command;
    }

    public static long PayloadBytes(object[] row) => row.OfType<byte[]>().Sum(static value => value.LongLength);

    /// <param name="tables">They exist in the copy, and are empty.</param>
    public async Task RunAsync(IEnumerable<(string Name, string Query)> tables, CancellationToken cancel)
    {
        try
        {
            await copy.Execute("PRAGMA journal_mode=DELETE; BEGIN");
            if (reuse is not null)
                await OpenLayersAsync(reuse.Layers);
            foreach (var (name, query) in tables)
                await CopyTableAsync(name, query, cancel);
            await copy.Execute("COMMIT");
            if (reuse is not null)
                await ChooseLayersAsync(reuse);
        }
        finally
        {
            _layers.ForEach(static layer => layer.Dispose());
        }
    }

    async Task OpenLayersAsync(IReadOnlyList<string> files)
    {
        await copy.Execute(JournalLayer.Schema);
        _layers.AddRange(files.Select(static (file, number) => new JournalLayer(number, file)));
    }

    async Task CopyTableAsync(string table, string query, CancellationToken cancel)
    {
        await using var select = source.Statement(query);
        await using var rows = await select.ExecuteReaderAsync(cancel);
        string[] columns = [.. Enumerable.Range(0, rows.FieldCount).Select(rows.GetName)];
        await using var insert = Prepare(copy,
            $"INSERT INTO {table}({string.Join(", ", columns)}) VALUES(@{string.Join(", @", columns)})", columns);
        var layers = JournalLayer.Tables.Contains(table) ? _layers : [];
        foreach (var layer in layers)
            await layer.BeginTableAsync(table, columns);
        var (row, stream) = (new object[columns.Length], Array.IndexOf(columns, "persistence_id"));
        while (await rows.ReadAsync(cancel))
        {
            rows.GetValues(row);
            if (layers.Count > 0 && await TryInheritAsync((string)row[stream], row))
                continue;
            Reserve(PayloadBytes(row));
            await Bind(insert, row).ExecuteNonQueryAsync(cancel);
        }
        foreach (var layer in layers)
            await layer.EndTableAsync(copy);
    }

    async Task<bool> TryInheritAsync(string stream, object[] row)
    {
        if (stream == EncryptionState.Id || stream == reuse?.OwnStream)
            return false;
        foreach (var layer in _layers)
        {
            if (await layer.TryInheritAsync(copy, row))
                return true;
        }
        return false;
    }

    async Task ChooseLayersAsync(JournalReuse offered)
    {
        var encryption = await EncryptionState.ReadAsync(source, source.DataSource);
        foreach (var layer in _layers.OrderByDescending(static layer => layer.UsedBytes))
        {
            if (offered.Kept.Count < LayersMax && await layer.IsMostlyUsedAsync()
                && await layer.IsEncryptedLikeAsync(encryption))
            {
                offered.Kept.Add(layer.Number);
                continue;
            }
            Reserve(layer.UsedBytes);
            await JournalLayer.AbsorbAsync(copy, layer.Number, offered.Layers[layer.Number]);
        }
    }

    void Reserve(long bytes)
    {
        if (bytes > _room)
            reuse?.RequireRoom(_room = bytes + RoomStep);
        _room -= bytes;
    }
}
