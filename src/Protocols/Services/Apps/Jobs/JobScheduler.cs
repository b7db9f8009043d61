namespace QuilActors.Protocols.Services.Apps;

/// <summary>Hands out the parts of jobs under leases, and counts their results. The jobs of an app run oldest first,
/// and those of commands take turns.</summary>
sealed class JobScheduler(TableTransaction tx, long serial)
{
    public const int LeaseMs = 15_000;

    const int FailuresMax = 3, RetryMs = 1_000;

    readonly JobStore _store = new(tx, serial);

    CommandProgress Commands => new(tx, _store);

    public ClaimResponse Claim(JobPlace place)
    {
        if (Next(place) is not var (job, lease))
            return new(null, UpdateSignal(place));
        lease = lease with { Token = tx.NextNumber(), Until = tx.Now + LeaseMs };
        tx.Put(_store.LeaseKey(job, lease.Part), lease);
        job = _store.Save(lease.Part == job.Claimed ? job with { Claimed = job.Claimed + 1 } : job);
        return new(new(job, lease.Part, lease.Token, ObjectOf(job, lease.Part)), UpdateSignal(place));
    }

    /// <summary>A stored result counts whoever holds the lease now. Other reports count only for the holder.</summary>
    public ReportResponse Report(PartReport report)
    {
        if (_store.Find(report.Job) is not { State: JobState.Running } job || job.Round != report.Round
            || tx.Get<PartLease>(_store.LeaseKey(job, report.Part)) is not { } lease)
            return new(IsObsolete: true);
        if (report.Status == PartStatus.Done && (report.Page is null || lease.Token == report.Token))
            Complete(job, report);
        else if (lease.Token == report.Token && report.Status == PartStatus.Running)
            tx.Put(_store.LeaseKey(job, lease.Part), lease with { Until = tx.Now + LeaseMs });
        else if (lease.Token == report.Token)
            Fail(job with { Error = report.Error, ErrorKey = ObjectOf(job, lease.Part)?.Key }, lease, report);
        EndIfStopped(report.Job);
        UpdateSignal(job.Spec.Place);
        return new(IsObsolete: false);
    }

    /// <summary>Fails a job that has a <see cref="JobRow.StopReason"/> once none of its tasks runs.</summary>
    public void EndIfStopped(string id)
    {
        if (_store.Find(id) is { IsActive: true, StopReason: { } reason } job
            && _store.LeasesOf(job).All(lease => lease.Token == 0 || IsExpired(lease)))
            _store.End(job with { Error = reason, ErrorKey = null }, JobState.Failed);
    }

    /// <returns>Whether a part can be claimed.</returns>
    public bool UpdateSignal(JobPlace place)
    {
        var hasWork = Next(place) is not null;
        tx.SetSignal(JobCalls.SignalOf(serial, place), hasWork);
        return hasWork;
    }

    /// <summary>A lease with more than its full time left was granted while the clocks were ahead.</summary>
    bool IsExpired(PartLease lease) => lease.Until <= tx.Now || lease.Until > tx.Now + LeaseMs + Alarms.ClockStepMs;

    (JobRow Job, PartLease Lease)? Next(JobPlace place)
    {
        var running = _store.Active.Where(
            job => job is { State: JobState.Running, StopReason: null } && job.Spec.Place == place);
        foreach (var job in serial == CommandSpec.Serial ? running.OrderBy(job => job.Changed) : running)
        {
            if (_store.LeasesOf(job).FirstOrDefault(IsExpired) is { } expired)
                return (job, expired);
            if (NextPart(job) is { } part)
                return (job, new PartLease(part, 0, 0, 0));
        }
        return null;
    }

    int? NextPart(JobRow job) => job.Spec.Command is not null ? Commands.NextPart(job)
        : job.Claimed < job.Objects || (job.Claimed == job.Objects && job.Mapped == job.Objects) ? job.Claimed
        : null;

    void Complete(JobRow job, PartReport report)
    {
        var (part, key) = (report.Part, ObjectOf(job, report.Part)?.Key);
        tx.Remove(_store.LeaseKey(job, part));
        if (job.ErrorKey == key)
            job = job with { Error = null, ErrorKey = null };
        if (report.Page is { } page)
            Commands.AddPage(job, page);
        else if (report.Task is { } task)
            Commands.AddTask(job, key!, report, task);
        else if (part < job.Objects)
            _store.Save(job with { Mapped = job.Mapped + 1 });
        else if (job.Round < job.Spec.Rounds)
            _store.Save(job with { Round = job.Round + 1, Claimed = 0, Mapped = 0 });
        else
            _store.End(job, JobState.Succeeded);
    }

    void Fail(JobRow job, PartLease lease, PartReport report)
    {
        var failures = lease.Failures + (report.Status == PartStatus.Failed ? 1 : 0);
        var stops = report.Status == PartStatus.Fatal && job.Spec.Place == JobPlace.Market;
        if (stops || (report.Status is PartStatus.Failed or PartStatus.Postponed && failures < FailuresMax))
        {
            _store.Save(stops ? job with { StopReason = job.StopReason ?? report.Error ?? "" } : job);
            tx.Put(_store.LeaseKey(job, lease.Part), new PartLease(lease.Part, 0, tx.Now + RetryMs, failures));
        }
        else if (report.Task is not null)
            Complete(job, report);
        else
            _store.End(job, JobState.Failed);
    }

    AppObjectInfo? ObjectOf(JobRow job, int part) => tx.Get<AppObjectInfo>(_store.ObjectKey(job, part));
}
