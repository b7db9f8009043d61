using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Ports;

/// <summary>The sandboxes, caches and Git with which a node builds. Thread-safe.</summary>
interface IBuildRunner
{
    /// <summary>The longest that a build may take.</summary>
    TimeSpan TimeMax { get; }

    /// <summary>What builds may still take without endangering the node or an app.</summary>
    long SpareMemory { get; }

    bool HasCaches { get; }

    /// <returns>Null if it can take any build now.</returns>
    Task<BuildProblem?> FindProblemAsync(CancellationToken cancel);

    /// <summary>Brings the caches within their limit. No build may be running.</summary>
    /// <param name="findUnused">Picks the names of those that no app needs.</param>
    Task TrimCachesAsync(Func<string[], Task<IReadOnlyList<string>>> findUnused);

    /// <summary>The commit of each branch; null if there are too many.</summary>
    /// <exception cref="Protocols.Services.Refusal">The repository cannot be listed.</exception>
    Task<Dictionary<string, string>?> ListAsync(PollJob job, CancellationToken cancel);

    /// <summary>Gets the source, and runs the command that builds and deploys it.</summary>
    /// <returns>The cause of its failure; null after a success.</returns>
    /// <exception cref="Protocols.Services.Refusal">The command could not be run.</exception>
    Task<string?> RunAsync(BuildJob job, BuildOutput output, CancellationToken cancel);

    /// <summary>Stores a long log as a file, and ends the build in the transaction that refers to it.</summary>
    /// <returns>False if the file cannot be stored; the build is then still open.</returns>
    Task<bool> TryFinishWithLogAsync(BuildClaim claim, string? error, string log, CancellationToken cancel);
}

/// <summary>What an attempt has found so far. The builder reports it while the attempt runs.</summary>
sealed class BuildOutput
{
    public BuildLog Log { get; } = new();

    /// <summary>Null until a commit is fetched.</summary>
    public CommitHeader? Header { get; set; }

    /// <summary>The <see cref="BuildInputs"/> of that commit.</summary>
    public string? Inputs { get; set; }

    /// <summary>Whether they are those of the live version, so that nothing is built.</summary>
    public bool IsSkipped { get; set; }
}
