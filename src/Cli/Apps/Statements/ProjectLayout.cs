using System.Text.RegularExpressions;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Where a project's files lie when it runs. Its statements have the paths of its own image, which differ
/// from those of a build from source.</summary>
/// <param name="IsImage">Whether it is built from its Dockerfile.</param>
sealed partial record ProjectLayout(ProcessProject Project, FinalStage Stage, bool IsImage)
{
    const string Whole = ProcessSpec.AppPath;

    /// <summary>Where the official images of PHP and Node.js have an app.</summary>
    static readonly string[] UsualFolders = [ProcessSpec.AppPath, "/var/www/html", "/usr/src/app"];

    static readonly string[] CodeFiles =
    [
        ".js", ".mjs", ".jsx", ".ts", ".tsx", ".vue", ".svelte", ".py", ".rb", ".php", ".cs", ".go", ".prisma", ".html",
        ".css",
    ];

    /// <summary>What a build creates, or what an app can do without.</summary>
    static readonly string[] Derived =
    [
        NodeToolchain.Modules, ".next", ".nuxt", ".svelte-kit", ".angular", ".npm", ".yarn", ".pnpm-store", ".nuget",
        ".venv", "venv", "__pycache__", "site-packages", "vendor", "bundle", ".bundle", "gems", "pkg", "bin", "obj",
        "dist", "build", "target", "staticfiles", "cache", ".cache", "tmp", "log", "logs", ".git", ".ssh", ".aws",
    ];

    static readonly string[] SystemFolders = ["/proc", "/dev", "/sys", "/run", "/var/run"];

    /// <summary>The folders in which the image may have the project, the likeliest first.</summary>
    public IReadOnlyList<string> ImageFolders { get; init; } = Stage.Workdir is { } own ? [own] : UsualFolders;

    public SourceFolder Source => Project.Source;

    public FlagAdvice Advice => Project.Flags.Advice;

    /// <summary>The project's folder, as the app sees it; null if the Dockerfile does not tell.</summary>
    public string? Root => IsImage ? Stage.Workdir : Resolve(Project.Recipe.PathOf(Source), ProcessSpec.AppPath);

    /// <summary>A phrase that can follow "with".</summary>
    public string DockerfileFlag => Advice.Flag(BuildFlags.Build, "dockerfile");

    [GeneratedRegex(@"^/(root|home/[^/]+)(?=/)")]
    private static partial Regex HomeFolder();

    [GeneratedRegex(@"(?<=^|[\s=""']|^\w+:/{0,3})/(?!/)[\w./-]+")]
    private static partial Regex AbsolutePath();

    /// <returns>An absolute path without dots; null for the root.</returns>
    public static string? Resolve(string path, string folder)
    {
        var parts = new Stack<string>();
        foreach (var part in (path is ['/', ..] ? path : $"{folder}/{path}").Split('/'))
        {
            if (part == "..")
                parts.TryPop(out _);
            else if (part is not ("" or "."))
                parts.Push(part);
        }
        return parts.Count == 0 ? null : $"/{string.Join('/', parts.Reverse())}";
    }

    /// <summary>The project's own name for a path of its image; null if it lies elsewhere.</summary>
    public string? InProject(string path) => ImageFolders.FirstOrDefault(one => VolumeFolders.Covers([one], path))
        is { } folder ? $".{path[folder.Length..]}" : null;

    /// <summary>Gives the paths in a command or a value the form that the app needs.</summary>
    public string Translate(string text) => IsImage ? text : AbsolutePath().Replace(text, found
        => InProject(found.Value) is { } own ? Resolve(own, Root!) ?? found.Value
            : HomeFolder().Replace(found.Value, ProcessSpec.AppPath));

    /// <summary>Whether a command of the project's image finds its program.</summary>
    public bool CanRun(string command) => IsImage
        || (command.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var program, ..]
            && (Toolchain.All(Source).Any(one => one.Matches && one.Programs.Contains(program))
                || ((program[0] == '/' ? InProject(program) : program) is { } file && Source.Has(file))));

    public Statement Release(string origin, string command) => CanRun(command)
        ? new Statement.Release(origin, Translate(command))
        : new Statement.Unused(origin, $"the release command `{command}` needs the project's image; build that with "
            + $"{DockerfileFlag}, or set process.release in app.conf");

    /// <summary>Keeps a folder that the project declares for its image, unless it holds no data.</summary>
    /// <param name="variables">Those that name the folder come with it, since they make the app write there.</param>
    public IEnumerable<Statement> Keep(
        string origin, string declared, IEnumerable<KeyValuePair<string, string>> variables)
    {
        if (Resolve(declared, "") is not { } path || VolumeFolders.Covers(SystemFolders, path)
            || (InProject(path) ?? path).Split('/').Intersect(Derived).Any())
            return [];
        var (own, kept) = (InProject(path), Translate(path));
        if (own == ".")
        {
            return [new Statement.Unused(origin, $"{path} is not kept for that alone, because it has the code; "
                + $"keep it with {Advice.Flag("--volume", IsImage ? $"{kept}/data" : Whole)}")];
        }
        if (own is not null && HasCode(own))
            return [WithCode(origin, kept)];
        // A version from source has archives, and no image.
        if (!IsImage && VolumeFolders.BrokenRule(kept, new() { Archives = [new("", "", 0)] }) is not null)
            return [new Statement.Unused(origin, $"{path} can be kept only in an image, as with {DockerfileFlag}")];
        var pointers = variables.Where(one => AbsolutePath().Matches(one.Value)
            .Any(found => VolumeFolders.Covers([path], Resolve(found.Value, "") ?? ""))
            && one.Key is not ("PATH" or "HOME"));
        return [new Statement.Volume(origin, kept)
        {
            Dependents = [.. pointers.OrderBy(static one => one.Key, StringComparer.Ordinal)
                .Select(one => new Statement.Variable(origin, one.Key, Translate(one.Value)))],
        }];
    }

    /// <summary>Keeps a folder of the project in which a framework stores data.</summary>
    public Statement KeepOwn(string origin, string folder)
        => (folder is ['/', ..] || Root is not null) && Resolve(folder, Root ?? "") is { } path
            ? folder is not ['/', ..] && HasCode(folder) ? WithCode(origin, path) : new Statement.Volume(origin, path)
            : new Statement.Unused(origin, $"{folder} is not kept, because the Dockerfile has no WORKDIR; name its "
                + $"path in the image with {Advice.Flag("--volume", "PATH")}");

    /// <summary>Keeps a SQLite file: with its folder if that has nothing else, and otherwise through a link.</summary>
    /// <param name="file">Absolute, or relative to the project.</param>
    public Statement KeepFile(string origin, string file)
    {
        var folder = file[..Math.Max(0, file.LastIndexOf('/'))];
        var path = Resolve(file, Root ?? ProcessSpec.AppPath) ?? "";
        var isInCode = VolumeFolders.Covers([Root ?? ProcessSpec.AppPath], path);
        if (file is ['/', ..] ? !isInCode && folder != "" : isInCode && HasOnlyData(folder))
            return KeepOwn(origin, folder);
        return isInCode && !IsImage ? new Statement.LinkedFile(origin, path[(ProcessSpec.AppPath.Length + 1)..])
            : new Statement.Unused(origin, $"{file} is not kept, because it lies among the code; move it to a folder "
                + $"of its own, and keep that with {Advice.Flag("--volume", "PATH")}");
    }

    /// <summary>Whether a folder of the project is missing, or has only databases.</summary>
    public bool HasOnlyData(string folder) => Source.Folder(folder) is var inner && inner != Source
        && (!Directory.Exists(inner.Root) || inner.Find("*", depth: 2).TrueForAll(DatabaseFiles.HasName));

    bool HasCode(string folder) => Directory.Exists(Source.PathOf(folder))
        && Source.Folder(folder).Find("*", depth: 2).Exists(static file => CodeFiles.Contains(Path.GetExtension(file)));

    Statement.Unused WithCode(string origin, string path) => new(origin, $"{path} is not kept, because a volume would "
        + $"hide later changes of its code; keep it with {Advice.Flag("--volume", IsImage ? path : Whole)}");
}
