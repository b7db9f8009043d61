namespace QuilActors.Protocols.Services.Apps;

/// <summary>The replies to an app's recent actor calls, for deduplication. A call's id contains its time, so a
/// duplicate that arrives after its reply has expired is recognized as too old.</summary>
sealed class RecentReplies(ActorRows rows)
{
    const string Prefix = "r/";

    /// <summary>Expired replies stay this much longer, so that they are removed in batches.</summary>
    const int BatchMs = 10_000;

    static readonly long WindowMs = (long)ActorLimits.Deduplication.TotalMilliseconds;

    public long? NextCleanUp => rows.Keys(Prefix).FirstOrDefault() is { } key ? ExpiryOf(key) + BatchMs : null;

    /// <summary>Whether the absence of a reply proves that the call has not committed.</summary>
    public bool Covers(ActorCallId id) => Math.Abs(rows.Transaction.Now - id.Time) < WindowMs;

    public ActorReply? Find(ActorCallId id) => rows.Get<ActorReply>(KeyOf(id));

    public void Add(ActorCallId id, ActorReply reply) => rows.Put(KeyOf(id), reply);

    public void CleanUp()
    {
        foreach (var key in rows.Keys(Prefix).Take(Alarms.StepRows)
            .TakeWhile(key => ExpiryOf(key) <= rows.Transaction.Now))
            rows.Remove(Prefix + key);
    }

    static long ExpiryOf(string key) => TableTransaction.NumberAt(key, 0) + WindowMs;

    static string KeyOf(ActorCallId id) => Prefix + TableTransaction.Sorted(id.Time) + id.Nonce;
}
