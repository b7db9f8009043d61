using QuilActors.Host.Backup;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;

namespace QuilActors.Host.Tests.Backup;

/// <summary>A restored node starts with the restored data, as a learner, or not at all.</summary>
public sealed class RestoreLocationTests : BackupFixture
{
    string Volume => $"quil.node.data={At("volume")}";

    [Fact]
    public async Task A_node_that_is_started_with_another_data_folder_is_refused_until_the_data_is_moved()
    {
        await FillAsync("n1");
        await CreateAsync();
        await RestoreAsync("other");
        var refused = await Assert.ThrowsAsync<SetupException>(() => OpenAsync("other/n1", Volume));
        Assert.Contains($"{At("other/n1/data")} contains into {At("volume")}", refused.Hint);
        Directory.Move(At("other/n1/data"), At("volume"));
        await AssertRestoredAsync("other/n1", Volume);
        Assert.Empty(Directory.GetFiles(Root, PendingRestore.FileName, SearchOption.AllDirectories));
    }

    [Fact]
    public async Task The_data_folder_of_a_restore_stays_in_force_when_the_settings_are_rewritten()
    {
        await FillAsync("n1");
        await FillAsync("n2");
        await CreateAsync();
        var shared = await Assert.ThrowsAsync<SetupException>(() => RestoreAsync("other", null, Volume));
        Assert.Contains("--node", shared.Hint);
        await RestoreAsync("other", "n1", Volume);
        Assert.Equal(At("volume"), SettingsOf("other/n1").Node.Data);
        DevnetSetup.Prepare(new DevnetLayout(At("other"), 2, DevnetLayout.DefaultBasePort));
        await AssertRestoredAsync("other/n1", Volume);
        Assert.Equal(At("volume"), SettingsOf("other/n1").Node.Data);
        Assert.False(Directory.Exists(At("other/n1/data")));
    }

    [Fact]
    public async Task Existing_settings_decide_the_data_folder_and_get_the_journal_options_only_on_success()
    {
        await FillAsync("n1");
        await CreateAsync();
        var file = At("home/n1/node.conf");
        File.AppendAllText(file, "quil.node.data = \"../../volume\"\nquil.journal.store = postgres");
        var (text, tree) = (File.ReadAllText(file), Tree("home"));
        var failing = new BackupRestore(new(At("backup")), At("home"), step =>
        {
            if (step.Contains("blocks"))
                throw new IOException("the disk failed");
        })
        { Node = "n1", Sets = ["quil.journal.store=sqlite"] };
        await Assert.ThrowsAsync<SetupException>(() => failing.RunAsync(default));
        Assert.Equal(text, File.ReadAllText(file));
        Assert.Equal(tree, Tree("home"));

        await RestoreAsync("home", "n1", "quil.journal.store=sqlite");
        Assert.Equal(JournalStoreSetting.Sqlite, SettingsOf("home/n1").Journal.Store);
        Assert.True(File.Exists(At("volume/journal.db")));
        await AssertRestoredAsync("home/n1");
    }

    [Fact]
    public async Task A_machine_keeps_its_folder_and_all_machines_get_the_journal_options()
    {
        var layout = new DevnetLayout(At("home"), 2, DevnetLayout.DefaultBasePort);
        DevnetSetup.Prepare(layout, machines: 2);
        var tree = SettingsLoader.LoadTree([At("home/n1/m1/node.conf")], [], _ => null);
        Assert.Equal("n1/m1", BackupSource.Of(tree).Folder);
        using var target = new RestoreTarget(At("home"));
        new RestoreSettings(At("home"), [Volume, "quil.journal.postgres.database=fresh"]).Store(target, "n1/m1");
        DevnetSetup.Prepare(layout, machines: 2);
        var (first, second) = (SettingsOf("home/n1/m1"), SettingsOf("home/n1/m2"));
        Assert.Equal((At("volume"), "fresh"), (first.Node.Data, first.Journal.Postgres.Database));
        Assert.Equal((At("home/n1/m2/data"), "fresh"), (second.Node.Data, second.Journal.Postgres.Database));
    }

    [Fact]
    public async Task A_journal_counts_as_restored_until_a_marker_is_written_and_again_after_each_restore()
    {
        var slots = (await FillAsync("n1")).Setup.KeySlots;
        Assert.False((await OpenMarkerAsync()).IsRestored);
        for (var i = 0; i < 2; i++)
        {
            await CreateAsync();
            await CloseAsync();
            Directory.Delete(At("home/n1"), recursive: true);
            await RestoreAsync("home", "n1");
            Directory.Delete(At("backup"), recursive: true);
            slots = (await OpenAsync("home/n1")).Setup.KeySlots;
            var marker = await OpenMarkerAsync();
            Assert.True(marker.IsRestored && (await OpenMarkerAsync()).IsRestored);
            await marker.WriteAsync(default);
            Assert.False(marker.IsRestored || (await OpenMarkerAsync()).IsRestored);
        }

        Task<StateMarkerFile> OpenMarkerAsync() => StateMarkerFile.OpenAsync(At("home/n1/node.key"), null, slots);
    }
}
