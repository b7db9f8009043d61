using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Concurrent S3 clients. Each request goes through a random node.</summary>
sealed class ObjectWorkloads(Cluster cluster)
{
    public const string Stored = "object-stored", Swapped = "conditional-write-won",
        Conflicted = "conditional-write-lost", Retried = "multipart-retried", BucketKept = "bucket-kept",
        BucketGone = "bucket-deleted", LifecycleRan = "lifecycle-ran", OneWinner = "races-have-one-winner",
        Completed = "upload-completed", Aborted = "upload-aborted";

    public const string Plain = "plain";

    const string Expiring = "expiring";
    const string ThirtyDays = "<LifecycleConfiguration><Rule><ID>month</ID><Filter><Prefix></Prefix></Filter>"
        + "<Status>Enabled</Status><Expiration><Days>30</Days></Expiration></Rule></LifecycleConfiguration>";

    readonly ObjectClient _client = new(cluster);
    readonly List<ObjectPath> _objects = [];

    /// <summary>Puts, overwrites, deletes, reads and listings, half of them under a 30-day lifecycle rule.</summary>
    public void AddObjects(WorkloadSettings settings)
    {
        cluster.SetUp(Expiring, async node => await CreateAsync(node, Expiring) && await cluster.FilesAsync(
            node, new SetBucket(Expiring, BucketSetting.Lifecycle, ThirtyDays)) is BucketSet);
        Add(settings, async random =>
        {
            var (node, choice) = (cluster.Pick(random), _objects.Count == 0 ? 0 : random.Below(20));
            if (choice < 6)
                _objects.Add(new ObjectPath(random.Pick([Plain, Expiring]), cluster.NewName("object-")));
            // Mostly recent keys, so that one key is used on both sides of a fault.
            var path = choice < 6 ? _objects[^1] : random.Pick(random.Chance(0.6) ? _objects[^Recent..] : _objects);
            if (choice < 10)
                Hit(Stored, (await _client.PutAsync(node, path, _client.NewValue(settings.Bytes))).IsOk);
            else if (choice < 11)
                await _client.DeleteAsync(node, path);
            else if (choice < 16)
                await _client.GetAsync(node, path);
            else if (choice < 18)
                await _client.ListAsync(node, path.Bucket);
            else
                Hit(LifecycleRan, await cluster.FilesAsync(node, new ExpireObjects()) is ObjectsExpired);
        });
    }

    /// <summary>One or two clients at once read a key and replace the value that they saw.</summary>
    public void AddRegisters(WorkloadSettings settings) => Add(settings, random =>
    {
        var path = new ObjectPath(Plain, $"register-{random.Below(3)}") { IsConditional = true };
        return random.Chance(0.5) ? SwapAsync() : Task.WhenAll(SwapAsync(), SwapAsync());

        async Task SwapAsync()
        {
            await JitterAsync(random);
            if (await _client.GetAsync(cluster.Pick(random), path) is not { IsOk: true, Value: var seen })
                return;
            var write = await _client.PutAsync(cluster.Pick(random), path, _client.NewValue(settings.Bytes), seen);
            Hit(Swapped, write.IsOk);
            Hit(Conflicted, write.Result == OperationResult.Conflict);
        }
    });

    /// <summary>Two uploads race to create a key. The loser replaces its part and completes again.</summary>
    public void AddMultipart(WorkloadSettings settings) => Add(settings, async random =>
    {
        var path = new ObjectPath(Plain, cluster.NewName("multipart-"));
        var uploads = new List<(SimNode Node, Bytes32 Id, string Value)>();
        while (uploads.Count < 2)
        {
            var (node, value) = (cluster.Pick(random), _client.NewValue(settings.Bytes));
            if (await cluster.FilesAsync(node, new BeginUpload(Plain, path.Key, "", FilesLimits.NoNotes, true))
                is not UploadBegun begun || !await _client.PutPartAsync(node, begun.UploadId, value))
                return;
            uploads.Add((node, begun.UploadId, value));
        }
        var writes = await Task.WhenAll(uploads.Select(
            upload => _client.CompleteAsync(upload.Node, path, upload.Id, upload.Value, Operation.Absent)));
        if (writes.All(write => write.IsOk))
            cluster.Check(OneWinner, $"{path}", "two completions with If-None-Match succeeded");
        foreach (var ((node, id, _), write) in uploads.Zip(writes))
        {
            var value = _client.NewValue(settings.Bytes);
            if (write.Result == OperationResult.Conflict && await _client.PutPartAsync(node, id, value))
                Hit(Retried, (await _client.CompleteAsync(node, path, id, value, null)).IsOk);
        }
        await _client.GetAsync(cluster.Pick(random), path);
    });

    /// <summary>A completion races with an abort, or with a new part and its completion. Needs level 3.</summary>
    public void AddSharedUploads(WorkloadSettings settings) => Add(settings, async random =>
    {
        var (path, value) = (new ObjectPath(Plain, cluster.NewName("shared-")), _client.NewValue(settings.Bytes));
        var begin = new BeginUpload(Plain, path.Key, "", FilesLimits.NoNotes, true);
        if (await cluster.FilesAsync(cluster.Pick(random), begin) is not UploadBegun { UploadId: var id }
            || !await _client.PutPartAsync(cluster.Pick(random), id, value))
            return;
        await cluster.SleepAsync(random.Below(10));
        if (await cluster.FilesAsync(cluster.Pick(random), new ListParts(id, 0, 1))
            is PartList { Items.Count: 0 } or FilesFailed { Error: FilesError.NoSuchUpload })
            cluster.Check(ObjectClient.Survive, $"{path}", "an acknowledged part is not listed");
        var aborts = random.Chance(0.5);
        var won = await Task.WhenAll(CompleteAsync(id, value), aborts ? AbortAsync(id) : ReplaceAsync(id));
        var read = await _client.GetAsync(cluster.Pick(random), path);
        if (won[1] && (won[0] || (aborts && read.IsOk && read.Value != Operation.Absent)))
            cluster.Check(OneWinner, $"{path}", "an upload ended in two ways");
        Hit(Completed, won[0]);
        Hit(Aborted, aborts && won[1]);

        async Task<bool> CompleteAsync(Bytes32 upload, string content)
        {
            await JitterAsync(random);
            return (await _client.CompleteAsync(cluster.Pick(random), path, upload, content, null)).IsOk;
        }

        async Task<bool> AbortAsync(Bytes32 upload)
        {
            await JitterAsync(random);
            return await cluster.FilesAsync(cluster.Pick(random), new AbortUpload(upload)) is UploadAborted;
        }

        async Task<bool> ReplaceAsync(Bytes32 upload)
        {
            var other = _client.NewValue(settings.Bytes);
            return await _client.PutPartAsync(cluster.Pick(random), upload, other)
                && await CompleteAsync(upload, other);
        }
    });

    /// <summary>A put races with the deletion of its bucket. Sometimes the bucket is then created again.</summary>
    public void AddBuckets(WorkloadSettings settings) => cluster.AddClients(settings, async random =>
    {
        var path = new ObjectPath(cluster.NewName("bucket-"), "object");
        if (!await CreateAsync(cluster.Pick(random), path.Bucket))
            return;
        var putting = PutAsync();
        await JitterAsync(random);
        var deletion = await cluster.FilesAsync(cluster.Pick(random), new DeleteBucket(path.Bucket));
        var put = await putting;
        put.Remark += $" (DeleteBucket: {deletion})";
        if (put.IsOk && deletion is BucketDeleted)
            cluster.Check(OneWinner, $"{path}", "PutObject and DeleteBucket both succeeded");
        Hit(BucketKept, put.IsOk);
        Hit(BucketGone, deletion is BucketDeleted);
        if (deletion is BucketDeleted && random.Chance(0.5))
            await CreateAsync(cluster.Pick(random), path.Bucket);

        async Task<Operation> PutAsync()
        {
            await JitterAsync(random);
            return await _client.PutAsync(cluster.Pick(random), path, _client.NewValue(settings.Bytes));
        }
    });

    int Recent => Math.Min(4, _objects.Count);

    void Add(WorkloadSettings settings, Func<SimRandom, Task> client)
    {
        cluster.SetUp(Plain, node => CreateAsync(node, Plain));
        cluster.AddClients(settings, client);
    }

    async Task<bool> CreateAsync(SimNode node, string bucket)
        => await cluster.FilesAsync(node, new CreateBucket(bucket))
            is BucketCreated or FilesFailed { Error: FilesError.BucketAlreadyOwned };

    Task JitterAsync(SimRandom random) => cluster.SleepAsync(random.Below(30) / 1e3);

    void Hit(string name, bool hasHappened)
    {
        if (hasHappened)
            cluster.World.Hit(name);
    }
}
