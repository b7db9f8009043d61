namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>Stores each subscription under its session and in a filter index for routing. A shared subscription group
/// has a single index row.</summary>
static class Subscriptions
{
    public static Reason Subscribe(this Broker broker, Session session, string text, Subscription wanted, int limit)
    {
        var (tx, own) = (broker.Transaction, BrokerRows.Subscriptions(session.Id));
        var isNew = broker.Transaction[own + text] is null;
        if (isNew && (broker.IsAtLimit(session, text, limit) || !broker.HasRoom()))
            return Reason.OverQuota;
        var index = IndexOf(session.Id, text);
        var subscription = wanted with { Session = session.Id, IsSuspended = !broker.IsAllowed(session, text) };
        if (Topics.Split(text).Group is null)
        {
            tx.Put(own + text, subscription);
            tx.Put(index, subscription);
            if ((wanted.Retained == 0 || (wanted.Retained == 1 && isNew))
                && broker.Rows.CountUnder(BrokerRows.Retained + Topics.Front(text)) > 0)
                broker.Defer(new Job(JobKind.Replay, session.Id, text));
            return (Reason)wanted.Qos;
        }
        subscription = subscription with { Group = tx.Get<Subscription>(index)?.Group ?? broker.Next() };
        tx.Put(own + text, subscription);
        tx.Put(index, new Subscription(0) { Group = subscription.Group });
        broker.SetLive(subscription, !subscription.IsSuspended);
        if (isNew)
            broker.CountMember(session, subscription, 1);
        broker.Pump(session);
        return (Reason)wanted.Qos;
    }

    public static Reason Unsubscribe(this Broker broker, Session session, string text)
    {
        var key = BrokerRows.Subscriptions(session.Id) + text;
        if (broker.Transaction.Get<Subscription>(key) is not { } subscription)
            return Reason.NoSubscription;
        broker.Transaction.Remove(key);
        if (subscription.Group != 0)
        {
            broker.SetLive(subscription, false);
            if (broker.CountMember(session, subscription, -1) > 0)
                return Reason.Success;
            broker.Defer(new Job(JobKind.Purge, subscription.Group));
        }
        broker.Transaction.Remove(IndexOf(session.Id, text));
        return Reason.Success;
    }

    /// <summary>Leaves all groups at once. Other subscriptions may outlast the session until a job has run.</summary>
    public static void UnsubscribeAll(this Broker broker, Session session)
    {
        var own = BrokerRows.Subscriptions(session.Id);
        foreach (var row in broker.Rows.Under(own + Topics.Share))
            broker.Unsubscribe(session, row.Key[own.Length..]);
        if (!broker.TryRemoveFilters(session.Id))
            broker.Defer(new Job(JobKind.Unsubscribe, session.Id));
    }

    /// <returns>False if the transaction's budget is used up.</returns>
    public static bool TryRemoveFilters(this Broker broker, long session) => broker.ForEachFilter(session, null, text =>
    {
        broker.Transaction.Remove(BrokerRows.Subscriptions(session) + text);
        broker.Transaction.Remove(IndexOf(session, text));
    }) is null;

    /// <returns>The filter at which to resume in another transaction; null if all are done.</returns>
    public static string? ForEachFilter(this Broker broker, long session, string? from, Action<string> work)
    {
        foreach (var (done, filter) in broker.FiltersOf(session, from).Index())
        {
            if (done >= MqttLimits.AtomicSubscriptionsMax && broker.IsOverBudget)
                return filter;
            work(filter);
        }
        return null;
    }

    /// <summary>Suspends or resumes a subscription according to the user's current rights.</summary>
    public static void Reauthorize(this Broker broker, Session session, string text)
    {
        broker.ChargeRead();
        var key = BrokerRows.Subscriptions(session.Id) + text;
        var old = broker.Transaction.Get<Subscription>(key)!;
        var subscription = old with { IsSuspended = !broker.IsAllowed(session, text) };
        if (subscription == old)
            return;
        broker.Transaction.Put(key, subscription);
        if (subscription.Group == 0)
            broker.Transaction.Put(IndexOf(session.Id, text), subscription);
        else
            broker.SetLive(subscription, session.IsOnline && !subscription.IsSuspended);
    }

    public static IEnumerable<string> FiltersOf(this Broker broker, long session, string? from)
    {
        var own = BrokerRows.Subscriptions(session);
        return broker.Rows.Under(own, from ?? "").Select(row => row.Key[own.Length..]);
    }

    public static IEnumerable<Subscription> SharesOf(this Broker broker, Session session) => session.Shares == 0
        ? [] : broker.Transaction.All<Subscription>(BrokerRows.Subscriptions(session.Id) + Topics.Share)
            .Where(subscription => !subscription.IsSuspended);

    /// <summary>Updates the session's groups after it connects or disconnects.</summary>
    public static void UpdateGroups(this Broker broker, Session session)
    {
        foreach (var subscription in broker.SharesOf(session))
            broker.SetLive(subscription, session.IsOnline);
    }

    public static bool HasRoom(this Broker broker) => broker.Transaction.HasSpace;

    static bool IsAtLimit(this Broker broker, Session session, string text, int limit)
        => broker.Rows.CountUnder(BrokerRows.Subscriptions(session.Id)) >= limit
            || (Topics.Split(text).Group is not null && session.Shares >= MqttLimits.AtomicSubscriptionsMax);

    static bool IsAllowed(this Broker broker, Session session, string text)
        => broker.RightsOf(session) is var rights && rights.MaySubscribe(text)
            && (Topics.Split(text).Group is null || rights.MayEverReceive);

    static void SetLive(this Broker broker, Subscription member, bool isLive)
    {
        if (isLive)
            broker.Transaction.Put(LiveKey(member), member);
        else if (broker.Transaction[LiveKey(member)] is not null)
        {
            broker.Transaction.Remove(LiveKey(member));
            broker.OnMemberLeft(member);
        }
    }

    static int CountMember(this Broker broker, Session session, Subscription subscription, int more)
    {
        session.Shares += more;
        broker.Save(session);
        return broker.ChangeBacklog(subscription.Group).Members += more;
    }

    static string LiveKey(Subscription member)
        => BrokerRows.Live(member.Group) + TableTransaction.Sorted(member.Session);

    static string IndexOf(long session, string text)
    {
        var (group, filter) = Topics.Split(text);
        return $"{BrokerRows.Filters}{filter}\0{(group is null ? TableTransaction.Sorted(session) : "$" + group)}";
    }
}
