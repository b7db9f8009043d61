using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Net;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>To /user/os. Answer: <see cref="AppRuntime"/> or <see cref="NotRunning"/>.</summary>
/// <param name="HasApp">The sender knows of an app, which the local replica may not have yet.</param>
sealed record GetAppRuntime(bool HasApp);

/// <summary>To /user/os. It does not start the service table. Answer: true if the network is known to have no apps.
/// </summary>
sealed record ConfirmNoApps;

/// <summary>To /user/os. Answer: <see cref="AppsHealth"/>.</summary>
sealed record GetAppsHealth : IDeadLetterSuppression;

/// <param name="Problem">Null if there is none.</param>
sealed record AppsHealth(string? Problem, IReadOnlyList<HealthIssue> Issues);

/// <summary>The part of /user/os that starts /user/os/apps when the first app appears.</summary>
sealed class AppsStarter(IActorContext context, ServicesSettings node, IPoolHosts hosts)
{
    const string Name = "apps";

    readonly ActorSystem _system = context.System;
    readonly DiskFaultWatch _disk = new(context.System, node.Ports);
    volatile AppRuntime? _runtime;
    volatile bool _hasCaughtUp;

    /// <summary>Null until the first app appears. Any thread may read it.</summary>
    public AppRuntime? Runtime => _runtime;

    /// <returns>False if the message is not about apps.</returns>
    public bool Handle(object message)
    {
        var sender = context.Sender;
        if (message is AppsFound or GetAppRuntime { HasApp: true })
            Start();
        switch (message)
        {
            case GetAppRuntime when _runtime is { } runtime:
                sender.Tell(runtime);
                return true;
            case GetAppScope when _runtime is { } runtime:
                sender.Tell(runtime.Scope);
                return true;
            case ToAppChild when context.Child(Name) is var apps && !apps.IsNobody():
                apps.Forward(message);
                return true;
            case GetAppRuntime or GetAppScope or ToAppChild:
                sender.Tell(new NotRunning());
                return true;
            case GetAppsHealth:
                sender.Tell(new AppsHealth(Problem(),
                    [.. Loading(), .. _disk.Look(), .. _runtime?.Findings.Issues() ?? [], .. hosts.Issues()]));
                return true;
            case ConfirmNoApps:
                Background.Pipe(() => HasNoAppsAsync(context.Child("services")), sender, failure: _ => false);
                return true;
            default:
                return message is AppsFound;
        }
    }

    void Start()
    {
        if (_runtime is not null)
            return;
        _runtime = new AppRuntime(_system, context.Self, node, hosts);
        context.ActorOf(AppsSupervisor.Props(_runtime), Name);
    }

    string? Problem() => _runtime is not { } runtime ? null
        : context.Child(Name).IsNobody() ? "this node has stopped following deploys and must be restarted"
        : runtime.Activity.RunnerProblem;

    HealthIssue[] Loading() => _runtime is { Scope.Ports.Directory.IsComplete: false }
        ? [new(HealthModel.Startup, false, "this node has not read the list of apps yet",
            "wait; it needs a majority of the members")]
        : [];

    async Task<bool> HasNoAppsAsync(IActorRef services)
    {
        if (_runtime is not null || _hasCaughtUp)
            return _runtime is null;
        if (!RollbackStatus.Of(_system).Verdict.IsTrusted(StateParts.Table))
            return false;
        var seen = await new TableClient(services).ReadAsync();
        if (seen is not { View: null, Fault: null })
            return _hasCaughtUp = seen.View is { HasApps: false };
        // The other members may have started the table while this node was away.
        var peers = await node.Net.Ask<PeerList>(new GetPeers(), Deadlines.Replica);
        return !peers.Items.Any(static peer => peer.Protocols.Contains(AppPeerMessage.ProtocolId));
    }
}
