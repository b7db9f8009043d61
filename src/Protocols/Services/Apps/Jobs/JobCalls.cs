using QuilActors.Protocols.Os.Services;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>A page of a job's objects. The first one creates the job, and the last one starts it.</summary>
/// <param name="From">The number of objects on earlier pages.</param>
sealed record JobListing(JobSpec Spec, int From, IReadOnlyList<AppObjectInfo> Objects, bool IsLast)
{
    /// <summary>The most objects whose keys are sure to fit into one call.</summary>
    public const int ObjectsMax = 500;
}

/// <param name="Jobs">The oldest comes first.</param>
sealed record JobList(IReadOnlyList<JobRow> Jobs);

/// <summary>A claimed part of the job's current round.</summary>
/// <param name="Object">Null for the reduce step.</param>
sealed record JobPart(JobRow Job, int Number, long Token, AppObjectInfo? Object);

/// <param name="HasMore">Whether the signal of the app's jobs is still set.</param>
sealed record ClaimResponse(JobPart? Part, bool HasMore);

enum PartStatus
{
    /// <summary>Renews the lease.</summary>
    Running,

    /// <summary>The result is stored.</summary>
    Done,

    /// <summary>The guest failed. The third failure of a part ends the job.</summary>
    Failed,

    /// <summary>The node could not run it for now, which is not counted.</summary>
    Postponed,

    /// <summary>No retry can succeed, so the job ends.</summary>
    Fatal,
}

sealed record PartReport(long Serial, string Job, int Round, int Part, long Token, PartStatus Status, string? Error);

/// <summary>Builds the calls of <see cref="JobService"/>. All but <see cref="Claim"/> are idempotent.</summary>
static class JobCalls
{
    public const string Service = "app-jobs", NoSuchJob = "NoSuchJob";

    /// <summary>The signal that is set while a part of one of the app's jobs can be claimed.</summary>
    public static string SignalOf(long serial) => "jobs/" + TableTransaction.Sorted(serial);

    /// <summary>Response: <see cref="JobRow"/>, as for <see cref="Get"/> and <see cref="Cancel"/>.</summary>
    public static Call Add(JobListing listing) => Of(nameof(Add), listing).Idempotent();

    public static Call Get(string app, string id)
        => Call.Of(Service, nameof(Get), new() { ["App"] = app, ["Id"] = id }).Idempotent();

    public static Call Cancel(string app, string id) => Get(app, id) with { Action = nameof(Cancel) };

    /// <summary>Response: <see cref="JobList"/>.</summary>
    public static Call List(string app) => Call.Of(Service, nameof(List), new() { ["App"] = app }).Idempotent();

    /// <summary>Response: <see cref="ClaimResponse"/>.</summary>
    public static Call Claim(long serial) => Call.Of(Service, nameof(Claim), new() { ["Serial"] = serial });

    public static Call Report(JobPart part, PartStatus status, string? error = null) => Of(nameof(Report),
        new PartReport(part.Job.Serial, part.Job.Spec.Id, part.Job.Round, part.Number, part.Token, status, error))
        .Idempotent();

    static Call Of<T>(string action, T input) => new(Service, action, Call.Root, "", JobJson.Default.Encode(input));
}
