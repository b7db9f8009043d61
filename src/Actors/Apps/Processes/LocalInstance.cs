using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>The state of an instance on its member. Its lifecycle writes it, and any thread may read it.</summary>
/// <param name="onStatus">Is called after each change of <see cref="Status"/>.</param>
[Secret]
sealed class LocalInstance(LocalApp app, AppInstance assigned, string node, Action onStatus)
{
    volatile AppInstance _assigned = assigned;
    volatile bool _isHandedOver;

    public LocalApp App => app;

    /// <summary>As it was when its actor started. Only one that holds services passes from generation to generation.
    /// </summary>
    public AppInstance Assigned
        => _assigned.HoldsServices && Planned is { Generation: var current } && current != _assigned.Generation
            ? _assigned = _assigned with { Generation = current } : _assigned;

    public string Name => _assigned.Name;

    public string Node => node;

    /// <summary>Identifies it in table calls.</summary>
    public ProcessRequest Caller => ProcessRequest.Of(app.Name, _assigned, node);

    public ProcessPlan? Plan => app.Current?.Plan;

    /// <summary>As it is in the plan now; null once it is no longer assigned to this member.</summary>
    public AppInstance? Planned => Plan?.Find(_assigned.Id) is { } one && one.Member == _assigned.Member ? one : null;

    public InstanceGoal Goal
        => app.IsNodeStopping || Console?.IsAbandoned == true ? InstanceGoal.Stop : Planned?.Goal ?? InstanceGoal.Stop;

    public bool IsCandidate => Plan?.IsCandidate(Assigned) == true;

    /// <summary>The files with which the new folders of its volume start; null for none.</summary>
    public KeptFiles? FilesToTake => IsCandidate ? app.Stopped.Of(Plan?.Rollout?.TakesFiles?.Instance) : null;

    public bool IsAdmitted { get; set; }

    public bool IsHandedOver => _isHandedOver;

    public InstanceStatus Status
    {
        get => field ?? InstanceStatus.Pending with { Restarts = _assigned.Status.Restarts };
        set
        {
            if (value == field)
                return;
            field = value;
            onStatus();
        }
    }

    /// <summary>Null while no process runs.</summary>
    public IInstanceLink? Link { get; set; }

    /// <summary>Null unless it is a web instance that has become ready.</summary>
    public WebEndpoint? Endpoint { get; set; }

    /// <summary>Null unless it is a one-off command.</summary>
    public OneOffConsole? Console { get; init; }

    /// <summary>The latest failure of a database session that it opened.</summary>
    public DatabaseLost? Lost { get; set; }

    /// <summary>Those of its present or next process.</summary>
    public KeptFiles Files { get; set; } = new();

    public RecentOutput Output { get; } = new();

    public void Enter(InstanceState state)
        => Status = Status with { State = state, IsIdle = false, IsFinished = false };

    /// <summary>What a stopping node reports instead of <see cref="Status"/>. Null leaves the instance assigned.
    /// </summary>
    public InstanceStatus? HandoverStatus() => _isHandedOver && Plan is { } plan && Planned is { } planned
        ? HandoverRules.ReportOf(plan, planned, Status.State is InstanceState.Stopped or InstanceState.Declined) : null;

    /// <summary>Says whether another member should take it over.</summary>
    public void HandOver(bool isWanted)
    {
        if (Interlocked.Exchange(ref _isHandedOver, isWanted) == isWanted)
            return;
        onStatus();
        app.Changes.Notify();
    }
}
