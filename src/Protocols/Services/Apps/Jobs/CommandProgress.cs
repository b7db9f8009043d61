namespace QuilActors.Protocols.Services.Apps;

/// <summary>The part of <see cref="JobScheduler"/> that is specific to commands. Their objects are listed a page at a
/// time as the job advances, and are forgotten when done, so the table's share of a job does not grow with it.
/// </summary>
sealed class CommandProgress(TableTransaction tx, JobStore store)
{
    /// <summary>The part that lists the next page.</summary>
    public const int ListingPart = int.MaxValue;

    public const int ListedAhead = 5_000, FailuresKept = 5;

    /// <summary>The next part that has no lease, if any.</summary>
    public int? NextPart(JobRow job)
    {
        var needsPage = job.ListAfter is not null && job.Objects - job.Claimed < ListedAhead;
        return needsPage && tx.Rows[store.LeaseKey(job, ListingPart)] is null ? ListingPart
            : job.Claimed < job.Objects && HasFreeCore(job) ? job.Claimed
            : null;
    }

    public void AddPage(JobRow job, JobPage page)
    {
        foreach (var (index, item) in page.Objects.Index())
            tx.Put(store.ObjectKey(job, job.Objects + index), item);
        Advance(job with { Objects = job.Objects + page.Objects.Count, ListAfter = page.ListAfter });
    }

    /// <summary>Counts a task that has succeeded or has failed for good. The job continues in either case.</summary>
    public void AddTask(JobRow job, string key, PartReport report, TaskSummary task)
    {
        tx.Remove(store.ObjectKey(job, report.Part));
        job = job with { Fuel = long.CreateSaturating((Int128)job.Fuel + task.Fuel) };
        if (task.HasLog)
            job = job with { HasLogs = true };
        if (report.Status == PartStatus.Done)
        {
            var isFromEarlierJob = task.IsReused && job.Round == 1;
            Advance(job with { Mapped = job.Mapped + 1, Reused = job.Reused + (isFromEarlierJob ? 1 : 0) });
            return;
        }
        var failures = (job.Failures ?? []).Append(new(key, report.Error ?? "", task.Log ?? ""));
        Advance(job with { Failed = job.Failed + 1, Failures = [.. failures.Take(FailuresKept)] });
    }

    static bool HasFreeCore(JobRow job)
        => job.Work is not { } work || job.Claimed - job.Mapped - job.Failed < work.Width(job.Spec.Command!.Market!);

    static JobRow NextRound(JobRow job) => job with
    {
        Round = job.Round + 1,
        NeedsAnotherRound = false,
        ListAfter = "",
        Objects = 0,
        Claimed = 0,
        Mapped = 0,
        Failed = 0,
        Failures = null,
    };

    void Advance(JobRow job)
    {
        if (job.ListAfter is not null || job.Mapped + job.Failed < job.Objects)
            store.Save(job);
        else if (job.NeedsAnotherRound)
            store.Save(NextRound(job));
        else if (job.Failures is [var first, ..])
            store.End(job with { Error = first.Error, ErrorKey = first.Key }, JobState.Failed);
        else if (job.Objects == 0)
            store.End(job with { Error = job.Spec.Over.NoObjects().Message }, JobState.Failed);
        else
            store.End(job, JobState.Succeeded);
    }
}
