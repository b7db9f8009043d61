using System.ComponentModel;
using System.Diagnostics;

namespace QuilActors.Sandbox;

/// <summary>Decides when a runner with an overdue call is stuck. A runner has a low priority, so on a busy machine it
/// may only be waiting for a processor, and killing it would fail the calls of all apps.</summary>
sealed class OverdueRule
{
    // Checks are counted instead of measuring time, so that a machine that was suspended gets the full grace period.
    public const int ChecksMax = 5, StarvedChecksMax = 60;

    /// <summary>More than a call needs to notice its deadline.</summary>
    static readonly TimeSpan ProcessorTimeMax = TimeSpan.FromSeconds(2);

    TimeSpan _usedAtDeadline;

    /// <returns>Zero and false if the process cannot be inspected.</returns>
    public static (TimeSpan Used, bool IsRunnable) Inspect(int id)
    {
        try
        {
            using var process = Process.GetProcessById(id);
            return (process.TotalProcessorTime, process.Threads.Cast<ProcessThread>()
                .Any(static thread => thread.ThreadState == System.Diagnostics.ThreadState.Running));
        }
        catch (Exception fault) when (fault is ArgumentException or InvalidOperationException or Win32Exception)
        {
            return default;
        }
    }

    /// <param name="checks">How often in a row the call has been found overdue.</param>
    public bool IsStuck(int checks, (TimeSpan Used, bool IsRunnable) runner)
    {
        if (checks == 1)
            _usedAtDeadline = runner.Used;
        var isStarved = runner.IsRunnable && runner.Used - _usedAtDeadline < ProcessorTimeMax;
        return checks > (isStarved ? StarvedChecksMax : ChecksMax);
    }
}
