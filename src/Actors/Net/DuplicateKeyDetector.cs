using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;

namespace QuilActors.Actors.Net;

/// <summary>On the event stream: at each meeting with a node that has this node's key, and once it is gone.</summary>
sealed record DuplicateKey(bool IsRunning);

/// <summary>To /user/net. Answered with <see cref="DialEnded"/>, without a fault if another process has this node's key
/// at one of these addresses.</summary>
sealed record DialDuplicate(IReadOnlyList<Multiaddr> Addresses);

/// <summary>Detects another node that uses this node's key, for example after its folder was copied. The two rarely
/// connect directly, so a peer of both sends each the other's address, and a dial confirms the duplicate.</summary>
sealed class DuplicateKeyDetector
{
    /// <summary>One message: an identify with the address of the other node.</summary>
    internal const string ProtocolId = "/quilactors/twin/1";

    internal const int MessageBytesMax = 1024;

    const string Subject = "key";

    Multiaddr? _at;

    /// <summary>Tells each of two nodes with one key where the other is.</summary>
    /// <param name="listening">The addresses that one of them advertised. An inbound connection has an ephemeral port,
    /// and a copy usually listens on the same port as the original.</param>
    internal static void Introduce(
        IPeerConnection one, IPeerConnection other, IReadOnlyList<Multiaddr>? listening)
    {
        Tell(one, other);
        Tell(other, one);

        void Tell(IPeerConnection to, IPeerConnection about)
        {
            var at = about.Direction == PeerDirection.Inbound && listening is [var told, ..]
                ? about.RemoteAddress with { Port = told.Port }
                : about.RemoteAddress;
            var message = Uvarint.Prefix(new IdentifyInfo { Listening = [at] }.Encode());
            to.OpenStream([ProtocolId], stream => new OneWriteSink(stream, message));
        }
    }

    internal static Multiaddr? Read(ReadOnlySpan<byte> message)
        => IdentifyInfo.TryRead(message, out var info) && info.Listening is [var address, ..] ? address : null;

    /// <summary>A connection to the duplicate was established.</summary>
    internal void OnMet(ActorSystem system, Multiaddr at)
    {
        system.EventStream.Publish(new DuplicateKey(IsRunning: true));
        if (_at?.Host == at.Host)
            return;
        _at = at;
        var reason = $"another node runs with this node's key, at {at.Host}: stop one of them (`quil stop` or "
            + "`systemctl stop quil@NAME`), or give it its own key";
        system.Log.Error("{0}", reason);
        system.EventStream.Publish(new SubjectDegraded(Subject, reason));
    }

    /// <summary>The duplicate has not been seen for a while.</summary>
    internal void OnGone(ActorSystem system)
    {
        _at = null;
        system.EventStream.Publish(new DuplicateKey(IsRunning: false));
        system.EventStream.Publish(new SubjectRestored(Subject));
    }
}
