namespace QuilActors.Cli.Up;

/// <summary>The state of a node as <c>quil up</c> observes it.</summary>
enum NodeState
{
    /// <summary>Its process runs and has not answered yet.</summary>
    Starting,

    /// <summary>It answers in time.</summary>
    Up,

    /// <summary>It runs and answers late: its figures are the last known ones.</summary>
    Slow,

    /// <summary>It has no process.</summary>
    Down,
}

/// <summary>What is known of a node at one moment.</summary>
/// <param name="Status">The newest answer of its process; null while it has none.</param>
/// <param name="Earned">Its last known earnings, even if it is down; null if not known yet.</param>
sealed record NodeSample(string Name, NodeState State, NodeStatus? Status, UInt128? Earned)
{
    /// <summary>Its last known reverted earnings.</summary>
    public UInt128 Reverted { get; init; }
}

/// <summary>Tracks the last known status of one node across restarts.</summary>
sealed class NodeStatusTracker(string name)
{
    NodeStatus? _status;
    UInt128? _earned;
    UInt128 _reverted;
    int _start;
    bool _late;

    /// <param name="status">Null when nobody answered.</param>
    /// <param name="start">Which process of the node was asked.</param>
    /// <param name="late">Whether the answer came later than one should.</param>
    public void OnAsked(NodeStatus? status, int start, bool late)
    {
        _late = late || status is null;
        if (status is null)
            return;
        (_status, _start) = (status, start);
        if (!status.EarningsPending)
            (_earned, _reverted) = (status.EarnedUnits, status.RevertedUnits);
    }

    /// <summary>Records that the pending request is overdue.</summary>
    public void OnWaiting() => _late = true;

    /// <param name="start">The newest process.</param>
    public NodeSample Sample(bool isRunning, int start)
    {
        var state = !isRunning ? NodeState.Down : _status is null || _start != start ? NodeState.Starting
            : _late ? NodeState.Slow : NodeState.Up;
        return new NodeSample(name, state, state is NodeState.Up or NodeState.Slow ? _status : null, _earned)
        {
            Reverted = _reverted,
        };
    }
}
