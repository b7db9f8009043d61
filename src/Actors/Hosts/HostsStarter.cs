using Akka.Actor;

namespace QuilActors.Actors.Hosts;

/// <summary>The part of /user/os that starts /user/os/hosts, at the first connection of a host or the first app of a
/// pool.</summary>
sealed class HostsStarter
{
    readonly IActorContext _context;
    readonly HostServices _services;
    readonly HostAcceptor _acceptor;
    volatile bool _hasStarted;

    public HostsStarter(IActorContext context, HostServices services)
    {
        (_context, _services, _acceptor) = (context, services, new(services));
        services.Ports.Directory.Changed += OnChanged;
    }

    /// <returns>False if the message is not about hosts.</returns>
    public bool Handle(object message)
    {
        if (message is GetHostAcceptor)
            _context.Sender.Tell(_acceptor);
        else if (message is FindHostSession or StrangerMessage or HostedAppChanged)
            Supervisor().Forward(message);
        else
            return false;
        return true;
    }

    void OnChanged(string app)
    {
        if (_hasStarted || _services.Ports.Directory.Find(app)?.Pool is not null)
            _services.Os.Tell(new HostedAppChanged(app), ActorRefs.NoSender);
    }

    IActorRef Supervisor()
    {
        if (_context.Child(HostsSupervisor.Name) is var child && !child.IsNobody())
            return child;
        if (!_hasStarted && _services.Ports.Meter is { } meter)
            _services.Roster.RegisterMetrics(meter);
        _hasStarted = true;
        return _context.ActorOf(HostsSupervisor.Props(_services), HostsSupervisor.Name);
    }
}
