using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>A worker's result, and the deal in which it is to be paid.</summary>
sealed record WorkerResult(JobWorker Worker, WorkerDeal Deal, SignedResult Signed);

/// <summary>Finds workers for the tasks of one job that this member has claimed. Thread-safe.</summary>
sealed class MarketJob(AppScope scope, IWorkerMarket market, WorkerPool pool, WorkerBooks books)
{
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>After this time without a worker, the task is postponed, which tells the user why.</summary>
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    static readonly TimeSpan DrawInterval = TimeSpan.FromMinutes(1);

    /// <summary>After this time without money or a result, the job fails.</summary>
    static readonly TimeSpan MoneyPatience = TimeSpan.FromMinutes(5);

    readonly Lock _gate = new();
    (Instant Since, ulong Cost)? _unfunded;
    Task<byte[]>? _module;
    int _computing;
    Instant _drawDue;
    volatile string? _drawFailure;

    public WorkerBooks Books => books;

    public Instant UsedAt { get; private set; }

    /// <summary>This member has compiled the module, so it can check results.</summary>
    public bool IsCompiled { get; set; }

    Instant Now => Clock.Steady(scope.System);

    /// <returns>At least one result, and one for each copy if enough workers can be had.</returns>
    /// <exception cref="Refusal">No worker took the task, or the budget or the money is spent.</exception>
    public async Task<List<WorkerResult>> ComputeAsync(JobRow job, WorkOrder order, CancellationToken cancel)
    {
        UsedAt = Now;
        pool.Observe(job.Work!);
        await books.DismissLiarsAsync();
        var copies = await ComputeCopiesAsync(job, order with { ReadModule = () => ShareAsync(order) }, cancel);
        if (copies.OfType<WorkerResult>().ToList() is [_, ..] results)
            return results;
        cancel.ThrowIfCancellationRequested();
        if (HasRunDry())
        {
            throw new Refusal(Refusal.OverLimit, "the account lacks money beyond a term's budget for storage; "
                + "send QUIL to the address in `quil account status`, and run it again");
        }
        throw pool.Work.IsSpent
            ? new Refusal(Refusal.OverLimit, "its budget is spent; run it again with a further --budget")
            : new Refusal(Refusal.Unavailable, $"waiting for workers: {_drawFailure ?? pool.Explain()}");
    }

    /// <summary>The job's cost shows whether any member has paid a worker meanwhile.</summary>
    bool HasRunDry()
    {
        lock (_gate)
        {
            var cost = pool.Work.Cost;
            _unfunded = !pool.LacksMoney() ? null : _unfunded?.Cost == cost ? _unfunded : (Now, cost);
            return Now - _unfunded?.Since >= MoneyPatience;
        }
    }

    /// <summary>The tasks that run at the same time send one copy of the module.</summary>
    Task<byte[]> ShareAsync(WorkOrder order)
    {
        lock (_gate)
            return _module is { IsFaulted: false, IsCanceled: false } ? _module : _module = order.ReadModule();
    }

    async Task<WorkerResult?[]> ComputeCopiesAsync(JobRow job, WorkOrder order, CancellationToken cancel)
    {
        List<JobWorker> ofTask = [];
        lock (_gate)
            _computing++;
        try
        {
            return await Task.WhenAll(Enumerable.Range(0, order.Command.Market!.Copies)
                .Select(_ => ComputeCopyAsync(job, order, ofTask, cancel)));
        }
        finally
        {
            lock (_gate)
                _module = --_computing == 0 ? null : _module;
        }
    }

    async Task<WorkerResult?> ComputeCopyAsync(
        JobRow job, WorkOrder order, List<JobWorker> ofTask, CancellationToken cancel)
    {
        for (var started = Now; !pool.Work.IsSpent && Now - started < WorkerPool.WaitMax;)
        {
            if (cancel.IsCancellationRequested)
                break;
            await HireIfDueAsync(job, order);
            if (pool.Take(ofTask, Now, scope.RandomBytes.Invoke) is { } worker)
            {
                if (await TryAsync(worker, order, ofTask, cancel) is { } result)
                    return result;
            }
            else if (Now - started < Patience || pool.IsWorthWaiting(ofTask))
                await scope.System.Delay(PollInterval);
            else
                break;
        }
        return null;
    }

    async Task<WorkerResult?> TryAsync(
        JobWorker worker, WorkOrder order, List<JobWorker> ofTask, CancellationToken cancel)
    {
        var taken = Now;
        WorkAttempt attempt = new WorkAttempt.Unpaid();
        WorkerDeal? deal = null;
        try
        {
            while (attempt is WorkAttempt.Unpaid)
            {
                (deal, var obstacle)
                    = await (deal is null ? books.OpenAsync(worker) : books.AdvanceAsync(worker, deal));
                attempt = obstacle ?? await market.RunAsync(worker, order, cancel);
            }
            if (attempt is WorkAttempt.Failed)
                books.Forget(worker);
            return attempt is WorkAttempt.Computed computed ? new(worker, deal!, computed.Signed) : null;
        }
        catch (Refusal refusal) when (refusal.Code == Refusal.Unavailable)
        {
            attempt = new WorkAttempt.Waiting(refusal.Message);
            return null;
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested && deal is not null)
        {
            await books.WriteOffAsync(worker, deal);
            attempt = new WorkAttempt.Busy();
            return null;
        }
        finally
        {
            pool.Release(worker, ofTask, attempt, taken, Now);
        }
    }

    async Task HireIfDueAsync(JobRow job, WorkOrder order)
    {
        var failing = pool.Failing(Now);
        var vacancies = WorkerLedger.Vacancies(job, pool.Work, failing);
        lock (_gate)
        {
            if (vacancies <= 0 || Now < _drawDue)
                return;
            _drawDue = Now + DrawInterval;
        }
        try
        {
            var candidates = await market.DrawAsync(order.Command, order.Task.Engine, pool.Work, vacancies);
            await books.HireAsync(candidates, failing);
            _drawFailure = null;
        }
        catch (Refusal refusal) when (refusal.Code == Refusal.Unavailable)
        {
            // The present workers need no market.
            _drawFailure = refusal.Message;
        }
    }
}
