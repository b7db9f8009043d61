using Akka.Actor;
using Akka.Event;
using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Host.Net;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Peers;

namespace QuilActors.Host;

/// <summary>Starts the relay server and the reservations that a node's settings name. They end with the transport.
/// </summary>
sealed class NodeRelay(IReadOnlyList<RelayClient> clients)
{
    /// <summary>Why one of the node's relays is unusable; null if all work.</summary>
    public string? Problem => clients.Select(static client => client.Problem).OfType<string>().FirstOrDefault();

    /// <param name="member">Null at a standalone holder, which relays only for the peers in its settings.</param>
    /// <exception cref="SetupException">The relay's port is in use.</exception>
    public static NodeRelay Start(
        NodeSettings settings, TcpTransport transport, ActorSystem system, NodeActors? member = null)
    {
        if (settings.P2p.Relay is { } own)
        {
            FreePort.Require(own.Listen.Address, own.Listen.Port, settings.Node.Name,
                "set quil.p2p.relay.listen to another port");
            var server = new RelayServer(transport, own);
            server.Start(settings.P2p.Announce);
            system.Log.Info("this node is a relay at {0}", string.Join(" and ", server.Addresses));
            if (member is not null)
                system.ActorOf(RelayAdmission.Props(member, server.Serve, () => server.Usage), "relay");
        }
        RelayClient[] started = [.. settings.P2p.Relays
            .Select(relay => new RelayClient(transport, relay, problem => Report(system, relay, problem)))];
        foreach (var client in started)
            client.Start();
        return new NodeRelay(started);
    }

    static void Report(ActorSystem system, Multiaddr relay, string? problem)
    {
        if (problem is null)
            system.Log.Info("this node is reachable through the relay {0}", relay);
        else
            system.Log.Warning("{0}", problem);
    }
}
