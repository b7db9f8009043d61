using Akka.Actor;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Actors.Hosts;
using QuilActors.Actors.Migrations;
using QuilActors.Actors.Services;
using QuilActors.Actors.Spaces;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Raft;
using QuilActors.Storage.Plugins;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors;

/// <summary>/user/os: supervises the object store, the services, the apps and, once they are needed, the hosts'
/// sessions and the relay of private spaces. A child that fails is restarted from its journal; after more than three
/// failures within a minute, only that child is stopped.</summary>
sealed class OsSupervisor : ReceiveActor, IHasBriefTurns
{
    const int FailuresMax = 3;

    OsSupervisor(FilesSettings files, ServicesSettings? services)
    {
        Context.System.EventStream.Subscribe(Self, typeof(RelayFound));
        var store = Context.ActorOf(FilesManager.Props(files, UploadMigration.Props(files)), "files");
        var (apps, hosts) = services is { Ports.Apps: not null } ? PrepareApps(services) : default;
        if (services is not null)
            Context.ActorOf(ServicesActor.Props(services), "services");
        Receive<RelayFound>(_ => { Relay(files, store); });
        Receive<RelayRequest>(request => Relay(files, store).Forward(request));
        ReceiveAny(message =>
        {
            if (message is MakeCall or WithdrawCall or FindHub or GetTableHealth or ReadTable or LeaveTable
                or GetServerRows or GetLocalTable)
                Context.Child("services").Forward(message);
            else if (apps?.Handle(message) != true && hosts?.Handle(message) != true)
                Context.Child("files").Forward(message);
        });
    }

    /// <summary>Starts /user/os, which routes service calls to <c>services</c> and the rest to <c>files</c>.</summary>
    /// <param name="services">Null for a node that has files only.</param>
    public static IActorRef Start(ActorSystem system, FilesSettings files, ServicesSettings? services = null)
        => system.ActorOf(NodeProps.Of(() => new OsSupervisor(files, services)), "os");

    public static void RegisterCodecs(ActorSystem system)
    {
        UploadMigration.RegisterCodecs(system);
        system.Events().Register(new CanonicalCodec<TableEvent>(TableEvent.Manifest));
    }

    static (AppsStarter? Apps, HostsStarter? Hosts) PrepareApps(ServicesSettings node)
    {
        var roster = new HostRoster(Context.System, node.Ports.Identity.Name);
        var apps = new AppsStarter(Context, node, roster);
        Context.System.EventStream.Subscribe(Context.Self, typeof(AppsFound));
        return (apps, new(Context, new(Context.System, Context.Self, node, roster, () => apps.Runtime)));
    }

    static IActorRef Relay(FilesSettings files, IActorRef store)
        => Context.Child(RelayActor.Name) is var child && child.IsNobody()
            ? Context.ActorOf(RelayActor.Props(files, store), RelayActor.Name) : child;

    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(
        FailuresMax, TimeSpan.FromMinutes(1), _ => Directive.Restart);
}
