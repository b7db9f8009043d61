using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Intents;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>To the files manager: plan a <see cref="CreateBucket"/>, <see cref="DeleteBucket"/> or
/// <see cref="SetBucket"/> after a quorum read.</summary>
sealed record PlanBucket(string Bucket, IFilesRequest<IBucketReply> Request, Instant Now)
    : IFilesRequest<WriteProposal<IBucketReply>>;

/// <summary>Sets the prefixes for which apps have triggers, unless the bucket has a later version of them.</summary>
sealed record SetBucketTriggers(string Bucket, TriggerPrefixes Triggers) : IFilesRequest<BucketSet>;

/// <summary>Sets the bucket's <see cref="WriteLease"/>, unless it has a longer one.</summary>
sealed record RaiseWriteLease(string Bucket, TimeSpan Lease) : IFilesRequest<BucketSet>;

/// <summary>Shortens the bucket's <see cref="WriteLease"/>, unless it has changed.</summary>
sealed record LowerWriteLease(string Bucket, TimeSpan From, TimeSpan To) : IFilesRequest<BucketSet>;

/// <summary>Creates, deletes and configures buckets, each as a fenced write.</summary>
static class BucketWriter
{
    /// <summary>Leftover versions that one write removes.</summary>
    const int OrphansMax = 200;

    public static async Task<FilesResult<IBucketReply>> RunAsync(FencedWriter writer, PlanBucket plan)
    {
        // Some clients create their bucket before every upload. A refusal needs no lock.
        var read = await ProposeAsync();
        if ((read.Value is { HasWork: false } idle ? idle.Answer.Failure : read.Failure) is { } refusal)
            return refusal;
        for (var deadline = writer.Monotonic + Deadlines.Shards; writer.Monotonic < deadline;)
        {
            var answer = await writer.RunAsync(IntentSubject.Of(plan.Bucket), ProposeAsync);
            if (answer.Value is not Again again)
                return answer;
            if (again.Resolve is { } key
                && await writer.ResolveAsync(key, closesAll: true) is { Failure: { } failed })
                return failed;
        }
        return new FilesFailed(FilesError.Busy, $"unfinished writes in '{plan.Bucket}' are being cleared; try again");

        Task<FilesResult<WriteProposal<IBucketReply>>> ProposeAsync() => writer.Manager.AskFilesAsync(plan);
    }

    public static WriteProposal<IBucketReply> Propose(
        PlanBucket plan, ObjectCatalog catalog, IntentView intents, ShardPlacement placement)
    {
        var (bucket, nowMs) = (plan.Bucket, plan.Now.UnixMilliseconds);
        var exists = catalog.TryGetBucket(bucket, out _);
        return plan.Request switch
        {
            CreateBucket when exists => Refuse(FilesError.BucketAlreadyOwned, $"bucket '{bucket}' exists"),
            CreateBucket when Orphans(bucket, catalog).Any() => RemoveOrphans(bucket, catalog, intents, placement),
            CreateBucket create => BucketOps.Create(catalog, create, nowMs) switch
            {
                { Value: { } ops } => new(intents, new BucketCreated(bucket, Instant.FromUnixMilliseconds(nowMs)))
                {
                    Writes = ops,
                },
                var refusal => new(intents, refusal.Failure!),
            },
            _ when !exists => Refuse(FilesError.NoSuchBucket, $"there is no bucket '{bucket}'"),
            _ when IsForbiddenForRelay(plan.Request) && RelayBuckets.Refuse(bucket, catalog.RulesOf(bucket)) is { } no
                => new(intents, no),
            SetRelay set => RelayBuckets.Propose(set, catalog, intents),
            SetBucket set => BucketOps.Set(set, catalog.RulesOf(bucket)) switch
            {
                // Once these are acknowledged, no write that was planned under the old rule may destroy a version.
                { Value: { } op } => new(intents, new BucketSet(bucket))
                {
                    Writes = [op],
                    Drains = set.Setting is BucketSetting.Versioning or BucketSetting.Lock,
                },
                var refusal => new(intents, refusal.Failure!),
            },
            SetBucketTriggers set => new(intents, new BucketSet(bucket))
            {
                Writes = set.Triggers.Version > catalog.RulesOf(bucket).Triggers.Version
                    ? [BucketOps.SetTriggers(bucket, set.Triggers)] : [],
            },
            RaiseWriteLease raise => new(intents, new BucketSet(bucket))
            {
                Writes = raise.Lease > WriteLease.Of(catalog.SettingsOf(bucket))
                    ? [BucketOps.SetLease(bucket, raise.Lease)] : [],
            },
            // Later changes wait only for the new lease, so no write may still rely on the old one.
            LowerWriteLease lower => new(intents, new BucketSet(bucket))
            {
                Writes = lower.From == WriteLease.Of(catalog.SettingsOf(bucket))
                    ? [BucketOps.SetLease(bucket, lower.To)] : [],
                Drains = true,
            },
            _ when catalog.HasObjects(bucket) => Refuse(FilesError.BucketNotEmpty, $"bucket '{bucket}' is not empty"),
            // An open intent may yet add an object, or bring back one that looks deleted.
            _ when catalog.Intents.KeysOf(bucket).Take(1).ToList() is [var key] => new(intents, new Again(key)),
            _ => new(intents, new BucketDeleted(bucket))
            {
                Writes = [.. BucketOps.Exists(catalog, bucket, null)],
                Drains = true,
            },
        };

        WriteProposal<IBucketReply> Refuse(FilesError error, string message)
            => new(intents, new FilesFailed(error, message));
    }

    static bool IsForbiddenForRelay(IFilesRequest<IBucketReply> request) => request is DeleteBucket
        || (request is SetBucket set && SpaceRelaySettings.Excluded.Contains(set.Setting.Property()));

    // A put that lost against DeleteBucket removes its File and leaves its name. Objects that still have their File
    // are kept, since their puts may have been acknowledged.
    static IEnumerable<(string Key, Bytes32 File, bool IsNamed)> Orphans(string bucket, ObjectCatalog catalog)
        => catalog.VersionsOf(bucket).Where(one => catalog.File(one.File) is null);

    static WriteProposal<IBucketReply> RemoveOrphans(
        string bucket, ObjectCatalog catalog, IntentView intents, ShardPlacement placement)
    {
        var orphans = Orphans(bucket, catalog).Take(OrphansMax).ToList();
        return new(intents, new Again(null))
        {
            Writes = ByShard(orphans.Select(one => one.IsNamed
                ? new SetValue(Vertex(Vocabulary.ObjectAddress(bucket, one.Key)), 0, Vocabulary.Current, null)
                : FencedOps.Unmark(Vertex(one.File)))),
            Removals = ByShard(FileCommit.Removals(orphans.Select(static one => Vertex(one.File)))),
        };

        static AtomKey Vertex(Bytes32 address) => AtomKey.Vertex(Vocabulary.App, address);

        OpBody[] ByShard(IEnumerable<OpBody> ops) => [.. ops.OrderBy(op => placement.ShardOf(op.Key.Id.Data))];
    }

    /// <summary>Plan again, after resolving the intents of this key if there is one.</summary>
    sealed record Again(IntentSubject? Resolve) : IBucketReply;
}
