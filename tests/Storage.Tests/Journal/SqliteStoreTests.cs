using Akka.Actor;
using Akka.Persistence;
using Microsoft.Data.Sqlite;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;

namespace QuilActors.Storage.Tests.Journal;

public sealed class SqliteStoreTests : IDisposable
{
    readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    SqliteStore Open(int pagesMax = 0) => SqliteStore.Open(_folder.File, pagesMax);

    static WriteOutcome[] Outcomes(WriteResult[] results) => [.. results.Select(static r => r.Outcome)];

    object? Query(string sql, string? file = null)
    {
        using var connection = new SqliteConnection($"Data Source={file ?? _folder.File};Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar();
    }

    [Fact]
    public async Task What_was_stored_is_there_after_closing_and_opening()
    {
        await using (var store = Open())
        {
            await store.Journal.Write([Rows.Write("a", Rows.Row(1, [1, 2], "x", "y"), Rows.Row(2))]);
            await store.Snapshots.Save(new SnapshotRow("a", 1, 5, [9], 1000, "S"));
        }
        Assert.False(File.Exists(_folder.File + "-wal"), "closing folds the log into the file");
        await using var again = Open();
        var rows = await Rows.All(again.Journal, "a");
        Assert.Equal(["x", "y"], rows[0].Tags!);
        Assert.Equal([1, 2], rows[0].Message);
        Assert.Null(rows[1].Tags);
        Assert.Equal([9], (await again.Snapshots.Load("a", SnapshotSelectionCriteria.Latest))!.Snapshot);
    }

    [Fact]
    public void SQLite_is_of_a_version_that_resets_its_log_without_damage()
        => Assert.True(Version.Parse((string)Query("SELECT sqlite_version()")!) >= new Version(3, 51, 3));

    /// <summary>Before, two users could get one connection from the pool and mix their transactions
    /// (dotnet/efcore 39008).</summary>
    [Fact]
    public void The_provider_is_of_a_version_that_lends_a_connection_to_one_user_only()
        => Assert.True(typeof(SqliteConnection).Assembly.GetName().Version >= new Version(10, 0, 15));

    [Fact]
    public async Task The_columns_are_those_other_readers_expect()
    {
        await using (var store = Open())
            await store.Journal.Write([Rows.Write("a", Rows.Row(7, [1, 2, 3], "t"))]);
        Assert.Equal("0|a|7|638000000000000007|010203|1001|M|w", Query("""
            SELECT deleted||'|'||persistence_id||'|'||sequence_number||'|'||created||'|'||hex(message)||'|'||identifier
              ||'|'||manifest||'|'||writer_uuid FROM journal
            """));
        Assert.Equal("1|t|a|7", Query("SELECT ordering_id||'|'||tag||'|'||persistence_id||'|'||sequence_nr FROM tags"));
        Assert.Equal("consumed,journal,journal_tail,shard_lease,snapshot,tags", Query(
            "SELECT group_concat(name) FROM (SELECT name FROM sqlite_master WHERE type='table'"
            + " AND name NOT LIKE 'sqlite%' ORDER BY name)"));
        Assert.Equal("wal", Query("PRAGMA journal_mode"));
    }

    [Fact]
    public async Task Deletion_removes_rows_and_tags_but_the_highest_which_it_marks()
    {
        await using (var store = Open())
        {
            await store.Journal.Write(
                [Rows.Write("a", Rows.Row(1, null, "t"), Rows.Row(2, null, "t"), Rows.Row(3, null, "t"))]);
            await store.Journal.DeleteTo("a", 2);
        }
        Assert.Equal("3:0", Query("SELECT group_concat(sequence_number||':'||deleted) FROM journal"));
        Assert.Equal("3", Query("SELECT group_concat(sequence_nr) FROM tags"));
        await using (var store = Open())
            await store.Journal.DeleteTo("a", long.MaxValue);
        Assert.Equal("3:1", Query("SELECT group_concat(sequence_number||':'||deleted) FROM journal"));
        Assert.Equal(0L, Query("SELECT count(*) FROM tags"));
        await using (var store = Open())
        {
            Assert.Equal(3, await store.Journal.Highest("a"));
            await store.Journal.Write([Rows.Write("a", Rows.Row(4))]);
            await store.Journal.DeleteTo("a", 3);
            Assert.Equal(new long[] { 4 }, await Rows.Numbers(store.Journal, "a"));
        }
        Assert.Equal("4:0", Query("SELECT group_concat(sequence_number||':'||deleted) FROM journal"));
    }

    [Fact]
    public async Task A_number_below_the_highest_is_fenced_even_when_its_row_is_deleted()
    {
        await using var store = Open();
        await store.Journal.Write([Rows.Write("a", Rows.Run(1, 3))]);
        await store.Journal.DeleteTo("a", 2);
        var results = await store.Journal.Write([Rows.Write("a", Rows.Row(2))]);
        Assert.Equal([WriteOutcome.Fenced], Outcomes(results));
        Assert.Contains("number 2 is taken, 3 is the highest", results[0].Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_follows_a_fenced_write_of_the_same_id_in_a_call_is_fenced_too()
    {
        await using var store = Open();
        await store.Journal.Write([Rows.Write("a", Rows.Row(1))]);
        var results = await store.Journal.Write(
            [Rows.Write("a", Rows.Row(1)), Rows.Write("b", Rows.Row(1)), Rows.Write("a", Rows.Row(2))]);
        Assert.Equal([WriteOutcome.Fenced, WriteOutcome.Stored, WriteOutcome.Fenced], Outcomes(results));
        Assert.Equal(new long[] { 1 }, await Rows.Numbers(store.Journal, "a"));
    }

    [Fact]
    public async Task What_follows_a_rejected_write_is_stored_with_a_gap()
    {
        await using var store = Open();
        var large = Rows.Row(2, new byte[JournalLimits.EventBytesMax + 1]);
        var results = await store.Journal.Write(
            [Rows.Write("a", Rows.Row(1)), Rows.Write("a", large), Rows.Write("a", Rows.Row(3))]);
        Assert.Equal([WriteOutcome.Stored, WriteOutcome.Rejected, WriteOutcome.Stored], Outcomes(results));
        Assert.Equal(new long[] { 1, 3 }, await Rows.Numbers(store.Journal, "a"));
    }

    [Fact]
    public async Task Writes_that_the_schema_cannot_hold_are_rejected()
    {
        await using var store = Open();
        var row = Rows.Row(1);
        var results = await store.Journal.Write(
        [
            Rows.Write(""), Rows.Write(new string('i', 256), row), Rows.Write("a"),
            Rows.Write("b", Rows.Row(2), Rows.Row(2)),
            Rows.Write("c", Rows.Row(0)), Rows.Write("d", row with { Manifest = new string('m', 501) }),
            Rows.Write("e", row with { WriterUuid = new string('w', 129) }),
            Rows.Write("f", row with { Tags = [new string('t', 65)] }),
            Rows.Write(new string('i', 255), row with
            {
                Manifest = new string('m', 500), WriterUuid = new string('w', 128), Tags = [new string('t', 64)],
            }),
        ]);
        Assert.All(results[..8], static r => Assert.Equal(WriteOutcome.Rejected, r.Outcome));
        Assert.Equal(WriteResult.Stored, results[8]);
        Assert.Empty(await store.Journal.Write([]));
    }

    [Fact]
    public async Task A_full_disk_fails_a_call_whole_and_the_next_is_stored()
    {
        await using var store = Open(pagesMax: 512);
        var large = Rows.Row(1, new byte[700_000]);
        var results = await store.Journal.Write([Rows.Write("a", Rows.Row(1)), Rows.Write("large", large)]);
        Assert.Equal([WriteOutcome.Failed, WriteOutcome.Failed], Outcomes(results));
        Assert.StartsWith(
            $"{_folder.File}: the disk is full; free some space", results[1].Error, StringComparison.Ordinal);
        Assert.Empty(await Rows.Numbers(store.Journal, "a"));
        await Assert.ThrowsAsync<JournalFullException>(
            async () => await store.Snapshots.Save(new SnapshotRow("a", 1, 1, new byte[700_000], 1000, "S")));
        Assert.Equal([WriteResult.Stored], await store.Journal.Write([Rows.Write("a", Rows.Row(1))]));
    }

    [Fact]
    public async Task Space_freed_by_deletion_is_used_again()
    {
        await using var store = Open(pagesMax: 512);
        var body = new byte[200_000];
        var both = await store.Journal.Write([Rows.Write("a", Rows.Row(1, body)), Rows.Write("a", Rows.Row(2, body))]);
        Assert.Equal([WriteOutcome.Stored, WriteOutcome.Stored], Outcomes(both));
        Assert.Equal([WriteOutcome.Failed], Outcomes(await store.Journal.Write([Rows.Write("a", Rows.Row(3, body))])));
        await store.Journal.DeleteTo("a", 1);
        Assert.Equal([WriteOutcome.Stored], Outcomes(await store.Journal.Write([Rows.Write("a", Rows.Row(3, body))])));
    }

    [Fact]
    public async Task A_second_opener_is_refused_until_the_first_has_closed()
    {
        var first = Open();
        var refused = Assert.Throws<JournalInUseException>(() => Open());
        Assert.StartsWith($"{_folder.File}: the data directory is in use", refused.Message, StringComparison.Ordinal);
        await first.DisposeAsync();
        await Open().DisposeAsync();
    }

    [Fact]
    [Trait("speed", "slow")]
    public async Task A_foreign_program_that_holds_the_file_is_reported_as_in_use()
    {
        await Open().DisposeAsync();
        using var foreign = new SqliteConnection($"Data Source={_folder.File};Pooling=False");
        foreign.Open();
        using var command = foreign.CreateCommand();
        command.CommandText = "PRAGMA journal_mode=DELETE; BEGIN EXCLUSIVE";
        command.ExecuteNonQuery();
        Assert.Throws<JournalInUseException>(() => Open());
    }

    [Theory]
    [InlineData("this is no database, only some text that is long enough to be read as a header of a file, twice over")]
    public void A_file_that_is_no_journal_is_refused(string text)
    {
        File.WriteAllText(_folder.File, text);
        var refused = Assert.Throws<JournalCorruptException>(() => Open());
        Assert.Contains("restore it from a backup", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', refused.Message);
        Assert.Equal(text, File.ReadAllText(_folder.File));
    }

    [Fact]
    public async Task A_damaged_header_is_named_as_damage()
    {
        await Fill(_folder.File);
        var bytes = await File.ReadAllBytesAsync(_folder.File);
        const int schemaFormat = 47;
        bytes[schemaFormat] = 99;
        await File.WriteAllBytesAsync(_folder.File, bytes);
        Assert.Throws<JournalCorruptException>(() => Open());
    }

    [Fact]
    public async Task A_damaged_file_that_was_not_closed_is_found_when_it_is_opened()
    {
        await Fill(_folder.File);
        Damage(_folder.File, 4_096);
        // A log left behind is the sign of a process that did not close.
        File.WriteAllBytes(_folder.File + "-wal", []);
        var refused = Assert.Throws<JournalCorruptException>(() => Open());
        Assert.StartsWith(_folder.File, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_damaged_file_is_reported_by_the_read_and_by_the_write_that_meet_it()
    {
        await Fill(_folder.File);
        Damage(_folder.File, SchemaBytes);
        await using var store = Open();
        await Assert.ThrowsAsync<JournalCorruptException>(() => Rows.All(store.Journal, "a"));
        var results = await store.Journal.Write([Rows.Write("a", Rows.Row(500))]);
        Assert.Equal([WriteOutcome.Failed], Outcomes(results));
        Assert.Contains("damaged", results[0].Error, StringComparison.Ordinal);
    }

    // The first pages of all tables and indexes.
    const int SchemaBytes = 24 * 1_024;

    static async Task Fill(string file)
    {
        await using var store = SqliteStore.Open(file);
        JournalRow[] rows = [.. Enumerable.Range(1, 400).Select(static n => Rows.Row(n, new byte[300]))];
        await store.Journal.Write([Rows.Write("a", rows)]);
    }

    static void Damage(string file, int from)
    {
        var bytes = File.ReadAllBytes(file);
        bytes.AsSpan(from).Fill(0xA5);
        File.WriteAllBytes(file, bytes);
    }

    [Fact]
    public async Task Events_that_a_killed_process_of_the_first_release_left_aside_are_taken_in()
    {
        await using (var store = Open())
            await store.Journal.Write([Rows.Write("a", Rows.Run(1, 2))]);
        Query("""
            INSERT INTO journal_tail
            VALUES(3, 0, 'a', 3, 1, x'03', 1001, 'M', 'w'), (4, 0, 'b', 1, 1, x'01', 1001, 'M', 'w')
            """);
        await using (var store = Open())
        {
            Assert.Equal(new long[] { 1, 2, 3 }, await Rows.Numbers(store.Journal, "a"));
            var results = await store.Journal.Write([Rows.Write("a", Rows.Row(3)), Rows.Write("b", Rows.Row(2))]);
            Assert.Equal([WriteOutcome.Fenced, WriteOutcome.Stored], Outcomes(results));
        }
        Assert.Equal("1a1,2a2,3a3,4b1,5b2", Query("""
            SELECT group_concat(one) FROM (
              SELECT ordering || persistence_id || sequence_number AS one FROM journal_all ORDER BY ordering)
            """));
        Assert.Equal(0L, Query("SELECT count(*) FROM journal_tail"));
    }

    [Fact]
    public async Task A_file_of_the_first_version_is_brought_to_this_one()
    {
        await using (var store = Open())
            await store.Journal.Write([Rows.Write("a", Rows.Row(1))]);
        Query("DROP VIEW journal_all; DROP TABLE journal_tail; PRAGMA user_version=1");
        await using (var store = Open())
            Assert.Equal(new long[] { 1 }, await Rows.Numbers(store.Journal, "a"));
        Assert.Equal(2L, Query("PRAGMA user_version"));
    }

    [Fact]
    public async Task Indexes_of_earlier_versions_that_nothing_reads_by_are_dropped()
    {
        await using (var store = Open())
            await store.Journal.Write([Rows.Write("a", Rows.Row(1))]);
        Query("""
            CREATE INDEX journal_sequence_number_idx ON journal(sequence_number);
            CREATE INDEX journal_created_idx ON journal(created)
            """);
        await using (var store = Open())
            Assert.Equal(new long[] { 1 }, await Rows.Numbers(store.Journal, "a"));
        Assert.Equal(0L, Query("SELECT count(*) FROM sqlite_schema WHERE name LIKE 'journal%idx'"));
    }

    [Fact]
    public async Task An_actor_that_deletes_events_gives_their_room_back_to_the_disk()
    {
        await using var store = Open();
        await Leave(store, megabytes: 20);
        var (pages, unused) = (Pages("page_count"), Pages("freelist_count"));
        using var system = Counter.System(store.Database);
        var (actor, _) = Counter.Start(system, "sum");
        await actor.Ask<long>(new long[] { 1, 2 }, Counter.Patience);
        for (var number = 1L; number <= 2; number++)
            await actor.Ask<long>(number, Counter.Patience);
        Assert.InRange(Pages("freelist_count"), 0, unused / 4);
        Assert.InRange(Pages("page_count"), 1, pages - unused / 2);
        await system.Terminate();
    }

    [Fact]
    public async Task A_new_file_has_small_pages_and_an_older_one_keeps_its_own()
    {
        await Open().DisposeAsync();
        Assert.Equal(1_024, Pages("page_size"));
        Query("PRAGMA journal_mode=DELETE");
        Query("PRAGMA page_size=4096; VACUUM");
        await Fill(_folder.File);
        Assert.Equal(4_096, Pages("page_size"));
    }

    /// <summary>The first release made files that keep their room.</summary>
    [Fact]
    public async Task A_file_that_cannot_shrink_is_written_anew_when_most_of_it_is_unused()
    {
        await Open().DisposeAsync();
        Query("PRAGMA auto_vacuum=NONE; VACUUM");
        await using (var store = Open())
        {
            await store.Journal.Write([Rows.Write("a", Rows.Run(1, 3))]);
            await Leave(store, megabytes: 70);
        }
        Assert.InRange(new FileInfo(_folder.File).Length, 70 << 20, 80 << 20);
        await using (var store = Open())
            Assert.Equal(new long[] { 1, 2, 3 }, await Rows.Numbers(store.Journal, "a"));
        Assert.InRange(new FileInfo(_folder.File).Length, 1, 2 << 20);
        const long Incremental = 2;
        Assert.Equal(Incremental, Query("PRAGMA auto_vacuum"));
    }

    /// <summary>Stores so much and deletes it.</summary>
    static async Task Leave(SqliteStore store, int megabytes)
    {
        for (var n = 1; n <= megabytes; n++)
            await store.Journal.Write([Rows.Write("large", Rows.Row(n, new byte[1 << 20]))]);
        await store.Journal.DeleteTo("large", megabytes);
    }

    long Pages(string pragma) => (long)Query("PRAGMA " + pragma)!;

    [Fact]
    public async Task A_higher_chain_level_raises_the_schema_version_for_good()
    {
        await using (var store = Open())
        {
            await store.Database.RequireLevel(1);
            Assert.Equal(2L, Query("PRAGMA user_version"));
            await store.Database.RequireLevel(2);
        }
        await using (var store = Open())
            await store.Database.RequireLevel(1);
        Assert.Equal(3L, Query("PRAGMA user_version"));
    }

    [Fact]
    public async Task A_newer_schema_is_refused_and_left_alone()
    {
        await Open().DisposeAsync();
        Query("PRAGMA user_version=11");
        var refused = Assert.Throws<JournalFaultException>(() => Open());
        Assert.Contains("version 11, but this program supports 10", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_closed_store_answers_with_failures()
    {
        var store = Open();
        await store.DisposeAsync();
        await store.DisposeAsync();
        var results = await store.Journal.Write([Rows.Write("a", Rows.Row(1))]);
        Assert.Equal(WriteOutcome.Failed, results[0].Outcome);
        Assert.Contains("closed", results[0].Error, StringComparison.Ordinal);
        await Assert.ThrowsAsync<JournalFaultException>(async () => await store.Journal.Highest("a"));
        await Assert.ThrowsAsync<JournalFaultException>(async () => await store.Journal.DeleteTo("a", 1));
        await Assert.ThrowsAsync<JournalFaultException>(() => store.TakeLease(1, "o"));
    }

    [Fact]
    public async Task Pages_end_by_their_bytes_too()
    {
        await using var store = Open();
        for (var n = 1; n <= 5; n++)
            await store.Journal.Write([Rows.Write("a", Rows.Row(n, new byte[5 << 20]))]);
        Assert.Equal(new long[] { 1, 2, 3, 4, 5 }, await Rows.Numbers(store.Journal, "a"));
    }

    [Fact]
    public async Task A_snapshot_over_the_limit_is_refused()
    {
        await using var store = Open();
        await store.Snapshots.Save(new SnapshotRow("a", 1, 1, new byte[JournalLimits.SnapshotBytesMax], 1000, "S"));
        await Assert.ThrowsAsync<JournalFaultException>(async () => await store.Snapshots.Save(
            new SnapshotRow("a", 2, 1, new byte[JournalLimits.SnapshotBytesMax + 1], 1000, "S")));
        Assert.Equal(1, (await store.Snapshots.Load("a", SnapshotSelectionCriteria.Latest))!.SequenceNumber);
    }

    [Fact]
    public async Task A_reader_sees_an_answered_write_at_once()
    {
        await using var store = Open();
        for (var n = 1; n <= 200; n++)
        {
            await store.Journal.Write([Rows.Write("a", Rows.Row(n))]);
            Assert.Equal(n, await store.Journal.Highest("a"));
        }
    }
}
