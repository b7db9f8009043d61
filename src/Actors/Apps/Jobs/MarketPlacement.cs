using System.Collections.Concurrent;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Apps;

/// <summary>Runs tasks on rented holders, and some of them again on this member (experimental).</summary>
sealed class MarketPlacement(AppScope scope, LocalPlacement local) : ITaskPlacement
{
    /// <summary>That of its <see cref="TaskSupervisor"/>.</summary>
    public const string Name = "_market-tasks";

    /// <summary>More than can be active.</summary>
    const int JobsKept = 16;

    /// <summary>For a check whose outcome depends on the machine, and differs from all workers'.</summary>
    const int OwnRunsMax = 3;

    readonly ConcurrentDictionary<string, MarketJob> _jobs = [];

    // By job and worker.
    readonly ConcurrentDictionary<(string, string), bool> _firstChecks = [];
    int _checks;

    public JobPlace Place => JobPlace.Market;

    public int Slots => WorkerLedger.WorkersMax;

    public bool Trusts(JobRow job, string worker) => SpotChecks.Trusts(job, worker);

    public async Task<PlacedResult> RunAsync(JobPart part, WasiTask task, ReadModule read, CancellationToken cancel)
    {
        var (job, order) = (await JobOfAsync(part.Job), new WorkOrder(task, part.Job.Spec.Command!, read));
        // A member that cannot check results must not buy any.
        if (!job.IsCompiled)
            await local.CompileAsync(task, read, cancel);
        job.IsCompiled = true;
        var copies = await job.ComputeAsync(part.Job, order, cancel);
        var firsts = copies.Where(copy => job.Books.Work.Find(copy.Worker.Key) is { Checks: 0 })
            .Select(copy => (part.Job.Spec.Id, copy.Worker.Key)).Where(key => _firstChecks.TryAdd(key, true)).ToList();
        try
        {
            var results = copies.ConvertAll(static copy => copy.Signed.Result);
            if (SpotChecks.IsDue(order.Command.Market!, results, firsts.Count > 0, scope.RandomBytes.Invoke))
                return await CheckAsync(job.Books, part, order, copies, cancel);
            await Task.WhenAll(copies.Select(copy => job.Books.SettleAsync(copy, task, isChecked: false)));
            return Unchecked(copies);
        }
        finally
        {
            firsts.ForEach(key => _firstChecks.TryRemove(key, out _));
        }
    }

    static PlacedResult Unchecked(List<WorkerResult> copies)
        => new(copies[0].Signed.Result, SpotChecks.LabelOf(copies.Select(static copy => copy.Worker)));

    /// <summary>For a task that the workers could finish, and this member cannot.</summary>
    static bool MayStayUnchecked(MarketSpec market, List<WorkerResult> copies)
        => market.CheckRate < 1 && copies.Count == market.Copies && copies[0].Signed.Result.Outcome == WasiOutcome.Ok
            && copies.DistinctBy(static copy => copy.Signed.Result.ComputeHash()).Count() == 1;

    async Task<MarketJob> JobOfAsync(JobRow row)
    {
        if (_jobs.TryGetValue(row.Spec.Id, out var known))
            return known;
        var market = scope.Ports.Workers ?? throw new Refusal(Refusal.Unavailable, "the node is starting");
        var pool = new WorkerPool(row.Work!, await market.AddressRuleAsync());
        foreach (var old in _jobs.ToArray().OrderByDescending(static one => one.Value.UsedAt).Skip(JobsKept))
            _jobs.TryRemove(old);
        return _jobs.GetOrAdd(row.Spec.Id, new MarketJob(scope, market, pool, new(scope, market, pool, row)));
    }

    /// <summary>An outcome that depends on the machine is never blamed. If this member has one too, the task is at
    /// fault, so it is paid for and not sent out again.</summary>
    async Task<PlacedResult> CheckAsync(
        WorkerBooks books, JobPart part, WorkOrder order, List<WorkerResult> copies, CancellationToken cancel)
    {
        PlacedResult? own = null;
        try
        {
            own = await DecideAsync(part, order, copies, cancel);
        }
        finally
        {
            if (own is null or { Result.Outcome: WasiOutcome.RunnerLost })
                await Task.WhenAll(copies.Select(copy => books.WriteOffAsync(copy.Worker, copy.Deal)));
        }
        if (own.Result.Outcome is WasiOutcome.TimedOut or WasiOutcome.StackOverflow)
        {
            var finished = copies.FindAll(static copy => copy.Signed.Result.Outcome != WasiOutcome.RunnerLost);
            await Task.WhenAll(finished.Select(copy => books.SettleAsync(copy, order.Task, isChecked: false)));
            finished.ForEach(copy => books.Excuse(copy.Worker));
            return MayStayUnchecked(order.Command.Market!, copies) ? Unchecked(copies) : own with { IsFinal = true };
        }
        await Task.WhenAll(copies.Where(static copy => copy.Signed.Result.Outcome == WasiOutcome.TimedOut)
            .Select(books.ForgiveTimeoutAsync));
        var actual = own.Result.ComputeHash();
        await Task.WhenAll(
            from copy in copies
            where own.Result.IsDeterministic && copy.Signed.Result.IsDeterministic
            let claimed = copy.Signed.Result.ComputeHash()
            select claimed == actual ? books.SettleAsync(copy, order.Task, isChecked: true)
                : books.ExpelAsync(copy.Worker, new(part.Object!.Key, $"{order.TaskId}", $"{claimed}", $"{actual}",
                    Convert.ToHexStringLower(copy.Signed.Signature))));
        return own;
    }

    async Task<PlacedResult> DecideAsync(
        JobPart part, WorkOrder order, List<WorkerResult> copies, CancellationToken cancel)
    {
        for (var runs = 1; ; runs++)
        {
            var own = await RunHereAsync(part, order, cancel);
            if (own.Result.IsDeterministic || runs == OwnRunsMax
                || copies.Exists(copy => copy.Signed.Result.Outcome == own.Result.Outcome))
                return own;
        }
    }

    async Task<PlacedResult> RunHereAsync(JobPart part, WorkOrder order, CancellationToken cancel)
    {
        for (; ; await scope.System.Delay(MarketJob.PollInterval))
        {
            cancel.ThrowIfCancellationRequested();
            try
            {
                if (Interlocked.Increment(ref _checks) <= local.Slots)
                    return await local.RunAsync(part, order.Task, order.ReadModule, cancel);
            }
            finally
            {
                Interlocked.Decrement(ref _checks);
            }
        }
    }
}
