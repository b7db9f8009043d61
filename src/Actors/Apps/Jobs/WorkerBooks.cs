using System.Collections.Concurrent;
using Akka.Event;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>A deal whose worker has all its vouchers, or why there is none.</summary>
readonly record struct PaidDeal(WorkerDeal? Deal, WorkAttempt? Obstacle = null);

/// <summary>Records a job's payments and liars in the <see cref="WorkerLedger"/>, and then has the steward act on them.
/// Totals are cumulative, so the next payment makes up for one that a crash has interrupted. Thread-safe.</summary>
sealed class WorkerBooks(AppScope scope, IWorkerMarket market, WorkerPool pool, JobRow job)
{
    /// <summary>An allowance outlasts the job, so it covers at most this many tasks for each core.</summary>
    const int ReservedTasksMax = 32;

    const int TimeoutsForgiven = 2;

    static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2), Patience = TimeSpan.FromMinutes(1);
    static readonly WorkAttempt.Waiting Opening = new("its deal is being opened");

    readonly ConcurrentDictionary<string, WorkerDeal> _deals = [];
    readonly ConcurrentDictionary<string, (Instant At, WorkAttempt State)> _rentals = [];
    readonly ConcurrentDictionary<string, bool> _dismissed = [];
    readonly ConcurrentDictionary<string, int> _timeouts = [];
    readonly CommandSpec _command = job.Spec.Command!;

    public JobWork Work => pool.Work;

    Instant Now => Clock.Steady(scope.System);

    public Task HireAsync(List<JobWorker> candidates, List<string> failing)
        => RecordAsync(WorkerCalls.Hire(new(job.Spec.Id, candidates, failing)));

    /// <summary>Finds the deal with a worker, or asks for one.</summary>
    public async Task<PaidDeal> OpenAsync(JobWorker worker)
    {
        if (_deals.TryGetValue(worker.Key, out var known))
            return new(known);
        var paid = await DeliverAsync(worker, openedAt: 0, due: 0);
        if (paid.Obstacle != Opening)
            return paid;
        if (!_rentals.TryGetValue(worker.Key, out var rental) || Now - rental.At > Patience)
        {
            var state = await market.RentAsync(worker) ?? Opening;
            _rentals[worker.Key] = rental = (Now, state);
        }
        return new(null, rental.State);
    }

    /// <summary>Makes the next <see cref="OpenAsync"/> ask the steward, since the deal may have ended.</summary>
    public void Forget(JobWorker worker) => _deals.TryRemove(worker.Key, out _);

    /// <param name="deal">As it was before the worker asked for money.</param>
    public async Task<PaidDeal> AdvanceAsync(JobWorker worker, WorkerDeal deal)
    {
        var due = await RecordAsync(WorkerCalls.Advance(new(job.Spec.Id, deal, worker.CostMax(_command))));
        return due > deal.Signed ? await DeliverAsync(worker, deal.OpenedAt, due)
            : new(null, new WorkAttempt.Failed("unfinished tasks have used up its advance, which is renewed daily"));
    }

    public async Task SettleAsync(WorkerResult copy, WasiTask task, bool isChecked)
    {
        var (worker, deal, signed) = copy;
        var cost = WorkCost.Of(task, signed.Result, worker.FuelPrice);
        ulong due;
        try
        {
            due = await RecordAsync(WorkerCalls.Settle(new(job.Spec.Id, deal, cost, isChecked)));
        }
        catch (Refusal refusal) when (refusal.Code == Refusal.Unavailable)
        {
            // The call may have taken effect, so neither it nor the task is repeated. The advance covers the result.
            await WriteOffAsync(worker, deal);
            return;
        }
        // If this gives up, the worker has its advance.
        for (var end = Now + Patience; Now < end; await scope.System.Delay(RetryDelay))
        {
            var (_, obstacle) = await DeliverAsync(worker, deal.OpenedAt, due);
            if (obstacle is null or WorkAttempt.NoMoney || obstacle == Opening)
                return;
        }
    }

    /// <summary>For a task that the account has given up. If this fails, the advance is renewed within a day.</summary>
    public Task WriteOffAsync(JobWorker worker, WorkerDeal deal)
        => scope.AskTableAsync(WorkerCalls.WriteOff(new(job.Spec.Id, deal, worker.CostMax(_command))));

    /// <summary>For a timeout that this member did not have. The worker may be slow or may lie, so its advance is
    /// renewed only a few times in a job, and once more for each confirmed result.</summary>
    public Task ForgiveTimeoutAsync(WorkerResult copy)
        => _timeouts.AddOrUpdate(copy.Worker.Key, 1, static (_, count) => count + 1)
            <= TimeoutsForgiven + copy.Worker.Checks ? WriteOffAsync(copy.Worker, copy.Deal) : Task.CompletedTask;

    /// <inheritdoc cref="WorkerPool.Excuse"/>
    public void Excuse(JobWorker worker) => pool.Excuse(worker);

    public async Task ExpelAsync(JobWorker worker, Mismatch mismatch)
    {
        scope.System.Log.Warning("the worker {0} returned a wrong result in the job {1}; its deal will be ended",
            worker.Name, job.Spec.Id);
        var call = WorkerCalls.Expel(new(job.Spec.Id, worker.Key, mismatch));
        var answer = await scope.AskTableAsync(call);
        for (; answer.Code == Refusal.Unavailable; answer = await scope.AskTableAsync(call))
            await scope.System.Delay(RetryDelay);
        pool.Observe(JobJson.Default.Decode<WorkUpdate>(answer).Work);
        await DismissLiarsAsync();
    }

    /// <summary>Every member does this once for each liar, since the one that caught it may have crashed.</summary>
    public async Task DismissLiarsAsync()
    {
        foreach (var liar in Work.Workers.Where(one => one.Mismatch is not null && _dismissed.TryAdd(one.Key, true)))
        {
            if (!await market.DismissAsync(liar))
                _dismissed.TryRemove(liar.Key, out _);
        }
    }

    async Task<ulong> RecordAsync(Call call)
    {
        var update = JobJson.Default.Decode<WorkUpdate>(await scope.AskTableAsync(call));
        pool.Observe(update.Work);
        return update.Due;
    }

    async Task<PaidDeal> DeliverAsync(JobWorker worker, ulong openedAt, ulong due)
    {
        var payment = await market.PayAsync(new(worker.PublicKey, openedAt, due, ReserveFor(worker)));
        if (payment.State == PaymentState.Paid)
            return new(_deals[worker.Key] = new(worker.Key, payment.OpenedAt, payment.WorkUnits));
        if (payment.State == PaymentState.NoDeal)
            Forget(worker);
        return new(null, payment.State switch
        {
            PaymentState.NoDeal => Opening,
            PaymentState.Reserving => new WorkAttempt.Waiting("its pay is being reserved on the market"),
            PaymentState.NoMoney => new WorkAttempt.NoMoney(),
            _ => new WorkAttempt.Failed("it or the steward does not answer"),
        });
    }

    ulong ReserveFor(JobWorker worker) => Math.Min(
        (_command.Market!.Budget - Work.Cost) / (ulong)Math.Max(1, Work.Usable.Count()),
        (ulong)Math.Min(job.Objects, ReservedTasksMax) * worker.AdvanceMax(_command));
}
