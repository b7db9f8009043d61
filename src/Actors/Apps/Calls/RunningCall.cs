using Akka.Actor;
using Akka.Event;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>The node's side of one call: its clock, its tape and the limits on its host calls, which arrive one at a
/// time.</summary>
/// <param name="early">Receives an early output.</param>
sealed class RunningCall(
    ActorSystem system, HostCallRouter router, InvokeApp invocation, string id, GuestCall guest,
    TaskCompletionSource<AppCallResult> early) : IGuestHost
{
    static readonly GuestMessage Empty = GuestMessage.Of([]);

    /// <summary>The runner enforces the deadline, and may not count the time that it took to load the code.</summary>
    static readonly TimeSpan TimeLeftMin = TimeSpan.FromSeconds(1);

    readonly TimeSpan _started = system.Scheduler.HighResMonotonicClock;
    long _clock = guest.StartedAt;
    int _hostCalls;
    bool _isChecked;
    string? _outputError;
    int? _earlyStatus;

    public string Id => id;

    public GuestCall Guest => guest;

    public TimeSpan Elapsed => system.Scheduler.HighResMonotonicClock - _started;

    /// <summary>Null unless the app has receipts.</summary>
    public CallTape? Tape { get; private set; } = invocation.App.Manifest.HasReceipts ? CallTape.Of(guest) : null;

    public bool HasResponded { get; private set; }

    public async Task<HostResponse> AskAsync(GuestMessage request, CancellationToken cancel)
    {
        if (_hostCalls == AppLimits.HostCallsMax)
            return new HostResponse(CallRules.TooManyHostCalls, _clock);
        _hostCalls++;
        var message = await RespondAsync(request, cancel);
        if (Math.Max(message.Head.Length, message.Body.Length) > AppLimits.MessageBytesMax)
            message = CallRules.ResponseTooLarge;
        if (Tape?.HasRoomFor(message) == false)
            message = CallTape.Full;
        _clock = Math.Max(_clock, guest.StartedAt + (long)Elapsed.TotalMilliseconds);
        var response = new HostResponse(message, _clock);
        Tape = Tape?.Add(request, response);
        return response;
    }

    // A receipt must be stored before the response is sent, and covers the whole call.
    public void OnEarlyOutput(GuestMessage output)
    {
        if (!invocation.AllowsEarlyOutput || Tape is not null || HasResponded)
            return;
        var result = new AppCallResult(id, Check(new GuestResult(CallOutcome.Ok) { Output = output }), Elapsed);
        (HasResponded, _earlyStatus) = (true, StatusOf(result.Result));
        system.Later(() => early.TrySetResult(result));
    }

    /// <summary>The status that an HTTP client gets, which a failure after an early output cannot change.</summary>
    public int? StatusOf(GuestResult result) => invocation.StatusOf is not { } read ? null : _earlyStatus
        ?? (result.Outcome == CallOutcome.Ok ? read(result.Output) : CallRules.HttpStatusOf(result.Outcome));

    /// <summary>Applies <see cref="InvokeApp.CheckOutput"/> to the first output.</summary>
    public GuestResult Check(GuestResult result)
    {
        if (result.Outcome != CallOutcome.Ok)
            return result;
        try
        {
            if (!_isChecked)
                invocation.CheckOutput?.Invoke(result.Output);
        }
        catch (Refusal refusal)
        {
            _outputError = refusal.Message;
        }
        _isChecked = true;
        return _outputError is null ? result
            : result with { Outcome = CallOutcome.BadAnswer, Detail = _outputError, Output = default };
    }

    async Task<GuestMessage> RespondAsync(GuestMessage request, CancellationToken cancel)
    {
        try
        {
            var left = guest.Limits.Time - Elapsed;
            return await PerformAsync(new HostCall(invocation.App, request)
            {
                CallId = id,
                Number = _hostCalls,
                Hops = invocation.Hops,
                TimeLeft = left > TimeLeftMin ? left : TimeLeftMin,
            }, cancel);
        }
        catch (Refusal refusal)
        {
            return GuestMessage.Error(refusal.Code, refusal.Message, refusal.Code == Refusal.Unavailable);
        }
        catch (Exception fault) when (fault is OperationCanceledException or AskTimeoutException)
        {
            return GuestMessage.Error(nameof(CallOutcome.TimedOut),
                "there was no response in time; the operation may or may not have been carried out");
        }
        catch (Exception fault)
        {
            system.Log.Error(fault, "a host call of the app {0} failed", invocation.App.Name);
            return GuestMessage.Error(Refusal.Failed, "an internal error occurred; see `quil log`");
        }
    }

    async Task<GuestMessage> PerformAsync(HostCall call, CancellationToken cancel)
    {
        if (invocation.Interceptor is { } intercept && await intercept(call, cancel) is { } intercepted)
            return intercepted;
        return call.Op switch
        {
            "sleep" => await SleepAsync(call.Head.RequiredNumber("ms", 0, long.MaxValue), cancel),
            "call.info" => GuestMessage.Of(new()
            {
                ["id"] = id,
                ["deadline"] = guest.StartedAt + (long)guest.Limits.Time.TotalMilliseconds,
                ["version"] = invocation.Function?.Version,
                ["arn"] = invocation.Function?.Arn ?? router.ArnOf(call.App),
            }),
            _ => await router.RouteAsync(call, cancel),
        };
    }

    async Task<GuestMessage> SleepAsync(long milliseconds, CancellationToken cancel)
    {
        milliseconds = Math.Min(milliseconds, 2 * (long)AppLimits.Highest.Time.TotalMilliseconds);
        if (milliseconds == 0)
            return Empty;
        var over = new TaskCompletionSource();
        var timer = new Cancelable(system.Scheduler);
        system.Scheduler.Advanced.ScheduleOnce(TimeSpan.FromMilliseconds(milliseconds), Wake, timer);
        await using (cancel.Register(Wake))
            await over.Task;
        timer.Cancel();
        cancel.ThrowIfCancellationRequested();
        _clock += milliseconds;
        return Empty;

        void Wake() => system.Later(() => over.TrySetResult());
    }
}
