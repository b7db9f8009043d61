using System.Text;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>An incident in which a job runs on rented holders, some of which lie, while a worker and the steward are
/// killed. It takes turns with the faults of holders.</summary>
sealed class MarketJobs
{
    public const string Kind = "market-jobs", Holds = "jobs-keep-their-terms";
    public const string Succeeded = "market-job-succeeded", Caught = "liar-caught";

    const int Objects = 24;
    const ulong Budget = 10_000;

    readonly Cluster _cluster;
    readonly StorageOperator _storage;
    readonly SimMarket _market;
    readonly SimWorkers _workers;
    readonly SimRandom _random;
    readonly AccountKey _account;
    ulong _costs;

    public MarketJobs(Cluster cluster, StorageOperator storage, SimApps apps)
    {
        (_cluster, _storage, _market, _random) = (cluster, storage, storage.Market!.Ledger, cluster.World.Stream(Kind));
        (_account, _workers) = (new(storage.Network.ClusterKey.Span), new(apps));
        _market.Workers = _workers;
    }

    UInt128 Redeemed => _market.State.EscrowOf(_account.PublicKey).Vouchers.WorkPaid;

    public Task RunAsync() => _storage.ExclusivelyAsync(Kind, async () =>
    {
        var id = _cluster.NewName("job-");
        var terms = new MarketSpec(Budget, Copies: 1 + _random.Below(2), CheckRate: _random.Pick([0, 0.05, 0.5]));
        await CorruptAsync(_random.Below(3), percent: _random.Pick([10, 100]));
        _cluster.RecordFault($"run {id} with {terms}");
        await StartAsync(SimWorkers.JobOf(id, $"{id}/in/", $"{id}/out/", terms));
        await WaitAsync(id, static job => job.Mapped >= Objects / 4);
        await KillAsync();
        var job = await WaitAsync(id, static _ => false);
        _cluster.Check(Holds, id, await FaultOfAsync(job));
        await AwaitChainAsync(job.Work!);
        _cluster.World.Hit(Succeeded);
    });

    /// <summary>Each liar gets a successor for its pieces.</summary>
    async Task CorruptAsync(int liars, int percent)
    {
        _workers.Faults.Clear();
        foreach (var holder in _random.Shuffle(_storage.Holders).Take(liars))
        {
            _cluster.Note($"{holder} lies in {percent} % of its tasks");
            _workers.Faults[holder.Node] = honest => _random.Below(100) < percent ? SimWorkers.Lie(honest) : honest;
            await _market.AddSellerAsync();
        }
    }

    Task<JobRow> StartAsync(JobSpec spec) => RepeatAsync(async (node, objects) =>
    {
        await _cluster.FilesAsync(node, new CreateBucket(spec.Id));
        await _cluster.FilesAsync(node, new CreateBucket(AppNames.Bucket));
        for (var i = 0; i < Objects; i++)
            await objects.PutAsync(
                IAppObjects.Root, spec.Id, $"in/{i}", Encoding.UTF8.GetBytes($"{i}"), false, default);
        return await SimCommandJobs.StartAsync(spec, objects, call => _cluster.CallAsync(node, call));
    });

    /// <summary>Also returns when the job has ended.</summary>
    async Task<JobRow> WaitAsync(string id, Func<JobRow, bool> isReached)
    {
        for (; ; await _cluster.SleepAsync(1))
        {
            var job = await RepeatAsync(async (node, _)
                => JobJson.Default.Decode<JobRow>(await _cluster.CallAsync(node, JobCalls.Get(CommandSpec.App, id))));
            if (!job.IsActive || isReached(job))
                return job;
            _cluster.Incident = $"{id} has {job.Mapped} results; {job.Error}";
        }
    }

    async Task KillAsync()
    {
        var steward = _cluster.Nodes.MinBy(node => _storage.Network.IdentityOf(node).PublicKey)!;
        List<SimNode> victims = [steward, .. _workers.Runs.Where(node => !_cluster.Nodes.Contains(node)).TakeLast(1)];
        _cluster.RecordFault($"kill {string.Join(" and ", victims)}");
        victims.ForEach(static node => node.Crash(CrashMode.LoseUnsynced));
        await _cluster.SleepAsync(_random.Pick([2, 30]));
        victims.FindAll(static node => !node.IsUp).ForEach(static node => node.Start());
    }

    /// <summary>A wrong output may remain only if all its copies are from liars that were not caught.</summary>
    async Task<string?> FaultOfAsync(JobRow job)
    {
        var (work, liars) = (job.Work!, _workers.Faults.Keys.Select(IdOf).ToList());
        if (job.State != JobState.Succeeded || work.Cost > Budget)
            return $"it is {job.State} at a cost of {work.Cost}: {job.Error}";
        if (work.Workers.FirstOrDefault(one => one.Mismatch is not null && !liars.Contains(one.Id)) is { } honest)
            return $"it blames {honest.Name}, which is honest";
        for (var i = 0; i < Objects; i++)
        {
            var keys = new TaskKeys(job.Spec, $"in/{i}");
            var output = Encoding.UTF8.GetString(await ReadAsync(job, keys.Folder + WasiResult.StandardOutput));
            var authors = TaskRecord.Parse(await ReadAsync(job, keys.Record))!.Worker?.Split('+') ?? [];
            var isExcused = authors.Length == job.Spec.Command!.Market!.Copies && authors.All(liars.Contains);
            if (authors.Any(work.Liars.Contains) || (output != $"{i}" && !isExcused))
                return $"it keeps '{output}' for object {i}, from [{string.Join(' ', authors)}]";
        }
        return null;

        string IdOf(SimNode node) => JobWorker.IdOf($"{_storage.Network.IdentityOf(node).PublicKey}");
    }

    async Task AwaitChainAsync(JobWork work)
    {
        _cluster.RecordFault("wait until workers are paid, and the deals of liars have ended");
        var open = work.Workers.Where(static one => one.Mismatch is not null).ToList();
        if (open.Count > 0)
            _cluster.World.Hit(Caught);
        for (; open.Count > 0 || Redeemed == 0; await _cluster.SleepAsync(1))
            open.RemoveAll(one => _market.State.DealOf(_account.PublicKey, one.PublicKey) is not { End: DealEnd.None });
        await _storage.AwaitRepairsAsync();
        _costs += work.Cost;
        _cluster.Check(Holds, "the market", Redeemed > _costs ? $"has paid {Redeemed} for jobs of {_costs}" : null);
    }

    Task<byte[]> ReadAsync(JobRow job, string key) => RepeatAsync(async (_, objects)
        => (await objects.GetAsync(IAppObjects.Root, job.Spec.Id, key, 1_024, default))?.Content.ToArray() ?? []);

    async Task<T> RepeatAsync<T>(Func<SimNode, IAppObjects, Task<T>> work)
    {
        for (; ; await _cluster.SleepAsync(1))
        {
            var node = _cluster.Pick(_random);
            if (await _cluster.RunAsync(node, actors => TryAsync(node, new SimAppObjects(() => actors.Files)))
                is T done)
                return done;
        }

        async Task<object?> TryAsync(SimNode node, IAppObjects objects)
        {
            try
            {
                return await work(node, objects);
            }
            catch (Refusal refusal)
            {
                _cluster.Incident = refusal.Message;
                return null;
            }
        }
    }
}
