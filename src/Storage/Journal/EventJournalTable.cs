using System.Data;
using System.Runtime.CompilerServices;
using Microsoft.Data.Sqlite;
using QuilActors.Storage.Events;

namespace QuilActors.Storage.Journal;

/// <summary>Reads table <c>event_journal</c>, in which Akka.Persistence.Sqlite kept events before Akka.Persistence.Sql.
/// </summary>
static class EventJournalTable
{
    const string Select = "SELECT * FROM event_journal WHERE is_deleted = 0 ORDER BY persistence_id, sequence_nr";

    /// <summary>Its events, stream by stream. The file is not changed.</summary>
    /// <exception cref="JournalFaultException">The file cannot be read, or has no such table.</exception>
    public static async IAsyncEnumerable<(string Id, JournalRow Row)> ReadAsync(
        string file, [EnumeratorCancellation] CancellationToken cancel)
    {
        await using var connection = new SqliteConnection(new SqliteConnectionStringBuilder
        {
            DataSource = file,
            Mode = SqliteOpenMode.ReadOnly,
            Pooling = false,
        }.ToString());
        await using var command = connection.CreateCommand();
        command.CommandText = Select;
        await using var reader = Open(file, connection, command);
        // Written only where the tags have no table of their own.
        var tags = Enumerable.Range(0, reader.FieldCount).FirstOrDefault(i => reader.GetName(i) == "tags", -1);
        while (await reader.ReadAsync(cancel))
            yield return (reader.GetString("persistence_id"), RowOf(reader, tags));
    }

    static JournalRow RowOf(SqliteDataReader reader, int tags) => new(
        reader.GetInt64("sequence_nr"), reader.GetInt64("timestamp"), reader.GetFieldValue<byte[]>("payload"),
        reader.IsDBNull("serializer_id") ? 0 : reader.GetInt32("serializer_id"),
        reader.IsDBNull("manifest") ? "" : reader.GetString("manifest"), "",
        tags < 0 || reader.IsDBNull(tags) ? null
            : reader.GetString(tags).Split(';', StringSplitOptions.RemoveEmptyEntries));

    static SqliteDataReader Open(string file, SqliteConnection connection, SqliteCommand command)
    {
        try
        {
            connection.Open();
            return command.ExecuteReader();
        }
        catch (SqliteException e)
        {
            throw SqliteFaults.Typed(file, e);
        }
    }
}
