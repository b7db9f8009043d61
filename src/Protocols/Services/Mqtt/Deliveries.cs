using QuilActors.Protocols.Raft;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>Delivery to one subscriber. A message waits in a backlog until the session's window has space, then stays
/// in flight until acknowledged.</summary>
static class Deliveries
{
    /// <summary>The widest range of delivery numbers in flight; less than the number of packet ids.</summary>
    const int SpanMax = 60_000;

    /// <summary>After this many drops, a transaction drops only one message for each that it queues.</summary>
    const int DropsMax = 2_048;

    public static void Offer(this Broker broker, Session session, StoredPublication post)
    {
        if (!session.IsOnline && post.Qos == 0)
            return;
        if (broker.BacklogOf(session.Id).Count == 0 && broker.HasWindowSpace(session, MqttLimits.WindowMax))
            broker.AddInFlight(session, broker.Use(post));
        else
            broker.Queue(session.Id, broker.Use(post) with { Number = broker.Next() }, session.IsOnline);
    }

    public static StoredPublication For(this StoredPublication post, Subscription subscription) => post with
    {
        Qos = Math.Min(post.Qos, subscription.Qos),
        Retain = post.Retain && subscription.KeepsRetain,
        Id = subscription.Id,
    };

    /// <summary>Fills a session's window, now or in a later transaction.</summary>
    public static void Pump(this Broker broker, Session session)
    {
        if (!broker.TryPump(session))
            broker.Defer(new Job(JobKind.Pump, session.Id));
    }

    /// <returns>False if the transaction's budget is used up.</returns>
    public static bool TryPump(this Broker broker, Session session)
    {
        // Groups first: their window is the smaller one, and would never have room.
        foreach (var member in broker.SharesOf(session))
        {
            if (!broker.TryTakeFromGroup(session, member))
                return false;
        }
        while (broker.BacklogOf(session.Id).Count > 0 && broker.HasWindowSpace(session, MqttLimits.WindowMax))
        {
            if (broker.IsOverBudget)
                return false;
            var next = broker.Rows.Under(BrokerRows.Waiting(session.Id)).First();
            broker.AddUnlessExpired(session, broker.Dequeue(session.Id, next));
        }
        return true;
    }

    public static void OnReceived(this Broker broker, Session session, long number)
    {
        var key = BrokerRows.Flying(session.Id) + TableTransaction.Sorted(number);
        if (broker.Transaction.GetPost(key) is { } post)
            broker.Transaction.PutPost(key, post with { IsReleased = true });
    }

    public static void OnDone(this Broker broker, Session session, long number, bool isReturned)
    {
        var key = BrokerRows.Flying(session.Id) + TableTransaction.Sorted(number);
        if (broker.Transaction.GetPost(key) is not { } post)
            return;
        if (isReturned)
            broker.TryReturn(post);
        broker.RemoveInFlight(session, key, post);
        broker.Pump(session);
    }

    /// <summary>Handles in-flight messages after a disconnect: QoS 0 is dropped, and a group's QoS 1 messages return to
    /// the group.</summary>
    /// <param name="isEnd">The session is ending too, so nothing stays in flight.</param>
    public static void ReleaseInFlight(this Broker broker, Session session, bool isEnd)
    {
        foreach (var row in broker.Rows.Under(BrokerRows.Flying(session.Id)))
        {
            var post = broker.Transaction.ReadPost(row);
            var goesBack = post is { Group: not 0, Qos: 1 } && broker.TryReturn(post);
            if (isEnd || goesBack || post.Qos == 0)
                broker.RemoveInFlight(session, row.Key, post);
        }
    }

    /// <returns>False if the transaction's budget is used up.</returns>
    public static bool TryPurge(this Broker broker, long owner)
    {
        foreach (var row in broker.Rows.Under(BrokerRows.Waiting(owner)))
        {
            if (broker.IsOverBudget)
                return false;
            broker.Release(broker.Dequeue(owner, row));
        }
        var backlog = broker.ChangeBacklog(owner);
        (backlog.Dropped, backlog.Served, backlog.Returns) = (0, 0, 0);
        return true;
    }

    public static bool HasWindowSpace(this Broker broker, Session session, int window)
    {
        if (!session.IsOnline || session.Flying >= window || session.FlyingBytes >= MqttLimits.WindowBytesMax)
            return false;
        if (session.Handed - session.Oldest >= SpanMax)
        {
            session.Oldest = broker.Rows.Under(BrokerRows.Flying(session.Id)).FirstOrDefault() is { } oldest
                ? TableTransaction.NumberAt(oldest.Key, ^12) : session.Handed;
        }
        return session.Handed - session.Oldest < SpanMax;
    }

    public static void AddUnlessExpired(this Broker broker, Session session, StoredPublication post)
    {
        if (post.HasExpired(broker.Transaction.Now))
        {
            broker.Expired++;
            broker.Release(post);
        }
        else
            broker.AddInFlight(session, post);
    }

    public static void AddInFlight(this Broker broker, Session session, StoredPublication post)
    {
        broker.Transaction.PutPost(BrokerRows.Flying(session.Id) + TableTransaction.Sorted(session.Handed++), post);
        (session.Flying, session.FlyingBytes) = (session.Flying + 1, session.FlyingBytes + post.Size);
        broker.Save(session);
        broker.Announce(session, session.Handed - 1);
    }

    static void RemoveInFlight(this Broker broker, Session session, string key, StoredPublication post)
    {
        broker.Transaction.Remove(key);
        broker.Release(post);
        (session.Flying, session.FlyingBytes) = (session.Flying - 1, session.FlyingBytes - post.Size);
        broker.Save(session);
    }

    /// <summary>A backlog above the offline limit is not truncated when its client disconnects; it only stops
    /// growing.</summary>
    public static void Queue(this Broker broker, long owner, StoredPublication post, bool isOnline)
    {
        var backlog = broker.ChangeBacklog(owner);
        var countMax = Math.Max(backlog.Count, isOnline ? MqttLimits.OnlineMax : MqttLimits.OfflineMax);
        var bytesMax = Math.Max(backlog.Bytes, isOnline ? MqttLimits.OnlineBytesMax : MqttLimits.OfflineBytesMax);
        broker.Transaction.PutPost(BrokerRows.Waiting(owner) + TableTransaction.Sorted(post.Number), post);
        (backlog.Count, backlog.Bytes) = (backlog.Count + 1, backlog.Bytes + post.Size);
        while (backlog.Count > countMax || backlog.Bytes > bytesMax)
        {
            broker.Release(broker.Dequeue(owner, broker.Rows.Under(BrokerRows.Waiting(owner)).First()));
            backlog.Dropped++;
            if (++broker.Overflowed >= DropsMax)
                return;
        }
    }

    public static StoredPublication Dequeue(this Broker broker, long owner, Row row)
    {
        var (post, backlog) = (broker.Transaction.ReadPost(row), broker.ChangeBacklog(owner));
        broker.Transaction.Remove(row.Key);
        (backlog.Count, backlog.Bytes) = (backlog.Count - 1, backlog.Bytes - post.Size);
        backlog.HasSkips &= backlog.Count > 0;
        return post;
    }
}
