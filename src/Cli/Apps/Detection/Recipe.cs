namespace QuilActors.Cli.Apps;

/// <summary>The values of <c>--build</c>.</summary>
enum BuildMethod { Auto, Dockerfile, Installed, Official, Site }

/// <summary>What a project's files say about it, if it names no command that serves it.</summary>
/// <param name="Title">Completes "detected", as in <c>a Vite site</c>.</param>
sealed record ProjectKind(string Title)
{
    /// <summary>Null for a site.</summary>
    public string? Web { get; init; }

    /// <summary>For a site: the page for paths that name no file.</summary>
    public string? Fallback { get; init; }

    /// <summary>For a site: a command that follows the installation of its packages.</summary>
    public string? Generator { get; init; }

    /// <summary>For a site that needs no build: its folder.</summary>
    public string? Folder { get; init; }

    /// <summary>For the build and the app.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; init; } = new Dictionary<string, string>();

    /// <summary>Why it cannot be deployed as it is.</summary>
    public (string Cause, string Remedy)? Problem { get; init; }
}

/// <summary>How a project without an image of its own is built. The default is the build of 0.6.0.</summary>
sealed record Recipe
{
    /// <summary>Null if the project names its command.</summary>
    public ProjectKind? Kind { get; init; }

    /// <summary>Replaces the standard steps of a package.json.</summary>
    public NodeBuild? Node { get; init; }

    /// <summary>Whether it is built in its runtime's official image.</summary>
    public bool UsesImage { get; init; }

    public bool IsSite => Kind is { Web: null };

    /// <summary>The folder that the build copies.</summary>
    public SourceFolder RootOf(SourceFolder source) => Node?.Root ?? source;

    /// <summary>The path of the app's folder within that copy.</summary>
    public string PathOf(SourceFolder source) => RootOf(source).Relative(source.Root);

    /// <summary>In a workspace, files of other languages belong to other packages.</summary>
    public Toolchain[] ToolchainsIn(SourceFolder folder) => Kind?.Folder is not null ? []
        : Node is null ? Toolchain.All(folder)
        : Node.IsInWorkspace || IsSite ? [new NodeToolchain(folder) { Build = Node }]
        : [new NodeToolchain(folder) { Build = Node }, .. Toolchain.All(folder).Skip(1)];
}
