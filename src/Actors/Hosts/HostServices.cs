using Akka.Actor;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Joining;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Actors.Hosts;

/// <summary>What the sessions of all hosts share on a member. It outlives their actors. Thread-safe.</summary>
/// <param name="os">/user/os.</param>
/// <param name="findApps">Returns null until the first app exists.</param>
[Secret]
sealed class HostServices(
    ActorSystem system, IActorRef os, ServicesSettings node, HostRoster roster, Func<AppRuntime?> findApps)
{
    public ActorSystem System => system;

    public IActorRef Os => os;

    public ServicesSettings Node => node;

    public AppPorts Ports => node.Ports.Apps!;

    public HostRoster Roster => roster;

    public AppRuntime? Apps => findApps();

    public TimeSpan Now => system.Scheduler.MonotonicClock;

    public TableClient Table { get; } = new(os);

    public HostGate Gate { get; } = new(os, node.Ports.Apps!.Objects, node.Ports.RandomBytes);

    public AppMembers Members { get; } = new(node);

    public SlotGate Calls { get; } = new(system, HostLimits.Calls);

    public SlotGate Scans { get; } = new(system, HostLimits.Scans);

    public SlotGate Aws { get; } = new(system, HostLimits.Aws);

    public SlotGate Transfers { get; } = new(system, HostLimits.Transfers);

    public HostFrame Ping() => HostFrame.Of(HostFrameKind.Ping, writer => writer.Flag(roster.Snapshot.IsLeader));

    /// <summary>The current members, as far as this one knows their addresses.</summary>
    public MemberContact[] ContactsIn(PeerList peers) =>
    [
        .. from member in Members.All
           where member.IsCurrent
           select new MemberContact(member.Key, member.Name, MemberSurvey.AddressesOf(member.Key, peers, node.Ports)),
    ];
}
