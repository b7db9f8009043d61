using System.Diagnostics;
using System.Numerics;
using System.Runtime.InteropServices;

namespace QuilActors.Cli.Vdf;

/// <summary>Identifies the CPU and pins a benchmark to one core.</summary>
static class Processor
{
    /// <summary>The CPU's model name and core count.</summary>
    public static string Name()
    {
        const string names = "/proc/cpuinfo", field = "model name";
        var line = File.Exists(names)
            ? File.ReadLines(names).FirstOrDefault(static one => one.StartsWith(field, StringComparison.Ordinal))
            : null;
        return $"{line?.Split(':', 2)[^1].Trim() ?? $"{RuntimeInformation.ProcessArchitecture}"}, "
            + $"{Environment.ProcessorCount} cores";
    }

    /// <summary>Runs something on one core where the system allows.</summary>
    /// <param name="action">Receives whether pinning succeeded.</param>
    public static T Pinned<T>(Func<bool, T> action)
    {
        if (!OperatingSystem.IsLinux() && !OperatingSystem.IsWindows())
            return action(false);
        using var process = Process.GetCurrentProcess();
        var before = process.ProcessorAffinity;
        process.ProcessorAffinity = (nint)(1L << BitOperations.TrailingZeroCount((long)before));
        try
        {
            return action(IsPinned());
        }
        finally
        {
            process.ProcessorAffinity = before;
        }
    }

    /// <summary>Linux pins the main thread alone, which may not be this one.</summary>
    static bool IsPinned()
    {
        const string field = "Cpus_allowed_list:";
        return !OperatingSystem.IsLinux() || File.ReadLines("/proc/thread-self/status")
            .Any(static line => line.StartsWith(field, StringComparison.Ordinal) && !line.AsSpan().ContainsAny(",-"));
    }
}
