using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Deletes, retries or dead-letters the messages of one call.</summary>
sealed class MessageSettler(TableTransaction tx, string app, long serial)
{
    public const string ErrorAttribute = "ERROR_MESSAGE";

    const int AttemptsMax = 3, FirstRetrySeconds = 1, LaterRetrySeconds = 10, PostponeSeconds = 1;

    /// <summary>The FIFO groups in which a message is to be delivered again.</summary>
    readonly HashSet<string?> _blocked = [];

    /// <summary>Lines for the app's log.</summary>
    public List<string> Notes { get; } = [];

    public void Settle(Settlement settlement)
    {
        if (AppQueues.Find(tx, settlement.Message) is not var (queue, message))
            return;
        var (messages, kind) = (new Messages(tx, queue), settlement.Kind);
        // To keep the order, whatever follows a message that is retried is delivered again after it.
        if (kind is SettlementKind.Postponed or SettlementKind.Isolated || _blocked.Contains(message.Group))
            Return(messages, message, kind);
        else if (kind == SettlementKind.Done)
            messages.Delete(message);
        else if (settlement.DelaySeconds is { } delay && (queue.App is null || message.Attempts < AttemptsMax))
            messages.Hide(message, delay);
        else if (queue.App is null)
            messages.Hide(message, Math.Max(FirstRetrySeconds, queue.Number("VisibilityTimeout")));
        else if (message.Attempts < AttemptsMax)
            messages.Hide(message, message.Attempts <= 1 ? FirstRetrySeconds : LaterRetrySeconds);
        else
            DeadLetter(queue, message, settlement.Reason is { Length: > 0 } reason ? reason : "the handler failed");
        if (queue.IsFifo && kind != SettlementKind.Done)
            _blocked.Add(message.Group);
    }

    /// <summary>The hop count is reset, so that the message is delivered if someone moves it back.</summary>
    public void DeadLetter(QueueRow queue, Message message, string reason)
    {
        var messages = new Messages(tx, queue);
        var content = messages.ContentOf(message);
        var attributes = content.Attributes.Where(one => one.Name != ErrorAttribute)
            .Append(new(ErrorAttribute, "String", reason, null)).OrderBy(one => one.Name, StringComparer.Ordinal);
        var dead = AppQueues.Ensure(tx, app, serial, AppNames.DeadLetterQueue(app));
        messages.MoveTo(dead, message, new Message(0, message.Id, tx.Now, message.Group, Source: queue.Name),
            content with { Attributes = [.. attributes], Hops = 0 });
        Notes.Add($"message {message.Id} of {queue.Name} was moved to {dead.Name}: {reason}");
    }

    static void Return(Messages messages, Message message, SettlementKind kind) => messages.Hide(message with
    {
        Returns = Math.Min(message.Returns + 1, message.Receives),
        IsIsolated = message.IsIsolated || kind == SettlementKind.Isolated,
    }, kind == SettlementKind.Postponed ? PostponeSeconds : 0);
}
