using System.Security.Cryptography;
using System.Threading.Channels;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Comms.Mix;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Crypto.Sodium;
using QuilActors.Host.Net;
using QuilActors.Protocols.Comms.Mix;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;
using QuilActors.Storage.Plugins;

namespace QuilActors.Bench.Mix;

/// <summary>The production transport, /user/net and /user/mix. In place of a chain it has a fixed list of members.
/// </summary>
sealed class MixNode : IAsyncDisposable
{
    static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);

    readonly ActorSystem _system = NodeSystem.Create("bench", new EventStoresSetup(null, null));
    readonly Channel<object> _facts = Channel.CreateUnbounded<object>();
    readonly TcpTransport _transport;

    public MixNode(NodeIdentity identity, MembershipStatus members, MixRules rules)
    {
        _transport = new TcpTransport(new ConnectionIdentity(
            identity.PublicKey.ToArray(), identity.Seed.ToArray(), RandomNumberGenerator.GetBytes(X25519.KeyBytes)),
            TimeProvider.System);
        var rest = _system.ActorOf(NodeProps.Of(() => new RestOfNode(members, _facts)), "rest");
        foreach (var fact in (Type[])[typeof(Listening), typeof(PeerConnected), typeof(BatchEnded)])
            _system.EventStream.Subscribe(rest, fact);
        Net = _system.ActorOf(PeerManager.Props(new NetSettings(), _transport, identity), "net");
        Mix = _system.ActorOf(MixActor.Props(new MixSettings { Rules = rules },
            new MixPorts(identity, SignatureScheme.Ed25519, RandomNumberGenerator.GetBytes, Net, rest)), "mix");
    }

    public IActorRef Net { get; }

    public IActorRef Mix { get; }

    public Task<T> NextAsync<T>() => _facts.Reader.ReadAllAsync().OfType<T>().FirstAsync().AsTask().WaitAsync(Deadline);

    public async ValueTask DisposeAsync()
    {
        await _system.Terminate();
        await _transport.DisposeAsync();
    }

    sealed class RestOfNode : ReceiveActor
    {
        public RestOfNode(MembershipStatus members, ChannelWriter<object> facts)
        {
            Receive<GetMembers>(_ => Sender.Tell(members));
            ReceiveAny(fact => facts.TryWrite(fact));
        }
    }
}
