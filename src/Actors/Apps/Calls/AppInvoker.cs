using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Apps;

/// <summary>The pipeline of a call: admission, the runner, the receipt and the log. It runs on the caller's thread
/// instead of in an actor, since a mailbox would add two thread switches to every HTTP request.</summary>
sealed class AppInvoker(
    ActorSystem system, IGuestRunner runner, AppActivity activity, HostCallRouter router, ReceiptStore receipts,
    Func<int, byte[]> randomBytes) : IAppInvoker
{
    readonly NetworkTime _time = NetworkTime.Of(system);

    public IProcessEvents? Processes { get; init; }

    public Task<AppCallResult> InvokeAsync(InvokeApp request)
    {
        var response = new TaskCompletionSource<AppCallResult>();
        Background.OfNode(system).Run(() => RunAsync(request, response));
        return response.Task;
    }

    public Task<IDisposable?> ReserveAsync(DeployedApp app, SlotPool pool)
        => activity.Slots(pool).ReserveAsync(app.Name, MemoryOf(app, app.Manifest.Limits));

    public void Log(DeployedApp app, string text, string? callId = null) => activity.Log(app, text, callId ?? "");

    /// <summary>An instance has its memory already, so a call to it needs only that of its messages.</summary>
    static long MemoryOf(DeployedApp app, AppLimits limits)
        => app.Manifest.Process is null ? limits.MemoryBytes : AppLimits.MessageBytesMax;

    Task<GuestResult> SendToProcessAsync(InvokeApp request)
        => Processes?.SendAsync(request.App, request.Event, request.Limits.Time, Background.OfNode(system).Stopping)
            ?? Task.FromResult(new GuestResult(CallOutcome.Unavailable, "this node cannot reach process apps"));

    async Task RunAsync(InvokeApp request, TaskCompletionSource<AppCallResult> response)
    {
        var slots = activity.Slots(request.Pool);
        IDisposable? slot = null;
        if (request.Slot is null)
        {
            using var wait = StartSpan("wait", request.App);
            slot = await slots.EnterAsync(request.App.Name, MemoryOf(request.App, request.Limits));
        }
        var span = TraceSpan.Current = StartSpan("run", request.App);
        var call = Begin(request, response);
        GuestResult result;
        try
        {
            result = (slot ?? request.Slot) is null ? CallRules.NoSlot(request.Pool, slots.Limits)
                : request.App.Manifest.Process is not null ? await SendToProcessAsync(request)
                : request.App.Manifest.HasReceipts ? await RunWithReceiptAsync(request.App, call)
                : await runner.RunAsync(call.Guest, call);
            result = call.Check(result);
        }
        catch (Exception fault)
        {
            system.Log.Error(fault, "call {0} of the app {1} failed", call.Id, request.App.Name);
            result = new GuestResult(CallOutcome.Unavailable, "an internal error occurred; see `quil log`");
        }
        EndSpan(span, result.Outcome);
        slot?.Dispose();
        var ended = new AppCallResult(
            call.Id, CallRules.Explain(result, request.Limits, request.App.Manifest), call.Elapsed);
        activity.Record(request, ended, call.StatusOf(result));
        if (!call.HasResponded)
            response.TrySetResult(ended);
    }

    static TraceSpan? StartSpan(string phase, DeployedApp app)
    {
        var span = TraceSpan.Current?.StartChild($"{phase} {app.Name}");
        span?.Activity.SetTag("quil.app", app.Name);
        return span;
    }

    static void EndSpan(TraceSpan? span, CallOutcome outcome)
    {
        span?.Activity.SetTag("quil.outcome", $"{outcome}")
            .SetStatus(outcome == CallOutcome.Ok ? ActivityStatusCode.Unset : ActivityStatusCode.Error);
        span?.Dispose();
    }

    RunningCall Begin(InvokeApp request, TaskCompletionSource<AppCallResult> response)
    {
        var (random, now) = (randomBytes(Bytes32.Length + CallRules.IdRandomBytes), _time.Now.UnixMilliseconds);
        var guest = new GuestCall(request.App.Program, request.Event, request.Limits,
            new Bytes32(random.AsSpan(0, Bytes32.Length)), now, request.IsFresh || request.App.Manifest.HasReceipts);
        var id = CallRules.NewId(now, random.AsSpan(Bytes32.Length));
        if (request.App.Manifest.IsProcessFunction)
        {
            var (version, arn) = request.Function ?? (FunctionNames.Latest, router.ArnOf(request.App));
            guest = guest with { Function = new(request.App, id, version, arn, XRayHeader.Current) };
        }
        return new RunningCall(system, router, request, id, guest, response);
    }

    async Task<GuestResult> RunWithReceiptAsync(DeployedApp app, RunningCall call)
    {
        GuestResult? result = null;
        try
        {
            var program = await runner.LoadAsync(app.Program, null, CancellationToken.None);
            result = await runner.RunAsync(call.Guest, call);
            await receipts.WriteAsync(call.Id, app, program, call.Tape!, result);
            return result;
        }
        catch (Refusal refusal)
        {
            return result is null ? new GuestResult(CallOutcome.Unavailable, refusal.Message) : result with
            {
                Outcome = CallOutcome.Unavailable,
                Output = default,
                Detail = $"the call ended with {result.Outcome}, but its receipt was not stored: {refusal.Message}",
            };
        }
    }
}
