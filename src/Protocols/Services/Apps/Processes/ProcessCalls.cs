using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Builds the table calls of process apps. Only nodes make them, as the root key.</summary>
static class ProcessCalls
{
    public const string Service = "app-processes";

    /// <summary>It does nothing, but a member of the previous level deploys no volume unless it succeeds.</summary>
    public const string CheckVolumes = nameof(CheckVolumes);

    /// <summary>The error code for a call of an instance that is no longer wanted.</summary>
    public const string Outdated = "Outdated";

    /// <summary>Begins a rollout of the live version. The response is an app update.</summary>
    public static Call Restart(string app) => Of(nameof(Restart), new(app));

    /// <summary>Begins a rollout of the live version in another pool. The response is an app update.</summary>
    /// <param name="pool">A name as an administrator has typed it.</param>
    public static Call Move(string app, string pool) => Of(nameof(Move), new(app) { Pool = pool });

    /// <summary>The response is an app update, which does not wait for the instances.</summary>
    /// <param name="counts">By process type.</param>
    public static Call Scale(string app, IReadOnlyDictionary<string, int> counts)
        => Of(nameof(Scale), new(app) { Counts = counts }).Idempotent();

    /// <summary>Stops or starts one service. The response is an app update, which does not wait for that.</summary>
    public static Call EnableService(string app, string service, bool isEnabled) => Of(nameof(EnableService),
        new(app) { Counts = new Dictionary<string, int> { [service] = isEnabled ? 1 : 0 } }).Idempotent();

    /// <summary>See <see cref="ReadProgress"/>.</summary>
    /// <param name="known">If the rollout is at this step, the call waits up to a second for the next.</param>
    public static Call GetRollout(string app, long rollout, RolloutStep? known = null)
        => Of(nameof(GetRollout), new(app) { Id = rollout, Step = known }).Idempotent();

    /// <summary>Fails a rollout, unless it has ended.</summary>
    /// <param name="rollout">0 for whichever is under way.</param>
    public static Call Cancel(string app, long rollout = 0)
        => Of(nameof(Cancel), new(app) { Id = rollout }).Idempotent(rollout != 0);

    public static Call Wake(string app) => Of(nameof(Wake), new(app)).Idempotent();

    /// <summary>Adds an instance for a one-off command. The response is a <see cref="OneOffTicket"/>.</summary>
    public static Call AddOneOff(string app, bool isExclusive)
        => Of(nameof(AddOneOff), new(app) { IsExclusive = isExclusive });

    public static Call StopOneOff(string app, long instance)
        => Of(nameof(StopOneOff), new(app) { Id = instance }).Idempotent();

    /// <summary>Renews the lease under which a member holds all its instances.</summary>
    public static Call Renew(Bytes32 member) => Of(nameof(Renew), new("") { Member = member });

    /// <param name="output">The last lines of an instance that has failed.</param>
    public static Call Report(ProcessRequest instance, InstanceStatus status, IReadOnlyList<string>? output = null)
        => Of(nameof(Report), instance with { Status = status, Output = output });

    /// <param name="status">Ready once its copy has caught up, or declined.</param>
    public static Call ReportStandby(string app, Bytes32 member, string node, InstanceStatus status)
        => Of(nameof(ReportStandby), new(app) { Member = member, Node = node, Status = status });

    /// <summary>The response is the deployed app with the version and secrets of this instance.</summary>
    public static Call GetApp(ProcessRequest instance) => Of(nameof(GetApp), instance);

    /// <summary>Precedes each start of a candidate or a primary. The response is a <see cref="LaunchPermit"/>.
    /// </summary>
    /// <param name="claim">See <see cref="Rollout.ReleaseClaim"/>.</param>
    public static Call Launch(ProcessRequest instance, long claim)
        => Of(nameof(Launch), instance with { Claim = claim });

    /// <summary>Completes the instance's rollout.</summary>
    /// <param name="migration">The staged changes of the database, which are committed with it.</param>
    public static Call Switch(ProcessRequest instance, byte[]? migration, string? note = null)
        => Of(nameof(Switch), instance with { Migration = migration, Note = note });

    /// <summary>The primary's call; see <see cref="ServicePasswords"/>.</summary>
    public static Call SharePassword(ProcessRequest instance, string password)
        => Of(nameof(SharePassword), instance with { Password = password });

    /// <summary>Lets an app reach another. The response is an app update.</summary>
    public static Call Link(string app, LinkChoice link) => Of(nameof(Link), new(app) { Link = link }).Idempotent();

    public static Call Unlink(string app, LinkChoice link) => Of(nameof(Unlink), new(app) { Link = link });

    public static RolloutProgress ReadProgress(Answer answer) => Read<RolloutProgress>(answer);

    public static T Read<T>(Answer answer) => ProcessJson.Default.Decode<T>(answer);

    public static Refusal PlanChanged() => new(Outdated, "the app was changed");

    static Call Of(string action, ProcessRequest request)
        => new(Service, action, Call.Root, "", ProcessJson.Default.Encode(request));
}

/// <summary>The arguments of <see cref="ProcessCalls"/>.</summary>
sealed record ProcessRequest(string App)
{
    /// <summary>Of a rollout or an instance.</summary>
    public long Id { get; init; }

    public IReadOnlyDictionary<string, int>? Counts { get; init; }

    public RolloutStep? Step { get; init; }

    public string? Pool { get; init; }

    public bool IsExclusive { get; init; }

    public Bytes32 Member { get; init; }

    /// <summary>The member's name.</summary>
    public string? Node { get; init; }

    public InstanceStatus? Status { get; init; }

    public IReadOnlyList<string>? Output { get; init; }

    public long Claim { get; init; }

    public byte[]? Migration { get; init; }

    public string? Password { get; init; }

    public LinkChoice? Link { get; init; }

    /// <summary>For <see cref="RolloutProgress.Note"/>.</summary>
    public string? Note { get; init; }

    /// <summary>Identifies an instance in the calls that its member makes.</summary>
    public static ProcessRequest Of(string app, AppInstance instance, string node)
        => new(app) { Id = instance.Id, Member = instance.Member!.Value, Node = node };
}

/// <param name="Token">The fencing token, if the instance opens the database.</param>
/// <param name="HoldsVolume">See <see cref="VolumeRules.HoldsChanges"/>.</param>
sealed record LaunchPermit(bool RunsRelease, long Token, bool HoldsVolume = false);

/// <param name="Revision">The first revision of the app whose plan may have the instance.</param>
sealed record OneOffTicket(long Serial, long Revision, AppInstance Instance);

/// <param name="Step">Null once it has ended.</param>
sealed record RolloutProgress(long Id, int Version, RolloutStep? Step)
{
    /// <summary>Why it failed; null if it has not.</summary>
    public string? Error { get; init; }

    /// <summary>The last lines of the process that failed.</summary>
    public IReadOnlyList<string> Output { get => field ?? []; init; }

    /// <summary>What its first instance has to tell the user after a success.</summary>
    public string? Note { get; init; }

    /// <summary>A revision of the app that includes the outcome.</summary>
    public long Revision { get; init; }
}
