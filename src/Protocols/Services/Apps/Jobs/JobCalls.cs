namespace QuilActors.Protocols.Services.Apps;

/// <summary>A page of a job's objects. The first one creates the job, and the last one starts it.</summary>
/// <param name="From">The number of objects on earlier pages.</param>
sealed record JobListing(JobSpec Spec, int From, IReadOnlyList<AppObjectInfo> Objects, bool IsLast)
{
    /// <summary>The most objects whose keys are sure to fit into one call.</summary>
    public const int ObjectsMax = 500;
}

/// <param name="Lease">The <see cref="UploadLease"/> under which the command's files were stored.</param>
sealed record CommandStart(JobSpec Spec, long Lease);

/// <param name="Jobs">The oldest comes first.</param>
sealed record JobList(IReadOnlyList<JobRow> Jobs);

/// <summary>A claimed part of the job's current round.</summary>
/// <param name="Object">Null for the reduce step of an app, and for the listing of a command.</param>
sealed record JobPart(JobRow Job, int Number, long Token, AppObjectInfo? Object)
{
    public PartReport ReportOf(PartStatus status, string? error = null)
        => new(Job.Serial, Job.Spec.Id, Job.Round, Number, Token, status, error);
}

/// <param name="HasMore">Whether the signal of the app's jobs is still set.</param>
sealed record ClaimResponse(JobPart? Part, bool HasMore);

enum PartStatus
{
    /// <summary>Renews the lease.</summary>
    Running,

    /// <summary>The result is stored.</summary>
    Done,

    /// <summary>The third failure of a part ends the job, or only the task if the report has one.</summary>
    Failed,

    /// <summary>The node could not run it for now, which is not counted.</summary>
    Postponed,

    /// <summary>No retry can succeed, so the job ends.</summary>
    Fatal,

    /// <summary>A task failed, and would fail again. The job continues with the other objects.</summary>
    Rejected,
}

sealed record PartReport(long Serial, string Job, int Round, int Part, long Token, PartStatus Status, string? Error)
{
    public JobPage? Page { get; init; }

    public TaskSummary? Task { get; init; }
}

/// <param name="IsObsolete">The job has ended, or the part was complete already.</param>
sealed record ReportResponse(bool IsObsolete);

/// <summary>Builds the calls of <see cref="JobService"/>. All but <see cref="Claim"/> are idempotent.</summary>
static class JobCalls
{
    public const string Service = "app-jobs", NoSuchJob = "NoSuchJob";

    /// <summary>The signal that is set while a part of one of the app's jobs can be claimed.</summary>
    public static string SignalOf(long serial, JobPlace place = JobPlace.Members)
        => $"jobs/{TableTransaction.Sorted(serial)}" + (place == JobPlace.Members ? "" : $"/{(int)place}");

    /// <summary>Response: <see cref="JobRow"/>, as for <see cref="Get"/> and <see cref="Cancel"/>.</summary>
    public static Call Add(JobListing listing) => Of(nameof(Add), listing).Idempotent();

    /// <summary>Starts the job of a command. Response: <see cref="JobRow"/>.</summary>
    public static Call Start(CommandStart start) => Of(nameof(Start), start).Idempotent();

    public static Call Get(string app, string id)
        => Call.Of(Service, nameof(Get), new() { ["App"] = app, ["Id"] = id }).Idempotent();

    public static Call Cancel(string app, string id) => Get(app, id) with { Action = nameof(Cancel) };

    /// <summary>Response: <see cref="JobList"/>.</summary>
    public static Call List(string app) => Call.Of(Service, nameof(List), new() { ["App"] = app }).Idempotent();

    /// <summary>Response: <see cref="ClaimResponse"/>.</summary>
    public static Call Claim(long serial, JobPlace place = JobPlace.Members)
        => Call.Of(Service, nameof(Claim), new() { ["Serial"] = serial, ["Place"] = (int)place });

    /// <summary>Response: <see cref="ReportResponse"/>.</summary>
    public static Call Report(PartReport report) => Of(nameof(Report), report).Idempotent();

    public static Call Report(JobPart part, PartStatus status, string? error = null)
        => Report(part.ReportOf(status, error));

    public static Call Of<T>(string action, T input)
        => new(Service, action, Call.Root, "", JobJson.Default.Encode(input));
}
