using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using Answer = QuilActors.Protocols.Services.Answer;

namespace QuilActors.Actors.Apps;

/// <summary>/user/os/apps/_signals/buckets: reconciles each bucket's <see cref="TriggerPrefixes"/> with the service
/// table. Every node does so, which completes a deploy whose node crashed after its commit.</summary>
sealed class BucketTriggerSync : SignalWorker
{
    /// <summary>Lets the deploying node go first, so that the nodes do not compete for the bucket's lock.</summary>
    static readonly TimeSpan StartDelay = TimeSpan.FromSeconds(2);

    BucketTriggerSync(AppScope scope)
        : base(scope, BucketTriggerRows.Signal, concurrency: 1)
    {
    }

    public static Props Props(AppScope scope) => NodeProps.Of(() => new BucketTriggerSync(scope));

    /// <summary>Is idempotent, and may run on several nodes at once.</summary>
    /// <exception cref="Refusal">A bucket may not be up to date.</exception>
    public static async Task RunAsync(Func<Call, Task<Answer>> askTable, Func<object, Task<object>> askFiles)
    {
        var page = await ReadPageAsync(null);
        // A trigger that is added while the pages are read has a later version than this.
        var (wanted, none) = (page.Buckets, new TriggerPrefixes(page.Version, []));
        while (page.Next is { } token)
        {
            foreach (var (bucket, triggers) in (page = await ReadPageAsync(token)).Buckets)
                wanted[bucket] = triggers;
        }
        var listed = await askFiles(new ListBuckets());
        var failure = listed as FilesFailed;
        foreach (var bucket in (listed as BucketList)?.Items ?? [])
        {
            var triggers = wanted.GetValueOrDefault(bucket.Name, none);
            if (triggers.Supersedes(bucket.Rules.Triggers))
                failure = await askFiles(new SetBucketTriggers(bucket.Name, triggers)) as FilesFailed ?? failure;
        }
        if (failure is not null)
        {
            var isTransient = failure.Error is FilesError.Busy or FilesError.NoQuorum or FilesError.NoSuchBucket;
            throw new Refusal(isTransient ? Refusal.Unavailable : Refusal.Failed, failure.Message);
        }

        async Task<BucketTriggerPage> ReadPageAsync(string? next)
            => TriggerJson.Default.Decode<BucketTriggerPage>(await askTable(TriggerCalls.ListBuckets(next)));
    }

    protected override async Task<WorkOutcome> WorkAsync(Action<bool> claimed)
    {
        await Scope.System.Delay(StartDelay);
        await RunAsync(call => Scope.AskTableAsync(call), message => Scope.Os.Ask<object>(message, Deadlines.Shards));
        claimed(false);
        return WorkOutcome.Performed;
    }

    protected override void Report(string problem)
        => Context.GetLogger().Warning("cannot update the bucket triggers of apps: {0}", problem);
}
