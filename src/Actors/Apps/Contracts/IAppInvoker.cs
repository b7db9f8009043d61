using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Admits, runs and logs the calls of this node. Thread-safe.</summary>
interface IAppInvoker
{
    /// <summary>Every failure is a result, not an exception.</summary>
    Task<AppCallResult> InvokeAsync(InvokeApp request);

    /// <summary>Takes a slot for <see cref="InvokeApp.Slot"/>. The caller must dispose of it.</summary>
    /// <returns>Null if none became free within <see cref="SlotLimits.WaitTime"/>, or too many calls wait.</returns>
    Task<IDisposable?> ReserveAsync(DeployedApp app, SlotPool pool);

    /// <summary>Adds a message of the platform to the app's log.</summary>
    void Log(DeployedApp app, string text, string? callId = null);
}

/// <summary>Sees each host call first, on any thread, one at a time. It may throw a <see cref="Refusal"/>.</summary>
/// <returns>The response, or null to leave the host call to the node.</returns>
delegate Task<GuestMessage?> HostCallInterceptor(HostCall call, CancellationToken cancel);

/// <summary>A request to run an app's code on this node.</summary>
[Secret]
sealed record InvokeApp(DeployedApp App, GuestMessage Event)
{
    /// <summary>What the log calls the event, such as <c>GET /cart</c> or <c>queue orders</c>.</summary>
    public string Label { get; init; } = "invoke";

    public SlotPool Pool { get; init; }

    /// <summary>A reserved slot, which stays reserved afterwards. If null, the call waits for one.</summary>
    public IDisposable? Slot { get; init; }

    /// <summary>The number of calls in the chain that caused the event.</summary>
    public int Hops { get; init; }

    public AppLimits Limits { get => field ?? App.Manifest.Limits; init; }

    /// <summary>Whether it starts from the memory image. Calls of an app with receipts always do.</summary>
    public bool IsFresh { get; init; }

    /// <summary>Whether to return once the output is complete, without log and usage, while the guest runs on.
    /// </summary>
    public bool AllowsEarlyOutput { get; init; }

    /// <summary>What a Lambda handler sees in its context, if it was invoked with a qualifier.</summary>
    public (string Version, string Arn)? Function { get; init; }

    public HostCallInterceptor? Interceptor { get; init; }

    /// <summary>Called once with a successful output. A <see cref="Refusal"/> makes the outcome
    /// <see cref="CallOutcome.BadAnswer"/>.</summary>
    public Action<GuestMessage>? CheckOutput { get; init; }

    /// <summary>For an HTTP request: the status of an output that has passed <see cref="CheckOutput"/>.</summary>
    public Func<GuestMessage, int>? StatusOf { get; init; }
}

/// <param name="CallId">A UUID.</param>
[Secret]
sealed record AppCallResult(string CallId, GuestResult Result, TimeSpan Duration)
{
    public CallOutcome Outcome => Result.Outcome;

    public bool IsOk => Outcome == CallOutcome.Ok;

    public GuestMessage Output => Result.Output;

    /// <summary>The cause of a failure, with the limit and its setting. Not for anonymous clients.</summary>
    public string Detail => Result.Detail;
}
