using Akka.Actor;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>/user/os/apps/NAME/app-triggers: supervises a poller for the app's event queue, and one for each of its
/// queue triggers.</summary>
sealed class TriggerSupervisor : BackoffSupervisor
{
    readonly AppScope _scope;
    DeployedApp _app;

    TriggerSupervisor(AppScope scope, DeployedApp app)
    {
        (_scope, _app) = (scope, app);
        Receive<AppChanged>(changed =>
        {
            foreach (var name in QueuesOf(_app).Select(NameOf).Except(QueuesOf(changed.App).Select(NameOf)))
                Release(name);
            _app = changed.App;
            foreach (var trigger in QueuesOf(_app))
                KeepPoller(trigger)?.Tell(changed);
        });
    }

    public static Props Props(AppScope scope, DeployedApp app) => NodeProps.Of(() => new TriggerSupervisor(scope, app));

    protected override void PreStart()
    {
        foreach (var trigger in QueuesOf(_app))
            KeepPoller(trigger);
    }

    static IEnumerable<AppTrigger> QueuesOf(DeployedApp app) => TriggerSetup.Active(app.Manifest, TriggerKind.Queue)
        .Prepend(new(TriggerKind.Queue, AppNames.EventQueue(app.Name)));

    /// <summary>The name has all of a poller's settings, so changing one replaces the poller.</summary>
    static string NameOf(AppTrigger trigger)
        => $"{trigger.Source}:{trigger.BatchSize}:{Uri.EscapeDataString(trigger.Qualifier ?? "")}".TrimEnd(':');

    IActorRef? KeepPoller(AppTrigger trigger) => Keep(NameOf(trigger), ()
        => QueuePoller.Props(_scope, _app, new(trigger.Source, HandleAsync)
        {
            BatchSize = trigger.BatchSize,
            Qualifier = trigger.Qualifier,
            // A backlog in one queue leaves slots for the app's HTTP requests.
            Concurrency = Math.Max(1, _scope.Ports.Slots.CallsPerApp / 2),
        }));

    async Task<IReadOnlyList<Settlement>> HandleAsync(ReceivedBatch received)
    {
        var batch = new TriggerBatch(received.Messages);
        var isProcess = received.App.Manifest.Process is not null;
        if ((isProcess ? batch.ToPost(_scope.Account, received.App.Manifest) : batch.ToEvent(_scope.Account))
            is not { } message)
            return [.. received.Messages.Select(one => Settlement.Failed(one, "the app has no trigger for it"))];
        var call = await _scope.Calls.InvokeAsync(new InvokeApp(received.App, message)
        {
            Label = batch.Label,
            Slot = received.Slot,
            Function = (received.Version.FunctionVersion, received.Version.Arn),
            Hops = received.Messages[0].Hops,
            CheckOutput = isProcess ? TriggerBatch.RequireAcknowledged : output => batch.RetriesIn(output),
        });
        var settlements = batch.SettlementsFor(call.Result);
        if (call.IsOk && settlements.Count(one => one.Kind == SettlementKind.Failed) is > 0 and var failed)
            _scope.Calls.Log(received.App, $"{batch.Label}: the handler failed {failed} of the messages", call.CallId);
        return settlements;
    }
}
