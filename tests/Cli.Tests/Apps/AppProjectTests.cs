using System.IO.Compression;
using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>Creating, building, packing and watching an app's folder, without a node.</summary>
public sealed class AppProjectTests : IDisposable
{
    readonly string _parent = Directory.CreateTempSubdirectory("quil-test-").FullName;
    readonly List<string> _messages = [];

    string Folder => Path.Combine(_parent, "shop");

    public void Dispose() => Directory.Delete(_parent, recursive: true);

    [Fact]
    public async Task Only_settings_code_and_site_are_packed()
    {
        string[] packed = ["index.js", "lib/a.ts", "public/.well-known/security.txt", "public/ü b.png"];
        Append(packed);
        Append(".env", ".git/hook.js", "node_modules/a/index.js", "key.pem", "public/.env.local", "public/.git/config",
            "public/node_modules/a.css");
        Assert.Equal(packed, await PackAsync("main = index.js, site.folder = public"));
    }

    [Fact]
    public async Task A_hidden_folder_is_packed_if_the_settings_name_it()
    {
        Append(".out/public/a.html", ".out/public/.env", ".other/a.html", ".git/config");
        Assert.Equal([".out/public/a.html"], await PackAsync("site.folder = .out/public"));
        await Assert.ThrowsAsync<CliException>(() => PackAsync("site.folder = .git"));
    }

    [Fact]
    public async Task Links_are_followed_only_to_files_of_the_app()
    {
        Append("assets/logo.png", ".env", ".git/config", "../shop-private/key", "public/index.html");
        (string Name, string Target)[] skipped =
        [
            ("absolute", Path.Combine(_parent, "shop-private/key")), ("folder", "../../shop-private"),
            ("indirect", "folder/key"), ("env", "../.env"), ("git", "../.git/config"), ("parent", ".."),
            ("here", "."), ("loop", "loop"), ("broken", "missing"),
        ];
        foreach (var (name, target) in skipped.Append(("images", "../assets")).Append(("home.html", "index.html")))
            File.CreateSymbolicLink(Path.Combine(Folder, "public", name), target);
        var packed = await PackAsync("site.folder = public");
        Assert.Equal(["public/home.html", "public/images/logo.png", "public/index.html"], packed);
        Assert.All(skipped, link => Assert.Single(_messages, message => message.Contains($"public/{link.Name},")));
    }

    [Fact]
    public async Task A_failed_build_shows_its_output_and_exit_code()
    {
        var project = Configure("main = index.js, build = \"ls; echo broken >&2; exit 3\"");
        var error = await Assert.ThrowsAsync<CliException>(() => AppBuild.RunAsync(project, _messages.Add, default));
        Assert.Contains("exit code 3", error.Message);
        Assert.Equal(["app.conf", "broken"], _messages.Skip(1));
    }

    [Fact]
    public void The_watcher_reports_each_edit_once_and_ignores_build_output()
    {
        Append("index.ts");
        var watcher = new ProjectWatcher(Folder);
        int Changes() => Enumerable.Range(0, 3).Count(_ => watcher.Poll());
        int ChangesAfterBuild(params string[] written)
        {
            Append(written);
            watcher.OnBuildEnded();
            return Changes();
        }

        Assert.Equal(1, Changes());
        Assert.Equal(0, ChangesAfterBuild("dist/index.js"));
        Append(".index.ts.swp", "dev.log", "node_modules/a.js");
        Assert.Equal(0, Changes());
        Append("index.ts");
        Assert.Equal(1, Changes());
        // The user saves again while the build runs.
        Assert.Equal(1, ChangesAfterBuild("dist/index.js", "index.ts"));
        Assert.Equal(1, ChangesAfterBuild("dist/index.js", "index.ts"));
        Assert.Equal(0, ChangesAfterBuild("dist/index.js"));
        File.Delete(Path.Combine(Folder, "index.ts"));
        Assert.Equal(1, Changes());
    }

    [Fact]
    public async Task Every_sample_gives_a_valid_app_with_the_new_name()
    {
        Assert.Equal("actor c gallery go hono job js node rust site sqlite ts", string.Join(' ', NewVerb.SampleNames));
        foreach (var sample in NewVerb.SampleNames)
        {
            Assert.Equal(ExitCode.Ok, await NewAsync($"My-{sample}/", sample));
            var folder = Path.Combine(_parent, $"My-{sample}");
            var manifest = ProcessProject.Load(folder, new())?.Manifest ?? AppProject.Load(folder).Manifest;
            Assert.Equal($"my-{sample}", manifest.Name);
        }
    }

    [Theory]
    [InlineData("shop", "js", ExitCode.Conflict)]
    [InlineData("my_shop", "js", ExitCode.Usage)]
    [InlineData("other", "cobol", ExitCode.Usage)]
    public async Task A_refused_new_writes_nothing(string name, string sample, int exit)
    {
        Append("notes.txt");
        Assert.Equal(exit, await NewAsync(name, sample));
        Assert.Equal(2, Directory.GetFileSystemEntries(_parent, "*", SearchOption.AllDirectories).Length);
    }

    Task<int> NewAsync(string name, string sample) => CommandTree.RunAsync(
        new(TextWriter.Null, TextWriter.Null, _ => null),
        ["app", "new", Path.Combine(_parent, name), "--from", sample]);

    void Append(params string[] paths)
    {
        foreach (var file in paths.Select(path => new FileInfo(Path.Combine(Folder, path))))
        {
            file.Directory!.Create();
            File.AppendAllText(file.FullName, "text");
        }
    }

    AppProject Configure(string settings)
    {
        Directory.CreateDirectory(Folder);
        File.WriteAllText(Path.Combine(Folder, "app.conf"), $"name = shop\n{settings}");
        return AppProject.Load(Folder);
    }

    /// <summary>The paths in the zip file after app.conf.</summary>
    async Task<List<string>> PackAsync(string settings)
    {
        await using var zip = new ZipArchive(await AppPacker.PackAsync(Configure(settings), _messages.Add, default));
        Assert.Equal("app.conf", zip.Entries[0].FullName);
        return [.. zip.Entries.Skip(1).Select(entry => entry.FullName)];
    }
}
