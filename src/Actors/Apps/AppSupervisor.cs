using Akka.Actor;
using QuilActors.Actors.Comms;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>/user/os/apps/NAME: supervises the triggers, jobs and actor classes of an app's live version.</summary>
sealed class AppSupervisor : Keeper, IInspectable
{
    readonly AppScope _scope;
    readonly AppActivity _activity;
    DeployedApp _app;
    string[] _children = [];

    AppSupervisor(AppScope scope, AppActivity activity, DeployedApp app)
    {
        (_scope, _activity, _app) = (scope, activity, app);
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

    public static Props Props(AppScope scope, AppActivity activity, DeployedApp app)
        => NodeProps.Of(() => new AppSupervisor(scope, activity, app));

    public IReadOnlyDictionary<string, object?> Inspect()
    {
        var usage = _activity.Usage(_app.Name) is [var one] ? one : null;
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
    string[] WantedChildren() => _app.Manifest.Main is null ? [ToAppChild.Jobs] :
    [
        ToAppChild.Jobs,
        ToAppChild.Triggers,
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
        ToAppChild.Jobs => JobSupervisor.Props(_scope, _app),
        _ => ActorClass.Props(_scope, _app, child),
    };
}
