using System.Text.RegularExpressions;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Apps;

/// <summary>Builds a project in a temporary copy, and packs the result. The developer's folder is only read.</summary>
/// <param name="say">Receives the build's log.</param>
sealed partial class ProcessBuilder(ProcessProject project, BuildFolder folder, Action<string> say)
{
    /// <summary>Only the build needs these: files that can hold a registry's token, and caches.</summary>
    static readonly IgnoreRules BuildOnly = new(
    [
        ".npmrc", ".yarnrc.yml", ".netrc", "[Nn]u[Gg]et.[Cc]onfig",
        "/node_modules/.cache/", "/.next/cache/", "/.next/trace*", "/*/*/.next/cache/",
        // These have the time of the build.
        "/node_modules/.modules.yaml", "/node_modules/.pnpm-workspace-state*",
    ]);

    /// <summary>The variables that the app's add-ons set, with a placeholder for the password.</summary>
    public IReadOnlyDictionary<string, string> Exports { get; init; } = new Dictionary<string, string>();

    CommittedEnvFiles EnvFiles => field ??= new(project);

    [GeneratedRegex(@"[\w.-]+")]
    private static partial Regex Word();

    /// <summary>Builds a Dockerfile, for a project that uses an official image.</summary>
    public Func<ImageSource, Task<ImportedImage>>? Import { get; init; }

    /// <inheritdoc cref="BuildShell.OnInstalled"/>
    public Action? OnInstalled { get; init; }

    /// <inheritdoc cref="BuildShell.Target"/>
    public BuildTarget? Target { get; init; }

    /// <summary>The names of the stored variables that build steps get.</summary>
    public IReadOnlyList<string> StoredNames { get; init; } = [];

    /// <summary>The toolchains whose runtimes the build or the app needs.</summary>
    public static List<Toolchain> Required(ProcessProject project)
    {
        var (all, process) = (ToolchainsOf(project, project.Root), ProcessOf(project));
        if (project.Recipe.IsSite)
            return [.. all.Where(static one => one.Matches)];
        var (words, needed) = (WordsOf(process, project.Build ?? ""), Needed(all, process));
        var built = project.Build is null ? Matching(all, process) : [];
        return [.. all.Where(one => needed.Contains(one) || (built.Contains(one) && !one.MayBeTooling)
            || (one.Matches && (words.Overlaps(one.Programs) || words.Contains(one.Tool))))];
    }

    /// <summary>Builds a site, and returns the app's folder with the result.</summary>
    public Task<SourceFolder> BuildSiteAsync(CancellationToken cancel) => GuardAsync(async () =>
    {
        Copy(cancel);
        var built = folder.Copy;
        if (project.Recipe.UsesImage)
        {
            built = new(folder.PathOf("site"));
            FileTree.Delete(built.Root);
            SiteOutput.Unpack(await BuildImageAsync(hasDatabase: false), built);
        }
        else if (!project.Flags.SkipsBuild)
            await RunStepsAsync([.. project.Recipe.ToolchainsIn(built).Where(one => one.Matches)], false, cancel);
        return built.Folder(project.Recipe.PathOf(project.Source));
    });

    /// <param name="hasDatabase">Also true if an earlier deploy asked for one.</param>
    /// <returns>The paths of its archives are names within the build folder.</returns>
    public Task<ProcessBuild> BuildAsync(bool hasDatabase, CancellationToken cancel)
        => GuardAsync(async () => project.Draft with
        {
            Process = project.Flags.Image is { } image ? PackImage(image, cancel)
                : project.Recipe.UsesImage ? await BuildInImageAsync(hasDatabase, cancel)
                : await BuildSourceAsync(hasDatabase, cancel),
        });

    async Task<T> GuardAsync<T>(Func<Task<T>> build)
    {
        try
        {
            return await build();
        }
        catch (Refusal invalid)
        {
            throw new CliException(ExitCode.Usage, invalid.Code, invalid.Message);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Failed, "NoFile", $"cannot build {project.Draft.Name}: {e.Message}",
                $"check the permissions of its files, and the free space in {Path.GetTempPath()} (TMPDIR)");
        }
    }

    public void SayWhatImagesIgnore()
    {
        if (project.Build is not null && !project.Flags.SkipsBuild)
            say("an image is deployed as it is, so the build command of app.conf does not run");
        if (!project.Draft.Process.IsCompose && project.Source.Find($"{Procfile.FileName}*") is [var procfile, ..])
        {
            say($"warning: {procfile} does not apply to an image, so its workers do not run; "
                + "app.conf can set process.web and process.release");
        }
    }

    /// <summary>The node reads app.conf again, so only the command of a Procfile can be replaced.</summary>
    static AppProcess ProcessOf(ProcessProject project)
    {
        var process = project.Manifest.Process!;
        return process.Web == project.Draft.Process.Web ? process with { Web = PhpServer.InPlaceOfHeroku(process.Web) }
            : process;
    }

    static Toolchain[] ToolchainsOf(ProcessProject project, SourceFolder source)
    {
        var (toolchains, web) = (project.Recipe.ToolchainsIn(source), ProcessOf(project).Web);
        foreach (var toolchain in toolchains)
            toolchain.Web = web;
        return toolchains;
    }

    static IEnumerable<string> CommandsOf(AppProcess process)
        => new[] { process.Web, process.Release }.OfType<string>().Concat(process.Workers.Values);

    static HashSet<string> WordsOf(AppProcess process, string more = "")
        => [.. Word().Matches(string.Join(' ', CommandsOf(process).Append(more))).Select(static word => word.Value)];

    /// <summary>The toolchains of the project's own languages.</summary>
    static Toolchain[] Matching(Toolchain[] toolchains, AppProcess process)
    {
        var (words, found) = (WordsOf(process), Array.FindAll(toolchains, static one => one.Matches));
        var certain = Array.FindAll(found, one => !one.MayBeTooling || words.Overlaps(one.Programs));
        return certain.Length > 0 ? certain : found;
    }

    /// <summary>What precedes the path in DATABASE_URL; null for the node's default.</summary>
    static string? DatabaseScheme(Toolchain[] toolchains, AppProcess process)
        => Needed(toolchains, process) is [NodeToolchain { Matches: true }, ..] ? "file:"
            : Matching(toolchains, process).Any(static one => one is RubyToolchain { UsesActiveRecord: true })
                ? "sqlite3:" : null;

    AppProcess PackImage(string path, CancellationToken cancel)
    {
        SayWhatImagesIgnore();
        say($"reading the image {path}");
        ImageConfig? image = null;
        var archive = TarPacker.Compress(
            folder.PathOf("image.tar.gz"), tar => image = ImageReader.Flatten(path, tar, ChoosePort, cancel));
        return project.Draft.Process with { Web = null, Image = image, Archives = [archive] };

        int? ChoosePort(int[] ports) => ImagePort.Choose(ports, project.Manifest.Vars.GetValueOrDefault("PORT"), say);
    }

    async Task<AppProcess> BuildSourceAsync(bool hasDatabase, CancellationToken cancel)
    {
        var toolchains = Prepare(cancel);
        var matching = Matching(toolchains, ProcessOf(project));
        foreach (var toolchain in project.Flags.SkipsBuild ? [] : matching)
            toolchain.Require(new(Programs.SearchPath), project.Flags.Advice);
        if (project is { Build: null, Flags.SkipsBuild: false })
        {
            foreach (var skipped in toolchains.Except(matching).Where(one => one.Matches))
                say($"no command names {skipped.Programs[0]}, so its packages are not installed");
        }
        if (!project.Flags.SkipsBuild)
            await RunStepsAsync(matching, hasDatabase, cancel);
        var builtAt = (project.Flags.SkipsBuild ? project.Source : folder.Copy).Root;
        foreach (var toolchain in toolchains)
            toolchain.Relocate(builtAt, hasDatabase, say, project.Flags.Advice);
        EnvFiles.RemoveFrom(folder.Copy);

        var process = WithCommands(matching, hasDatabase);
        var needed = Needed(toolchains, process);
        AddShims(process);
        var defaults = DefaultsOf(toolchains, process, hasDatabase);
        var local = (await MachineRuntimes.FindAsync(
            Programs.SearchPath, cancel, name => needed.Exists(one => one.Runtime == name))).Installed;
        var runtimes = needed.ConvertAll(toolchain => toolchain.Requirement(
            local.FirstOrDefault(one => one.Name == toolchain.Runtime) ?? new(toolchain.Runtime!, "", [])));
        return Pack(process with { Defaults = defaults, Runtimes = runtimes }, toolchains, cancel);
    }

    /// <summary>The image runs like an app from source: as one user, beside its workers and its services.</summary>
    async Task<AppProcess> BuildInImageAsync(bool hasDatabase, CancellationToken cancel)
    {
        var toolchains = Prepare(cancel);
        var process = WithCommands(Matching(toolchains, ProcessOf(project)), hasDatabase);
        foreach (var python in toolchains.OfType<PythonToolchain>())
            python.Relocate(ProcessSpec.AppPath, hasDatabase, say, project.Flags.Advice);
        AddShims(process);
        EntryPrograms.Repair(folder.Copy.Walk(static _ => false), CommandsOf(process), say);
        var image = await BuildImageAsync(hasDatabase);
        return process with
        {
            Defaults = DefaultsOf(toolchains, process, hasDatabase),
            Image = new([], [], image.Config.Environment, ProcessSpec.AppPath, Port: null, image.Config.Platform),
            Archives = image.Archives,
        };
    }

    Task<ImportedImage> BuildImageAsync(bool hasDatabase)
    {
        // An earlier build may have left the first two. The others are for the project's own Dockerfile.
        string[] unwanted = [NodeToolchain.Modules, PythonToolchain.Venv, ".dockerignore", ".containerignore"];
        foreach (var name in unwanted)
        {
            var path = folder.Copy.PathOf(name);
            if (new DirectoryInfo(path) is { Exists: true, LinkTarget: null })
                Directory.Delete(path, recursive: true);
            else
                File.Delete(path);
        }
        var toolchains = OfficialImage.Check(project, Required(project));
        var variables = VariablesOf([.. toolchains], hasDatabase ? "/tmp/scratch.db" : null);
        var text = OfficialImage.Dockerfile(project, toolchains, [.. variables.Keys.Union(StoredNames)]);
        return Import!(new ImageSource.Build(folder.Copy.Root) { Inline = text, Args = variables });
    }

    void AddShims(AppProcess process) => ManagerShims.Add(folder.Copy, WordsOf(
        process, folder.Copy.Folder(project.Recipe.PathOf(project.Source)).Read(NodeToolchain.Manifest)).Contains);

    Dictionary<string, string> DefaultsOf(Toolchain[] toolchains, AppProcess process, bool hasDatabase)
    {
        var native = Matching(toolchains, process).Where(static one => one.Runtime is null);
        var defaults = Needed(toolchains, process).Concat(native).SelectMany(static one => one.Defaults)
            .Concat(project.Recipe.Kind?.Variables ?? new Dictionary<string, string>()).ToDictionary();
        if (hasDatabase && DatabaseScheme(toolchains, process) is { } scheme)
            defaults["DATABASE_URL"] = $"{scheme}{ProcessSpec.DataPath}/app.db";
        return defaults;
    }

    /// <summary>Copies the project, and adds its server.</summary>
    Toolchain[] Prepare(CancellationToken cancel)
    {
        if (EnvFiles.LeavesOutUsual)
        {
            say($".env is {(EnvFiles.ReadsAll ? "read by the build, but " : "")}not deployed; "
                + $"set its values with `quil app secret set {project.Draft.Name} NAME`");
        }
        Copy(cancel);
        var toolchains = ToolchainsOf(project, folder.Copy);
        if (project is { Build: null, Flags.SkipsBuild: false })
            Needed(toolchains, ProcessOf(project)).OfType<PythonToolchain>().FirstOrDefault()?.RefusePipfile();
        foreach (var toolchain in toolchains)
            toolchain.AddServer(say);
        return toolchains;
    }

    void Copy(CancellationToken cancel)
    {
        folder.CopyFrom(project.Root, project.Ignored(), say, cancel);
        EnvFiles.RemoveMembersOwn(folder.Copy);
        if (EnvFiles.ReadsProduction)
            say($"using the committed .env.production; to leave it out, list it in {IgnoreRules.FileName}");
    }

    async Task RunStepsAsync(Toolchain[] toolchains, bool hasDatabase, CancellationToken cancel)
    {
        var shell = new BuildShell(folder.Copy.Root, say)
        {
            RunsStandardSteps = project is { Build: null, Recipe.IsSite: false },
            OnInstalled = OnInstalled,
            Target = Target,
        };
        foreach (var (name, value) in VariablesOf(toolchains, hasDatabase ? folder.PathOf("scratch.db") : null))
            shell.Variables[name] = value;
        if (!string.IsNullOrWhiteSpace(project.Build))
            await shell.RunAsync(project.InOwnFolder(project.Build), cancel);
        foreach (var toolchain in project.Build is null ? toolchains : [])
            await toolchain.BuildAsync(shell, cancel);
        if (project is { Build: null, Recipe.Kind.Generator: { } generator })
            await shell.RunAsync(generator, cancel);
    }

    /// <param name="database">The file that stands in for the app's database; null if it has none.</param>
    Dictionary<string, string> VariablesOf(Toolchain[] toolchains, string? database)
    {
        var stored = project.Flags.Stored;
        var variables = stored.ForSteps.Concat(project.Manifest.Vars).Concat(stored.BuildOnly)
            .DistinctBy(static one => one.Key).Where(static one => one.Key is not ("PATH" or "HOME")).ToDictionary();
        // Some builds load the app's settings, which then need a database, but must not reach the real one.
        foreach (var (name, url) in Exports)
            variables[name] = url.Replace(AppStack.Password, "unknown", StringComparison.Ordinal);
        if (database is not null)
        {
            var scheme = DatabaseScheme(toolchains, project.Manifest.Process!) ?? "sqlite:///";
            (variables["DATABASE_PATH"], variables["DATABASE_URL"]) = (database, scheme + database);
        }
        return variables;
    }

    /// <summary>A derived command is derived again, since it may name the build's output.</summary>
    AppProcess WithCommands(Toolchain[] toolchains, bool hasDatabase)
    {
        var process = ProcessOf(project);
        if (project is { Build: null, Flags.SkipsBuild: false } && toolchains.Any(static one => one is JavaToolchain))
            process = process with { IsJava = true };
        if (!process.HasWeb)
            say("the app has only workers, so it answers no requests");
        if (project.Recipe.Kind?.Web is { } inferred)
            say($"web: {inferred}");
        if (!project.IsDetected || ProcessProject.Detect(toolchains) is not { } command)
            return process;
        say($"web: {command.Web}");
        var migration = hasDatabase || Exports.ContainsKey(AddOns.DatabaseVariable) ? command.Migration : null;
        return process with { Web = command.Web, Release = process.Release ?? migration };
    }

    /// <summary>The toolchains whose runtimes the app needs. Beside another language, a package.json often serves
    /// only to build assets.</summary>
    static List<Toolchain> Needed(Toolchain[] toolchains, AppProcess process)
    {
        var (words, matching) = (WordsOf(process), Matching(toolchains, process));
        var isMixed = matching.Length > 1;
        return [.. toolchains.Where(one => one.Runtime is not null
            && (words.Overlaps(one.Programs) || matching.Contains(one) && !(isMixed && one is NodeToolchain)))];
    }

    AppProcess Pack(AppProcess process, Toolchain[] toolchains, CancellationToken cancel)
    {
        var entries = TarPacker.WithinLimits(folder.Copy.Walk(static one => BuildOnly.Omits(one.Path, one.IsFolder)))
            .GroupBy(static entry => entry.Path.Split('/')[0])
            .ToLookup(top => Array.Exists(toolchains, toolchain => toolchain.IsDependency(top.Key)));
        var (dependencies, own) = (entries[true].SelectMany(top => top), entries[false].SelectMany(top => top));
        EntryPrograms.Repair(own, CommandsOf(process), say);
        List<AppFile> archives = dependencies.Any() ? [Pack(dependencies, "dependencies")] : [];
        return process with
        {
            Archives = [.. archives, Pack(own, "app")],
            Platform = NativeFiles.PlatformOf(own, dependencies, MachineRuntimes.Platform),
        };

        AppFile Pack(IEnumerable<TreeEntry> part, string name)
            => TarPacker.Pack(folder.Copy, part, folder.PathOf($"{name}.tar.gz"), cancel);
    }
}
