using Akka.Actor;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Net;

/// <summary>The Sender of an inbound request. It has no mailbox, which would cost more than most requests: the first
/// reply is written to the stream on the caller's thread.</summary>
sealed class Responder(ActorSystem system, IPeerStream stream, int responseBytesMax, Instant deadline) : MinimalActorRef
{
    IPeerStream? _open = stream;

    public Instant Deadline => deadline;

    public required RequestSink Sink { get; init; }

    public TraceSpan? Span { get; init; }

    public bool IsEnded => Volatile.Read(ref _open) is null;

    public override ActorPath Path => field ??= Provider.TempPath();

    public override IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;

    public void Refuse(string reason) => End()?.Reset(reason);

    protected override void TellInternal(object message, IActorRef sender)
    {
        switch (message)
        {
            case SendResponse { Payload.Length: var bytes } when bytes > responseBytesMax:
                Refuse($"the response of {bytes} bytes exceeds the limit of {responseBytesMax}");
                break;
            case SendResponse { Payload.Length: var bytes } when Sink.Lease?.TryHoldResponse(bytes) == false:
                Refuse("too many large responses to visitors are under way");
                break;
            case SendResponse response when End() is not null:
                Sink.Respond(response);
                break;
            case RefuseRequest refuse:
                Refuse(refuse.Reason);
                break;
        }
    }

    /// <returns>The stream, for the first caller only.</returns>
    IPeerStream? End()
    {
        var open = Interlocked.Exchange(ref _open, null);
        if (open is not null)
            Span?.Dispose();
        return open;
    }
}
