using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>Keeps stored sessions within the current rights of their users. A subscription that loses its right is
/// suspended, not removed: MQTT cannot tell a client to subscribe again once the right is back.</summary>
static class SessionRights
{
    /// <summary>Jobs run in order, so the review is finished before any later message is routed.</summary>
    /// <param name="name">A user, a role, or null for everybody.</param>
    public static void OnChanged(TableTransaction tx, string? name)
    {
        if (tx.Rows.CountUnder(BrokerRows.SessionsOf(name)) == 0)
            return;
        var broker = new Broker(tx);
        broker.Defer(new Job(JobKind.Review, 0, name));
        broker.Work();
        broker.Finish();
    }

    /// <returns>What is left of the job.</returns>
    public static Job? Review(this Broker broker, Job job)
    {
        var prefix = BrokerRows.SessionsOf(job.Text);
        foreach (var row in broker.Rows.Under(prefix, job.From?[prefix.Length..] ?? ""))
        {
            var filter = row.Key == job.From ? job.Filter : null;
            if (broker.IsOverBudget)
                return job with { From = row.Key, Filter = filter };
            if (broker.Review(TableTransaction.NumberAt(row.Key, ^12), filter) is { } next)
                return job with { From = row.Key, Filter = next };
        }
        return null;
    }

    /// <returns>The filter at which to resume; null if the session is done.</returns>
    public static string? Review(this Broker broker, long id, string? from)
    {
        broker.ChargeRead();
        if (broker.Find(id) is not { } session || broker.DeleteIfOrphaned(session))
            return null;
        var next = broker.ReauthorizeFrom(session, from);
        if (next is null && session is { IsOnline: true, Shares: > 0 })
            broker.Pump(session);
        return next;
    }

    /// <returns>Whether the session was deleted, because its user was.</returns>
    public static bool DeleteIfOrphaned(this Broker broker, Session session)
    {
        if (Users.Exists(broker.Transaction, session.User, session.UserSerial))
            return false;
        broker.Delete(session, Reason.NotAllowed);
        return true;
    }

    /// <returns>The filter at which to resume; null if all are done.</returns>
    public static string? ReauthorizeFrom(this Broker broker, Session session, string? from)
        => session.User == Call.Root
            ? null : broker.ForEachFilter(session.Id, from, filter => broker.Reauthorize(session, filter));
}
