using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>/user/os/apps/NAME: supervises an app's triggers, jobs, actor classes and processes.</summary>
sealed class AppSupervisor : BackoffSupervisor, IInspectable
{
    readonly AppScope _scope;
    readonly AppRuntime _runtime;
    DeployedApp _app;
    string[] _children = [];

    AppSupervisor(AppRuntime runtime, DeployedApp app)
    {
        (_scope, _runtime, _app) = (runtime.Scope, runtime, app);
        Receive<AppChanged>(changed =>
        {
            _app = changed.App;
            foreach (var child in _children.Intersect(WantedChildren()))
                Find(ActorName(child))?.Tell(changed);
            UpdateChildren();
        });
        Receive<ToAppChild>(to =>
        {
            if (to.Serial == _app.Serial && Find(ActorName(to.Child)) is { } child)
                child.Forward(to.Message);
            else
                Sender.Tell(new NotRunning());
        });
    }

    public static Props Props(AppRuntime runtime, DeployedApp app)
        => NodeProps.Of(() => new AppSupervisor(runtime, app));

    public IReadOnlyDictionary<string, object?> Inspect()
    {
        var usage = _runtime.Activity.Usage(_app.Name) is [var one] ? one : null;
        return new Dictionary<string, object?>
        {
            ["version"] = _app.Version,
            ["disabled"] = _app.IsDisabled,
            ["running"] = usage?.Running,
            ["calls"] = usage?.Calls,
            ["failures"] = usage?.Failures,
        };
    }

    protected override void PreStart() => UpdateChildren();

    static string ActorName(string child) => Uri.EscapeDataString(child);

    // A job keeps the version with which it started, so it also runs on if the live version has no code.
    string[] WantedChildren() =>
    [
        ToAppChild.Jobs,
        .. _app.Manifest is { Main: null, Process: null } ? [] : new[] { ToAppChild.Triggers },
        .. _app.Plan is null ? [] : new[] { ToAppChild.Processes },
        .. _app.Manifest.Function is null ? [] : new[] { ToAppChild.Functions },
        .. _app.Manifest.Bindings.Where(static one => one.Kind == BindingKind.Actor).Select(static one => one.Target),
    ];

    void UpdateChildren()
    {
        var wanted = WantedChildren();
        foreach (var child in _children.Except(wanted))
            Release(ActorName(child));
        foreach (var child in _children = wanted)
            Keep(ActorName(child), () => PropsOf(child));
    }

    Props PropsOf(string child) => child switch
    {
        ToAppChild.Triggers => TriggerSupervisor.Props(_scope, _app),
        ToAppChild.Functions => FunctionSupervisor.Props(_scope),
        ToAppChild.Processes => ProcessSupervisor.Props(_scope, _runtime.LocalApps, _app),
        ToAppChild.Jobs => JobSupervisor.Props(_scope, _app),
        _ => ActorClass.Props(_scope, _app, child),
    };
}
