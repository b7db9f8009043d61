using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Builds;

/// <summary>The programs, limits and caches with which this machine builds.</summary>
interface IBuildMachine
{
    bool IsEnabled { get; }

    TimeSpan TimeMax { get; }

    long FreeMemory { get; }

    /// <returns>Why it cannot take a build now, with the remedy; null if it can.</returns>
    Task<string?> FindProblemAsync(CancellationToken cancel);

    /// <summary>A sandbox that runs <c>quil</c> with these arguments.</summary>
    /// <param name="cache">The name of its cache folder.</param>
    Task<ProcessSpec> PrepareAsync(string cache, IEnumerable<string> arguments, CancellationToken cancel);

    /// <summary>Brings the caches within their limit. No build may be running.</summary>
    Task TrimCachesAsync();
}
