using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Identifies one delivery of a message, like a receipt handle.</summary>
sealed record MessageRef(string Queue, long QueueId, long Sequence, int Receives);

/// <summary>What only a receive through the SQS API reports about a message.</summary>
/// <param name="Source">For a dead letter, the queue that it came from.</param>
sealed record SqsDelivery(string Handle, long FirstReceived, string? SequenceNumber, string? Source);

/// <summary>A message that a poller has received.</summary>
/// <param name="Sent">Milliseconds since 1970.</param>
/// <param name="Attempts">Including this one.</param>
sealed record AppMessage(MessageRef Ref, string Id, string? Group, long Sent, int Attempts, Content Content)
{
    /// <summary>Null for an event.</summary>
    public SqsDelivery? Sqs { get; init; }

    internal string Body => Content.Body;

    internal int Hops => Content.Hops;
}

enum SettlementKind
{
    /// <summary>The message is deleted.</summary>
    Done,

    /// <summary>It is retried, or becomes a dead letter.</summary>
    Failed,

    /// <summary>It was not attempted, and is delivered again soon.</summary>
    Postponed,

    /// <summary>Its batch failed as a whole. It is delivered again by itself, and this attempt does not count.
    /// </summary>
    Isolated,
}

/// <summary>What becomes of a received message.</summary>
/// <param name="Reason">Why it failed, which is recorded in the dead letter.</param>
sealed record Settlement(MessageRef Message, SettlementKind Kind, string? Reason = null)
{
    /// <summary>When the handler wants a failed message again; null for the queue's own delay.</summary>
    public long? DelaySeconds { get; init; }

    public static Settlement Done(AppMessage message) => new(message.Ref, SettlementKind.Done);

    public static Settlement Postponed(AppMessage message) => new(message.Ref, SettlementKind.Postponed);

    public static Settlement Failed(AppMessage message, string reason)
        => new(message.Ref, SettlementKind.Failed, FailureText.Of(reason));
}
