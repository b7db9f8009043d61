namespace QuilActors.Cli.Apps;

/// <summary>The values of <c>--build</c>.</summary>
enum BuildMethod { Auto, Dockerfile, Installed, Official, Site }

/// <summary>How a project without an image of its own is built. The default has the standard steps.</summary>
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
