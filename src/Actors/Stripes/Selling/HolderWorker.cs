using Akka.Actor;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Connects a <see cref="WorkerCore"/> to its runner. Call it in the turns of /user/holder; tasks are decoded,
/// run and hashed outside them, so that no proof waits.</summary>
sealed class HolderWorker
{
    /// <summary>A request for a running task is answered after this many pauses at the latest.</summary>
    const int PausesMax = 40;

    static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    static readonly WasiResult NoResult = WasiResult.Failure(WasiOutcome.RunnerLost, "");

    readonly Dictionary<AdmittedTask, CancellationTokenSource> _running = [];
    readonly ActorSystem _system;
    readonly HolderOptions _options;
    readonly ITaskRunner _runner;
    readonly Action<HolderStep> _resume;

    /// <param name="resume">Runs a step in a later turn.</param>
    public HolderWorker(ActorSystem system, HolderOptions options, HolderSale sale, Action<HolderStep> resume)
    {
        (_system, _options, _runner, _resume) = (system, options, sale.Runner!, resume);
        Core = new WorkerCore(sale.Compute(), task => Background.Run(() => RunAsync(task)));
    }

    public WorkerCore Core { get; }

    Instant Now => Clock.Steady(_system);

    public HolderStep Serve(HeldDeal deal, WorkRequest request) => request switch
    {
        WorkRequest.Stage stage => HolderStep.Success(Core.Stage(deal, stage, Now).Write),
        WorkRequest.Fetch fetch => HolderStep.Success(writer => writer.Raw(Core.Fetch(deal, fetch, Now).Span)),
        WorkRequest.Cancel cancel => new HolderStep.Update(() => Cancel(deal, cancel)),
        _ => Poll(deal, (WorkRequest.Run)request, PausesMax),
    };

    public HolderStep Expire()
    {
        Core.Expire(Now);
        return HolderStep.Done;
    }

    HolderStep Cancel(HeldDeal deal, WorkRequest.Cancel cancel)
    {
        if (Core.Cancel(deal, cancel) is { } task)
            _running.GetValueOrDefault(task)?.Cancel();
        return HolderStep.Success(new WorkStatus(WorkState.Declined).Write);
    }

    HolderStep Poll(HeldDeal deal, WorkRequest.Run order, int pausesLeft)
    {
        var status = Core.Run(deal, order, Now);
        return status.State == WorkState.Running && pausesLeft > 0
            ? new HolderStep.Delayed(Pause, new HolderStep.Update(() => Poll(deal, order, pausesLeft - 1)))
            : HolderStep.Success(status.Write);
    }

    async Task RunAsync(AdmittedTask admitted)
    {
        var work = new FinishedWork(default, admitted.Order.CostMax);
        var stop = _running[admitted] = CancellationTokenSource.CreateLinkedTokenSource(Background.Stopping);
        try
        {
            // Leaves the actor's thread.
            await _system.Delay(TimeSpan.Zero);
            if (admitted.Decode() is { } task)
                work = await ComputeAsync(admitted, task, stop.Token);
        }
        finally
        {
            _resume(new HolderStep.Update(() =>
            {
                _running.Remove(admitted);
                stop.Dispose();
                Core.Finish(admitted, work, Now);
                return HolderStep.Done;
            }));
        }
    }

    /// <param name="cancel">Does not end a compilation, whose time must count against the account.</param>
    async Task<FinishedWork> ComputeAsync(AdmittedTask admitted, WasiTask task, CancellationToken cancel)
    {
        var (order, module, started, compiling) = (admitted.Order, admitted.Module, Now, TimeSpan.Zero);
        try
        {
            if (!module.IsCompiled)
                await _runner.CompileAsync(task.Module, ReadAsync, Background.Stopping);
            (module.IsCompiled, compiling) = (true, Now - started);
            var result = await _runner.RunAsync(task, ReadAsync, order.Time, cancel);
            return Signed(result, WorkCost.Of(task, result, order.FuelPrice), compiling);
        }
        catch (OperationCanceledException) when (admitted.IsCancelled)
        {
            return new(default, Cost: 0, compiling);
        }
        catch (Refusal refusal)
        {
            return Signed(NoResult, refusal.Code == Refusal.Unavailable ? 0 : order.CostMax, Now - started);
        }

        Task<byte[]> ReadAsync() => Task.FromResult(module.Content);

        FinishedWork Signed(WasiResult result, ulong cost, TimeSpan compiling)
            => new(SignedResult.Issue(task.ComputeId(), result, _options).Encode(), cost, compiling);
    }
}
