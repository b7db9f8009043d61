using System.Text;
using Akka.Actor;
using QuilActors.Actors.Comms.Groups;
using QuilActors.Actors.Comms.Sessions;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Groups;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Storage.Ports;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Comms.Groups;

/// <summary>Stands for /user/comms of several nodes: pairwise channels in order that offer a packet until it is taken,
/// and a reader.</summary>
sealed class GroupCarrier(ActorSystem system) : IKeySlots
{
    static readonly TimeSpan Repeat = TimeSpan.FromSeconds(1);

    readonly Dictionary<string, byte[]> _slots = [];
    readonly SeededBytes _bytes = new(1);
    readonly Random _random = new(1);
    long _numbers;

    public List<Node> Nodes { get; } = [];

    public GroupSettings Settings { get; set; } = new();

    public TimeSpan Hop { get; set; } = TimeSpan.FromMilliseconds(10);

    /// <summary>How many of the messages between a node's groups and its sessions or reader get lost.</summary>
    public double LossRate { get; set; }

    public bool AreSlotsBroken { get; set; }

    bool Loses => _random.NextDouble() < LossRate;

    public Task<byte[]?> Read(string id) => Task.FromResult(_slots.GetValueOrDefault(id));

    public Task Write(string id, byte[] slot)
        => AreSlotsBroken ? Task.FromException(new IOException("full")) : Task.FromResult(_slots[id] = slot);

    public int LoseSlots(string prefix)
        => _slots.Keys.Where(id => id.StartsWith(prefix, StringComparison.Ordinal)).ToList().Count(_slots.Remove);

    public Node Add()
    {
        var node = new Node(IdentityKeys.Create(_bytes.Next, default));
        node.Comms = system.ActorOf(NodeProps.Of(() => new Desk(this, node)));
        Nodes.Add(node);
        Start(node);
        return node;
    }

    public void Start(Node node) => node.Groups = system.ActorOf(
        GroupSupervisor.Props(node.Keys, new Vault(this, new byte[32], _bytes.Next), node.Comms, Settings));

    public void Stop(Node node)
    {
        system.Stop(node.Groups);
        node.Groups = ActorRefs.Nobody;
    }

    internal sealed class Node(IdentityKeys keys)
    {
        public IdentityKeys Keys => keys;

        public IActorRef Comms { get; set; } = ActorRefs.Nobody;

        public IActorRef Groups { get; set; } = ActorRefs.Nobody;

        public List<GroupInfo> Infos { get; } = [];

        public SortedDictionary<long, string> Read { get; } = [];
    }

    sealed class Desk : ReceiveActor, IWithTimers
    {
        readonly List<PrivateReceived> _arrived = [];
        readonly Node _node;

        public Desk(GroupCarrier carrier, Node node)
        {
            _node = node;
            Receive<GroupInfo>(node.Infos.Add);
            Receive<SendPrivate>(send =>
            {
                if (carrier.Loses)
                    return;
                if (carrier.Loses)
                {
                    Sender.Tell(new PrivateRefused(send.Ticket, new(CommsError.PeerSilent, "", "")));
                    return;
                }
                Context.System.Scheduler.ScheduleTellOnce(
                    carrier.Hop, carrier.Nodes.First(other => other.Keys.Address == send.To).Comms,
                    new PrivateReceived(node.Keys.Record, send.Route, send.Reader, send.Data, ++carrier._numbers),
                    Self);
                if (!carrier.Loses)
                    Sender.Tell(new PrivateQueued(send.Ticket));
            });
            Receive<PrivateReceived>(received =>
            {
                _arrived.Add(received);
                Offer();
            });
            Receive<PrivateTaken>(taken =>
            {
                if (!carrier.Loses && _arrived.RemoveAll(one => one.Number == taken.Number) > 0)
                    Offer();
            });
            Receive<GroupReceived>(received =>
            {
                node.Read[received.Number] = Encoding.UTF8.GetString(received.Data.Span);
                if (!carrier.Loses)
                    Sender.Tell(new GroupTaken(received.Number));
            });
            Receive<TimeSpan>(_ => Offer());
        }

        public ITimerScheduler Timers { get; set; } = null!;

        void Offer()
        {
            foreach (var first in _arrived.DistinctBy(one => one.From.Address))
            {
                _node.Groups.Tell(first);
                Timers.StartSingleTimer(Repeat, Repeat, Repeat);
            }
        }
    }
}
