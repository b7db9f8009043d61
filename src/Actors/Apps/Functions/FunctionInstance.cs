using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>To <see cref="ToAppChild.Functions"/>. Answer: a <see cref="WarmInstance"/> that the sender must return to
/// the pool or stop, or <see cref="FunctionNotStarted"/>.</summary>
[Secret]
sealed record StartFunction(FunctionCall Call, FunctionPool Pool) : IDeadLetterSuppression
{
    public static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(2);
}

sealed record FunctionNotStarted(string Code, string Reason);

/// <summary>/user/os/apps/NAME/app-functions/vVERSION-N: owns one process of a Lambda function, and stops with it.
/// Invocations do not pass through its mailbox.</summary>
sealed class FunctionInstance : ReceiveActor, IWithTimers, IInspectable
{
    public static readonly TimeSpan IdleMax = TimeSpan.FromMinutes(5);

    /// <summary>Its last invocation must end before its credentials do.</summary>
    static readonly TimeSpan AgeMax = FunctionSessions.Lifetime - (2 * AppLimits.Highest.Time);

    readonly AppScope _scope;
    readonly StartFunction _request;
    readonly IActorRef _caller;
    Task<IFunctionProcess>? _start;
    WarmInstance? _instance;
    FunctionNotStarted _failure = new(Refusal.Unavailable, "the function's start was interrupted or took too long");

    FunctionInstance(AppScope scope, StartFunction request, IActorRef caller)
    {
        (_scope, _request, _caller) = (scope, request, caller);
        Receive<Started>(OnStarted);
        Receive<FunctionNotStarted>(failure =>
        {
            _failure = failure;
            Context.Stop(Self);
        });
        Receive<Exited>(OnExited);
        Receive<CheckIdle>(_ => OnCheckIdle());
        Receive<Expired>(_ => Retire());
        Receive<AppChanged>(changed =>
        {
            if (changed.App.Revision > App.Revision)
                Retire();
        });
        Receive<End>(_ => Context.Stop(Self));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    DeployedApp App => _request.Call.App;

    public static Props Props(AppScope scope, StartFunction request, IActorRef caller)
        => NodeProps.Of(() => new FunctionInstance(scope, request, caller));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["engine"] = App.Manifest.EngineName,
        ["version"] = App.Version,
        ["state"] = _instance is null ? "starting" : _instance.IdleSince is null ? "busy" : "idle",
        ["invocations"] = _instance?.Invocations,
        ["memory bytes"] = _instance?.Process.Usage.MemoryBytes,
    };

    protected override void PreStart()
    {
        Timers.StartSingleTimer(nameof(End), new End(), StartFunction.TimeMax);
        Background.Pipe(() => _start = StartAsync(), Self, success: process => new Started(process),
            failure: fault => new FunctionNotStarted((fault as Refusal)?.Code ?? Refusal.Failed, fault.Message));
    }

    protected override void PostStop()
    {
        if (_instance is null)
            _caller.Tell(_failure);
        Retire();
        if (_start is { } start)
            Background.OfNode(Context.System).Run(() => DisposeAsync(start));
    }

    /// <summary>The start may succeed just after the actor has stopped.</summary>
    static async Task DisposeAsync(Task<IFunctionProcess> start)
    {
        await ((Task)start).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (start.IsCompletedSuccessfully)
            await (await start).DisposeAsync();
    }

    async Task<IFunctionProcess> StartAsync()
    {
        var host = _scope.Ports.Functions?.Value
            ?? throw new Refusal(Refusal.Unavailable, "this node runs no processes");
        // A function without a role also starts while the table is unavailable.
        var session = App.User.Principal.ExecutionRole is null ? []
            : (await _scope.AskTableAsync(FunctionSessions.Issue(App))).Open();
        return await host.StartAsync(App.Manifest, FunctionEnvironment.Of(_scope.Account, _request.Call, session),
            line => _scope.Calls.Log(App, line), Background.Stopping);
    }

    void OnStarted(Started started)
    {
        Timers.Cancel(nameof(End));
        Timers.StartSingleTimer(nameof(CheckIdle), new CheckIdle(), IdleMax);
        Timers.StartSingleTimer(nameof(Expired), new Expired(), AgeMax);
        Background.Pipe(() => started.Process.Exited, Self, success: exit => new Exited(exit));
        _caller.Tell(_instance = new WarmInstance(_request.Call, started.Process, Self)
        {
            IsRetired = _scope.Ports.Directory.Find(App.Name)?.IsDisabled == true,
        });
    }

    void OnExited(Exited exited)
    {
        if (exited.Exit.Cause != ExitCause.Stopped)
            _scope.Calls.Log(App, $"the instance {Self.Path.Name} {exited.Exit.Message}");
        Context.Stop(Self);
    }

    void OnCheckIdle()
    {
        var left = IdleMax - _request.Pool.IdleTimeOf(_instance!, Context.System.Scheduler.MonotonicClock);
        if (left > TimeSpan.Zero)
            Timers.StartSingleTimer(nameof(CheckIdle), new CheckIdle(), left);
        else
            Retire();
    }

    void Retire()
    {
        if (_instance is not null)
            _request.Pool.Retire(_instance);
    }

    public sealed record End : IDeadLetterSuppression;

    [Secret]
    sealed record Started(IFunctionProcess Process) : IDeadLetterSuppression;

    sealed record Exited(ProcessExit Exit) : IDeadLetterSuppression;

    sealed record CheckIdle;

    sealed record Expired;
}
