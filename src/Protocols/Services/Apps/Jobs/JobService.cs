using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The table service behind <see cref="JobCalls"/>. Only nodes can reach it.</summary>
sealed class JobService(TableTransaction tx, Input input)
{
    public const string Alarm = "app-job";

    const int ActiveMax = 10;

    /// <summary>How often an active job is checked for expired leases, and how long its listing may stall.</summary>
    const int CheckMs = 1_000, ListingTimeoutMs = 120_000;

    static JobJson Json => JobJson.Default;

    WorkerLedger Workers => new(tx);

    /// <summary>The rows of its jobs are discarded with the app's other data.</summary>
    public static void OnAppRemoved(TableTransaction tx, long serial) => tx.SetSignal(JobCalls.SignalOf(serial), false);

    /// <param name="name">The app's serial and the job's id.</param>
    public static void OnAlarm(TableTransaction tx, string name)
    {
        var serial = TableTransaction.NumberAt(name, 0);
        var store = new JobStore(tx, serial);
        if (!Exists(tx, serial) || store.Find(name.Split(' ')[1]) is not { IsActive: true } job)
            return;
        if (job.State == JobState.Listing && tx.Now - job.Changed > ListingTimeoutMs)
        {
            store.End(job with { Error = "the listing of its objects was interrupted; run it again" }, JobState.Failed);
            return;
        }
        var scheduler = new JobScheduler(tx, serial);
        scheduler.EndIfStopped(job.Spec.Id);
        scheduler.UpdateSignal(job.Spec.Place);
        tx.SetAlarm(tx.Now + (IsPaused(tx, serial) ? JobScheduler.LeaseMs : CheckMs), Alarm, name);
    }

    public JsonObject Run(string action) => action switch
    {
        nameof(JobCalls.Add) => Json.ToOutput(Add(Json.Decode<JobListing>(input))),
        nameof(JobCalls.Start) => Json.ToOutput(Start(Json.Decode<CommandStart>(input))),
        nameof(JobCalls.Get) => Json.ToOutput(Job()),
        nameof(JobCalls.List) => Json.ToOutput(List()),
        nameof(JobCalls.Cancel) => Json.ToOutput(Cancel(Job())),
        nameof(JobCalls.Claim) => Json.ToOutput(Claim(input.RequiredNumber("Serial", 0, long.MaxValue))),
        nameof(JobCalls.Report) => Json.ToOutput(Report(Json.Decode<PartReport>(input))),
        nameof(WorkerCalls.Hire) => Json.ToOutput(Workers.Hire(Json.Decode<WorkerHire>(input))),
        nameof(WorkerCalls.Advance) => Json.ToOutput(Workers.Advance(Json.Decode<WorkerCharge>(input))),
        nameof(WorkerCalls.Settle) => Json.ToOutput(Workers.Settle(Json.Decode<WorkerCharge>(input))),
        nameof(WorkerCalls.WriteOff) => Json.ToOutput(Workers.WriteOff(Json.Decode<WorkerCharge>(input))),
        nameof(WorkerCalls.Expel) => Json.ToOutput(Workers.Expel(Json.Decode<WorkerLie>(input))),
        _ => throw Refusal.UnknownAction(action),
    };

    static bool Exists(TableTransaction tx, long serial)
        => serial == CommandSpec.Serial || AppRows.Find(tx, serial) is not null;

    static bool IsPaused(TableTransaction tx, long serial) => AppRows.Find(tx, serial) is { IsDisabled: true };

    JobStore Store()
    {
        var app = input.Required("App");
        return new(tx, app == CommandSpec.App ? CommandSpec.Serial : AppRows.Require(tx, app).Serial);
    }

    JobList List() => new(Store().All.ConvertAll(job => job with { Failures = null, Work = null }));

    JobRow Job() => Store().Find(input.Required("Id")) ?? throw NoSuchJob(input.Required("App"), input.Required("Id"));

    static Refusal NoSuchJob(string app, string id) => new(JobCalls.NoSuchJob, app == CommandSpec.App
        ? $"no command has a job '{id}'; see `quil app job ls`, or name the job's app before its id"
        : $"the app {app} has no job '{id}'; see `quil app job ls {app}`");

    JobRow Start(CommandStart start)
    {
        var (spec, store) = (start.Spec, new JobStore(tx, CommandSpec.Serial));
        if (store.Find(spec.Id) is { } started)
            return started;
        tx.RequireSpace();
        spec.Check();
        if (store.Active.Find(job => job.Spec.CollidesWith(spec)) is { Spec.Id: var other })
            throw new Refusal(AppCalls.Conflict, $"the job {other} is still writing to {spec.Out}; "
                + $"follow it with `quil app job show {other} --wait`, or cancel it");
        if (store.Active.Count >= ActiveMax)
            throw new Refusal(Refusal.OverLimit, $"commands have {ActiveMax} unfinished jobs; wait, or cancel one");
        if (!UploadLeases.TryEnd(tx, start.Lease))
            throw new Refusal(AppCalls.Conflict, "storing the command's files took too long; run it again");
        var created = store.Create(spec, spec.Command!);
        if (spec.Place == JobPlace.Market)
            created = store.Save(created with { Work = new([], Workers.Liars) });
        ScheduleChecks(CommandSpec.Serial, spec);
        new JobScheduler(tx, CommandSpec.Serial).UpdateSignal(spec.Place);
        return created;
    }

    void ScheduleChecks(long serial, JobSpec spec)
        => tx.SetAlarm(tx.Now + CheckMs, Alarm, $"{TableTransaction.Sorted(serial)} {spec.Id}");

    JobRow Add(JobListing page)
    {
        var app = AppRows.Require(tx, page.Spec.App);
        var store = new JobStore(tx, app.Serial);
        var job = store.Find(page.Spec.Id)
            ?? (page.From == 0 ? Create(store, app, page.Spec) : throw NoSuchJob(app.Name, page.Spec.Id));
        if (job.State != JobState.Listing || job.Objects != page.From)
            return job;
        Check(page);
        foreach (var (index, item) in page.Objects.Index())
            tx.Put(store.ObjectKey(job, page.From + index), item);
        job = store.Save(job with
        {
            Objects = page.From + page.Objects.Count,
            State = page.IsLast ? JobState.Running : JobState.Listing,
        });
        new JobScheduler(tx, app.Serial).UpdateSignal(job.Spec.Place);
        return job;
    }

    JobRow Create(JobStore store, AppRow app, JobSpec spec)
    {
        spec.Check();
        if (app.IsDisabled)
            throw new Refusal(TriggerCalls.Disabled, $"the app is disabled; run `quil app enable {app.Name}`");
        if (AppRows.Manifest(tx, app).Main is null)
            throw new Refusal(Refusal.Invalid, $"the app {app.Name} is a static site and cannot run jobs");
        if (AppRows.Manifest(tx, app).IsProcessFunction)
            throw new Refusal(Refusal.Invalid, $"the function {app.Name} runs as a process; only Wasm apps run jobs");
        if (store.Active.Count >= ActiveMax)
            throw new Refusal(Refusal.OverLimit, $"the app has {ActiveMax} unfinished jobs; wait, or cancel one");
        ScheduleChecks(app.Serial, spec);
        return store.Create(spec, app.Version);
    }

    void Check(JobListing page)
    {
        tx.RequireSpace();
        var count = page.From + page.Objects.Count;
        if (count == 0)
            throw page.Spec.Over.NoObjects();
        if (count > JobSpec.ObjectsMax)
            throw new Refusal(Refusal.OverLimit,
                $"there are more than {JobSpec.ObjectsMax} objects under {page.Spec.Over}; use a longer prefix");
        if (page.Objects.FirstOrDefault(one => one.Size > AppLimits.MessageBytesMax) is { } large)
            throw new Refusal(Refusal.OverLimit, $"the object {FailureText.Of(large.Key)} has {large.Size} bytes, "
                + $"but map takes at most {AppLimits.MessageBytesMax >> 20} MiB; split it");
    }

    JobRow Cancel(JobRow job)
    {
        if (!job.IsActive)
            return job;
        job = Store().End(job with { Error = null, ErrorKey = null }, JobState.Cancelled);
        new JobScheduler(tx, job.Serial).UpdateSignal(job.Spec.Place);
        return job;
    }

    ClaimResponse Claim(long serial) => Exists(tx, serial) && !IsPaused(tx, serial)
        ? new JobScheduler(tx, serial).Claim((JobPlace)(input.Number("Place", 0, byte.MaxValue) ?? 0))
        : throw new Refusal(MessageReceiver.Outdated, "the app was disabled or removed");

    ReportResponse Report(PartReport report)
        => Exists(tx, report.Serial) ? new JobScheduler(tx, report.Serial).Report(report) : new(IsObsolete: true);
}
