using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Peers;

namespace QuilActors.Actors.Net;

/// <summary>/user/net/listener: binds the listen addresses. Failures go to the event stream and are retried.</summary>
sealed class Listener : ReceiveActor, IWithTimers
{
    readonly NetState _state;
    readonly List<Multiaddr> _bound = [];

    internal Listener(NetState state)
    {
        _state = state;
        Receive<Multiaddr>(Bind);
        Receive<InterfacesDue>(_ => LookAtInterfaces());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    internal static Props Props(NetState state) => NodeProps.Of(() => new Listener(state));

    protected override void PreStart()
    {
        foreach (var address in _state.Settings.Listen)
            Bind(address);
    }

    protected override void PostStop()
    {
        foreach (var address in _bound)
        {
            _state.Transport.StopListening(address);
            _state.Listening.Remove(address);
        }
    }

    void Bind(Multiaddr address)
    {
        try
        {
            var bound = _state.Transport.Listen(address);
            _bound.Add(bound);
            if (OwnAddresses.IsAny(bound))
                LookAtInterfaces();
            Context.Parent.Tell(new ListenerBound(bound));
        }
        catch (ListenFailedException e)
        {
            Context.GetLogger().Error("{0}", e.Message);
            Context.System.EventStream.Publish(new ListenFailed(address, e.PortInUse, e.Message));
            Timers.StartSingleTimer(address, address, NetLimits.RelistenInterval);
        }
    }

    /// <summary>Polls the interface addresses, which change with cables, tunnels and DHCP leases.</summary>
    void LookAtInterfaces()
    {
        Context.Parent.Tell(new InterfacesFound(_state.Transport.LocalAddresses()));
        Timers.StartSingleTimer(nameof(InterfacesDue), new InterfacesDue(), NetLimits.InterfacesInterval);
    }

    sealed record InterfacesDue;
}
