namespace QuilActors.TestKit.Sim;

/// <summary>A one-shot barrier for the workloads of several nodes. A node that crashes while waiting must arrive again
/// after its restart. Once open, it stays open.</summary>
public sealed class SimBarrier
{
    readonly World _world;
    readonly List<(SimProcess Process, TaskCompletionSource Passed)> _waiting = [];

    internal SimBarrier(World world, string name, IReadOnlyList<SimNode> nodes)
        => (_world, Name, Nodes) = (world, name, nodes);

    /// <summary>Its name in reports.</summary>
    public string Name { get; }

    /// <summary>The participants.</summary>
    public IReadOnlyList<SimNode> Nodes { get; }

    /// <summary>Whether all participants have arrived.</summary>
    public bool IsOpen { get; private set; }

    /// <summary>The participants that have not arrived; empty once it is open.</summary>
    public IEnumerable<SimNode> Missing
        => Nodes.Where(node => !IsOpen && !_waiting.Exists(one => ReferenceEquals(one.Process, node.Process)));

    /// <summary>Signals a node's arrival.</summary>
    /// <returns>Completes when all have arrived; never, if the node's process dies first.</returns>
    public Task Come(SimNode node)
    {
        var passed = new TaskCompletionSource();
        if (node.Process is { } process)
            _waiting.Add((process, passed));
        // Resume the waiters in a separate event, not inside the last arrival's turn.
        _world.After(TimeSpan.Zero, Look);
        return passed.Task;
    }

    void Look()
    {
        if (Missing.Any())
            return;
        IsOpen = true;
        var passing = _waiting.ToArray();
        _waiting.Clear();
        foreach (var (process, passed) in passing)
        {
            if (!process.IsDead)
                process.WhenAwake(passed.SetResult);
        }
    }
}
