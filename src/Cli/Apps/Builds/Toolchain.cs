using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>What the command line knows about the projects of one language, as a buildpack does. An instance looks at
/// one folder: the developer's, or the copy that it builds.</summary>
abstract class Toolchain
{
    /// <summary>Whether the folder has a project of this language.</summary>
    public abstract bool Matches { get; }

    /// <summary>The app's web command; null if it has none, or if that is not known yet.</summary>
    public string? Web { get; set; }

    /// <summary>Whether its files may only describe the tools of a project in another language.</summary>
    public virtual bool MayBeTooling => false;

    /// <summary>The name of the <see cref="InstalledRuntime"/> that nodes need; null for native programs.</summary>
    public virtual string? Runtime => null;

    /// <summary>A command that names one of these needs the runtime.</summary>
    public virtual string[] Programs => [];

    /// <summary>Ignore patterns for the output of the developer's own builds.</summary>
    public virtual IEnumerable<string> Leftovers => [];

    /// <summary>See <see cref="AppProcess.Defaults"/>.</summary>
    public virtual Dictionary<string, string> Defaults => [];

    /// <summary>The name of its runtime in messages.</summary>
    public abstract string Title { get; }

    /// <summary>The program that tells the runtime's version.</summary>
    public abstract string Tool { get; }

    /// <summary>The project's package manager, if the runtime does not bring it.</summary>
    public virtual string? Manager => null;

    /// <summary>Null if the project names no version.</summary>
    public abstract VersionDemand? Demand { get; }

    /// <summary>The version of <see cref="Image"/>.</summary>
    public abstract string Tag { get; }

    /// <summary>The official image in the project's version.</summary>
    public abstract string Image { get; }

    /// <summary>In the order in which they are asked for a command, and built.</summary>
    public static Toolchain[] All(SourceFolder source) =>
    [
        new NodeToolchain(source), new DotnetToolchain(source), new GoToolchain(source), new PythonToolchain(source),
        new RubyToolchain(source), new PhpToolchain(source), new JavaToolchain(source),
    ];

    /// <summary>The version in the file of asdf and mise.</summary>
    protected static VersionDemand? PinnedByTools(SourceFolder source, string name, int parts) => VersionDemand.Pinned(
        ".tool-versions",
        Array.Find(source.Read(".tool-versions").Split('\n'), line => line.StartsWith(name, StringComparison.Ordinal)),
        parts);

    /// <returns>Null if the project does not tell how to start it.</returns>
    public abstract StartCommand? FindCommand();

    /// <summary>A guess for a project without a command, a Compose file and a Dockerfile; null for none.</summary>
    public virtual ProjectKind? Infer() => null;

    /// <param name="builds">Whether the standard steps will run.</param>
    public virtual bool IsInstalled(LocalTools tools, bool builds) => tools.Has(Tool);

    /// <summary>What a machine that has its main program still lacks; null if it cannot tell.</summary>
    public virtual string? MissingIn(LocalTools tools) => null;

    /// <summary>Precedes a build with the installed runtime.</summary>
    /// <exception cref="CliException">The machine lacks something that the app needs.</exception>
    public virtual void Require(LocalTools tools, FlagAdvice advice)
    {
    }

    /// <summary>Adds the <see cref="ServerFiles"/> to the copy, before every kind of build.</summary>
    public virtual void AddServer(Action<string> say)
    {
    }

    public abstract Task BuildAsync(BuildShell shell, CancellationToken cancel);

    /// <summary>The counterpart of <see cref="BuildAsync"/> in the official image.</summary>
    public abstract ImageSteps StepsInImage();

    /// <summary>Adapts the copy to the sandbox. It also runs if the app has replaced or skipped the build.</summary>
    /// <param name="builtAt">The folder in which the dependencies were installed.</param>
    public virtual void Relocate(string builtAt, bool hasDatabase, Action<string> say, FlagAdvice advice)
    {
    }

    /// <summary>Whether an entry at the top of the built copy belongs in the archive of dependencies.</summary>
    public virtual bool IsDependency(string name) => false;

    /// <summary>What the built copy needs of the runtime that built it.</summary>
    public virtual InstalledRuntime Requirement(InstalledRuntime local) => local with { Packages = [] };
}

/// <summary>A web command that was derived from a project's files.</summary>
/// <param name="Programs">A worker whose command ends in one of these runs the same program, which is then no server.
/// </param>
sealed record StartCommand(string Web, params string[] Programs)
{
    /// <summary>The release command, if the app has a database.</summary>
    public string? Migration { get; init; }
}
