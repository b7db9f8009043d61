using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.PortMapping;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.PortMapping;

/// <summary>A holder's port on its router, which /user/port-mapper keeps mapped. The state is outside that worker, so
/// that it outlasts a restart, and the mapping can be removed after the worker has stopped. Thread-safe.</summary>
sealed class MappedPort
{
    static readonly TimeSpan FirstAttemptMax = TimeSpan.FromSeconds(15);

    readonly ActorSystem _system;
    readonly INatLink _link;
    readonly Bytes32 _nonce;
    readonly KeptWorker _worker;
    readonly TaskCompletionSource _attempted = new();
    volatile PortLease _lease;

    public MappedPort(ActorSystem system, INatLink link, ushort port, Bytes32 nonce)
    {
        (_system, _link, _nonce, _lease) = (system, link, nonce, new(port));
        _worker = KeptWorker.Start(system, NodeProps.Of(() => new Mapper(this)), "port-mapper");
    }

    /// <summary>Null while no port is mapped.</summary>
    public Multiaddr? Address => _lease.Address;

    public PortMappingView View => ViewOf(_lease);

    /// <summary>A holder waits for this, so that a restart does not take the mapped address out of its offer.</summary>
    public Task WaitForFirstAttemptAsync() => Task.WhenAny(_attempted.Task, _system.Delay(FirstAttemptMax));

    /// <summary>Stops the worker, and removes the mapping.</summary>
    public async Task StopAsync()
    {
        await KeptWorker.StopAsync(_worker);
        if (_lease is not { Last: var (router, grant) } lease)
            return;
        // In another network, the router's address would lead to somebody else's.
        if (_link.FindRouter() == router
            && await new NatClient(_link, router, lease, _nonce, CancellationToken.None).RemoveAsync(grant))
        {
            _system.Log.Info("the router no longer forwards port {0}", grant.Port);
            return;
        }
        _system.Log.Warning("the router {0} has not confirmed the removal of port {1}; {2}", router.Address, grant.Port,
            grant.Seconds > 0 ? "the mapping expires by itself" : "remove the mapping in its settings");
    }

    static PortMappingView ViewOf(PortLease lease) => new(lease.Report, lease.HasFailed)
    {
        Address = lease.Address?.ToString(),
        Protocol = lease.Held is { } held ? PortLease.NameOf(held.Protocol) : null,
    };

    async Task<StepOutcome> StepAsync()
    {
        var (before, router, now) = (_lease, _link.FindRouter(), Clock.Steady(_system));
        var outcome = router is null ? new MappingFailure(MappingFault.NoRouter)
            : await new NatClient(_link, router, before, _nonce, Background.Stopping).MapAsync(now);
        var lease = _lease = before.After(router, outcome, now);
        if (lease.Report != before.Report)
            _system.Log.Log(lease.HasFailed ? LogLevel.WarningLevel : LogLevel.InfoLevel, null, "{0}", lease.Report);
        if (lease.Address != before.Address)
            _system.EventStream.Publish(new OwnAddressChanged());
        _system.Later(() => _attempted.TrySetResult());
        return new(lease.Pause, lease.HasFailed ? lease.Report : null);
    }

    sealed class Mapper(MappedPort port) : StepWorker(PortLease.CheckInterval)
    {
        protected override Task<StepOutcome> StepAsync() => port.StepAsync();

        protected override void OnFailure(Exception fault) => Context.GetLogger().Error(fault, "port mapping failed");
    }
}
