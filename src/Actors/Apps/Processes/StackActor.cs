using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>/user/os/apps/NAME/app-processes/services: has a child for each service that runs on this node. It is a
/// sibling of the instances, because an unchanged service outlives the instance of its version.</summary>
sealed class StackActor : BackoffSupervisor, IInspectable
{
    public const string Name = "services";

    readonly InstanceScope _scope;
    readonly LocalApp _app;
    IReadOnlyList<LocalService> _kept = [];

    StackActor(InstanceScope scope, LocalApp app)
    {
        (_scope, _app) = (scope, app);
        Receive<ServicesChanged>(_ => Update());
    }

    public static Props Props(InstanceScope scope, LocalApp app) => NodeProps.Of(() => new StackActor(scope, app));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["services here"] = _kept.Count,
        ["between instances"] = _app.Stack?.IsParked == true,
    };

    protected override void PreStart()
    {
        Background.Run(StopAbandonedAsync);
        Update();
    }

    protected override void PostStop()
    {
        _app.Stack?.End();
        base.PostStop();
    }

    void Update()
    {
        var stack = _app.Stack;
        var wanted = stack?.All ?? [];
        foreach (var gone in _kept.Except(wanted))
            Release(gone.Key.ActorName);
        foreach (var added in wanted.Except(_kept))
            Keep(added.Key.ActorName, () => ServiceActor.Props(_scope, stack!, added));
        _kept = wanted;
        Background.Pipe(() => _app.Changes.UntilAsync(() => !wanted.SequenceEqual(_app.Stack?.All ?? [])), Self,
            success: static _ => new ServicesChanged());
    }

    async Task StopAbandonedAsync()
    {
        while (true)
        {
            await _app.Changes.UntilAsync(() => _app.Stack?.IsParked == true);
            var isDecided = await _app.Changes.UntilAsync(
                () => _app.Stack?.IsParked != true || !_app.KeepsStack(_scope.Self), StackOrder.HandoverMax);
            if ((isDecided && _app.KeepsStack(_scope.Self)) || _app.Stack is not { } stack || !stack.TryAdopt())
                continue;
            await stack.StopAsync(static () => false);
            stack.End();
        }
    }

    sealed record ServicesChanged : IDeadLetterSuppression;
}
