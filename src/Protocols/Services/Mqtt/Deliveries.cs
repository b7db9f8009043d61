using QuilActors.Protocols.Os.Mqtt;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Os.Table;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>Delivery to one subscriber. A message waits in a backlog until the session's window has space, then stays
/// in flight until acknowledged. The members of a shared subscription group have one common backlog.</summary>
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

    /// <summary>Round robin over the connected members, skipping those whose window is full.</summary>
    public static void OfferToGroup(this Broker broker, long group, StoredPublication post)
    {
        var live = BrokerRows.Live(group);
        var isOnline = broker.Rows.CountUnder(live) > 0;
        if (!isOnline && post.Qos == 0)
            return;
        post = broker.Use(post) with { Group = group, Number = post.Number == 0 ? broker.Next() : post.Number };
        var backlog = broker.ChangeBacklog(group);
        var next = TableTransaction.Sorted(backlog.Served + 1);
        var members = broker.Rows.Under(live, next).Concat(
            broker.Rows.Under(live).TakeWhile(row => string.CompareOrdinal(row.Key, live + next) < 0));
        var isEligible = broker.Eligibility(group, post);
        foreach (var member in backlog.Count > 0 ? [] : members.Select(broker.Transaction.Read<Subscription>))
        {
            broker.ChargeRead();
            if (broker.Find(member.Session) is not { } session || !broker.HasWindowSpace(session, ShareWindow(session))
                || !isEligible(session))
                continue;
            backlog.Served = session.Id;
            broker.AddInFlight(session, post.For(member));
            return;
        }
        broker.Queue(group, post, isOnline);
    }

    /// <summary>Lets an idle member take the group's next message. A member is idle beside a backlog if it had to
    /// leave a message to another one.</summary>
    public static void WakeGroup(this Broker broker, long group)
    {
        if (broker.Rows.Under(BrokerRows.Waiting(group)).FirstOrDefault() is not { } next)
            return;
        var idle = broker.LiveMembers(group).Where(session => broker.HasWindowSpace(session, ShareWindow(session)));
        if (idle.FirstOrDefault(broker.Eligibility(group, broker.Transaction.Read<StoredPublication>(next)))
            is { } member)
            broker.Defer(new Job(JobKind.Pump, member.Id));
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
            if (!broker.Take(session, member.Group, ShareWindow(session), member))
                return false;
        }
        return broker.Take(session, session.Id, MqttLimits.WindowMax, null);
    }

    public static void OnReceived(this Broker broker, Session session, long number)
    {
        var key = BrokerRows.Flying(session.Id) + TableTransaction.Sorted(number);
        if (broker.Transaction.Get<StoredPublication>(key) is { } post)
            broker.Transaction.Put(key, post with { IsReleased = true });
    }

    public static void OnDone(this Broker broker, Session session, long number)
    {
        var key = BrokerRows.Flying(session.Id) + TableTransaction.Sorted(number);
        if (broker.Transaction.Get<StoredPublication>(key) is not { } post)
            return;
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
            var post = broker.Transaction.Read<StoredPublication>(row);
            var goesBack = post is { Group: not 0, Qos: 1 } && broker.BacklogOf(post.Group).Members > 0;
            if (goesBack)
                broker.OfferToGroup(post.Group, post);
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
        (backlog.Dropped, backlog.Served) = (0, 0);
        return true;
    }

    static IEnumerable<Session> LiveMembers(this Broker broker, long group)
        => broker.Transaction.All<Subscription>(BrokerRows.Live(group)).Select(member => broker.Find(member.Session)!);

    /// <summary>Who may take a message of a group: the members that may receive it. If no connected member may, any one
    /// takes it and its hub drops it, so that it does not block the group.</summary>
    static Func<Session, bool> Eligibility(this Broker broker, long group, StoredPublication post)
    {
        string? topic = null;
        bool? hasReceiver = null;
        return session => MayReceive(session) || !(hasReceiver ??= broker.LiveMembers(group).Any(MayReceive));

        bool MayReceive(Session session) => session.User == Call.Root
            || broker.RightsOf(session).MayReceive(topic ??= Publication.Decode(broker.BytesOf(post)).Topic);
    }

    static int ShareWindow(Session session) => Math.Min(session.ReceiveMax, MqttLimits.ReceiveMax);

    static bool HasWindowSpace(this Broker broker, Session session, int window)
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

    static bool Take(this Broker broker, Session session, long owner, int window, Subscription? member)
    {
        while (broker.BacklogOf(owner).Count > 0 && broker.HasWindowSpace(session, window))
        {
            if (broker.IsOverBudget)
                return false;
            var row = broker.Rows.Under(BrokerRows.Waiting(owner)).First();
            if (member is not null
                && !broker.Eligibility(owner, broker.Transaction.Read<StoredPublication>(row))(session))
            {
                broker.WakeGroup(owner);
                break;
            }
            var post = broker.Dequeue(owner, row);
            if (post.HasExpired(broker.Transaction.Now))
            {
                broker.Expired++;
                broker.Release(post);
            }
            else
                broker.AddInFlight(session, member is null ? post : post.For(member));
        }
        return true;
    }

    static void AddInFlight(this Broker broker, Session session, StoredPublication post)
    {
        broker.Transaction.Put(BrokerRows.Flying(session.Id) + TableTransaction.Sorted(session.Handed++), post);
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
    static void Queue(this Broker broker, long owner, StoredPublication post, bool isOnline)
    {
        var backlog = broker.ChangeBacklog(owner);
        var countMax = Math.Max(backlog.Count, isOnline ? MqttLimits.OnlineMax : MqttLimits.OfflineMax);
        var bytesMax = Math.Max(backlog.Bytes, isOnline ? MqttLimits.OnlineBytesMax : MqttLimits.OfflineBytesMax);
        broker.Transaction.Put(BrokerRows.Waiting(owner) + TableTransaction.Sorted(post.Number), post);
        (backlog.Count, backlog.Bytes) = (backlog.Count + 1, backlog.Bytes + post.Size);
        while (backlog.Count > countMax || backlog.Bytes > bytesMax)
        {
            broker.Release(broker.Dequeue(owner, broker.Rows.Under(BrokerRows.Waiting(owner)).First()));
            backlog.Dropped++;
            if (++broker.Overflowed >= DropsMax)
                return;
        }
    }

    static StoredPublication Dequeue(this Broker broker, long owner, Row row)
    {
        var (post, backlog) = (broker.Transaction.Read<StoredPublication>(row), broker.ChangeBacklog(owner));
        broker.Transaction.Remove(row.Key);
        (backlog.Count, backlog.Bytes) = (backlog.Count - 1, backlog.Bytes - post.Size);
        return post;
    }
}
