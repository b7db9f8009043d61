using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Transport;
using QuilActors.Storage.Plugins;

namespace QuilActors.Host.Net;

/// <summary>Gives a command the peer network of a node, without a port or a journal.</summary>
static class PeerClient
{
    /// <param name="run">Gets the actor system and its /user/net.</param>
    public static async Task<T> RunAsync<T>(string name, NodeIdentity self, Func<ActorSystem, IActorRef, Task<T>> run)
    {
        await using var transport = TransportOf(self);
        var system = NodeSystem.Create(name, new EventStoresSetup(null, null));
        try
        {
            var net = system.ActorOf(PeerManager.Props(new NetSettings { Listen = [] }, transport, self), "net");
            return await run(system, net);
        }
        finally
        {
            await system.Terminate();
        }
    }

    /// <summary>On macOS and Windows, TLS with a client certificate needs the system's key store.</summary>
    public static TcpTransport TransportOf(NodeIdentity self)
    {
        var (key, fresh) = (self.PublicKey.ToArray(), RandomNumberGenerator.GetBytes(32));
        return new(OperatingSystem.IsLinux()
                ? new ConnectionIdentity(key, self.Seed.Span, fresh)
                : ConnectionIdentity.ForNoise(key, self.Seed.Span, fresh),
            TimeProvider.System, new TcpSettings());
    }
}
