using System.Collections.Concurrent;
using System.Diagnostics;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Os;

/// <summary>A slow test that needs an external client. It is skipped unless the shell command succeeds.</summary>
sealed class ClientFactAttribute : FactAttribute
{
    /// <summary>xUnit constructs each attribute several times during discovery.</summary>
    static readonly ConcurrentDictionary<string, bool> Results = new();

    public ClientFactAttribute(string probe) => Skip = SkipReason(probe);

    public static string? SkipReason(string probe)
        => Tier.SlowSkipReason ?? (Results.GetOrAdd(probe, Succeeds) ? null : $"needs a tool; `{probe}` failed");

    static bool Succeeds(string probe)
    {
        using var shell = Process.Start("bash", ["-c", $"({probe}) >/dev/null 2>&1"]);
        return shell.WaitForExit(Hang.Limit) && shell.ExitCode == 0;
    }
}
