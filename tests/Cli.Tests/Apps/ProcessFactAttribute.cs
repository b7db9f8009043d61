using System.Collections.Concurrent;
using System.Diagnostics;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>A test that deploys a process app. All test networks run such apps.</summary>
public sealed class ProcessFactAttribute : FactAttribute
{
    static readonly ConcurrentDictionary<string, bool> Probes = new();

    /// <param name="needs">Programs such as <c>node</c>, or commands that must succeed.</param>
    public ProcessFactAttribute(params string[] needs) => Skip = SkipReason(Needs = needs);

    public string[] Needs { get; }

    public static string? SkipReason(params string[] needs)
        => !OperatingSystem.IsLinux() || !Works("bwrap --unshare-all --ro-bind / / --proc /proc true")
            ? "process apps need bubblewrap and user namespaces"
            : Array.Find(needs, need => !Works(need.Contains(' ') ? need : $"command -v {need}")) is { } missing
                ? $"this test needs `{missing}`" : null;

    static bool Works(string command) => Probes.GetOrAdd(command, static command =>
    {
        using var probe = Process.Start("/bin/sh", ["-c", $"{command} >/dev/null 2>&1"]);
        probe.WaitForExit();
        return probe.ExitCode == 0;
    });
}

/// <inheritdoc cref="ProcessFactAttribute"/>
public sealed class ProcessTheoryAttribute : TheoryAttribute
{
    public ProcessTheoryAttribute(params string[] needs) => Skip = ProcessFactAttribute.SkipReason(Needs = needs);

    public string[] Needs { get; }
}
