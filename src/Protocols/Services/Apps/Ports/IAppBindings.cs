namespace QuilActors.Protocols.Services.Apps;

/// <summary>Performs host calls to buckets, queues, topics, graphs, keys and the outbound network. Thread-safe.
/// </summary>
interface IAppBindings
{
    /// <param name="cancel">Cancelled at the deadline of the guest's call.</param>
    /// <exception cref="Refusal">The operation is unknown or failed. The guest receives code and message.</exception>
    Task<GuestMessage> CallAsync(HostCall call, CancellationToken cancel);
}

/// <summary>A request of a running guest. Not a record, so that printing it cannot reveal the guest's data.</summary>
sealed class HostCall
{
    /// <exception cref="Refusal">The head is not a JSON object with an operation.</exception>
    public HostCall(DeployedApp app, GuestMessage message)
    {
        (App, Message, Head) = (app, message, message.ParseHead());
        Op = Head.Required("op", 64);
    }

    public DeployedApp App { get; }

    public GuestMessage Message { get; }

    public Input Head { get; }

    public string Op { get; }

    public ReadOnlyMemory<byte> Body => Message.Body;

    public string CallId { get; init; } = "";

    /// <summary>The position among the host calls of its call, from 1.</summary>
    public int Number { get; init; }

    /// <summary>The hop count of the call's event. Whatever the call causes has one more.</summary>
    public int Hops { get; init; }

    /// <summary>The time that the call had left when it made this request.</summary>
    public TimeSpan TimeLeft { get; init; }
}
