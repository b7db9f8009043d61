using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>/user/os/apps/NAME/app-processes/web.1-ID: owns an instance's <see cref="InstanceLifecycle"/> and database
/// actor, and reports its status until the plan shows it. Stopping the actor kills the processes.</summary>
sealed class InstanceActor : ReceiveActor, IWithTimers, IInspectable
{
    static readonly TimeSpan ResendAfter = TimeSpan.FromSeconds(1);

    readonly InstanceScope _scope;
    readonly LocalApps _apps;
    readonly LocalInstance _instance;
    InstanceStatus? _sent;
    bool _isReporting, _hasEnded;

    InstanceActor(InstanceScope scope, LocalApps apps, LocalApp app, AppInstance assigned)
    {
        var self = Self;
        (_scope, _apps) = (scope, apps);
        _instance = new(app, assigned, apps.Node, () => self.Tell(new StatusChanged(), ActorRefs.NoSender))
        {
            Console = assigned.IsOneOff ? new(scope.System, app.Changes) : null,
        };
        Receive<AppChanged>(_ => Report());
        Receive<StatusChanged>(_ => Report());
        Receive<Reported>(_ =>
        {
            _isReporting = false;
            Timers.StartSingleTimer(nameof(Resend), new Resend(), ResendAfter);
            Report();
        });
        Receive<Resend>(_ =>
        {
            _sent = null;
            Report();
        });
        Receive<StartDatabase>(start
            => Sender.Tell(DatabaseActor.Start(Context, scope, app.Name, app.Serial, start.Token, start.Volume)));
        Receive<DatabaseLost>(lost =>
        {
            _instance.Lost = lost;
            app.Changes.Notify();
        });
        Receive<Asked>(asked => Background.Pipe(() => ServeAsync(asked.Request), Sender,
            success: response => new PeerResponse(ProcessJson.Default.Encode(response)),
            failure: _ => new NotRunning()));
        Receive<Status.Failure>(failure => throw new InvalidOperationException("the lifecycle failed", failure.Cause));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(InstanceScope scope, LocalApps apps, LocalApp app, AppInstance assigned)
        => NodeProps.Of(() => new InstanceActor(scope, apps, app, assigned));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["version"] = _instance.Assigned.Generation.Version,
        ["goal"] = _instance.Goal,
        ["state"] = _instance.Status.State,
        ["restarts"] = _instance.Status.Restarts,
        ["error"] = _instance.Status.Error,
        ["open requests"] = _instance.Endpoint?.OpenRequests,
        ["memory bytes"] = _instance.Link?.Process.Usage.MemoryBytes,
    };

    protected override void PreStart()
    {
        var self = Self;
        var lifecycle = new InstanceLifecycle(_scope, _apps, _instance,
            (token, volume) => self.Ask<IDatabaseSession>(new StartDatabase(token, volume), ProcessRules.StartMax));
        _instance.App.Add(_instance);
        if (_instance.Assigned.Schedule is { } schedule)
            Background.Run(new ScheduledRun(_scope, _instance, schedule).RunAsync);
        Background.Pipe(lifecycle.RunAsync, self, success: () => new StatusChanged());
        Report();
    }

    protected override void PostStop() => _instance.App.Remove(_instance);

    /// <summary>A database session cannot be resumed. Its actor reports its own end.</summary>
    protected override SupervisorStrategy SupervisorStrategy() => Akka.Actor.SupervisorStrategy.StoppingStrategy;

    void Report()
    {
        var (status, planned) = (_instance.Status, _instance.Planned);
        if (planned is null && !_hasEnded && status.State is InstanceState.Stopped or InstanceState.Declined)
        {
            _hasEnded = true;
            Context.Parent.Tell(new Ended(_instance.Assigned.Id));
        }
        if (_instance.App.IsNodeStopping)
            status = _instance.HandoverStatus();
        if (status is { State: InstanceState.Stopped } && _instance.Assigned.Schedule is not null)
            status = status with { Error = LoggedRun.ErrorOf(_instance.Console!.Exit) };
        // The plan may not show the last report yet.
        if (planned is null || status is null || _isReporting || status == (_sent ?? planned.Status))
            return;
        (_isReporting, _sent) = (true, status);
        var output = status.State == InstanceState.Crashed && _instance.IsCandidate ? _instance.Output.Lines : null;
        Background.Pipe(() => _scope.AskTableAsync(ProcessCalls.Report(_instance.Caller, status, output)), Self,
            success: _ => new Reported());
    }

    async Task<InstanceResponse> ServeAsync(InstanceRequest request)
    {
        if (request.Operation == InstanceOperation.Detach)
            return await new LoggedRun(_scope, _instance, "detached run").DetachAsync(request);
        if (request.Operation is not (InstanceOperation.Measure or InstanceOperation.RestartService)
            && _instance.Console is { } console)
            return await console.ServeAsync(request);
        var stack = _instance.Assigned.OwnsLog ? _instance.App.Stack : null;
        var services = stack?.Statuses;
        if (request.Operation == InstanceOperation.RestartService)
            return new() { Services = stack?.Restart(request.Service!) == true ? services : null };
        var own = await MeasureAsync(_instance.Link?.Process, request) with { Services = services };
        return request.FindsWritten && stack is not null
            ? own with { Written = [.. own.Written ?? [], .. await stack.FindWrittenAsync(request.Ignored ?? [])] }
            : own;
    }

    static async Task<InstanceResponse> MeasureAsync(ISandboxedProcess? process, InstanceRequest request) => new()
    {
        Usage = process?.Usage,
        Written = request.FindsWritten && process is not null
            ? await process.FindWrittenAsync(request.Ignored ?? []) : null,
    };

    /// <summary>Answer: <see cref="PeerResponse"/> or <see cref="NotRunning"/>.</summary>
    [Secret]
    public sealed record Asked(InstanceRequest Request) : IDeadLetterSuppression;

    /// <summary>To the parent: its processes have ended, and the plan no longer has it here.</summary>
    public sealed record Ended(long Id) : IDeadLetterSuppression;

    sealed record StatusChanged : IDeadLetterSuppression;

    sealed record Reported : IDeadLetterSuppression;

    sealed record Resend;

    sealed record StartDatabase(long Token, VolumePrimary? Volume);
}
