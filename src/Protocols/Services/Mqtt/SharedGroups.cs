using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>Delivery to a shared subscription group, whose members have one common backlog. A member skips the messages
/// that it may not receive, and they wait for another member.</summary>
static class SharedGroups
{
    /// <summary>Round robin over the connected members, skipping those whose window is full.</summary>
    public static void OfferToGroup(this Broker broker, long group, StoredPublication post)
    {
        var isEligible = broker.Eligibility(post);
        if (post.Qos == 0 && !broker.LiveMembers(group).Any(isEligible))
            return;
        post = broker.Use(post) with { Group = group, Number = post.Number == 0 ? broker.Next() : post.Number };
        var (backlog, isSkipped) = (broker.ChangeBacklog(group), false);
        foreach (var member in backlog is { Count: > 0, HasSkips: false } ? [] : broker.InTurn(group, backlog.Served))
        {
            broker.ChargeRead();
            if (broker.Find(member.Session) is not { } session || !broker.IsIdle(session))
                continue;
            if (isEligible(session))
            {
                backlog.Served = session.Id;
                broker.AddInFlight(session, post.For(member));
                return;
            }
            isSkipped = true;
        }
        backlog.HasSkips |= isSkipped;
        broker.Queue(group, post, isOnline: broker.Rows.CountUnder(BrokerRows.Live(group)) > 0);
    }

    /// <summary>Offers a member's message to its group again, as it was published.</summary>
    /// <returns>False if the group no longer exists.</returns>
    public static bool TryReturn(this Broker broker, StoredPublication post)
    {
        if (broker.BacklogOf(post.Group).Members == 0)
            return false;
        var message = Publication.Decode(broker.BytesOf(post));
        broker.ChangeBacklog(post.Group).Returns++;
        broker.OfferToGroup(post.Group, post with { Qos = message.Qos, Retain = message.Retain });
        return true;
    }

    /// <returns>False if the transaction's budget is used up.</returns>
    public static bool TryTakeFromGroup(this Broker broker, Session session, Subscription member)
    {
        var (tx, backlog) = (broker.Transaction, broker.BacklogOf(member.Group));
        if (backlog.Count == 0 || !broker.IsIdle(session))
            return true;
        var key = BrokerRows.Cursor(member.Group, session.Id);
        var start = tx.Get<GroupCursor>(key) is { } cursor
            && (cursor.Access, cursor.Returns) == (Users.Version(tx), backlog.Returns) ? cursor.From : 0;
        var from = start;
        var isDone = broker.TryTake(session, member, ref from);
        if (from != start)
        {
            tx.Put(key, new GroupCursor(from, Users.Version(tx), backlog.Returns));
            broker.ChangeBacklog(member.Group).HasSkips = true;
        }
        return isDone;
    }

    public static void OnMemberLeft(this Broker broker, Subscription member)
    {
        broker.Transaction.Remove(BrokerRows.Cursor(member.Group, member.Session));
        broker.Wake(member.Group);
    }

    /// <param name="from">Moves past each message that the member skips.</param>
    static bool TryTake(this Broker broker, Session session, Subscription member, ref long from)
    {
        var (tx, group) = (broker.Transaction, member.Group);
        foreach (var row in broker.Rows.Under(BrokerRows.Waiting(group), TableTransaction.Sorted(from)))
        {
            if (!broker.IsIdle(session))
                break;
            if (broker.IsOverBudget)
                return false;
            var post = tx.ReadPost(row);
            broker.ChargeRead();
            if (post.HasExpired(tx.Now) || broker.Eligibility(post)(session))
                broker.AddUnlessExpired(session, broker.Dequeue(group, row).For(member));
            else
                from = post.Number + 1;
        }
        return true;
    }

    /// <summary>Wakes an idle member for the queued messages.</summary>
    static void Wake(this Broker broker, long group)
    {
        if (!broker.BacklogOf(group).HasSkips && broker.Rows.Under(BrokerRows.Waiting(group)).Any()
            && broker.LiveMembers(group).FirstOrDefault(broker.IsIdle) is { } member)
            broker.Defer(new Job(JobKind.Pump, member.Id));
    }

    /// <summary>Tests whether a member may receive a message.</summary>
    static Func<Session, bool> Eligibility(this Broker broker, StoredPublication post)
    {
        string? topic = null;
        return session => session.User == Call.Root
            || broker.RightsOf(session).MayReceive(topic ??= Publication.Decode(broker.BytesOf(post)).Topic);
    }

    static IEnumerable<Subscription> InTurn(this Broker broker, long group, long served)
    {
        var (live, next) = (BrokerRows.Live(group), TableTransaction.Sorted(served + 1));
        return broker.Rows.Under(live, next)
            .Concat(broker.Rows.Under(live).TakeWhile(row => string.CompareOrdinal(row.Key, live + next) < 0))
            .Select(broker.Transaction.Read<Subscription>);
    }

    static IEnumerable<Session> LiveMembers(this Broker broker, long group)
        => broker.Transaction.All<Subscription>(BrokerRows.Live(group)).Select(member => broker.Find(member.Session)!);

    static bool IsIdle(this Broker broker, Session session)
        => broker.HasWindowSpace(session, Math.Min(session.ReceiveMax, MqttLimits.ReceiveMax));
}
