using QuilActors.Actors;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.House;

/// <summary>A simulated holder, which runs the production actors on the world's network and clock.</summary>
sealed class SimHolder
{
    const long SizeBytes = 1L << 30;

    public SimHolder(World world, NodeIdentity identity, AccountKey account)
    {
        Identity = identity;
        Node = world.AddHolder(context => HolderSupervisor.Start(
            context.System, identity, context.Transport(identity.PeerId),
            new NetSettings { Listen = [SimNetwork.AddressOf(context.Node)], Signatures = account.Signatures },
            new HolderPorts(Disk) { Account = account.PublicKey, SizeBytes = SizeBytes }), identity.Name);
        Node.Disk.OnWipe += () => Disk = new MemoryHolderDisk();
    }

    public SimNode Node { get; }

    public NodeIdentity Identity { get; }

    /// <summary>A replacement takes effect at the next start.</summary>
    public MemoryHolderDisk Disk { get; set; } = new();

    /// <summary>The request that makes the members use it.</summary>
    public AddHolder Addition => new($"{SimNetwork.AddressOf(Node).WithPeer(Identity.PeerId)}", Node.Name);

    public bool HasIntact(Bytes32 root)
        => Disk.Pieces.TryGetValue(root, out var piece) && StripeCodec.RootOf(piece) == root;

    public override string ToString() => Node.Name;
}
