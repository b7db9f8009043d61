using Akka.Actor;
using QuilActors.Actors.Net;
using QuilActors.Storage.Ports;

namespace QuilActors.TestKit.Sim;

/// <summary>The environment passed to a node's build callback at every start.</summary>
public sealed class SimNodeContext
{
    readonly SimProcess _process;
    SimTransport? _transport;
    IShardPlacement? _leases;

    internal SimNodeContext(World world, SimNode node, SimProcess process)
        => (World, Node, _process) = (world, node, process);

    /// <summary>The world.</summary>
    public World World { get; }

    /// <summary>The node.</summary>
    public SimNode Node { get; }

    /// <summary>This process's actor system, which uses the node's journal and snapshots.</summary>
    public ActorSystem System => _process.System!;

    /// <summary>The shard leases: local, or shared through the node's database.</summary>
    public IShardPlacement Leases => _leases ??= Node.LeasesFor(_process);

    /// <summary>Bytes for keys, from the node's own stream.</summary>
    public Func<int, byte[]> RandomBytes => count => World.Stream($"node:{Node.Index}/entropy").Bytes(count);

    /// <summary>This process's transport, created on first use.</summary>
    internal ITransport Transport(Protocols.Peers.PeerId self) => _transport ??= new SimTransport(_process, self);

    /// <summary>Sets this process's datagram handler. It runs outside any actor, so it should forward to one.</summary>
    public void OnDatagram(Action<SimNode, ReadOnlyMemory<byte>> handler) => _process.OnDatagram = handler;

    /// <summary>Sends a datagram to another node.</summary>
    public void Send(SimNode to, ReadOnlyMemory<byte> bytes)
    {
        if (!_process.IsDead)
            World.Net.Send(Node, to, bytes);
    }
}
