using Microsoft.Data.Sqlite;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;

namespace QuilActors.Storage.Tests.Journal;

/// <summary>What the stores tell of themselves; the one in memory is the model.</summary>
public sealed class CatalogTests : IDisposable
{
    readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Streams_come_in_the_order_of_their_ids_page_by_page_with_what_is_in_them()
    {
        await using var store = SqliteStore.Open(_folder.File);
        await ExpectStreams(store.Journal);
        await ExpectStreams(new MemoryJournal());
    }

    [Fact]
    public async Task Snapshots_are_listed_without_their_states()
    {
        await using var store = SqliteStore.Open(_folder.File);
        await ExpectSnapshots(store.Snapshots);
        await ExpectSnapshots(new MemorySnapshots());
    }

    internal static async Task ExpectStreams(IJournal journal)
    {
        await journal.Write([
            Rows.Write("b", Rows.Row(1, [1, 2, 3]), Rows.Row(2, [4])), Rows.Write("a", Rows.Run(1, 5)),
            Rows.Write("c", Rows.Run(1, 3)), Rows.Write("B", Rows.Row(7))]);
        await journal.DeleteTo("a", 2);
        await journal.DeleteTo("c", 3);
        var catalog = (IJournalCatalog)journal;
        var all = await catalog.Streams("", 10);
        Assert.Equal(
        [
            new StreamSummary("B", 1, 7, 7, 1, Rows.Row(7).Created),
            new StreamSummary("a", 3, 3, 5, 3, Rows.Row(5).Created),
            new StreamSummary("b", 2, 1, 2, 4, Rows.Row(2).Created),
            new StreamSummary("c", 0, 0, 3, 0, Rows.Row(3).Created),
        ], all);
        Assert.Equal(all.Take(2), await catalog.Streams("", 2));
        Assert.Equal(all.Skip(2), await catalog.Streams("a", 2));
        Assert.Empty(await catalog.Streams("c", 2));
        Assert.Equal((0, 0L), (catalog.WaitingEvents, catalog.WaitingBytes));
        Assert.Empty(await catalog.Check());
    }

    internal static async Task ExpectSnapshots(ISnapshots snapshots)
    {
        await snapshots.Save(new SnapshotRow("a", 9, 90, [1, 2], 1001, "S"));
        await snapshots.Save(new SnapshotRow("a", 3, 30, [1], 1001, "S"));
        await snapshots.Save(new SnapshotRow("b", 1, 10, [], 1001, "S"));
        Assert.Equal([new SnapshotSummary("a", 3, 30, "S", 1), new SnapshotSummary("a", 9, 90, "S", 2)],
            await ((ISnapshotCatalog)snapshots).List("a"));
        Assert.Empty(await ((ISnapshotCatalog)snapshots).List("nobody"));
    }

    [Fact]
    public async Task A_check_names_an_index_that_lost_a_row()
    {
        await using (var closed = SqliteStore.Open(_folder.File))
            await closed.Journal.Write([Rows.Write("a", Rows.Run(1, 3))]);
        using (var connection = new SqliteConnection($"Data Source={_folder.File};Pooling=False"))
        {
            connection.Open();
            using var command = connection.CreateCommand();
            command.CommandText = """
                CREATE INDEX by_time ON journal(created);
                PRAGMA writable_schema=ON;
                UPDATE sqlite_schema SET sql = 'CREATE INDEX by_time ON journal(sequence_number)'
                  WHERE name = 'by_time';
                """;
            command.ExecuteNonQuery();
        }
        await using var store = SqliteStore.Open(_folder.File);
        Assert.Contains(await ((IJournalCatalog)store.Journal).Check(),
            fault => fault.Contains("by_time", StringComparison.Ordinal));
    }
}
