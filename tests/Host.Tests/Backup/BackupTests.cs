using QuilActors.Crypto.Files;
using QuilActors.Host.Backup;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Shared.JournalTck;
using QuilActors.Storage.Backup;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Journal;

namespace QuilActors.Host.Tests.Backup;

/// <summary>The stores of the nodes are open throughout, as they are in a running network.</summary>
public sealed class BackupTests : BackupFixture
{
    [Fact]
    public async Task A_backup_has_the_state_at_its_start_whatever_is_written_or_deleted_meanwhile()
    {
        Stores[] nodes = [await FillAsync("n1"), await FillAsync("n2")];
        File.WriteAllText(At("home/n1/state.marker"), "1");
        File.WriteAllText(At("home/n1/data/state.seal"), "1");
        byte number = 1;
        var manifest = await new BackupCreation(Sources(), _ => Task.Run(async () =>
        {
            number++;
            foreach (var node in nodes)
            {
                await node.WriteAsync(number);
                await node.Journal.DeleteTo("stream", number - 1);
                await node.Blobs.DeleteAsync(Hash(Small));
                await node.Blobs.DeleteAsync(Hash(Large));
            }
        }).Wait()).RunAsync(At("backup"), default);

        Assert.Equal(2, manifest.Blocks);
        Assert.InRange(manifest.Files.Single(file => file.IsBlocks).Bytes, 101_000, 101_200);
        Assert.DoesNotContain(Tree("backup").Append(At("backup")), OwnerOnly.IsOpen);
        await RestoreAsync("other/place");
        Assert.Empty(Directory.GetFiles(At("other"), "state.*", SearchOption.AllDirectories));
        await AssertRestoredAsync("other/place/n1");
        await AssertRestoredAsync("other/place/n2");
        await nodes[0].Blobs.DeleteAsync(Hash(Large));
        Assert.False(await nodes[0].Blobs.ContainsAsync(Hash(Large)));
    }

    [Fact]
    public async Task Blocks_that_compaction_moves_during_the_copy_are_found()
    {
        using var packs = new BlobPacks(At("blobs/packs"), _ => null, TimeProvider.System);
        var blocks = Enumerable.Range(0, 20).Select(i => Bytes(i, 30_000)).ToArray();
        await Task.WhenAll(blocks.Select(block => packs.PutAsync(Hash(block), block)));
        Assert.All(blocks[10..], block => Assert.True(packs.Delete(Hash(block))));
        var found = new List<Bytes32>();
        foreach (var (hash, _) in new BlobCollector(NativeFiles.OpenUnlocked).Read(At("blobs")))
        {
            found.Add(hash);
            await packs.CompactAsync();
        }
        Assert.False(File.Exists(At("blobs/packs/00000001.pack")));
        Assert.Equal(blocks[..10].Select(Hash).Order(), found.Order());
    }

    [Fact]
    public async Task Damage_on_one_node_is_covered_by_another_and_damage_on_all_is_reported()
    {
        await FillAsync("n1");
        await FillAsync("n2");
        await CloseAsync();
        Flip(Tree("home/n1").Single(path => Path.GetFileName(path) == $"{Hash(Large)}"), 7);
        Flip(At("home/n1/data/blobs/packs/00000001.pack"), 100);
        Flip(At("home/n2/data/blobs/packs/00000001.pack"), 100);
        Flip(At("home/n2/data/journal.db"), 0);
        var manifest = await CreateAsync();
        Assert.Equal((1, "n1"), (manifest.Blocks, manifest.Journals().Single()));
        Assert.Collection(manifest.Losses, line => Assert.Contains("n2/data/journal.db", line),
            line => Assert.Contains($"{Hash(Small)}", line));
    }

    [Theory]
    [InlineData("packs/00000001.pack")]
    [InlineData("segments/00000001.seg")]
    public async Task A_damaged_record_header_is_noted(string file)
    {
        var (node, full) = (await FillAsync("n1"), Bytes(3, 1 << 20));
        node.Blobs.UseSegments();
        await node.Blobs.PutAsync(Hash(full), full);
        await CloseAsync();
        Flip(At($"home/n1/data/blobs/{file}"), 20);

        var manifest = await CreateAsync();
        Assert.Equal(2, manifest.Blocks);
        Assert.Contains(file, Assert.Single(manifest.Notes, note => note.Contains("damaged record header")));
    }

    [Fact]
    public async Task A_torn_block_that_the_journal_holds_is_no_loss()
    {
        var appender = (await FillAsync("n1")).Database.Appender!;
        appender.Blobs.Add(Small);
        await appender.AppendAsync([("other", new(1, 1, [1], 1001, "m", "w", []))]);
        await CloseAsync();
        Flip(At("home/n1/data/blobs/packs/00000001.pack"), 100);

        Assert.Empty((await CreateAsync()).Losses);
        await RestoreAsync("other");
        Assert.Equal(Small, await (await OpenAsync("other/n1")).Blobs.GetAsync(Hash(Small)));
    }

    [Fact]
    [Trait("wrong-bit", "Backups")]
    public async Task Damage_to_any_file_is_named_and_stops_a_restore()
    {
        await FillAsync("n1");
        var manifest = await CreateAsync();
        foreach (var file in Tree("backup").Where(File.Exists))
        {
            Flip(file, 60);
            var refused = await Assert.ThrowsAsync<SetupException>(() => RestoreAsync("other"));
            Assert.Equal(SetupFault.Damaged, refused.Fault);
            Assert.Contains(Path.GetRelativePath(At("backup"), file), refused.Message);
            Flip(file, 60);
        }
        Assert.False(Directory.Exists(At("other")));
        Flip(At("backup/blocks/00000001.pack"), 60);
        var backup = new BackupReader(At("backup"));
        Assert.Contains($"{Hash(Small)}", Assert.Single(await backup.VerifyAsync(manifest.Files, default)));
        var restore = new BackupRestore(backup, At("other"), _ => { }) { Skips = BlockSkipping.Damaged };
        Assert.Equal(1, await restore.RunAsync(default));
    }

    [Fact]
    public async Task Unsafe_paths_links_and_newer_formats_are_refused()
    {
        await FillAsync("n1");
        var manifest = await CreateAsync();
        foreach (var path in (string[])["home/../x.key", At("x.key"), @"home/..\x.key", "home/n1/state.marker", ""])
            await AssertRefusedAsync(manifest with { Files = [.. manifest.Files, new(path, 0, "")] }, "invalid");
        await AssertRefusedAsync(manifest with { DataFolders = [".."] }, "invalid");
        await AssertRefusedAsync(manifest with { Format = "quilactors-backup/3" }, "format");
        Directory.Delete(At("backup/home/keys"), recursive: true);
        Directory.CreateSymbolicLink(At("backup/home/keys"), At("home/keys"));
        await AssertRefusedAsync(manifest, "symbolic link");

        async Task AssertRefusedAsync(BackupManifest changed, string reason)
        {
            changed.Write(At("backup"));
            Assert.Contains(reason, (await Assert.ThrowsAsync<SetupException>(() => RestoreAsync("other"))).Message);
            Assert.Equal(2, Directory.GetFileSystemEntries(Root).Length);
        }
    }

    [Fact]
    public async Task A_failure_leaves_neither_a_backup_nor_a_home()
    {
        await FillAsync("n1");
        var checks = 0;
        var creation = new BackupCreation(Sources(), _ => { }) { FreeBytes = () => checks++ == 0 ? 1L << 40 : 0 };
        var full = await Assert.ThrowsAsync<SetupException>(() => creation.RunAsync(At("backup"), default));
        Assert.Equal(SetupFault.DiskFull, full.Fault);
        Assert.Equal([At("home")], Directory.GetFileSystemEntries(Root));

        await CreateAsync();
        Directory.CreateDirectory(At("other"));
        var restore = new BackupRestore(new BackupReader(At("backup")), At("other"), step =>
        {
            if (step.Contains("blocks"))
                throw new IOException("the disk failed");
        });
        await Assert.ThrowsAsync<SetupException>(() => restore.RunAsync(default));
        Assert.Empty(Tree("other"));
    }

    [Fact]
    public async Task One_node_is_restored_only_where_nothing_is_overwritten_and_its_key_is_current()
    {
        await FillAsync("n2");
        await CreateAsync();
        await CloseAsync();
        await AssertConflictAsync("home", null);
        await AssertConflictAsync("home", "n2");
        DevnetSetup.Prepare(new DevnetLayout(At("foreign"), 1, DevnetLayout.DefaultBasePort));
        await AssertConflictAsync("foreign", "n2");
        Directory.Delete(At("home/n2"), recursive: true);
        await RestoreAsync("home", "n2");
        await AssertRestoredAsync("home/n2");

        await CloseAsync();
        Directory.Delete(At("home/n2"), recursive: true);
        var roster = Roster.Read(At("home"));
        roster.Set("n2", Hash(Small));
        roster.Write(At("home"));
        await AssertConflictAsync("home", "n2");
    }

    [Fact]
    public async Task A_node_with_its_own_layout_keeps_its_settings_and_gets_paths_in_the_new_home()
    {
        File.Move(At("home/n1/node.key"), At("seed"));
        string[] sets = [$"quil.node.data={At("disk")}", $"quil.node.key-file={At("seed")}", "quil.files.gc.grace=3 m"];
        await FillAsync("n1", sets);
        var source = BackupSource.Of(SettingsLoader.LoadTree([At("home/n1/node.conf")], sets, _ => null));
        await new BackupCreation([source], _ => { }).RunAsync(At("backup"), default);
        await RestoreAsync("other");
        var settings = SettingsOf("other/n1");
        Assert.Equal((At("other/n1/data"), At("other/n1/node.key")), (settings.Node.Data, settings.Node.KeyFile));
        Assert.Equal(TimeSpan.FromMinutes(3), settings.Files.Gc.Grace);
        Assert.Equal(source.Settings.P2p.Bootstrap, settings.P2p.Bootstrap);
        await AssertRestoredAsync("other/n1");
    }

    [PostgresFact]
    public async Task A_journal_in_PostgreSQL_restores_into_an_empty_database_or_a_file()
    {
        using var server = PostgresServer.TryStart(out var why) ?? throw new InvalidOperationException(why);
        string[] sets = ["quil.journal.store=postgres", $"quil.journal.postgres.host={server.Folder}",
            "quil.journal.postgres.database=postgres"];
        var live = await FillAsync("n1", sets);
        await FillAsync("n2", sets);
        byte number = 1;
        await new BackupCreation(Sources(sets), _ => Task.Run(() => live.WriteAsync(++number)).Wait())
            .RunAsync(At("backup"), default);
        Directory.CreateDirectory(At("other"));
        await AssertConflictAsync("other", null);

        await live.Database.Use(connection => connection.Scalar("CREATE DATABASE fresh"));
        await live.Database.Use(connection => connection.Scalar("ALTER DATABASE fresh SET synchronous_commit = off"));
        await RestoreAsync("other", null, "quil.journal.postgres.database=fresh");
        DevnetSetup.Prepare(new DevnetLayout(At("other"), 2, DevnetLayout.DefaultBasePort));
        var refused = await Assert.ThrowsAsync<SetupException>(
            () => OpenAsync("other/n1", "quil.journal.store=sqlite"));
        Assert.Contains("the database fresh", refused.Message);
        await CloseAsync();
        var restored = await AssertRestoredAsync("other/n1");
        Assert.Equal("on", await restored.Database.Use(connection => connection.Scalar("SHOW synchronous_commit")));
        Assert.Null(restored.Database.DurabilityWarning);
        await RestoreAsync("files", null, "quil.journal.store=sqlite");
        var file = await AssertRestoredAsync("files/n2");
        Assert.IsType<SqliteFile>(file.Database);

        await restored.Database.Use(connection => connection.Scalar("ALTER SYSTEM SET fsync = off"));
        await CloseAsync();
        server.Stop();
        server.GoOn();
        Assert.Contains("fsync = off", (await OpenAsync("other/n2")).Database.DurabilityWarning);
        await CloseAsync();
    }

    [Fact]
    public async Task Journal_connections_flush_the_cache_of_the_drive()
        => Assert.Equal(1L, await (await FillAsync("n1")).Database.Use(one => one.Scalar("PRAGMA fullfsync")));
}
