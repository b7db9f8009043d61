using QuilActors.Protocols.Ledger.Deals;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>What all jobs have granted to one worker in its present deal.</summary>
/// <param name="Due">The total for its vouchers.</param>
/// <param name="Ahead">The part of that which it has not earned.</param>
/// <param name="Since">When <paramref name="Ahead"/> was last written off.</param>
sealed record WorkerRow(ulong OpenedAt, ulong Due, ulong Ahead, long Since);

/// <summary>The ids of the workers that have returned a wrong result, oldest first.</summary>
sealed record LiarsRow(IReadOnlyList<string> Ids);

/// <summary>Records the workers and payments of jobs on a market. A payment is taken from the job's budget here before
/// its voucher is signed, so no crash or concurrent member can exceed the budget.</summary>
sealed class WorkerLedger(TableTransaction tx)
{
    public const int WorkersMax = 16, LiarsKept = 256;

    /// <summary>Work that was lost uses up a worker's advance. It may ask for a new one after this time.</summary>
    public const long WriteOffMs = 24 * 3_600_000;

    /// <summary>Each worker compiles the module, and has its first result checked, so a small job takes few.</summary>
    const int TasksPerWorkerMin = 8;

    const int SubstitutesMax = 32;

    static readonly string WorkerPrefix = AppRows.DataPrefix(CommandSpec.Serial) + "job/worker/";
    static readonly string LiarsKey = AppRows.DataPrefix(CommandSpec.Serial) + "job/liars";

    readonly JobStore _store = new(tx, CommandSpec.Serial);

    public IReadOnlyList<string> Liars => tx.Get<LiarsRow>(LiarsKey)?.Ids ?? [];

    /// <summary>How many more workers a job could use.</summary>
    public static int Vacancies(JobRow job, JobWork work, IReadOnlyList<string> failing)
    {
        var copies = job.Spec.Command!.Market!.Copies;
        var wanted = (int)Math.Clamp((long)job.Objects * copies / TasksPerWorkerMin, copies + 1, WorkersMax);
        return Math.Min(wanted - work.Usable.Count(worker => !failing.Contains(worker.Key)),
            WorkersMax + SubstitutesMax - work.Workers.Count);
    }

    /// <summary>Fills the vacancies, and updates the offers of present workers. Beyond the workers that the copies
    /// need, it takes only as many as get their advances from half of the budget.</summary>
    public WorkUpdate Hire(WorkerHire hire)
    {
        var job = Require(hire.Job);
        var (work, command) = (job.Work!, job.Spec.Command!);
        foreach (var candidate in hire.Candidates.Where(one => !job.Work!.Liars.Contains(one.Id)))
        {
            var working = work.Usable.Where(worker => !hire.Failing.Contains(worker.Key)).ToList();
            var advances = working.Append(candidate).Sum(worker => (decimal)worker.AdvanceMax(command));
            if (work.Find(candidate.Key) is { } known)
                work = work.With(known with { Addresses = candidate.Addresses, FuelPrice = candidate.FuelPrice });
            else if (Vacancies(job, work, hire.Failing) > 0
                && (working.Count < command.Market!.Copies || advances <= command.Market.Budget / 2))
                work = work.With(candidate);
        }
        return new(Save(job, work));
    }

    /// <summary>Pays ahead for one more task, unless an earlier payment has yet to reach the worker, or it is as far
    /// ahead as it may be.</summary>
    public WorkUpdate Advance(WorkerCharge charge)
    {
        var (job, row) = (Require(charge.Job), RowOf(charge.Deal));
        var (work, worker) = (job.Work!, WorkerOf(job, charge.Deal.Worker));
        var aheadMax = worker.AdvanceMax(job.Spec.Command!);
        if (!job.IsActive || work.Liars.Contains(worker.Id) || row.Due > charge.Deal.Signed || row.Ahead >= aheadMax)
            return new(work, row.Due);
        var units = Math.Min(charge.Units, aheadMax - row.Ahead);
        return units > BudgetLeft(job) ? new(Save(job, work with { IsSpent = true }), row.Due)
            : Pay(job, worker with { Advanced = worker.Advanced + units },
                row with { Due = row.Due + units, Ahead = row.Ahead + units });
    }

    /// <summary>Pays for a result. What the budget lacks, the worker takes from its advance.</summary>
    public WorkUpdate Settle(WorkerCharge charge)
    {
        var (job, row) = (Require(charge.Job), RowOf(charge.Deal));
        var (work, worker) = (job.Work!, WorkerOf(job, charge.Deal.Worker));
        if (work.Liars.Contains(worker.Id))
            return new(work, row.Due);
        var paid = Math.Min(charge.Units, BudgetLeft(job));
        worker = worker with
        {
            Tasks = worker.Tasks + 1,
            Checks = worker.Checks + (charge.IsChecked ? 1 : 0),
            Earned = worker.Earned + paid,
        };
        return Pay(job with { Work = work with { IsSpent = work.IsSpent || paid < charge.Units } }, worker,
            row with { Due = row.Due + paid, Ahead = row.Ahead - Math.Min(row.Ahead, charge.Units - paid) });
    }

    /// <summary>Lets a worker ask for a new advance in place of one that a task has used which the account gave up.
    /// </summary>
    public WorkUpdate WriteOff(WorkerCharge charge)
    {
        var (job, row) = (Require(charge.Job), RowOf(charge.Deal));
        var key = WorkerPrefix + charge.Deal.Worker;
        if (tx.Get<WorkerRow>(key)?.OpenedAt == row.OpenedAt)
            tx.Put(key, row with { Ahead = row.Ahead - Math.Min(row.Ahead, charge.Units) });
        return new(job.Work!, row.Due);
    }

    /// <summary>Bars a worker from all jobs. Those that are running compute its unchecked results again.</summary>
    public WorkUpdate Expel(WorkerLie lie)
    {
        var id = JobWorker.IdOf(lie.Worker);
        tx.Put(LiarsKey, new LiarsRow([.. Liars.Union([id]).TakeLast(LiarsKept)]));
        foreach (var other in _store.Active.Where(one => one.Work?.Liars.Contains(id) == false))
            Save(other with { NeedsAnotherRound = true }, other.Work! with { Liars = [.. other.Work.Liars, id] });
        var job = Require(lie.Job);
        var worker = WorkerOf(job, lie.Worker);
        return new(Save(job, job.Work!.With(worker with { Mismatch = worker.Mismatch ?? lie.Mismatch })));
    }

    static ulong BudgetLeft(JobRow job) => job.Spec.Command!.Market!.Budget - job.Work!.Cost;

    static JobWorker WorkerOf(JobRow job, string key)
        => job.Work!.Find(key) ?? throw new Refusal(Refusal.Invalid, "the job no longer has that worker");

    JobRow Require(string id) => _store.Find(id) is { Work: not null } job ? job
        : throw new Refusal(JobCalls.NoSuchJob, $"there is no job '{id}' on a market");

    /// <summary>After a restore, the vouchers can be ahead of the row.</summary>
    WorkerRow RowOf(WorkerDeal deal)
    {
        var row = tx.Get<WorkerRow>(WorkerPrefix + deal.Worker) is { } stored && stored.OpenedAt == deal.OpenedAt
            ? stored with { Due = Math.Max(stored.Due, deal.Signed) } : new(deal.OpenedAt, deal.Signed, 0, tx.Now);
        return tx.Now - row.Since < WriteOffMs ? row : row with { Ahead = 0, Since = tx.Now };
    }

    WorkUpdate Pay(JobRow job, JobWorker worker, WorkerRow row)
    {
        tx.Put(WorkerPrefix + worker.Key, row);
        if (tx.Rows.CountUnder(WorkerPrefix) > MarketTerms.DealsPerAccountMax)
            tx.Remove(tx.Rows.Under(WorkerPrefix).OrderBy(one => tx.Read<WorkerRow>(one).Since).First().Key);
        return new(Save(job, job.Work!.With(worker)), row.Due);
    }

    JobWork Save(JobRow job, JobWork work)
        => _store.Save(job with { Work = work with { Revision = work.Revision + 1 } }).Work!;
}
