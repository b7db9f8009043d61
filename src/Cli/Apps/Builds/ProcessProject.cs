using System.Text;
using System.Text.RegularExpressions;
using QuilActors.Hocon;
using QuilActors.Host.Apps;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>What the command line says about a deploy.</summary>
/// <param name="Image">A container image, which takes the place of the folder's code.</param>
sealed record DeployFlags(
    string? Name = null, bool? IsPublic = null, bool HasDatabase = false, string? Image = null,
    bool SkipsBuild = false, IReadOnlyList<string>? Volumes = null)
{
    /// <summary>The names of <see cref="AddOns"/>.</summary>
    public IReadOnlyList<string> With { get; init; } = [];

    /// <summary>Whether services get the images that their tags name now, instead of the live ones.</summary>
    public bool Pulls { get; init; }

    /// <inheritdoc cref="ProcessBuild.IsForced"/>
    public bool IsForced { get; init; }

    public bool IsDryRun { get; init; }

    public BuildMethod Method { get; init; }

    /// <summary>The folder that the build sees, relative to the app's; null to infer it.</summary>
    public string? Context { get; init; }

    /// <inheritdoc cref="ProcessBuild.Outbound"/>
    public IReadOnlyList<string>? Outbound { get; init; }

    /// <inheritdoc cref="DeployOptions.Pool"/>
    public string? Pool { get; init; }

    /// <summary>Whether <see cref="Pool"/> names a pool of hosts.</summary>
    public bool IsForHosts => Pool is not (null or PoolNames.Members);

    /// <inheritdoc cref="BuildJob.IsOpenByDefault"/>
    public bool IsOpenByDefault { get; init; }

    public FlagAdvice Advice { get; init; } = FlagAdvice.Command;

    /// <summary>The app's variables, if a member builds it.</summary>
    public BuildVariables Stored { get; init; } = BuildVariables.None;

    /// <summary>Whether the folder is a commit that a member has checked out.</summary>
    public bool IsCommit { get; init; }
}

/// <summary>What replaces the detection of a folder's commands: the services of a Compose file, or one image.</summary>
/// <param name="Name">For the app, unless a flag or app.conf names it.</param>
sealed record StackOrigin(string Name, AppStack? Stack = null, string? ImageReference = null, bool IgnoresConf = false);

/// <summary>A process app on the developer's machine.</summary>
/// <param name="Draft">The build as far as it is known beforehand, without archives.</param>
/// <param name="Manifest">The draft with its app.conf, as for a new app.</param>
/// <param name="Build">The command that replaces the toolchains' steps, or null.</param>
/// <param name="IsDetected">Whether a toolchain supplies the web command.</param>
sealed partial record ProcessProject(
    SourceFolder Source, DeployFlags Flags, ProcessBuild Draft, AppManifest Manifest, string? Build, bool IsDetected)
{
    /// <summary>Keeps a manifest valid until its web command is known.</summary>
    public const string Undecided = "true # undecided";

    public Recipe Recipe { get; init; } = new();

    /// <summary>The folder that its build copies.</summary>
    public SourceFolder Root => Recipe.RootOf(Source);

    /// <summary>Whether it has a release command, or its app.conf declines one.</summary>
    public bool NamesRelease => Draft.Process.Release is not null
        || AppConf.TextIn(Draft.Conf ?? [], AppConf.FileName, "process", "release") is not null;

    [GeneratedRegex("[a-z0-9]+")]
    private static partial Regex Word();

    /// <summary>The absolute path of an app's folder, given that folder or its app.conf.</summary>
    public static string FolderOf(string path)
    {
        var full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path, Directory.GetCurrentDirectory()));
        return Directory.Exists(full) ? full
            : File.Exists(full) && Path.GetFileName(full) == AppConf.FileName ? Path.GetDirectoryName(full)!
            : throw new CliException(ExitCode.NotFound, "NoFile", $"there is no folder {full}", File.Exists(full)
                ? "name the app's folder, or a container image with --image"
                : "name the app's folder, or create one with `quil app new NAME`");
    }

    /// <summary>Turns a name such as <c>My_Café 2</c> into <c>my-cafe-2</c>.</summary>
    /// <returns>Null if letters would be lost, since two folders could then replace each other's app.</returns>
    public static string? NameFrom(string folderName)
    {
        // Unicode normalization needs ICU. A code page without accented letters drops accents by its best-fit table.
        var plain = Encoding.ASCII.GetString(CodePagesEncodingProvider.Instance.GetEncoding(1251)!.GetBytes(
            [.. folderName.Where(static c => char.GetUnicodeCategory(c) != UnicodeCategory.NonSpacingMark)]));
        var name = string.Join('-', Word().Matches(plain.ToLowerInvariant()).Select(static word => word.Value));
        return name.Length == 0 || plain.Contains('?', StringComparison.Ordinal) ? null
            : name[..Math.Min(name.Length, AppNames.CharsMax)].TrimEnd('-');
    }

    public static StartCommand? Detect(IEnumerable<Toolchain> toolchains) => toolchains
        .Select(static one => one.Matches ? one.FindCommand() : null).FirstOrDefault(static one => one is not null);

    /// <returns>Null if its app.conf describes a Wasm app or a site.</returns>
    /// <exception cref="CliException">The folder has no app, or its settings are invalid.</exception>
    public static ProcessProject? Load(
        string path, DeployFlags flags, StackOrigin? origin = null, Recipe? recipe = null)
        => Read(path, (source, conf, file)
            => conf is null || origin?.Stack is not null || recipe?.IsSite == true
                || AppConf.DescribesProcess(conf, file)
                ? Load(source, flags, origin, origin is { IgnoresConf: true } ? null : conf, file, recipe ?? new())
                    .InWorkspace()
                : null);

    /// <summary>False if the folder's app.conf describes a Wasm app or a site.</summary>
    public static bool DescribesProcess(string path)
        => Read(path, static (_, conf, file) => AppConf.DescribesProcess(conf ?? [], file));

    /// <summary>Whether its app.conf or its Procfile has the app's commands.</summary>
    public static bool HasCommands(string path) => Read(path, static (source, conf, file)
        => AppConf.TextIn(conf ?? [], file, "process", "web") is not null || Procfile.Read(source).Types().Any());

    /// <summary>Whether the folder is an app without a Compose file or a Dockerfile.</summary>
    public static bool HasOwnApp(string path) => !DescribesProcess(path) || HasCommands(path)
        || Read(path, static (source, _, _) => Detect(Toolchain.All(source)) is not null);

    /// <summary>The value of <c>http.service</c> in the folder's app.conf, or null.</summary>
    public static string? WebServiceIn(string path)
        => Read(path, static (_, conf, file) => AppConf.TextIn(conf ?? [], file, "http", "service"));

    /// <summary>The value of <c>name</c> in the folder's app.conf, or null.</summary>
    public static string? NameIn(string path) => Read(path, static (_, conf, file) => AppConf.NameIn(conf ?? [], file));

    /// <param name="read">Gets the folder, the content of its app.conf if it has one, and that file's name.</param>
    static T Read<T>(string path, Func<SourceFolder, byte[]?, string, T> read)
    {
        var source = new SourceFolder(FolderOf(path));
        var file = Path.GetFileName(path) == AppConf.FileName ? path
            : Path.Combine(path == "." ? "" : path, AppConf.FileName);
        try
        {
            var conf = source.Has(AppConf.FileName) ? new HoconOptions().ReadFile(file) : null;
            return read(source, conf, file);
        }
        catch (Refusal invalid)
        {
            throw new CliException(ExitCode.Usage, "Settings", invalid.Message);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Usage, "NoFile", $"{source.Root} cannot be read: {e.Message}");
        }
    }

    /// <exception cref="Refusal">The draft is invalid, or its app.conf does not fit it.</exception>
    public ProcessProject With(ProcessBuild draft) => this with
    {
        Draft = draft,
        Manifest = OutboundChoice.Apply(null, draft.Resolve(live: null, AppConf.Parse, Flags.IsOpenByDefault)),
    };

    /// <summary>What the copy leaves out. Without a build, it needs the dependencies that are installed.</summary>
    public IgnoreRules Ignored() => IgnoredIn(Root, Flags, new CommittedEnvFiles(this).Patterns);

    /// <summary>Makes a command run in the app's folder, if that is a package of a workspace.</summary>
    public string InOwnFolder(string command) => Recipe.PathOf(Source) is not "." and var path
        ? $"cd {ShellWord.Quote(path)} || exit; PATH=$PWD/node_modules/.bin:$PATH; {command}" : command;

    /// <param name="exceptions">Patterns for the private files that are kept.</param>
    public static IgnoreRules IgnoredIn(SourceFolder source, DeployFlags flags, params string[] exceptions) => new(
    [
        .. IgnoreRules.Private,
        .. exceptions,
        .. flags.SkipsBuild ? [] : Toolchain.All(source).SelectMany(static toolchain => toolchain.Leftovers),
        .. source.Read(IgnoreRules.FileName).Split('\r', '\n'),
    ]);

    static ProcessProject Load(
        SourceFolder source, DeployFlags flags, StackOrigin? origin, byte[]? conf, string file, Recipe recipe)
    {
        var process = flags.Image is null && origin is null && !recipe.IsSite ? Procfile.Read(source) : new();
        var addOns = flags.With.Select(AddOns.Named).ToList();
        process = origin?.Stack is { } stack ? process with { Stack = stack }
            : process with { Web = process.Web ?? Undecided, Stack = AddOns.StackOf(addOns) };
        var volumes = VolumeFolders.Normalize(flags.Volumes ?? []);
        process = process with { PublicFlag = flags.IsPublic, HasDatabase = flags.HasDatabase, Volumes = volumes };
        var name = flags.Name ?? AppConf.NameIn(conf ?? [], file) ?? DefaultName(source, flags, origin);
        var draft = new ProcessBuild(name, process)
        {
            Conf = conf,
            ImageReference = origin?.ImageReference,
            ArchiveName = origin is null ? Path.GetFileName(flags.Image?.TrimEnd('/')) : null,
            IsForced = flags.IsForced,
            Outbound = flags.Outbound,
        };
        string? build = null;
        var manifest = Resolve();
        if (flags.HasDatabase && !manifest.Process!.HasDatabase)
            throw Contradiction("--database", null, $"`database = off` in {file}; remove either");
        if (addOns.Find(one => manifest.Process!.Stack?.Find(one.Name) is null) is { } absent)
            throw Contradiction("--with", absent.Name, $"`with` in {file}; add it there");
        if (addOns.Find(one => one.IsChosen == true
            && manifest.Process!.Stack!.Find(one.Name)!.Reference != one.Reference) is { } other)
            throw Contradiction("--with", other.Reference, $"the other choice for {other.Name}; keep only one");
        var kept = ImageStack.VolumesOf(manifest.Process);
        if (volumes?.FirstOrDefault(path => !VolumeFolders.Covers(kept, path)) is { } unlisted)
            throw Contradiction("--volume", unlisted, $"`volume` in {file}; add it there");
        if (manifest.Process!.Web != Undecided || flags.Image is not null || recipe.IsSite)
            return new(source, flags, draft, manifest, build, IsDetected: false) { Recipe = recipe };

        var web = recipe.Kind?.Web ?? FindWeb(source, [.. process.Workers.Values], flags.Advice);
        draft = draft with { Process = draft.Process with { Web = web } };
        var isDetected = web is not null && recipe is { Kind: null, Node: null };
        return new(source, flags, draft, Resolve(), build, isDetected) { Recipe = recipe };

        Refusal Contradiction(string flag, string? value, string other)
            => new(Refusal.Invalid, $"{flags.Advice.Flag(flag, value)} contradicts {other}");

        AppManifest Resolve() => OutboundChoice.Apply(null, draft.Resolve(live: null, Parse, flags.IsOpenByDefault));

        AppManifest Parse(byte[] bytes, AppManifest defaults)
        {
            (var parsed, build) = AppConf.Read(bytes, file, defaults);
            return parsed;
        }
    }

    static string DefaultName(SourceFolder source, DeployFlags flags, StackOrigin? origin)
        => NameFrom(origin?.Name ?? (flags.Image is null ? Path.GetFileName(source.Root) : ""))
            ?? throw new CliException(ExitCode.Usage, "Usage",
                $"{origin?.Name ?? flags.Image ?? source.Root} gives the app no name",
                "choose one with --name, as in --name my-shop");

    /// <returns>Null for an app that has only workers.</returns>
    static string? FindWeb(SourceFolder source, List<string> workers, FlagAdvice advice)
    {
        if (Detect(Toolchain.All(source).Where(one => workers.Count == 0 || !one.MayBeTooling)) is { } command)
            return command.Programs.Any(IsWorker) ? null : command.Web;
        if (workers.Count > 0)
            return null;
        var example = source.Has(NodeToolchain.Manifest) ? Procfile.Example
            : source.Find("*.py") is [var script, ..] ? $"web: python3 {ShellWord.Quote(script)}"
            : "web: ./server --port $PORT";
        var other = source.Has(SiteOutput.Index) || source.Has(NodeToolchain.Manifest)
            ? $"publish its files as a static site with {advice.Flag(BuildFlags.Build, "site")}"
            : advice.IsOnMember ? "a Dockerfile" : "create an app with `quil app new NAME`";
        var hasConf = source.Has(AppConf.FileName);
        throw new CliException(hasConf ? ExitCode.Usage : ExitCode.NotFound, hasConf ? "Settings" : "NoFile",
            $"found no command that starts the app in {source.Root}"
                + (hasConf ? $"; {AppConf.FileName} has none of main, site and process.web" : ""),
            $"add a {Procfile.FileName} with a line such as `{example}`, or {other}");

        bool IsWorker(string program) => workers.Exists(worker => worker.EndsWith(program, StringComparison.Ordinal));
    }

    /// <summary>Processes start at the root of the workspace. The node reads app.conf again, so its commands change
    /// too.</summary>
    ProcessProject InWorkspace()
    {
        if (Recipe.IsSite || Root == Source)
            return this;
        var process = Manifest.Process!;
        var (web, release) = (process.Web is null ? null : InOwnFolder(process.Web),
            process.Release is null ? null : InOwnFolder(process.Release));
        var workers = process.Workers.ToDictionary(static one => one.Key, one => InOwnFolder(one.Value));
        return this with
        {
            Manifest = Manifest with { Process = process with { Web = web, Release = release, Workers = workers } },
            Draft = Draft with
            {
                Process = Draft.Process with { Web = web, Release = release, Workers = workers },
                Conf = Draft.Conf is null ? null
                    : ConfText.With(Draft.Conf, ("process.web", web), ("process.release", release)),
            },
        };
    }
}
