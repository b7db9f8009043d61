using System.Data.Common;
using QuilActors.Storage.Encryption;

namespace QuilActors.Storage.Journal;

/// <summary>Brings the rows of a journal that no actor uses into the form that its cipher writes. Each page of rows is
/// one transaction, and a repeated run skips the rows that are done.</summary>
/// <param name="progress">Gets the number of rows converted so far.</param>
sealed class JournalConversion(JournalDatabase database, Action<long> progress)
{
    long _converted;

    public async Task RunAsync(CancellationToken cancel)
    {
        foreach (var (table, column) in new[] { ("journal", "message"), ("snapshot", "snapshot") })
        {
            for (var after = new Row("", 0, ""); after is not null;)
            {
                cancel.ThrowIfCancellationRequested();
                after = await database.Use(connection => ConvertPageAsync(connection, table, column, after));
                progress(_converted);
            }
        }
        await database.Vacuum(cancel);
    }

    /// <returns>The last row that it looked at; null at the end of the table.</returns>
    async Task<Row?> ConvertPageAsync(DbConnection connection, string table, string column, Row after)
    {
        await using var transaction = await connection.BeginTransactionAsync();
        // Includes the rows that mark deletions, which keep their payload.
        var rows = await connection.Read(static row => new Row(row.GetString(0), row.GetInt64(1), row.Text(2)), $"""
            SELECT persistence_id, sequence_number, manifest FROM {table}
            WHERE (persistence_id, sequence_number) > (@id, @number) ORDER BY persistence_id, sequence_number LIMIT @max
            """, ("id", after.Id), ("number", after.Number), ("max", JournalLimits.PageRowsMax));
        var (last, bytes, cipher) = ((Row?)null, 0L, database.Cipher);
        foreach (var row in rows.TakeWhile(_ => bytes < JournalLimits.PageBytesMax))
        {
            if (cipher.IsOn ? cipher.Encrypts(row.Manifest) : RowCipher.IsEncrypted(row.Manifest))
                bytes += await ConvertAsync(connection, table, column, row);
            last = row;
        }
        await transaction.CommitAsync();
        return last;
    }

    async Task<int> ConvertAsync(DbConnection connection, string table, string column, Row row)
    {
        const string Where = "WHERE persistence_id = @id AND sequence_number = @number";
        (string, object)[] key = [("id", row.Id), ("number", row.Number)];
        var stored = (byte[])(await connection.Scalar($"SELECT {column} FROM {table} {Where}", key))!;
        var (manifest, payload) = database.Cipher.IsOn
            ? database.Cipher.Encrypt(row.Manifest, stored)
            : database.Cipher.Decrypt(row.Manifest, stored);
        if (manifest == row.Manifest)
            throw new JournalCorruptException(database.Name, $"{column} {row.Number} of {row.Id} does not decrypt");
        await connection.Execute($"UPDATE {table} SET manifest = @manifest, {column} = @payload {Where}",
            [.. key, ("manifest", manifest), ("payload", payload)]);
        _converted++;
        return payload.Length;
    }

    sealed record Row(string Id, long Number, string Manifest);
}
