using QuilActors.Protocols.Os.Mqtt;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>Keeps stored sessions within the current rights of their users. A subscription that loses its right is
/// suspended, not removed: MQTT cannot tell a client to subscribe again once the right is back.</summary>
static class SessionRights
{
    /// <summary>Jobs run in order, so the review is finished before any later message is routed.</summary>
    public static void OnChanged(TableTransaction tx, UserRow user)
    {
        if (tx.Rows.CountUnder(BrokerRows.SessionsOf(user.Name)) == 0)
            return;
        var broker = new Broker(tx);
        broker.Defer(new Job(JobKind.Review, 0, user.Name));
        broker.Work();
        broker.Finish();
    }

    /// <returns>What is left of the job.</returns>
    public static Job? Review(this Broker broker, Job job)
    {
        var prefix = BrokerRows.SessionsOf(job.Text!);
        foreach (var row in broker.Rows.Under(prefix, job.From?[prefix.Length..] ?? ""))
        {
            if (broker.IsOverBudget)
                return job with { From = row.Key };
            broker.Review(broker.Find(TableTransaction.NumberAt(row.Key, ^12))!);
        }
        return null;
    }

    public static void Review(this Broker broker, Session session)
    {
        if (session.User == Call.Root)
            return;
        broker.ChargeRead();
        if (!Users.Exists(broker.Transaction, session.User, session.UserSerial))
        {
            broker.Delete(session, Reason.NotAllowed);
            return;
        }
        foreach (var filter in broker.FiltersOf(session))
            broker.Reauthorize(session, filter);
        if (session is { IsOnline: true, Shares: > 0 })
            broker.Pump(session);
    }
}
