using System.Text;
using QuilActors.Actors.Joining;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Joining;

/// <summary>A machine and its shared files. It runs <c>quil server join</c> until it has a genesis, and then a node.
/// </summary>
sealed class SimServer : ISharedFiles
{
    readonly SortedDictionary<string, Bytes32> _names = [];
    JoinClient? _client;

    public SimNode Node { get; set; } = null!;

    public Bytes32 Key { get; set; }

    /// <summary>Its own copy, so that a recovery must reach it over the network.</summary>
    public Genesis? Genesis { get; set; }

    public HouseView View => (HouseView)Node.View!;

    public NodeStatus Status => View.Feed!.Status!;

    public Invitations Invitations => new(View.Ports!, View.Actors);

    public Removals Removals => new(Node.System!, View.Ports!, View.Actors);

    public MemberDirectory? Members { get; set; }

    public void StoreMembers(MemberDirectory directory) => Members = directory;

    public byte[] Export() => Encoding.UTF8.GetBytes(Genesis!.Recovery?.ToJson() ?? "");

    public IReadOnlyDictionary<string, Bytes32> ReadNames() => _names;

    public void AddNames(IReadOnlyList<ServerRow> servers)
    {
        foreach (var server in servers)
            _names[server.Name] = server.PublicKey();
    }

    public void Adopt(Recovery recovery, ulong head) => Genesis!.Adopt(recovery, head);

    public void Boot(SimNodeContext context, HouseNetwork network)
    {
        if (Genesis is not null)
        {
            network.Start(context, Genesis);
            return;
        }
        var identity = network.IdentityOf(context.Node);
        var settings = new NetSettings { Listen = [], Signatures = network.Signatures };
        var net = PeerManager.Props(settings, context.Transport(identity.PeerId), identity);
        (Key, _client) = (identity.PublicKey, new JoinClient(context.System, context.System.ActorOf(net, "net")));
    }

    public Task<JoinGrant> PresentAsync(byte[] token, IReadOnlyList<JoinToken.Contact> members, bool isClaim = true)
        => _client!.PresentAsync(new(token, isClaim, [SimNetwork.AddressOf(Node)]), members);

    public void Install(JoinGrant grant, HouseNetwork network)
    {
        var genesis = network.Genesis;
        var recovery = grant.Files is [] ? null : Recovery.Parse(Encoding.UTF8.GetString(grant.Files), genesis);
        Genesis = genesis with { Recovery = recovery };
        AddNames(grant.Servers);
        Members = grant.DirectoryOf(genesis.Filter);
        network.SetBootstrap(Node, grant.Servers.Select(static server => server.PublicKey()));
        Restart();
    }

    public void Kill() => Node.Crash(CrashMode.LoseUnsynced);

    public void Restart()
    {
        Kill();
        Node.Start();
    }
}
