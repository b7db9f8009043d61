using Akka.Actor;
using QuilActors.Protocols.Transport;

namespace QuilActors.Actors.Net;

/// <summary>Gives each stream a peer opens its reader, on the connection's own thread: no actor hop per stream.
/// </summary>
sealed class InboundStreams(NetState state, IPeerConnection connection, InboundLimits limits, IActorRef session)
    : IPeerConnectionEvents
{
    public bool Speaks(string protocolId) => state.Speaks(protocolId);

    public IStreamSink? OnInboundStream(IPeerStream stream, string protocolId)
    {
        switch (protocolId)
        {
            case IdentifyInfo.IdentifyId:
                stream.TryWrite(state.IdentifyFor(connection.RemoteAddress, connection.Remote));
                stream.CloseWrite();
                return new OneWriteSink(stream, []);
            case IdentifyInfo.PushId:
                return new IdentifySink(stream, isPush: true, session);
            case DuplicateKeyDetector.ProtocolId:
                return new DuplicateKeySink(stream, connection.Remote, session);
            case PingProtocol.Id:
                return limits.TryTakePing() ? new PingEchoSink(stream, limits) : null;
            default:
                return state.Find(protocolId) is { } protocol ? Registered(stream, protocol) : null;
        }
    }

    public void OnClosed(string reason, bool isOurFault)
        => session.Tell(new ConnectionEnded(connection.Id, reason, isOurFault), ActorRefs.NoSender);

    IStreamSink? Registered(IPeerStream stream, ProtocolEntry protocol)
    {
        if (state.IsForeign(connection.Remote) || !state.Settings.Allows(connection.Remote, protocol.Id))
            return null;
        if (protocol.AllowsVisitors
            || (!protocol.IsChannel && !limits.IsVisitor && state.IsUnreserved(connection.Remote)))
        {
            var lease = new VisitorRequestLease(limits, state.VisitorResponses);
            return !limits.TryTakeVisit() ? null : new RequestSink(stream, protocol, limits, session)
            { Lease = lease, Strangers = protocol.AllowsVisitors ? null : state.BudgetOf(connection.Remote) };
        }
        if (limits.IsVisitor)
            return null;
        if (protocol.KeepsStreams)
            stream.Widen();
        if (!protocol.IsChannel)
            return new RequestSink(stream, protocol, limits, session) { Strangers = state.BudgetOf(connection.Remote) };
        return limits.TryTakeChannel() ? new FrameSink(stream, protocol, limits, session) : null;
    }
}
