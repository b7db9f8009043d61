using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The queues that an app owns: for events, for messages to actors, and for dead letters. They are created
/// when first needed, and deleted only with the app.</summary>
static class AppQueues
{
    const string RetentionSeconds = "1209600";

    /// <summary>Creates one of the app's queues, and its dead-letter queue, unless they exist.</summary>
    /// <exception cref="Refusal">A user's queue has the name.</exception>
    public static QueueRow Ensure(TableTransaction tx, string app, long serial, string name)
    {
        if (tx.Get<QueueRow>(QueueRow.Prefix + name) is { } known)
        {
            return known.App == app ? known : throw new Refusal("QueueNameExists",
                $"the app {app} needs the name of the queue '{name}'; delete that queue, or rename the app");
        }
        if (name != AppNames.DeadLetterQueue(app))
        {
            Ensure(tx, app, serial, AppNames.DeadLetterQueue(app));
            QueueSignals.Watch(tx, name, serial);
        }
        var attributes = new Dictionary<string, string> { ["MessageRetentionPeriod"] = RetentionSeconds };
        return (QueueRow.Create(tx, name) with { App = app, Attributes = attributes }).Save(tx);
    }

    /// <summary>Adds a message even if space is short.</summary>
    public static Message Send(
        TableTransaction tx, string app, long serial, string queue, string body, string? group, int hops)
        => new Messages(tx, Ensure(tx, app, serial, queue))
            .Append(new Content(body, [], [], AppNames.User(app), null) { Hops = hops }, group);

    /// <exception cref="Refusal">The queue is full.</exception>
    public static void SendEvent(TableTransaction tx, string app, long serial, Content content)
    {
        RequireSpace(tx, app, AppNames.EventQueue(app));
        new Messages(tx, Ensure(tx, app, serial, AppNames.EventQueue(app))).Append(content);
    }

    public static void RequireSpace(TableTransaction tx, string app, string name)
    {
        if (FindOwn(tx, app, name) is { } queue)
            QueueSpace.Require(tx, queue);
        else
            tx.RequireSpace();
    }

    /// <summary>Null if the message is gone, or has been received again since.</summary>
    public static (QueueRow Queue, Message Message)? Find(TableTransaction tx, MessageRef delivery)
        => tx.Get<QueueRow>(QueueRow.Prefix + delivery.Queue) is { } queue && queue.Id == delivery.QueueId
            && new Messages(tx, queue).Find(delivery.Sequence) is { } message && message.Receives == delivery.Receives
            ? (queue, message) : null;

    /// <returns>False if <see cref="Find"/> finds nothing.</returns>
    public static bool TryDelete(TableTransaction tx, MessageRef delivery)
    {
        if (Find(tx, delivery) is not var (queue, message))
            return false;
        new Messages(tx, queue).Delete(message);
        return true;
    }

    public static void DeleteAll(TableTransaction tx, string app, long serial)
    {
        string[] names = [AppNames.EventQueue(app), AppNames.ActorQueue(app), AppNames.DeadLetterQueue(app)];
        foreach (var name in names)
        {
            QueueSignals.Unwatch(tx, name, serial);
            FindOwn(tx, app, name)?.Delete(tx);
        }
    }

    public static QueueRow? FindOwn(TableTransaction tx, string app, string name)
        => tx.Get<QueueRow>(QueueRow.Prefix + name) is { } queue && queue.App == app ? queue : null;
}
