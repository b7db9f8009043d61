using QuilActors.Protocols.Machines;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Cluster;

/// <summary>This machine's current view of the cluster and its leader. Thread-safe.</summary>
sealed class ClusterView
{
    readonly Lock _gate = new();
    readonly MoveLog _moves = new();
    readonly LostMachines _lost = new();
    ClusterState _now = ClusterState.Alone;
    TaskCompletionSource _changed = New();

    /// <summary>The newest state; <see cref="ClusterState.Alone"/> while this machine is not a member.</summary>
    public ClusterState Now
    {
        get
        {
            lock (_gate)
                return _now;
        }
    }

    /// <summary>The reachable machine that runs the node; null if there is none.</summary>
    public Machine? Leader => Now.Leader;

    /// <inheritdoc cref="MoveLog.Moves"/>
    public IReadOnlyList<MachineMove> Moves()
    {
        lock (_gate)
            return _moves.Moves;
    }

    /// <summary>Waits until the state satisfies a predicate.</summary>
    /// <exception cref="OperationCanceledException">It was cancelled.</exception>
    public async Task<ClusterState> WaitFor(Predicate<ClusterState> fits, CancellationToken cancel)
    {
        while (true)
        {
            Task changed;
            lock (_gate)
            {
                if (fits(_now))
                    return _now;
                changed = _changed.Task;
            }
            await changed.WaitAsync(cancel);
        }
    }

    /// <summary>The next state in which another machine leads, or none does.</summary>
    /// <param name="leader">The one that led, as the caller knows it.</param>
    /// <param name="cancel">Ends the waiting.</param>
    public Task<ClusterState> WaitForOther(Machine? leader, CancellationToken cancel)
        => WaitFor(state => (state.Leader?.Address, state.Leader?.Epoch) != (leader?.Address, leader?.Epoch), cancel);

    /// <inheritdoc cref="LostMachines"/>
    internal IReadOnlyList<Machine> Lost()
    {
        lock (_gate)
            return _lost.At(new Instant(DateTime.UtcNow.Ticks));
    }

    internal void Tell(ClusterState state)
    {
        TaskCompletionSource told;
        lock (_gate)
        {
            _now = state;
            var now = new Instant(DateTime.UtcNow.Ticks);
            _moves.OnState(state, now);
            _lost.OnState(state, now);
            told = _changed;
            _changed = New();
        }
        told.SetResult();
    }

    static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
