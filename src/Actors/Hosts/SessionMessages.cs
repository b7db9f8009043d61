using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Actors.Hosts;

/// <summary>The messages of a <see cref="HostSessionActor"/>.</summary>
static class SessionMessages
{
    /// <summary>From the parent, at each <see cref="HostLimits.PingInterval"/>.</summary>
    public sealed record Check : IDeadLetterSuppression;

    /// <summary>From the parent.</summary>
    /// <param name="App">Null if it was removed, or if something else has changed.</param>
    [Secret]
    public sealed record Hint(DeployedApp? App) : IDeadLetterSuppression;

    /// <summary>Answer: the <see cref="HostLink"/> that serves it.</summary>
    [Secret]
    public sealed record Attach(IHostConnection Connection) : IDeadLetterSuppression;

    /// <summary>Follows each <see cref="Attach"/>, also an unanswered one.</summary>
    [Secret]
    public sealed record Detach(IHostConnection Connection, string Reason) : IDeadLetterSuppression;

    /// <summary>From a task of a connection.</summary>
    [Secret]
    public abstract record FromLink : IDeadLetterSuppression
    {
        public HostLink Link { get; init; } = null!;
    }

    /// <summary>Answer: whether it may be served.</summary>
    public sealed record OpenStream(StreamTicket Stream) : FromLink;

    /// <summary>Follows each <see cref="OpenStream"/> that was not denied.</summary>
    public sealed record CloseStream(StreamTicket Stream) : FromLink;

    /// <summary>Answer: whether the host is admitted; or the channel of another connection, which may be a copy's.
    /// </summary>
    /// <param name="Unanswered">Such a channel, which has not answered a ping.</param>
    public sealed record Greet(CallChannel Channel, string? Version, CallChannel? Unanswered) : FromLink;

    public sealed record CopyRefused : FromLink;

    /// <summary>Pays for frames before they are passed on. Answer: the <see cref="TimeSpan"/> to pause.</summary>
    public sealed record TakeCredit(long Bytes) : FromLink;

    /// <param name="Ended">Withdraws the call.</param>
    [Secret]
    public sealed record CallRead(CallChannel Channel, HostFrame Frame, CancellationToken Ended) : FromLink;

    /// <summary>The response to a held call was written or dropped, and its slot is free.</summary>
    public sealed record CallEnded(long HeldBytes) : FromLink;

    [Secret]
    public sealed record LineRead(HostLogLine Line) : FromLink;

    public sealed record SamplesRead(IEnumerable<HostSample> Samples) : FromLink;

    /// <summary>A host presents a token again. Answer: true, or a refusal.</summary>
    public sealed record PresentToken : FromLink;

    /// <summary>Lasts until the stream is closed. Answer: true, or a refusal.</summary>
    public sealed record ReserveRoom(StreamTicket Stream, string App) : FromLink;

    /// <summary>An admitted request has found no slot.</summary>
    public sealed record Throttled : IDeadLetterSuppression;
}

/// <summary>The identity of a stream that a host has opened.</summary>
sealed class StreamTicket(HostStream kind)
{
    public HostStream Kind => kind;
}
