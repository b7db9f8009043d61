using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Builds the table calls of process apps. Only nodes make them, as the root key.</summary>
static class ProcessCalls
{
    public const string Service = "app-processes";

    /// <summary>The error code for a call of an instance that is no longer wanted.</summary>
    public const string Outdated = "Outdated";

    /// <summary>Begins a rollout of the live version. The response is an app update.</summary>
    public static Call Restart(string app) => Of(nameof(Restart), new(app));

    /// <summary>The response is an app update, which does not wait for the instances.</summary>
    /// <param name="counts">By process type.</param>
    public static Call Scale(string app, IReadOnlyDictionary<string, int> counts)
        => Of(nameof(Scale), new(app) { Counts = counts }).Idempotent();

    /// <summary>See <see cref="ReadProgress"/>.</summary>
    /// <param name="known">If the rollout is at this step, the call waits up to a second for the next.</param>
    public static Call GetRollout(string app, long rollout, RolloutStep? known = null)
        => Of(nameof(GetRollout), new(app) { Id = rollout, Step = known }).Idempotent();

    /// <summary>Fails a rollout, unless it has ended.</summary>
    /// <param name="rollout">0 for whichever is under way.</param>
    public static Call Cancel(string app, long rollout = 0)
        => Of(nameof(Cancel), new(app) { Id = rollout }).Idempotent(rollout != 0);

    public static Call Wake(string app) => Of(nameof(Wake), new(app)).Idempotent();

    /// <summary>Adds an instance for a one-off command. <see cref="ReadNumber"/> gives its id.</summary>
    public static Call AddOneOff(string app, bool isExclusive)
        => Of(nameof(AddOneOff), new(app) { IsExclusive = isExclusive });

    /// <summary>Renews the lease under which a member holds all its instances.</summary>
    public static Call Renew(Bytes32 member) => Of(nameof(Renew), new("") { Member = member });

    /// <param name="output">The last lines of an instance that has failed.</param>
    public static Call Report(string app, long instance, InstanceStatus status, IReadOnlyList<string>? output = null)
        => Of(nameof(Report), new(app) { Id = instance, Status = status, Output = output });

    /// <summary>The response is the deployed app with the version and secrets of this instance.</summary>
    public static Call GetApp(string app, long instance) => Of(nameof(GetApp), new(app) { Id = instance });

    /// <summary>Takes the lease of the database. <see cref="ReadNumber"/> gives the fencing token.</summary>
    public static Call Acquire(string app, long instance) => Of(nameof(Acquire), new(app) { Id = instance });

    /// <summary>Completes the instance's rollout and runs another call, in one transaction. The response is that
    /// call's.</summary>
    public static Call Switch(string app, long instance, Call migration)
        => Of(nameof(Switch), new(app) { Id = instance, Migration = migration }).Idempotent(migration.IsIdempotent);

    public static RolloutProgress ReadProgress(Answer answer) => ProcessJson.Default.Decode<RolloutProgress>(answer);

    public static long ReadNumber(Answer answer) => (long)answer.Open()["Number"]!;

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

    public bool IsExclusive { get; init; }

    public Bytes32 Member { get; init; }

    public InstanceStatus? Status { get; init; }

    public IReadOnlyList<string>? Output { get; init; }

    public Call? Migration { get; init; }
}

/// <param name="Step">Null once it has ended.</param>
sealed record RolloutProgress(long Id, int Version, RolloutStep? Step)
{
    /// <summary>Why it failed; null if it has not.</summary>
    public string? Error { get; init; }

    /// <summary>The last lines of the process that failed.</summary>
    public IReadOnlyList<string> Output { get => field ?? []; init; }

    /// <summary>A revision of the app that includes the outcome.</summary>
    public long Revision { get; init; }
}
