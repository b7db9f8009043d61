using System.Collections.Immutable;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The row that says which instances of an app should run where, and what their members have reported. Times
/// are milliseconds since 1970. Property names and enum values are a stored format.</summary>
sealed record ProcessPlan
{
    /// <summary>What serves requests; null until a rollout has succeeded.</summary>
    public Generation? Live { get; init; }

    public Rollout? Rollout { get; init; }

    public ImmutableList<AppInstance> Instances { get => field ?? []; init; }

    /// <summary>The counts from <c>quil app scale</c>, by process type.</summary>
    public ImmutableSortedDictionary<string, int> Scale
    {
        get => field ?? ImmutableSortedDictionary<string, int>.Empty;
        init;
    }

    public bool IsAsleep { get; init; }

    /// <summary>The members that ran its web instances when it fell asleep, and so have its files.</summary>
    public ImmutableList<Bytes32> SleptOn { get => field ?? []; init; }

    public ImmutableList<Decline> Declines { get => field ?? []; init; }

    /// <summary>The web instances that take requests once they are ready.</summary>
    public IEnumerable<AppInstance> Routable()
        => Instances.Where(one => one is { IsWeb: true, Goal: InstanceGoal.Run } && one.Generation == Live);

    public AppInstance? Find(long id) => Instances.Find(one => one.Id == id);

    /// <summary>Whether the instance belongs to the rollout, which fails if the instance does.</summary>
    public bool IsCandidate(AppInstance instance) => instance.Generation == Rollout?.Generation;
}

/// <summary>The instances that one rollout starts, and those that later replace them.</summary>
/// <param name="Id">Also identifies that rollout.</param>
sealed record Generation(long Id, int Version, bool HasDatabase);

/// <summary>A deploy, rollback, restart or change of secrets that is under way.</summary>
sealed record Rollout(Generation Generation, RolloutStep Step, bool RunsRelease);

enum RolloutStep
{
    /// <summary>The members unpack the archives.</summary>
    Preparing,

    /// <summary>The old instances of an app with a database stop.</summary>
    Stopping,
    Releasing,
    Starting,
}

/// <summary>One sandbox, which is restarted in place. An instance that moves gets a new id.</summary>
/// <param name="Number">Counts from 1 within its type and generation.</param>
sealed record AppInstance(long Id, Generation Generation, string Type, int Number)
{
    /// <summary>Null while no member can take it.</summary>
    public Bytes32? Member { get; init; }

    public InstanceGoal Goal { get; init; }

    public InstanceStatus Status { get => field ?? InstanceStatus.Pending; init; }

    /// <summary>When its state last changed.</summary>
    public long Since { get; init; }

    /// <summary>Whether it is a one-off command for which the app's other instances stop.</summary>
    public bool IsExclusive { get; init; }

    public string Name => $"{Type}.{Number}";

    public InstanceState State => Status.State;

    public bool IsWeb => Type == AppProcess.WebType;

    public bool IsOneOff => Type == AppProcess.RunType;

    /// <summary>Whether it holds the lease and opens the database, which the app's other instances then share.
    /// </summary>
    public bool OwnsDatabase => Generation.HasDatabase && (IsWeb || IsExclusive);
}

/// <summary>What the leader asks of an instance. It only advances.</summary>
enum InstanceGoal { Prepare, Run, Stop }

enum InstanceState
{
    Pending,

    /// <summary>Its archives are unpacked.</summary>
    Prepared,

    /// <summary>It runs the rollout's release command before its own.</summary>
    Releasing,
    Starting,
    Ready,

    /// <summary>It has failed, and waits for its next start.</summary>
    Crashed,

    /// <summary>Its member cannot run it.</summary>
    Declined,
    Stopped,
}

/// <summary>What a member reports of an instance.</summary>
sealed record InstanceStatus(InstanceState State)
{
    public static InstanceStatus Pending { get; } = new(InstanceState.Pending);

    public int Restarts { get; init; }

    /// <summary>The latest failure, as in <c>CrashLoop: web.1 exited with code 1</c>, until it has run steadily.
    /// </summary>
    public string? Error { get; init; }

    /// <summary>Whether it has had no request for the app's idle time.</summary>
    public bool IsIdle { get; init; }
}

/// <summary>A member gets no further instance of a generation for a while.</summary>
/// <param name="Reason">Begins with the member's name.</param>
sealed record Decline(Bytes32 Member, long Generation, string Reason, long Until);
