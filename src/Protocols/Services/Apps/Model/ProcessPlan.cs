using System.Collections.Immutable;
using System.Text.Json.Serialization;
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

    /// <summary>Null unless the live generation comes from a deploy that can be undone.</summary>
    public Probation? Probation { get; init; }

    /// <summary>The live generation's <see cref="InstanceStatus.Completed"/>. A failover does not repeat them.
    /// </summary>
    public string? Completed { get; init; }

    /// <summary>The services that a user has stopped; null for none.</summary>
    public ImmutableList<string>? DisabledServices { get; init; }

    /// <summary>The members that last ran its main instances. They have its files, so they are preferred.</summary>
    public ImmutableList<Bytes32> LastMembers { get => field ?? []; init; }

    public ImmutableList<Decline> Declines { get => field ?? []; init; }

    /// <summary>Null unless the live generation has a volume, and another member can keep a copy.</summary>
    public Standby? Standby { get; init; }

    /// <summary>Null unless the live generation has schedules that run commands.</summary>
    public ImmutableList<ScheduledCommand>? Commands { get; init; }

    /// <summary>When the instances in a pool that the app has left are dropped; null if there are none.</summary>
    public long? StopBy { get; init; }

    public bool IsDisabled(string? service) => service is not null && DisabledServices?.Contains(service) == true;

    /// <summary>The web instances that take requests once they are ready.</summary>
    public IEnumerable<AppInstance> Routable()
        => Instances.Where(one => one is { IsWeb: true, Goal: InstanceGoal.Run } && one.Generation == Live);

    /// <summary>The web instances whose members take requests now.</summary>
    public IEnumerable<AppInstance> Serving() => Instances.Where(one
        => one is { IsWeb: true, Goal: InstanceGoal.Run, IsStranded: false }
        && ((one.Generation == Live && one.State == InstanceState.Ready) || one.Status.IsServing));

    /// <summary>Those of the live generation that are to run; see <see cref="AppInstance.IsMain"/>.</summary>
    public IEnumerable<AppInstance> MainInstances()
        => Instances.Where(one => one is { IsMain: true, Goal: InstanceGoal.Run } && one.Generation == Live);

    public AppInstance? Find(long id) => Instances.Find(one => one.Id == id);

    /// <summary>Whether the instance belongs to the rollout, which fails if the instance does.</summary>
    public bool IsCandidate(AppInstance instance) => instance.Generation == Rollout?.Generation;

    /// <summary>The rollout's instances that have a member. The others do not delay it.</summary>
    public IEnumerable<AppInstance> Candidates() => Instances.Where(one => IsCandidate(one) && one.Member is not null);

    /// <summary>One that has started keeps this place, so that only one runs the release command.</summary>
    /// <returns>Null if no member takes the rollout's code, or none takes its services.</returns>
    public AppInstance? FirstCandidate()
        => Instances.Exists(one => one is { HoldsServices: true, Member: null } && IsCandidate(one)) ? null
            : Candidates().Where(one => !one.HoldsServices).MinBy(one => one.Goal != InstanceGoal.Run);

    /// <summary>The only instance that may have the database open.</summary>
    public AppInstance? Primary() => Instances.Find(one => one.OwnsLog && one.Goal != InstanceGoal.Prepare);

    public IEnumerable<Bytes32> Members() => Instances.Select(one => one.Member).OfType<Bytes32>().Distinct();

    /// <summary>Adds an instance, or replaces the one with its id.</summary>
    public ProcessPlan With(AppInstance instance) => this with
    {
        Instances = Find(instance.Id) is { } old ? Instances.Replace(old, instance) : Instances.Add(instance),
    };

    public ProcessPlan Without(AppInstance instance) => this with { Instances = Instances.Remove(instance) };

    /// <summary>An instance that may have started stays until its member has stopped it, or is lost.</summary>
    public ProcessPlan Retire(AppInstance instance) => instance.Goal == InstanceGoal.Prepare ? Without(instance)
        : With(instance with { Goal = InstanceGoal.Stop });
}

/// <summary>The instances that one rollout starts, and those that later replace them.</summary>
/// <param name="Id">Also identifies that rollout.</param>
/// <param name="HasLog">Whether it has a replicated log, of a SQLite file or of a volume.</param>
sealed record Generation(
    long Id, int Version, [property: JsonPropertyName("HasDatabase")] bool HasLog, bool HasVolume = false)
{
    /// <summary>The type of the worker that holds the volume, if the version has no web process.</summary>
    public string? MainWorker { get; init; }

    public bool HasStack { get; init; }

    /// <summary>Whether an instance of its own holds the services and the volume, so that the others have no data.
    /// </summary>
    public bool RollsCode { get; init; }

    /// <summary>The pool whose hosts run its instances; null for the members.</summary>
    public string? Pool { get; init; }
}

/// <summary>The member that follows the log of an app's volume, and is preferred as the next primary.</summary>
/// <param name="IsReady">Whether its copy has caught up with the log.</param>
/// <param name="AbsentSince">When the leader first found it unreachable.</param>
sealed record Standby(Bytes32 Member, bool IsReady = false, long? AbsentSince = null);

/// <summary>A deploy, rollback, restart or change of secrets that is under way.</summary>
/// <param name="Deadline">When it fails, whatever it waits for.</param>
sealed record Rollout(Generation Generation, RolloutStep Step, bool RunsRelease, long Deadline)
{
    /// <summary>A random number of the one attempt that may run the release command.</summary>
    public long? ReleaseClaim { get; init; }

    /// <summary>The position of the app's volume when another version first started on it.</summary>
    public long? VolumeBefore { get; init; }

    /// <summary>Null unless the new folders of the volume start with the files of a running instance.</summary>
    public FileSource? TakesFiles { get; init; }

    /// <summary>Null unless it works on the data of a service.</summary>
    public Maintenance? Maintenance { get; init; }

    /// <summary>Whether it replaces only code, which uses the services of the live generation meanwhile.</summary>
    public bool KeepsServices { get; init; }
}

/// <summary>What a rollout does to the data of a PostgreSQL service, while the whole app is stopped. Like a migration,
/// that reaches the log only with the switch.</summary>
sealed record Maintenance(MaintenanceKind Kind, string Service)
{
    /// <summary>Its name in the app's log.</summary>
    public const string Source = "maintenance";
}

enum MaintenanceKind { Upgrade, Password }

/// <summary>An instance whose files a rollout takes. It stops first, and the rollout stays on its machine.</summary>
sealed record FileSource(long Instance, Bytes32 Member);

/// <summary>The first moments of a deployed version, in which a crash brings the previous one back.</summary>
sealed record Probation(int Previous, long Until);

enum RolloutStep
{
    /// <summary>The members unpack the archives.</summary>
    Preparing,

    /// <summary>The old instances of an app with a database stop.</summary>
    Stopping,
    Releasing,
    Starting,
}

/// <summary>One sandbox, which is restarted in place. If its member is lost, a new instance replaces it.</summary>
/// <param name="Number">Counts from 1 within its type and generation.</param>
sealed record AppInstance(long Id, Generation Generation, string Type, int Number)
{
    /// <summary>The key of a member or a host; null while none can take it.</summary>
    public Bytes32? Member { get; init; }

    public InstanceGoal Goal { get; init; }

    public InstanceStatus Status { get => field ?? InstanceStatus.Pending; init; }

    /// <summary>When its state last changed.</summary>
    public long Since { get; init; }

    /// <summary>Whether it is a one-off command for which the app's other instances stop.</summary>
    public bool IsExclusive { get; init; }

    /// <summary>Null unless it is a one-off command that this schedule has started.</summary>
    public AppTrigger? Schedule { get; init; }

    /// <summary>Whether its host is lost, and no other one can take it.</summary>
    public bool IsStranded { get; init; }

    public string Name => $"{Type}.{Number}";

    public InstanceState State => Status.State;

    public bool IsWeb => Type == AppProcess.WebType;

    /// <summary>Whether it is a web instance, or the one that holds the volume instead.</summary>
    public bool IsMain => Generation.RollsCode ? HoldsServices : IsWeb || Type == Generation.MainWorker;

    /// <summary>Whether it runs the services, and none of the app's own code.</summary>
    public bool HoldsServices => Generation.RollsCode && Type == AppProcess.StackType;

    /// <summary>Whether it is a web instance or worker that reaches the services from any machine.</summary>
    public bool IsBesideServices => Generation.RollsCode && !HoldsServices && !IsOneOff;

    public bool IsStateless => !Generation.HasLog || IsBesideServices;

    public bool IsOneOff => Type == AppProcess.RunType;

    /// <summary>Whether it holds the lease and opens the database, which the app's other instances then share.
    /// </summary>
    public bool OwnsLog => Generation.HasLog && (IsMain || IsExclusive);

    public bool SharesDatabase => !IsStateless && !OwnsLog;

    /// <summary>Whether it must stop before another instance can open the database or volume.</summary>
    public bool UsesSession => !IsStateless && !Status.IsInService;
}

/// <summary>What the leader asks of an instance.</summary>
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

    /// <summary>The names of the services that have run to completion, separated by spaces.</summary>
    public string? Completed { get; init; }

    /// <summary>The latest failure, as in <c>Exited: web.1 exited with code 1</c>, until it has run steadily.
    /// </summary>
    public string? Error { get; init; }

    /// <summary>Whether it has had no request for the app's idle time.</summary>
    public bool IsIdle { get; init; }

    /// <summary>Whether it is still starting, but has taken over a web service that answers meanwhile.</summary>
    public bool IsServing { get; init; }

    /// <summary>Whether it is a command inside or beside running services. It ends with those, and not with its
    /// generation.</summary>
    public bool IsInService { get; init; }

    /// <summary>Whether it holds the services on a machine that is stopping, so that the code must stop first.
    /// </summary>
    public bool IsLeaving { get; init; }

    /// <summary>Whether it is a task whose command has succeeded, and so is not repeated.</summary>
    public bool IsFinished { get; init; }

    /// <summary>The member declines only because it cannot store more, so it could still serve reads.</summary>
    public bool IsLastResort { get; init; }
}

/// <summary>A member gets no further instance of a generation for a while.</summary>
/// <param name="Node">The member's name.</param>
/// <param name="IsLastResort">It still gets those that no other member takes.</param>
sealed record Decline(Bytes32 Member, string Node, long Generation, string Reason, long Until, bool IsLastResort);
