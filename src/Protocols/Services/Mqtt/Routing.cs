using System.Globalization;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>Routes messages to subscribers. Work that does not fit into one transaction is stored as a job. Jobs run in
/// order and before any hub command, so messages stay ordered and a wide fan-out slows publishers down.</summary>
static class Routing
{
    /// <summary>A message that clears a retained one needs space only in the queues that subscribe to it.</summary>
    public static bool HasRoomFor(this Broker broker, Publication message) => message is { Retain: true, Payload: [] }
        ? QueueSubscriber.Obstacle(broker, message.Topic) is null
        : broker.HasRoomOn(message.Topic) && (!message.Retain || broker.CanRetain(message.Topic));

    /// <returns>The fan-out job.</returns>
    public static Job Accept(this Broker broker, byte[] bytes, Publication message, long publisher)
    {
        var isRetained = message.Retain && (message.Payload is [] || broker.CanRetain(message.Topic));
        var isFull = !broker.HasRoomOn(message.Topic);
        var post = broker.Keep(bytes, message);
        if (isRetained)
            broker.Retain(message.Topic, message.Payload.Length == 0 ? null : post);
        return new Job(JobKind.Spread, publisher, message.Topic, post, SkipsQueues: isFull);
    }

    /// <param name="post">Null for none.</param>
    public static void Retain(this Broker broker, string topic, StoredPublication? post)
    {
        var (tx, key, alarm) = (broker.Transaction, BrokerRows.Retained + topic, $"{BrokerRows.RetainedAlarm}/{topic}");
        RetainedUsage.Release(tx, topic);
        if (tx.GetPost(key) is { } old)
        {
            tx.ClearAlarm(old.Expires, Broker.Alarm, alarm);
            tx.Remove(key);
            broker.Release(old);
        }
        if (post is null)
            return;
        tx.PutPost(key, broker.Use(post));
        if (post.Expires != 0)
            tx.SetAlarm(post.Expires, Broker.Alarm, alarm);
    }

    /// <summary>Starts a job immediately. Call it only if no other job is queued.</summary>
    public static void Begin(this Broker broker, Job job)
    {
        if (broker.Step(job) is { } rest)
            broker.Defer(rest);
    }

    /// <returns>Whether no job is left.</returns>
    public static bool Work(this Broker broker)
    {
        while (broker.FirstJob() is { } row)
        {
            if (broker.IsOverBudget)
                return false;
            if (broker.Step(broker.Transaction.Read<Job>(row)) is { } rest)
                broker.Transaction.Put(row.Key, rest);
            else
                broker.Transaction.Remove(row.Key);
        }
        return true;
    }

    public static void OnAlarm(TableTransaction tx, string name)
    {
        var (broker, parts) = (new Broker(tx), name.Split('/', 2));
        if (parts[0] == BrokerRows.RetainedAlarm)
            broker.Retain(parts[1], null);
        else if (parts[0] == BrokerRows.SessionAlarm)
            broker.Age(broker.Find(long.Parse(parts[1], CultureInfo.InvariantCulture))!);
        else if (parts[0] == BrokerRows.HubAlarm)
            HubService.CheckLease(broker, long.Parse(parts[1], CultureInfo.InvariantCulture));
        broker.Work();
        broker.Finish();
    }

    static bool CanRetain(this Broker broker, string topic) => broker.HasRoom()
        && (broker.Rows.CountUnder(BrokerRows.Retained) < MqttLimits.RetainedMax
            || broker.Transaction[BrokerRows.Retained + topic] is not null);

    /// <returns>The remaining work; null if the job is done.</returns>
    static Job? Step(this Broker broker, Job job) => job.Kind switch
    {
        JobKind.Spread => broker.FanOut(job),
        JobKind.Replay => broker.Replay(job),
        JobKind.Pump => broker.Find(job.Subject) is not { } session || broker.TryPump(session) ? null : job,
        JobKind.Purge => broker.TryPurge(job.Subject) ? null : job,
        JobKind.Bury => HubService.TryDetachSessions(broker, job.Subject) ? null : job,
        JobKind.Review => broker.Review(job),
        JobKind.Reauthorize => broker.Review(job.Subject, job.Filter) is { } next ? job with { Filter = next } : null,
        JobKind.Unsubscribe => broker.TryRemoveFilters(job.Subject) ? null : job,
        _ => throw new NotSupportedException($"jobs of kind {job.Kind} need a newer version of this program"),
    };

    static bool HasRoomOn(this Broker broker, string topic)
        => broker.HasRoom() && QueueSubscriber.Obstacle(broker, topic) is null;

    static Job? FanOut(this Broker broker, Job job)
    {
        var post = job.Post!;
        foreach (var (key, subscription) in broker.Routes.Of(job.Text!, job.From))
        {
            if (broker.IsOverBudget)
                return job with { From = key };
            broker.ChargeRead();
            if (subscription.Queue is { } queue)
                queue.Deliver(broker, job);
            else if (subscription.Group != 0)
                broker.OfferToGroup(subscription.Group, post);
            else if (!subscription.IsSuspended && (!subscription.NoLocal || subscription.Session != job.Subject)
                && broker.Find(subscription.Session) is { } session)
                broker.Offer(session, post.For(subscription));
        }
        broker.Release(post);
        return null;
    }

    static Job? Replay(this Broker broker, Job job)
    {
        if (broker.Transaction.Get<Subscription>(BrokerRows.Subscriptions(job.Subject) + job.Text)
            is not { IsSuspended: false } subscription || broker.Find(job.Subject) is not { } session)
            return null;
        var prefix = BrokerRows.Retained + Topics.Front(job.Text!);
        // A message retained since the subscription has its own job after this one, and must not be sent twice.
        var coming = broker.Transaction.All<Job>(BrokerRows.Jobs)
            .Where(later => later is { Kind: JobKind.Spread, Post.Retain: true })
            .Select(later => later.Text).ToHashSet();
        foreach (var row in broker.Rows.Under(prefix, job.From?[prefix.Length..] ?? ""))
        {
            if (broker.IsOverBudget)
                return job with { From = row.Key };
            broker.ChargeRead();
            if (row.Key[BrokerRows.Retained.Length..] is var topic && Topics.Matches(job.Text!, topic)
                && !coming.Contains(topic)
                && broker.Transaction.ReadPost(row) is var post
                && !post.HasExpired(broker.Transaction.Now))
                broker.Offer(session, post.For(subscription) with { Retain = true });
        }
        return null;
    }
}
