using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Actors.Services;
using QuilActors.Actors.Systems;

namespace QuilActors.Actors.Apps;

/// <summary>/user/os/apps/_peers: serves the <see cref="AppPeerChannel"/> and keeps <see cref="AppMembers"/> current.
/// </summary>
sealed class AppPeersActor : ReceiveActor, IWithTimers
{
    public const string Name = "_peers";

    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);
    static readonly Type[] PeerEvents =
        [typeof(PeerIdentified), typeof(PeerDisconnected), typeof(PeerSilent), typeof(PeerHeard)];

    readonly ServicesSettings _node;

    AppPeersActor(ServicesSettings node, AppMembers members, AppPeerChannel channel)
    {
        _node = node;
        Receive<RequestReceived>(request =>
        {
            var sender = Sender;
            Background.Pipe(() => channel.ServeAsync(request), sender,
                failure: fault => new RefuseRequest(fault.Message));
        });
        Receive<MembershipStatus>(standing => members.Set(standing));
        Receive<PeerList>(peers => members.Set(peers));
        Receive<Poll>(_ =>
        {
            node.Consensus.Tell(GetMembers.Instance);
            node.Net.Tell(new GetPeers());
        });
        foreach (var type in PeerEvents)
            Receive(type, _ => node.Net.Tell(new GetPeers()));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(ServicesSettings node, AppMembers members, AppPeerChannel channel)
        => NodeProps.Of(() => new AppPeersActor(node, members, channel));

    protected override void PreStart()
    {
        _node.Net.Tell(PeerProtocols.Apps.ServedBy(Self));
        foreach (var type in PeerEvents)
            Context.System.EventStream.Subscribe(Self, type);
        Self.Tell(new Poll());
        Timers.StartPeriodicTimer(nameof(Poll), new Poll(), PollInterval);
    }

    sealed record Poll;
}
