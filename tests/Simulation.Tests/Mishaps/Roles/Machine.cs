using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>A server in one role, with what can happen to its data folder. Its key is on another disk.</summary>
abstract class Machine(SimNode node)
{
    public SimNode Node => node;

    public virtual IEnumerable<SimNode> Processes => [node];

    /// <returns>Puts a copy of the present folder in its place, while the machine is stopped.</returns>
    public abstract Action Backup();

    public abstract void Wipe();

    /// <summary>Adds a stopped machine with the same key and data.</summary>
    public abstract Machine Copy();

    public abstract void SetFull(bool isFull);

    public abstract void Damage();

    /// <summary>Flips one bit in each of some files, and leaves enough on the other victims to repair them.</summary>
    /// <returns>The number of files.</returns>
    public abstract int FlipBits(int victim, int victims);

    /// <summary>Each problem that its status shows, with the remedy.</summary>
    public abstract Task<IEnumerable<string>> HealthAsync();

    public void Start() => node.Start();

    public void Kill()
    {
        foreach (var process in Processes)
            process.Crash(CrashMode.LoseUnsynced);
    }

    /// <summary>Stops it as SIGTERM does.</summary>
    public virtual async Task StopAsync()
    {
        foreach (var process in Processes.Where(static process => process.IsUp))
        {
            var stopped = new TaskCompletionSource();
            process.Stop(stopped.SetResult);
            await stopped.Task;
        }
    }
}
