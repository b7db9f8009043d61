using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>The leader's side of the hub protocol: it executes batches, answers fetches, and disconnects the clients of
/// a hub whose lease expires.</summary>
static class HubService
{
    const int NewsBytesMax = 512 << 10, DeliveryBytes = 128;

    static readonly TimeSpan FetchWait = TimeSpan.FromSeconds(10);

    public static Answer Run(TableTransaction tx, Call call) => call.Action switch
    {
        HubCalls.BatchAction => HubCalls.Output(Run(new Broker(tx), HubCalls.ReadBatch(call))),
        HubCalls.FetchAction => new(CompactCalls.Encode(Run(new Broker(tx), HubCalls.Read<Fetch>(call)))),
        _ => throw Refusal.UnknownAction(call.Action),
    };

    /// <summary>Checks a hub's lease, which runs on the leader's monotonic clock and restarts under a new
    /// leader.</summary>
    public static void CheckLease(Broker broker, long hub)
    {
        var (tx, row) = (broker.Transaction, broker.Transaction.Get<HubRow>(BrokerRows.Hub(hub))!);
        var left = (row.Term == tx.LeaderClock.Term ? row.Began : 0) + MqttLimits.HubLeaseMs - tx.LeaderClock.Elapsed;
        if (left > 0)
        {
            tx.SetAlarm(tx.Now + left, Broker.Alarm,
                string.Create(CultureInfo.InvariantCulture, $"{BrokerRows.HubAlarm}/{hub}"));
            return;
        }
        tx.Remove(BrokerRows.Hub(hub));
        tx.Discard(BrokerRows.Notices(hub));
        broker.Defer(new Job(JobKind.Bury, hub));
    }

    /// <returns>False if the transaction's budget is used up.</returns>
    public static bool TryDetachSessions(Broker broker, long hub)
    {
        foreach (var id in broker.Transaction.All<long>(BrokerRows.Links(hub)))
        {
            if (broker.IsOverBudget)
                return false;
            broker.Detach(broker.Find(id)!, Reason.Success);
        }
        return true;
    }

    static Receipt Run(Broker broker, Batch batch)
    {
        var (tx, key) = (broker.Transaction, BrokerRows.Hub(batch.Hub));
        var row = tx.Get<HubRow>(key);
        if (row?.Batch == batch.Number)
            return row.Last;
        if (batch.Number != (row?.Batch ?? 0) + 1)
            return new Receipt([], 0, IsGone: true);
        foreach (var seen in broker.Rows.Under(BrokerRows.Notices(batch.Hub))
            .TakeWhile(notice => TableTransaction.NumberAt(notice.Key, ^12) <= batch.Seen).Take(2 * Alarms.StepRows))
            tx.Remove(seen.Key);
        var codes = new List<byte>();
        // Once the jobs are done, run at least one command, so that other hubs' jobs cannot starve this hub.
        while (broker.Work() && codes.Count < batch.Orders.Length && (codes.Count == 0 || !broker.IsOverBudget))
            codes.Add((byte)Run(broker, batch, batch.Orders[codes.Count]));
        var receipt = new Receipt([.. codes], Users.Version(tx), broker.Overflowed, broker.Expired);
        tx.Put(key, new HubRow(batch.Number, receipt, tx.LeaderClock.Term, tx.LeaderClock.Elapsed));
        if (row is null)
            CheckLease(broker, batch.Hub);
        broker.Finish();
        return receipt;
    }

    static Reason Run(Broker broker, Batch batch, HubCommand order)
    {
        if (order.Kind == HubCommandKind.Connect)
            return broker.Connect(batch.Hub, order);
        var session = broker.AtLink(batch.Hub, order.Link);
        if (order.Kind == HubCommandKind.Publish)
            return Publish(broker, session, order);
        if (session is null)
            return Reason.TakenOver;
        switch (order.Kind)
        {
            case HubCommandKind.Subscribe:
                return broker.Subscribe(session, order.Filter!, order.Subscription!, batch.SubscriptionsMax);
            case HubCommandKind.Unsubscribe:
                return broker.Unsubscribe(session, order.Filter!);
            case HubCommandKind.Release when broker.Transaction[UnreleasedKey(session, order)] is null:
                return Reason.UnknownPacketId;
            case HubCommandKind.Release:
                broker.Transaction.Remove(UnreleasedKey(session, order));
                break;
            case HubCommandKind.Disconnect:
                broker.Disconnect(session, order);
                break;
            case HubCommandKind.Received:
                broker.OnReceived(session, order.Number);
                break;
            case HubCommandKind.Done or HubCommandKind.Return:
                broker.OnDone(session, order.Number, isReturned: order.Kind == HubCommandKind.Return);
                break;
        }
        return Reason.Success;
    }

    /// <summary>Only QoS 2 needs the session: a client may reconnect through another node before its earlier messages
    /// reach the leader.</summary>
    static Reason Publish(Broker broker, Session? session, HubCommand order)
    {
        var message = Publication.Decode(order.Message!);
        if (message.Qos < 2)
            return Publish(broker, session, order, message);
        if (session is null)
            return Reason.TakenOver;
        // Compare the content too: after 0x83 a client reuses the id, though its message may have been accepted.
        byte[] digest = [.. SHA256.HashData(message.Payload)[..12],
            .. SHA256.HashData(Encoding.UTF8.GetBytes(message.Topic))[..12]];
        var key = UnreleasedKey(session, order);
        if (broker.Transaction.Get<byte[]>(key)?.SequenceEqual(digest) == true)
            return Reason.Success;
        var reason = Publish(broker, session, order, message);
        if (reason == Reason.Success)
            broker.Transaction.Put(key, digest);
        return reason;
    }

    static Reason Publish(Broker broker, Session? session, HubCommand order, Publication message)
    {
        if (!broker.HasRoomFor(message))
            return Reason.OverQuota;
        broker.Begin(broker.Accept(order.Message!, message, session?.Id ?? 0));
        return Reason.Success;
    }

    static string UnreleasedKey(Session session, HubCommand order)
        => BrokerRows.Unreleased(session.Id) + TableTransaction.Sorted(order.Number);

    /// <summary>Waking a topic stops at the first poll that finds nothing. All hubs poll the same topic, so all are
    /// answered whenever any has notices.</summary>
    static FetchResponse Run(Broker broker, Fetch fetch)
    {
        var (tx, bytes, bodies) = (broker.Transaction, 0, new Dictionary<long, int>());
        var news = new FetchResponse(tx.Get<long>(BrokerRows.News), [], [], []);
        if (news.UpTo <= fetch.After)
            tx.Waits = (Broker.NewsTopic, FetchWait);
        foreach (var row in broker.Rows.Under(BrokerRows.Notices(fetch.Hub), TableTransaction.Sorted(fetch.After + 1)))
        {
            if (bytes >= NewsBytesMax)
                return news with { UpTo = TableTransaction.NumberAt(row.Key, ^12) - 1 };
            var notice = broker.Transaction.Read<Notice>(row);
            bytes += DeliveryBytes;
            if (notice.End != Reason.Success)
                news.Ends.Add(notice);
            foreach (var flying in broker.Rows.Under(
                BrokerRows.Flying(notice.Session), TableTransaction.Sorted(notice.From))
                .TakeWhile(one => TableTransaction.NumberAt(one.Key, ^12) < notice.To))
            {
                var post = broker.Transaction.ReadPost(flying);
                if (post.Body == 0 || !bodies.TryGetValue(post.Body, out var place))
                {
                    bodies[post.Body] = place = news.Messages.Count;
                    news.Messages.Add(broker.BytesOf(post));
                    bytes += post.Size;
                }
                bytes += DeliveryBytes;
                news.Deliveries.Add(DeliveryOf(broker, notice, flying.Key, post, place));
            }
        }
        return news;
    }

    static Delivery DeliveryOf(Broker broker, Notice notice, string key, StoredPublication post, int message)
    {
        long? left = post.Expires == 0 ? null : post.Expires - broker.Transaction.Now;
        var seconds = left is null ? 0 : (uint)Math.Max(1, (left.Value + 999) / 1_000);
        return new(notice.Link, TableTransaction.NumberAt(key, ^12), message, post.Qos, post.Retain, post.Id, seconds,
            notice.IsAgain, post.IsReleased, left, CanReturn: post.Group != 0);
    }
}
