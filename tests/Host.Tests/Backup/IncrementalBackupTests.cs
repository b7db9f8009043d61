using QuilActors.Host.Backup;
using QuilActors.Host.Setup;
using QuilActors.Shared.JournalTck;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;
using Xunit.Abstractions;

namespace QuilActors.Host.Tests.Backup;

/// <summary>An object is a block and an event of 1 kB each.</summary>
public sealed class IncrementalBackupTests(ITestOutputHelper output) : BackupFixture
{
    string[] _sets = [];
    Stores _node = null!;
    int _written, _deleted;

    [Fact]
    public async Task After_one_percent_has_changed_a_backup_writes_under_a_tenth_and_needs_no_earlier_one()
    {
        var full = await BeginAsync(1_000);
        await ChangeAsync(added: 10, deleted: 10);
        var next = await ReplaceBackupAsync();

        output.WriteLine($"full: {WrittenBy(full)} bytes, incremental: {WrittenBy(next)}");
        Assert.InRange(WrittenBy(next), 1, WrittenBy(full) / 10);
        Assert.DoesNotContain(Tree("backup").Append(At("backup")), OwnerOnly.IsOpen);
        Assert.Equal(next.Files.Count + 2, Tree("backup").Count(File.Exists));
        await AssertRestoresAsync();
    }

    [Fact]
    public async Task A_long_series_has_few_layers_and_frees_what_was_deleted()
    {
        var last = await BeginAsync(100);
        for (var i = 0; i < 10; i++)
        {
            await ChangeAsync(added: 10, deleted: 1);
            last = await ReplaceBackupAsync();
        }
        Assert.Equal(9, last.Files.Count(file => file.HasRows));

        await ChangeAsync(added: 0, deleted: 187);
        Assert.Equal(0, (await ReplaceBackupAsync()).ReusedBytes);
        await AssertRestoresAsync();
    }

    [Theory]
    [InlineData("blocks/00000001.pack")]
    [InlineData("home/n1/data/journal.db")]
    public async Task A_damaged_file_is_named_and_replaced(string file)
    {
        await BeginAsync(20);
        Flip(At($"backup/{file}"), 15_000);
        Assert.Single((await ReplaceBackupAsync()).Notes, note => note.Contains(file));
        await AssertRestoresAsync();
    }

    [Fact]
    public async Task A_row_that_changed_in_place_is_not_inherited()
    {
        await BeginAsync(20);
        await _node.Database.Use(one => one.Scalar("UPDATE journal SET created = 7 WHERE sequence_number = 9"));
        await ReplaceBackupAsync();
        await AssertRestoresAsync();
    }

    [Fact]
    public async Task No_journal_from_before_a_change_of_encryption_is_kept()
    {
        await BeginAsync(20);
        var state = (await EncryptionState.ReadAsync(_node.Database))!;
        await (state with { IsOn = !state.IsOn }).WriteAsync(_node.Database);
        Assert.Single((await ReplaceBackupAsync()).Files, file => file.HasRows);
    }

    [Fact]
    public async Task Another_network_is_refused()
    {
        var manifest = await BeginAsync(1);
        (manifest with { Network = "other" }).Write(At("backup"));
        Assert.Contains("another network", (await Assert.ThrowsAsync<SetupException>(ReplaceBackupAsync)).Message);
        Assert.Equal(2, Directory.GetFileSystemEntries(Root).Length);
    }

    [PostgresFact]
    [Trait("speed", "slow")]
    public async Task A_journal_in_PostgreSQL_inherits_rows_too()
    {
        using var server = PostgresServer.TryStart(out var why) ?? throw new InvalidOperationException(why);
        _sets = ["quil.journal.store=postgres", $"quil.journal.postgres.host={server.Folder}",
            "quil.journal.postgres.database=postgres"];
        await BeginAsync(20);
        await ChangeAsync(added: 2, deleted: 2);
        Assert.Equal(2, (await ReplaceBackupAsync()).Files.Count(file => file.HasRows));
        await _node.Database.Use(connection => connection.Scalar("CREATE DATABASE fresh"));
        await AssertRestoresAsync("quil.journal.postgres.database=fresh");
        await CloseAsync();
    }

    static long WrittenBy(BackupManifest backup) => backup.Files.Sum(file => file.Bytes) - backup.ReusedBytes;

    static byte[] Body(int number) => [.. BitConverter.GetBytes(number), .. new byte[1_000]];

    static async Task<List<string>> EventsOf(Stores node) => await node.Journal.Replay("objects", 1, 9_999, 9_999)
        .Select(row => $"{row.SequenceNumber} {row.Created} {Hash(row.Message)}").ToListAsync();

    async Task<BackupManifest> BeginAsync(int objects)
    {
        _node = await FillAsync("n1", _sets);
        await ChangeAsync(objects, deleted: 0);
        return await CreateAsync(_sets);
    }

    async Task ChangeAsync(int added, int deleted)
    {
        var numbers = Enumerable.Range(_written + 1, added).ToList();
        await Task.WhenAll(numbers.Select(Body).Select(body => _node.Blobs.PutAsync(Hash(body), body).AsTask()));
        await _node.Journal.Write(numbers.ConvertAll(
            number => new StoredWrite("objects", [new(number, 1, Body(number), 1001, "m", "w")], null, 0)));
        foreach (var number in Enumerable.Range(_deleted + 1, deleted))
            await _node.Blobs.DeleteAsync(Hash(Body(number)));
        (_written, _deleted) = (_written + added, _deleted + deleted);
        await _node.Journal.DeleteTo("objects", _deleted);
    }

    /// <summary>Makes an incremental backup, and deletes the earlier one.</summary>
    async Task<BackupManifest> ReplaceBackupAsync()
    {
        var manifest = await new BackupCreation(Sources(_sets), _ => { }) { Earlier = new(At("backup")) }
            .RunAsync(At("next"), default);
        Directory.Delete(At("backup"), recursive: true);
        Directory.Move(At("next"), At("backup"));
        Assert.Empty(manifest.Losses);
        return manifest;
    }

    async Task AssertRestoresAsync(params string[] sets)
    {
        await RestoreAsync("other", null, sets);
        var restored = await AssertRestoredAsync("other/n1");
        Assert.Equal(await EventsOf(_node), await EventsOf(restored));
        foreach (var number in Enumerable.Range(1, _written))
            Assert.Equal(number > _deleted, await restored.Blobs.ContainsAsync(Hash(Body(number))));
    }
}
