using System.Collections.ObjectModel;

namespace QuilActors.Cli.Apps;

/// <summary>What the rewriting of a Dockerfile needs to know beyond its text.</summary>
/// <param name="Buildah">The version that will read the result.</param>
/// <param name="Platform">As in <c>linux/arm64</c>.</param>
/// <param name="HashOf">The hash of a regular file of the context; null for any other path.</param>
/// <param name="Unique">Differs in each build. A step that contains it is never taken from the cache.</param>
sealed record RewriteScope(
    ImageSource.Build Build, Version Buildah, string Platform, Func<string, string?> HashOf, string Unique)
{
    /// <summary>Whether the context has a list of files that builds must not see.</summary>
    public bool IgnoresFiles { get; init; }

    /// <inheritdoc cref="ContextFiles.MayMatch"/>
    public Func<string, bool> MayMatch { get; init; } = static _ => true;

    /// <summary>What the base images set. One that is absent counts as empty.</summary>
    public IReadOnlyDictionary<BaseImage, StageState> Bases { get; init; }
        = ReadOnlyDictionary<BaseImage, StageState>.Empty;

    public bool IsBefore(int minor) => Buildah < new Version(1, minor);
}

/// <summary>An image that a stage starts from.</summary>
sealed record BaseImage(string Name, string Platform);

/// <summary>A stage of a Dockerfile, and the instructions that replace its own.</summary>
/// <param name="Name">Its index if it has no name.</param>
sealed record BuildStage(string Name)
{
    /// <summary>Each with the user's instruction that it stands for. The first is <c>FROM</c>.</summary>
    public List<(Instruction Written, Instruction Origin)> Steps { get; } = [];

    /// <summary>The stages that it starts from, copies from or mounts.</summary>
    public HashSet<BuildStage> Needs { get; } = new(ReferenceEqualityComparer.Instance);

    /// <summary>Its <c>VOLUME</c> instructions and those of its parents that are put off to the end.</summary>
    public List<(Instruction Written, Instruction Origin)> Volumes { get; } = [];

    /// <summary>Each begins with the number of its line. They count only if the stage is built.</summary>
    public List<string> Warnings { get; } = [];

    /// <inheritdoc cref="Warnings"/>
    public List<string> Faults { get; } = [];

    /// <summary>Null if it starts from nothing, or from another stage.</summary>
    public BaseImage? Base { get; init; }

    public StageState State { get; set; } = new();
}
