using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>A queue that gets a copy of each publication that matches a filter.</summary>
/// <param name="User">Who must be allowed to receive the publication.</param>
sealed record QueueSubscriber(string Name, string User, EventOrigin Origin)
{
    /// <summary>Why a queue that subscribes to the topic takes no message; null if all do.</summary>
    public static string? Obstacle(Broker broker, string topic)
    {
        var tx = broker.Transaction;
        if (!QueueSpace.MayBeFull(tx))
            return null;
        foreach (var (_, subscription) in broker.Routes.Of(topic, null))
        {
            if (subscription.Queue is { } subscriber && tx.Get<QueueRow>(QueueRow.Prefix + subscriber.Name) is { } queue
                && QueueSpace.Obstacle(tx, queue) is { } obstacle)
                return obstacle;
        }
        return null;
    }

    public void Subscribe(TableTransaction tx, string filter)
        => tx.Put(KeyOf(filter), new Subscription(0) { Queue = this });

    public void Unsubscribe(TableTransaction tx, string filter) => tx.Remove(KeyOf(filter));

    /// <summary>The broker has accepted the publication, so this cannot refuse it for lack of space.</summary>
    public void Deliver(Broker broker, Job job)
    {
        var (tx, message) = (broker.Transaction, Publication.Decode(broker.BytesOf(job.Post!)));
        if (tx.Get<QueueRow>(QueueRow.Prefix + Name) is { } queue
            && (!job.SkipsQueues || (tx.Rows.IsPaged && QueueSpace.Obstacle(tx, queue) is null))
            && tx.Allows(User, "iot:Receive", tx.Account.Arn("iot", "topic/" + message.Topic)))
        {
            var origin = Origin with { Subject = message.Topic };
            new Messages(tx, queue).Append(Content.OfEvent(origin, message.Payload, job.Hops));
        }
    }

    string KeyOf(string filter) => $"{BrokerRows.Filters}{filter}\0&{Name} {Origin.Qualifier}{Origin.Path}";
}
