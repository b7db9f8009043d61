using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>Finds out what a project is that names no working command, or that is part of a workspace.</summary>
sealed partial class ProjectSurvey(SourceFolder source, DeployFlags flags)
{
    const int ShownMax = 8;

    static readonly string[] PageFolders = [".", "public", "docs", "dist", "site", "www", "html", "src"];

    /// <summary>Beside these, a page is part of a program or a template, and its folder must not be published.
    /// </summary>
    static readonly string[] Programs =
    [
        "*.py", "*.rb", "*.php", "*.go", "*.?sproj", "pom.xml", "build.gradle*", "Cargo.toml", "mix.exs", "deno.json*",
        "server.*s", "hugo.*",
    ];

    static readonly string[] Manifests =
        [NodeToolchain.Manifest, "requirements.txt", "pyproject.toml", "go.mod", "Dockerfile", Procfile.FileName];

    readonly PackageJson _package = new(source);

    bool HasPackage => source.Has(NodeToolchain.Manifest);

    public NodeWorkspace? Workspace { get; } = source.Has(NodeToolchain.Manifest) ? NodeWorkspace.Around(source) : null;

    /// <summary>Whether the project is a package that has to be installed at its workspace's root.</summary>
    public bool NeedsWorkspace => Workspace is { } workspace && !flags.SkipsBuild && (flags.Context is { } chosen
        ? source.Folder(chosen) == workspace.Root : workspace.IsNeededBy(_package));

    [GeneratedRegex(@"\b(postgres(ql)?|postgis|pgvector|mysql|mariadb|mongo|redis|valkey)([:@}]|$)")]
    private static partial Regex DatabaseImage();

    [GeneratedRegex(@"\b(kafka|zookeeper|rabbitmq|elasticsearch|memcached|minio|localstack|mailhog|mailpit|adminer"
        + "|pgadmin4|phpmyadmin|mongo-express)([:@}]|$)")]
    private static partial Regex ToolImage();

    /// <summary>Whether a Compose file only gives developers the databases for the app beside it. Beside Java, or a
    /// language without build steps, their usual tools must not be taken for the app either.</summary>
    public static bool HasOnlyDatabases(string composeFile, DeployFlags flags)
    {
        var folder = new SourceFolder(Path.GetDirectoryName(composeFile)!);
        var isOther = OtherLanguages.In(folder) is not null || new JavaToolchain(folder).Matches;
        return ImagesIn(composeFile) is [_, ..] images
            && images.TrueForAll(one => DatabaseImage().IsMatch(one) || (isOther && ToolImage().IsMatch(one)))
            && (isOther || new ProjectSurvey(folder, flags).Infer() is { IsSite: false });
    }

    /// <summary>For a project that names its command.</summary>
    public Recipe Declared() => new() { Node = NeedsWorkspace ? new(_package, Workspace) : null };

    /// <summary>The only app of the workspace whose root this is; null if there is none, or if this is an app itself.
    /// </summary>
    /// <exception cref="CliException">There are several.</exception>
    public PackageJson? FindOnlyApp(string name, bool isOnMember)
    {
        if (NodeFrameworks.Recognize(_package) is not null || NodeWorkspace.At(source)?.Apps() is not [_, ..] apps)
            return null;
        var paths = apps.ConvertAll(one => source.Relative(one.Folder.Root));
        return apps is [var only] ? only : throw new CliException(ExitCode.Usage, "Usage",
            $"the workspace has several apps: {string.Join(", ", paths.Take(ShownMax))}",
            isOnMember ? $"choose one with `quil app source {name} --path {paths[0]}`, and deploy again"
                : $"name the folder of one, as in `quil app deploy {paths[0]}`");
    }

    /// <returns>Null if its files do not tell.</returns>
    public Recipe? Infer()
    {
        var others = Toolchain.All(source).Skip(1).Where(static one => one.Matches).ToList();
        var wantsSite = flags.Method == BuildMethod.Site;
        var (own, other) = (NodeFrameworks.Recognize(_package), others.Select(static one => one.Infer())
            .FirstOrDefault(one => one is not null && !(wantsSite && one.Web is not null)));
        if (other is not null && own?.Web is null)
            return new() { Kind = other };
        if (own is not null && (own.Web is null ? NodeBuild.ScriptOf(_package) is not null : !wantsSite))
            return WithNode(own);
        var mayPublish = wantsSite || (others is [] && !NodeFrameworks.HasServerLibrary(_package)
            && Array.TrueForAll(Programs, pattern => source.Find(pattern, depth: 1).TrueForAll(IsInstalled)));
        if (!mayPublish)
            return null;
        if (NodeBuild.ScriptOf(_package) is not null)
            return WithNode(new("a site with a build script"));
        var folder = Array.Find(PageFolders, one => source.Has($"{one}/{SiteOutput.Index}"));
        // A page that begins with front matter is a generator's input.
        if (folder is not null && source.Read($"{folder}/{SiteOutput.Index}") is not ['-', '-', '-', ..])
            return new() { Kind = new("a static site") { Folder = folder } };
        return wantsSite ? new() { Kind = new("a static site") } : null;

        static bool IsInstalled(string file) => file.StartsWith(NodeToolchain.Modules, StringComparison.Ordinal);
    }

    /// <summary>The Dockerfiles in subfolders, as relative paths.</summary>
    public List<string> NestedDockerfiles() => [.. source.Find("Dockerfile", depth: 2).Where(IsOwn)];

    /// <summary>The subfolders that look like projects of their own.</summary>
    public List<string> NestedProjects() =>
    [
        .. Manifests.SelectMany(name => source.Find(name, depth: 2)).Where(IsOwn)
            .Select(static file => file[..file.LastIndexOf('/')]).Distinct()
            .Order(StringComparer.Ordinal).Take(ShownMax),
    ];

    /// <summary>A service that is built, or comes from elsewhere, has an empty name.</summary>
    static List<string> ImagesIn(string composeFile)
    {
        try
        {
            var documents = new YamlReader(new()).Read(File.ReadAllText(composeFile), new(composeFile, ""));
            return documents.Exists(static one => one["include"] is not null) ? [] :
            [
                .. documents.SelectMany(static one => (one["services"] as YamlMap)?.Entries.Values ?? [])
                    .Select(static one => (one["build"] ?? one["extends"], one["image"])
                        is (null, YamlScalar { Text: { } image }) ? image : ""),
            ];
        }
        catch (CliException)
        {
            // Deploying the file reports its mistake.
            return [];
        }
    }

    static bool IsOwn(string file) => file.Split('/') is [_, _, ..] parts && !parts.Contains(NodeToolchain.Modules);

    Recipe WithNode(ProjectKind kind)
    {
        // Only flags keep such a package apart from its workspace.
        var isAlone = flags.SkipsBuild || (flags.Context is not null && !NeedsWorkspace);
        return new()
        { Kind = kind, Node = HasPackage ? new(_package, isAlone ? null : Workspace) { Kind = kind } : null };
    }
}
