using System.Globalization;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>The MQTT session lifecycle: connected at a hub, offline, and ended.</summary>
static class Sessions
{
    public static Session? OfClient(this Broker broker, string clientId)
        => broker.Transaction.Get<long>(BrokerRows.Clients + clientId) is not 0 and var id ? broker.Find(id) : null;

    public static Reason Connect(this Broker broker, long hub, HubCommand order)
    {
        var (tx, greeting) = (broker.Transaction, order.Greeting!);
        if (!Users.Exists(tx, greeting.User, greeting.UserSerial))
            return Reason.NotAllowed;
        if (broker.OfClient(greeting.ClientId) is { } stored)
            broker.DeleteIfOrphaned(stored);
        var session = broker.OfClient(greeting.ClientId);
        // A session's queued messages were authorised for its owner, so another user may not take it over.
        if (session is not null && session.User != greeting.User && greeting.User != Call.Root)
            return Reason.NotAllowed;
        if (session is null && (broker.Rows.CountUnder(BrokerRows.Clients) >= MqttLimits.SessionsMax
            || (greeting.ExpirySeconds > 0 && !broker.HasRoom())))
            return Reason.OverQuota;
        if (session is { IsOnline: true })
            broker.Detach(session, Reason.TakenOver);
        session = broker.OfClient(greeting.ClientId);
        if (session is not null && (greeting.IsClean || session.User != greeting.User))
        {
            broker.End(session);
            session = null;
        }
        var isPresent = session is not null;
        session ??= new Session(broker.Next(), greeting.ClientId, greeting.User, greeting.UserSerial);
        if (session.User != Call.Root)
            tx.PutIndex(UserKey(session));
        broker.SetDue(session, 0);
        (session.Hub, session.Link, session.Since) = (hub, order.Link, tx.Now);
        (session.ReceiveMax, session.Origin) = (greeting.ReceiveMax, greeting.Origin);
        (session.ExpirySeconds, session.WillDelaySeconds) = (greeting.ExpirySeconds, greeting.WillDelaySeconds);
        tx.Put(BrokerRows.Clients + session.ClientId, session.Id);
        tx.Put(LinkKey(session), session.Id);
        tx.Remove(BrokerRows.Will(session.Id));
        if (order.Message is { } will)
            tx.Put(BrokerRows.Will(session.Id), will);
        if (broker.ReauthorizeFrom(session, null) is { } next)
            broker.Defer(new Job(JobKind.Reauthorize, session.Id, Filter: next));
        broker.UpdateGroups(session);
        if (session.Flying > 0)
            broker.Announce(session, 0, isAgain: true);
        broker.Pump(session);
        return isPresent ? HubCommand.Present : Reason.Success;
    }

    public static void Disconnect(this Broker broker, Session session, HubCommand order)
    {
        if (order.DropsWill)
            broker.Transaction.Remove(BrokerRows.Will(session.Id));
        session.ExpirySeconds = order.ExpirySeconds ?? session.ExpirySeconds;
        broker.Detach(session, Reason.Success);
    }

    /// <param name="reason">The reason code for the client; Success sends nothing.</param>
    public static void Detach(this Broker broker, Session session, Reason reason)
    {
        broker.Dismiss(session, reason);
        broker.Transaction.Remove(LinkKey(session));
        (session.Hub, session.Link, session.Since) = (0, 0, broker.Transaction.Now);
        broker.UpdateGroups(session);
        broker.ReleaseInFlight(session, isEnd: false);
        broker.Age(session);
    }

    public static void Delete(this Broker broker, Session session, Reason reason)
    {
        session.ExpirySeconds = 0;
        if (session.IsOnline)
            broker.Detach(session, reason);
        else
            broker.End(session);
    }

    /// <summary>Publishes an offline session's will or expires it if due, and sets the alarm for the rest.</summary>
    public static void Age(this Broker broker, Session session)
    {
        var (ends, wills) = (EndOf(session), session.Since + (session.WillDelaySeconds * 1_000L));
        if (ends <= broker.Transaction.Now)
        {
            broker.End(session);
            return;
        }
        if (wills <= broker.Transaction.Now)
            broker.PublishWill(session);
        broker.SetDue(session, broker.Transaction[BrokerRows.Will(session.Id)] is null ? ends : Math.Min(ends, wills));
    }

    /// <summary>Deletes an offline session.</summary>
    public static void End(this Broker broker, Session session)
    {
        broker.PublishWill(session);
        broker.UnsubscribeAll(session);
        broker.ReleaseInFlight(session, isEnd: true);
        broker.SetDue(session, 0);
        broker.Transaction.Remove(BrokerRows.Clients + session.ClientId);
        broker.Transaction.Remove(UserKey(session));
        broker.Transaction.Discard(BrokerRows.Unreleased(session.Id));
        if (broker.BacklogOf(session.Id) != new Backlog())
            broker.Defer(new Job(JobKind.Purge, session.Id));
        broker.Forget(session);
    }

    public static long EndOf(Session session) => session.Since + (session.ExpirySeconds * 1_000L);

    static void PublishWill(this Broker broker, Session session)
    {
        if (broker.Transaction.Get<byte[]>(BrokerRows.Will(session.Id)) is not { } will)
            return;
        broker.Transaction.Remove(BrokerRows.Will(session.Id));
        var message = Publication.Decode(will);
        if (broker.RightsOf(session).MayPublish(message))
            broker.Defer(broker.Accept(will, message, session.Id));
    }

    static void SetDue(this Broker broker, Session session, long due)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"{BrokerRows.SessionAlarm}/{session.Id}");
        broker.Transaction.ClearAlarm(session.Due, Broker.Alarm, name);
        if (due != 0)
            broker.Transaction.SetAlarm(due, Broker.Alarm, name);
        session.Due = due;
        broker.Save(session);
    }

    static string UserKey(Session session) => BrokerRows.SessionsOf(session.User) + TableTransaction.Sorted(session.Id);

    static string LinkKey(Session session) => BrokerRows.Links(session.Hub) + TableTransaction.Sorted(session.Link);
}
