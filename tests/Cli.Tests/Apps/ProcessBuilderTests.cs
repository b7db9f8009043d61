using System.Formats.Tar;
using System.IO.Compression;
using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Os;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Tests.Apps;

public sealed class ProcessBuilderTests : ProjectFolderTest
{
    readonly List<string> _log = [];
    readonly Dictionary<string, TarEntry> _packed = [];

    [Fact]
    public async Task The_build_runs_in_a_copy_without_private_files()
    {
        Write(".git/config", ".env", "lib/.env.local", ".env.production", "node_modules/old.js", ".venv/a", ".npmrc",
            "lib/.npmrc", "NuGet.Config", "env/pyvenv.cfg", "lib/a.log", "lib/ü b.js|1",
            ".quilignore|\uFEFF*.log\r\n!.env.production\r\n");
        await BuildAsync("test -f .npmrc && touch $NAME", "vars.NAME = built");
        Assert.Equal([".env.production", ".quilignore", "app.conf", "built", "lib", "lib/ü b.js"], _packed.Keys);
        Assert.False(File.Exists(Path.Combine(Folder, "built")));
        Assert.Contains(_log, line => line.Contains("quil app secret set"));
    }

    [Fact]
    public async Task Only_the_archive_whose_files_changed_gets_another_hash()
    {
        const string Install = "mkdir node_modules && pwd > node_modules/path";
        Write("a.js|1");
        var first = (await BuildAsync(Install)).Archives;
        File.SetLastWriteTimeUtc(Path.Combine(Folder, "a.js"), DateTime.UnixEpoch.AddYears(30));
        Assert.Equal(first, (await BuildAsync(Install)).Archives);
        Write("a.js|2");
        Assert.Equal("dependencies.tar.gz", first.Intersect((await BuildAsync(Install)).Archives).Single().Path);
    }

    /// <summary>The hash decides what is uploaded again, and which services restart. Version 0.7.0 gives this one.
    /// </summary>
    [Fact]
    public void The_hash_of_an_archive_is_the_same_in_every_release()
    {
        var path = $"app/{new string('é', 60)}.txt";
        Write($"{path}|{string.Join(' ', Enumerable.Range(0, 50_000))}");
        File.SetUnixFileMode(Path.Combine(Folder, path), UnixFileMode.UserRead);
        File.CreateSymbolicLink($"{Folder}/app/link", Path.GetFileName(path));
        var source = new SourceFolder($"{Folder}/app");

        Assert.Equal("824697366c2d0f5a84882ed93be7a5b1a33f63040c3cb6a948872b1bbeb396aa",
            TarPacker.Pack(source, source.Walk(_ => false), $"{Folder}/app.tar.gz", default).Sha256);
    }

    [Fact]
    public async Task Modes_and_links_are_kept_and_paths_move_to_the_sandbox()
    {
        Write("data/a|1");
        File.CreateSymbolicLink(Path.Combine(Folder, "absolute"), Path.Combine(Folder, "data"));
        File.CreateSymbolicLink(Path.Combine(Folder, "outside"), "../elsewhere");
        await BuildAsync("mkfifo pipe; mkdir -p .venv/bin; cd .venv/bin; echo \\\"#!$PWD/python\\\" > a; chmod 750 a");
        Assert.Equal(("data", "../elsewhere"), (_packed["absolute"].LinkName, _packed["outside"].LinkName));
        Assert.Contains("outside", Assert.Single(_log, line => line.Contains("leads out")));
        Assert.Equal((UnixFileMode)0b111_101_000, _packed[".venv/bin/a"].Mode);
        using var script = new StreamReader(_packed[".venv/bin/a"].DataStream!);
        Assert.Equal("#!/app/.venv/bin/python\n", await script.ReadToEndAsync());
    }

    [Fact]
    public async Task A_start_script_from_Windows_is_made_to_run()
    {
        Write("server|#!/bin/sh\r\necho ü\r\n");
        await BuildAsync("");
        Assert.True(_packed["server"].Mode.HasFlag(UnixFileMode.UserExecute));
        using var script = new StreamReader(_packed["server"].DataStream!);
        Assert.Equal("#!/bin/sh\necho ü\n", await script.ReadToEndAsync());
    }

    [Fact]
    public async Task A_failed_build_leaves_its_plain_output_and_no_files()
    {
        await Assert.ThrowsAsync<CliException>(() => BuildAsync(@"printf '\\033[31mred\\033[0m\\n' >&2; pwd; exit 3"));
        Assert.Equal("red", _log[^2]);
        Assert.False(Directory.Exists(Path.GetDirectoryName(_log[^1])));
    }

    [Fact]
    public async Task A_native_program_ties_the_version_to_its_platform()
    {
        byte[] arm = [0x7F, .. "ELF"u8, .. new byte[14], 0xB7, 0];
        Write("runtimes/linux-arm64/a.so", arm);
        Assert.Null((await BuildAsync("")).Platform);
        Write("server", arm);
        Assert.Equal("linux-arm64", (await BuildAsync("")).Platform);
    }

    [ClientFact("""type npm g++ make && test -e "$(dirname "$(node -p process.execPath)")"/../include/node/node.h""")]
    [Trait("speed", "slow")]
    public async Task A_native_module_compiles_without_a_download_and_ties_the_version_to_its_Node_js()
    {
        Write("""package.json|{"scripts":{"start":"node a.js"}}""",
            "binding.gyp|{'targets': [{'target_name': 'a', 'sources': ['a.cc']}]}",
            "a.cc|#include <node_api.h>\nNAPI_MODULE_INIT() { return exports; }",
            "app.conf|vars.NODEJS_ORG_MIRROR = \"http://127.0.0.1:1\"");

        var process = await BuildProjectAsync();

        Assert.Contains("build/Release/a.node", _packed.Keys);
        Assert.Matches(@"needs node \d+.*but the node has node 99.0.0; .*build the app again", RuntimeMatch.Problem(
            process, new(null, process.Platform!, [new(InstalledRuntime.Node, "99.0.0", [])])));
    }

    [Theory]
    [InlineData("exit 1", typeof(NoBaseImageException))]
    [InlineData("test $1 = info", typeof(CliException))]
    public async Task Only_a_Buildah_that_cannot_run_is_not_blamed_on_the_project(string script, Type error)
    {
        Write("Dockerfile|FROM scratch", $"tools/buildah|#!/bin/sh\n{script}");
        File.SetUnixFileMode($"{Folder}/tools/buildah", UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var variables = new Dictionary<string, string> { ["PATH"] = $"{Folder}/tools", ["XDG_CACHE_HOME"] = Folder };
        using var importer = new ImageImporter(variables.GetValueOrDefault, platform: null, _log.Add);

        await Assert.ThrowsAsync(error, () => importer.ImportAsync(new ImageSource.Build(Folder), default));
    }

    [Theory]
    [InlineData("yarn.lock*", false)]
    [InlineData("./package*.jso[n]", true)]
    [InlineData("*/a.?", true)]
    [InlineData("lib/b*", false)]
    [InlineData(".env*", false)]
    [InlineData("*.md", true)]
    public void A_pattern_of_a_Dockerfile_matches_only_what_the_context_has(string pattern, bool matches)
    {
        Write("package.json", "lib/a.c", ".env", "README.md", ".dockerignore|.env\n*.md\n!README.md");
        Assert.Equal(matches, new ContextFiles(Folder, $"{Folder}/.dockerignore").MayMatch(pattern));
    }

    [Fact]
    public async Task A_folder_over_the_limit_is_not_copied()
    {
        await using (var sparse = File.Create(Path.Combine(Folder, "film.mp4")))
            sparse.SetLength(IProcessSandbox.BytesMax + 1);
        Assert.Contains("film.mp4", (await Assert.ThrowsAsync<CliException>(() => BuildAsync("true"))).Message);
        Assert.Empty(_log);
    }

    [Fact]
    public void A_second_copy_keeps_only_the_installed_packages()
    {
        Write("Procfile|web: ./a", "data/a", "old/b");
        using var folder = new BuildFolder(Load().Draft.Name);
        folder.CopyFrom(Load().Source, Load().Ignored(), _log.Add, default);
        Directory.CreateDirectory(folder.Copy.PathOf("node_modules"));
        Directory.CreateSymbolicLink(folder.Copy.PathOf("link"), Folder);
        Directory.Delete(Path.Combine(Folder, "old"), recursive: true);
        folder.CopyFrom(Load().Source, Load().Ignored(), _log.Add, default);
        Assert.Equal(["Procfile", "data", "data/a", "node_modules"], folder.Copy.Walk(_ => false).Select(e => e.Path));
    }

    [Theory]
    [InlineData("npm start", "file:/data/app.db")]
    [InlineData("gunicorn app:app", null)]
    public async Task A_package_json_that_only_builds_assets_does_not_choose_the_database_url(string web, string? url)
    {
        Write("package.json|{}", "requirements.txt");
        var process = await BuildAsync("", $"database = on\nprocess.web = \"{web}\"");
        Assert.Equal(url, process.Defaults.GetValueOrDefault("DATABASE_URL"));
    }

    [Theory]
    [InlineData("bin/rails server", "rails", "sqlite3:/data/app.db")]
    [InlineData("ruby app.rb", "sequel", null)]
    [InlineData("next start", "rails", "file:/data/app.db")]
    public async Task Active_Record_gets_its_own_database_url(string web, string gem, string? url)
    {
        Write("package.json|{}", $"Gemfile|gem '{gem}'");
        var process = await BuildAsync("", $"database = on\nprocess.web = \"{web}\"");
        Assert.Equal(url, process.Defaults.GetValueOrDefault("DATABASE_URL"));
    }

    [Fact]
    public async Task An_omitted_file_of_build_variables_is_named()
    {
        Write(".env.production", "web/.env", ".env.example");
        await BuildAsync("");
        Assert.Equal(["!.env.production", "!web/.env"],
            _log.SelectMany(line => line.Split(' ')).Where(word => word.StartsWith('!')));
    }

    [Fact]
    public async Task A_package_manager_that_a_command_or_script_names_gets_a_shim()
    {
        Write("""package.json|{"scripts":{"start":"pnpm serve"}}""", "Procfile|mail: uv run mail.py");
        await BuildAsync("");
        Assert.Equal(["bin/pnpm", "bin/uv"], _packed.Keys.Where(path => Path.GetDirectoryName(path) == "bin"));
    }

    [Theory]
    [InlineData(3000, null, 22, 3000)]
    [InlineData(80, null, 80, 443, 2019)]
    [InlineData(null, null, 80, 8080)]
    [InlineData(null, null, 9000, 9001)]
    [InlineData(9001, "9001", 9000, 9001)]
    [InlineData(80, "3000", 80)]
    public void An_image_gets_requests_at_its_web_port(int? port, string? chosen, params int[] exposed)
        => Assert.Equal(port, ImagePort.Choose(exposed, chosen, _log.Add));

    [Fact]
    public async Task A_Procfile_beside_an_image_is_named()
    {
        Write("Procfile|mail: ./mail");
        using var folder = new BuildFolder(Load().Draft.Name);
        var builder = new ProcessBuilder(Load(new("shop", Image: $"{Folder}/absent.tar")), folder, _log.Add);
        await Assert.ThrowsAsync<CliException>(() => builder.BuildAsync(hasDatabase: false, default));
        Assert.StartsWith("warning: Procfile", _log[0]);
    }

    [Theory]
    [InlineData("*.log", "a/b.log", "a.log.txt")]
    [InlineData("/tmp", "tmp", "a/tmp")]
    [InlineData("./tmp", "tmp", "a/tmp")]
    [InlineData("tmp/", "a/tmp/", "a/tmp")]
    [InlineData("text/*.txt", "text/a.txt", "text/a/b.txt")]
    [InlineData("a/**/b", "a/x/y/b", "a/xb")]
    [InlineData("a/**", "a/x/y", "a/")]
    [InlineData("*.py[cod]", "a.pyc", "a.pyx")]
    [InlineData("[!a]?", "bc", "ac")]
    [InlineData(@"\[id\]+(", "[id]+(", "i+(")]
    [InlineData("*.db\n!seed.db", "a.db", "seed.db")]
    public void Ignore_patterns_are_those_of_Git(string patterns, string omitted, string kept)
    {
        bool Omits(string path) => new IgnoreRules(patterns.Split('\n')).Omits(path.TrimEnd('/'), path[^1] == '/');
        Assert.Equal((true, false), (Omits(omitted), Omits(kept)));
    }

    /// <summary>Python fails at once with such a home, so no package index is asked.</summary>
    [Fact]
    public async Task A_failed_step_fails_the_build_unless_the_steps_are_skipped()
    {
        Write("pyproject.toml|[project]", "Procfile|web: python3 app.py", "app.conf|vars.PYTHONHOME = /nowhere");
        var error = await Assert.ThrowsAsync<CliException>(BuildProjectAsync);
        Assert.Equal(BuildShell.Failed, error.Code);
        Assert.Matches("python3 -m venv .*`build = \"\"`", error.Message);

        Write("app.conf|build = \"\"");
        var runtime = Assert.Single((await BuildProjectAsync()).Runtimes);

        Assert.Equal((InstalledRuntime.Python, ""), (runtime.Name, runtime.Version));
    }

    [Fact]
    public async Task The_packages_of_a_Pipfile_are_not_passed_over()
    {
        Write("Pipfile", "Procfile|web: python3 app.py");
        Assert.Contains("Pipfile", (await Assert.ThrowsAsync<CliException>(BuildProjectAsync)).Message);
    }

    Task<AppProcess> BuildAsync(string command, string settings = "")
    {
        Write($"app.conf|process.web = ./server\nbuild = \"{command}\"\n{settings}");
        return BuildProjectAsync();
    }

    async Task<AppProcess> BuildProjectAsync()
    {
        var project = Load();
        using var folder = new BuildFolder(project.Draft.Name);
        var build = await new ProcessBuilder(project, folder, _log.Add)
            .BuildAsync(project.Manifest.Process!.HasDatabase, default);
        foreach (var archive in build.Process.Archives)
        {
            await using var tar = new TarReader(
                new GZipStream(File.OpenRead(folder.PathOf(archive.Path)), CompressionMode.Decompress));
            while (await tar.GetNextEntryAsync(copyData: true) is { } entry)
                _packed[entry.Name] = entry;
        }
        return build.Process;
    }
}
