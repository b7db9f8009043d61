using System.Text;
using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Services.Apps;

sealed record BucketSubscriber(string App, long Serial, string Prefix, EventOrigin Origin);

/// <summary>The triggers of all apps for one bucket.</summary>
sealed record BucketTriggerRow(string Bucket, long Version, BucketSubscriber[] Subscribers);

/// <param name="Version">That of the latest change to any bucket's triggers.</param>
/// <param name="Next">The token of the next page.</param>
sealed record BucketTriggerPage(long Version, Dictionary<string, TriggerPrefixes> Buckets, string? Next);

/// <summary>A bucket event from or to an app. It is stored in the outbox of bucket events.</summary>
/// <param name="Target">The ARN of a queue or function; empty for the apps that have a trigger for the key.</param>
/// <param name="Body">An S3 event notification.</param>
sealed record RoutedBucketEvent(string Target, string Bucket, string Key, string Body, int Hops);

/// <summary>The bucket triggers in the service table, from which nodes derive each bucket's
/// <see cref="TriggerPrefixes"/>.</summary>
static class BucketTriggerRows
{
    /// <summary>Is set anew by each change. It is never cleared, so nodes also compare at regular intervals.</summary>
    public const string Signal = "bucket-triggers";

    /// <summary>An event reaches all of a bucket's subscribers in one transaction.</summary>
    const int SubscribersMax = 100;
    const int PageMax = 200;
    const string Prefix = "app-bucket-trigger/", VersionKey = "app-bucket-trigger-version";

    /// <summary>Replaces one app's subscribers of a bucket.</summary>
    public static void Set(TableTransaction tx, string bucket, long serial, IReadOnlyList<BucketSubscriber> wanted)
    {
        var known = SubscribersOf(tx, bucket).ToLookup(one => one.Serial == serial);
        if (known[true].SequenceEqual(wanted))
            return;
        // The time keeps versions increasing even if the table was restored from an older backup than the buckets.
        var version = Math.Max(tx.Get<long>(VersionKey) + 1, tx.Now);
        var row = new BucketTriggerRow(bucket, version, [.. known[false], .. wanted]);
        if (row.Subscribers.Length > SubscribersMax)
            throw new Refusal(Refusal.OverLimit,
                $"the bucket {bucket} may have at most {SubscribersMax} triggers of apps; remove one first");
        if (row.Subscribers.Length == 0)
            tx.Remove(Prefix + bucket);
        else
            tx.Put(Prefix + bucket, row);
        tx.Put(VersionKey, version);
        tx.SetSignal(Signal, false);
        tx.SetSignal(Signal, true);
    }

    public static BucketTriggerPage List(TableTransaction tx, string? token)
    {
        var (rows, next) = tx.Page<BucketTriggerRow>(Prefix, token, PageMax);
        var buckets = rows.ToDictionary(
            row => row.Bucket, row => TriggerPrefixes.Of(row.Version, row.Subscribers.Select(one => one.Prefix)));
        return new(tx.Get<long>(VersionKey), buckets, next);
    }

    /// <summary>An app gets the event once per path, even if several of its prefixes match.</summary>
    public static void Deliver(TableTransaction tx, RoutedBucketEvent routed)
    {
        var body = Encoding.UTF8.GetBytes(routed.Body);
        var matching = SubscribersOf(tx, routed.Bucket)
            .Where(one => routed.Key.StartsWith(one.Prefix, StringComparison.Ordinal));
        foreach (var one in matching.DistinctBy(one => (one.Serial, one.Origin.Qualifier, one.Origin.Path)))
            AppQueues.SendEvent(tx, one.App, one.Serial, Content.OfEvent(one.Origin, body, routed.Hops));
    }

    static BucketSubscriber[] SubscribersOf(TableTransaction tx, string bucket)
        => tx.Get<BucketTriggerRow>(Prefix + bucket)?.Subscribers ?? [];
}
