using System.Formats.Tar;
using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;

namespace QuilActors.Cli.Tests.Apps;

[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class VolumeToolTests(RunningNetwork network)
{
    [ProcessFact(NotesApp.Needs, FilesApp.Needs)]
    public async Task Rows_and_files_are_copied_and_restored_together_or_apart_as_each_command_says()
    {
        await using TestApp app = await NotesApp.DeployAsync(network, "tools"), copy = new(network, "tools-copy");
        await app.GetAsync("/a");
        var beforeVolume = await PositionAsync(app);
        Assert.Matches("has no volume", (await network.RunAsync("", "app", "volume", "prune", app.Name)).Error);
        await app.Configure($"{NotesApp.Settings}\nvolume = /files").DeployAsync();
        await app.GetAsync("/b");
        var beforeFile = await NotesApp.ChangedAsync(app);

        await app.CommandAsync("volume import", Pack("photo"), "--path", "/files", "--node", "n2");
        await app.CommandAsync("db export", PathOf("rows.db"));
        await app.CommandAsync("volume export", PathOf("all.tgz"), "--node", "n3");
        await app.CommandAsync("volume branch", copy.Name);
        Assert.Matches("unchanged", $"{(await app.CommandAsync("db restore", "--at", beforeVolume))["note"]}");
        Assert.Equal(("a", "photo"), (await app.GetAsync(), await FilesAsync(app)));
        await app.CommandAsync("db import", PathOf("rows.db"));
        Assert.Equal("a b c", await app.GetAsync("/c"));

        var restored = await app.CommandAsync("db restore", "--at", beforeFile);
        Assert.Matches("went back", $"{restored["note"]}");
        Assert.Equal(("a b", ""), (await app.GetAsync(), await FilesAsync(app)));
        await app.CommandAsync("volume restore", "--at", $"position:{restored["undoPosition"]}");
        Assert.Equal("a b c", await app.GetAsync());

        await app.CommandAsync("volume import", PathOf("all.tgz"));
        Assert.Equal("a b d", await app.GetAsync("/d"));
        Assert.True((long)(await app.CommandAsync("volume prune"))["freedBytes"]! > 0);
        Assert.Equal(("photo", "photo"), (await FilesAsync(app), await FilesAsync(copy)));
        Assert.Matches("volume.*/data, /files.*history, standby", await network.MustAsync("app", "show", app.Name));
        Assert.Matches(@"tools\s+replicating", await network.MustAsync("app", "volume", "ls"));
        Assert.Matches(@"tools(\s+[1-9][\d.]* ?\w+){2}", await network.MustAsync("app", "disk"));
    }

    [ProcessFact(NotesApp.Needs, FilesApp.Needs)]
    public async Task Importing_a_folder_loses_no_concurrent_write_to_another()
    {
        await using var app = await NotesApp.DeployAsync(network, "tools-busy", settings: "volume = /files");
        var acknowledged = new HashSet<string>();

        var import = app.CommandAsync("volume import", Pack("photo"), "--path", "/files");
        for (var note = 0; !import.IsCompleted; note++)
        {
            using var response = await app.SendAsync(HttpMethod.Get, $"/{note}");
            if (response.IsSuccessStatusCode)
                acknowledged.Add($"{note}");
        }

        await import;
        Assert.NotEmpty(acknowledged);
        Assert.Empty(acknowledged.Except((await app.GetAsync()).Split(' ')));
        Assert.Equal("photo", await FilesAsync(app));
    }

    [Theory]
    [InlineData("./app ./app/uploads/a", "/app/uploads", null, "/")]
    [InlineData("./ ./a", "/data", null, "/data")]
    [InlineData(".quil/password volumes/postgres/a volumes/dropped/a", "/volumes/postgres", null, "/")]
    [InlineData(".quil/password volumes/mysql/a", "/volumes/postgres", null, null)]
    [InlineData("data/a b", "/data", "/data/", "/data/")]
    [InlineData("data/a b", "/data", null, null)]
    [InlineData("a", "/data /files", null, null)]
    [InlineData("a", "/data", "/date", null)]
    public void An_archive_goes_only_where_the_app_sees_it(string names, string kept, string? given, string? root)
    {
        using var tar = File.OpenRead(Pack(names.Split(' ')));
        if (root is null)
            Assert.Throws<CliException>(() => VolumeArchive.RootOf(tar, given, kept.Split(' ')));
        else
            Assert.Equal(root, VolumeArchive.RootOf(tar, given, kept.Split(' ')));
    }

    static async Task<string> PositionAsync(TestApp app)
        => $"position:{(await app.CommandAsync("db show"))["position"]}";

    string PathOf(string name) => Path.Combine(network.Home, $"tools-{name}");

    string Pack(params string[] names)
    {
        using var writer = new TarWriter(File.Create(PathOf("packed.tar")));
        foreach (var name in names)
            writer.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = new MemoryStream([1]) });
        return PathOf("packed.tar");
    }

    async Task<string> FilesAsync(TestApp app)
    {
        var folder = Directory.CreateDirectory(PathOf(Path.GetRandomFileName()));
        await app.CommandAsync("volume export", PathOf("files.tar"), "--path", "/files");
        await TarFile.ExtractToDirectoryAsync(PathOf("files.tar"), folder.FullName, overwriteFiles: false);
        return string.Join(' ', folder.GetFiles().Select(static file => file.Name));
    }
}
