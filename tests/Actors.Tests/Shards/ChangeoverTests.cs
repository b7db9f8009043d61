using System.Collections.Immutable;
using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>Splits and merges, with the test in the place of the chain.</summary>
public sealed class ChangeoverTests : IDisposable
{
    const int Said = 600;

    static readonly ShardPlacement First = new(Vocabulary.App, 2);

    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("quil-changeover-");
    readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(3));
    readonly ChainProbe _chain = new();
    readonly Dictionary<Bytes32, ShardCommit> _entries = [];
    TestCluster _cluster = null!;
    ShardPlan? _plan;

    IEnumerable<TestNode> Up => _cluster.Members.Select((_, i) => _cluster[i]).Where(static node => node.IsUp);

    public void Dispose()
    {
        _limit.Dispose();
        _folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(1)]
    public async Task New_shards_have_what_came_before_and_behind_the_last_entries_and_the_old_ones_go(int bits)
    {
        await using var cluster = _cluster = new TestCluster(3, chain: _chain, shelves: _folder.FullName);
        await FillAsync();
        var next = await CloseAsync(First, bits);
        await cluster[1].UploadAsync("docs", "late", [4]);
        await cluster[2].AskAsync<ObjectDeleted>(new DeleteObject("docs", "gone"));
        await SayAsync(Said, Said);

        using var end = new CancellationTokenSource();
        var writing = WriteAsync(end.Token);
        await ChangeOverAsync(next);
        await end.CancelAsync();
        string[] keys = [.. (await writing).Concat(["kept", "late"]).Order(StringComparer.Ordinal)];
        await GoOnAsync(async () => await cluster[2].CountEventsAsync($"{First.App}/3") == 0);
        await GoOnAsync(() => Task.FromResult(!Directory.Exists(Path.Combine(cluster[2].Shelves!, "3"))));

        await cluster[2].StopAsync();
        cluster[2].Start();
        foreach (var node in Up)
            await RequireAsync(node, keys, 2 * Said);
    }

    [Fact]
    public async Task Blocks_striped_before_and_after_the_last_entries_are_released_and_stay_readable()
    {
        await using var cluster = _cluster = new TestCluster(3, chain: _chain, shelves: _folder.FullName);
        var holders = new Stripes.ScriptedHolders();
        var catalogs = Up.Select(holders.Attach).ToList();
        await FillAsync();
        await holders.StripeAsync(cluster[0], catalogs[0]);
        _plan = Plan(First, null, []);
        await GoOnAsync(() => Task.FromResult(Up.All(static node => node.Blobs.Count == 0)));
        await cluster[0].UploadAsync("docs", "late", [4]);
        var next = await CloseAsync(First, 3);
        await holders.StripeAsync(cluster[0], catalogs[0]);
        await ChangeOverAsync(next);
        await GoOnAsync(() => Task.FromResult(Up.All(static node => node.Blobs.Count == 0)));
        foreach (var node in Up)
        {
            Assert.Equal(new byte[2 * FilesLimits.BlockBytes], await node.ReadAsync("docs", "kept"));
            Assert.Equal([4], await node.ReadAsync("docs", "late"));
        }
    }

    /// <summary>Of the two that go on only one has the late object, and the other must get it before it reads.
    /// </summary>
    [Fact]
    public async Task A_write_that_a_bare_majority_had_outlives_one_of_them_who_then_comes_back()
    {
        await using var cluster = _cluster = new TestCluster(3, chain: _chain);
        await FillAsync();
        var next = await CloseAsync(First, 3);
        await cluster[2].StopAsync();
        await cluster[0].UploadAsync("docs", "late", [4]);
        await cluster[0].StopAsync();
        cluster[2].Start();
        await ChangeOverAsync(next);
        await RequireAsync(cluster[2], ["gone", "kept", "late"], Said);

        await cluster[2].AskAsync<ObjectDeleted>(new DeleteObject("docs", "late"));
        await SettleAsync(next);
        cluster[0].Start();
        await ChangeOverAsync(next);
        await RequireAsync(cluster[0], ["gone", "kept"], Said);
    }

    [Fact]
    public async Task Who_has_missed_two_generations_gets_all_from_the_others()
    {
        await using var cluster = _cluster = new TestCluster(3, chain: _chain);
        await FillAsync();
        await cluster[2].StopAsync();
        var placement = First;
        foreach (var bits in (int[])[1, 2])
        {
            await ChangeOverAsync(placement = await CloseAsync(placement, bits));
            await SettleAsync(placement);
        }
        await cluster[0].AskAsync<ObjectDeleted>(new DeleteObject("docs", "gone"));
        cluster[2].Start();
        await ChangeOverAsync(placement);
        var reading = RequireAsync(cluster[2], ["kept"], Said);
        await GoOnAsync(() => Task.FromResult(reading.IsCompleted));
        await reading;
    }

    [Fact]
    public async Task Of_two_members_one_loses_its_disk_before_the_first_entries_which_both_must_sign()
    {
        await using var cluster = _cluster = new TestCluster(2, chain: _chain);
        await FillAsync();
        var next = await CloseAsync(First, 1);
        await cluster[1].StopAsync();
        cluster[1].LoseDisk();
        cluster[1].Start();
        await ChangeOverAsync(next);
        await SettleAsync(next);
        await RequireAsync(cluster[1], ["gone", "kept"], Said);
    }

    [Fact]
    public async Task What_an_evicted_member_carried_and_never_sent_brings_nothing_back()
    {
        await using var cluster = _cluster = new TestCluster(3, chain: _chain);
        await FillAsync();
        var next = await CloseAsync(First, 3);
        await cluster[2].UploadAsync("docs", "late", [4]);
        // It hears how far the others are, who have no new shards yet that would take its batches.
        var first = _plan!;
        await GoOnAsync(async () =>
        {
            cluster[2].Shards.Tell(first with { IsFinal = true }, ActorRefs.NoSender);
            return (await cluster[2].AskShardsAsync<ShardChange>(new GetShardChange())).Step
                == ShardChangeStep.Switching;
        });
        await cluster[2].StopAsync();
        await ChangeOverAsync(next);
        await SettleAsync(next);

        var evicted = new SetMembers([.. cluster.Members.Take(2)], [cluster.Members[2]], []);
        foreach (var node in Up)
            node.Shards.Tell(evicted, ActorRefs.NoSender);
        var name = AtomKey.Vertex(First.App, Vocabulary.ObjectAddress("docs", "late"));
        await cluster[0].AskAsync<ObjectDeleted>(new DeleteObject("docs", "late"));
        var shard = next.ShardOf(name.Id.Data);
        await GoOnAsync(async () =>
        {
            return (await Task.WhenAll(Up.Select(node => node.AskShardsAsync<AtomMap>(new GetAtomMap(shard)))))
                .All(atoms => atoms.Find(name) is null);
        });

        cluster[2].Start();
        cluster[2].Shards.Tell(evicted, ActorRefs.NoSender);
        await ChangeOverAsync(next);
        var reading = RequireAsync(cluster[2], ["gone", "kept"], Said);
        await GoOnAsync(() => Task.FromResult(reading.IsCompleted));
        await reading;
        foreach (var node in Up)
            node.Shards.Tell(new SetMembers(cluster.Members), ActorRefs.NoSender);
        await SayAsync(Said, Said, through: 2);
        await RequireAsync(cluster[0], ["gone", "kept"], 2 * Said);
    }

    [Fact]
    public async Task Shards_that_run_on_other_machines_are_split_too()
    {
        TestMachines? machines = null;
        await using var cluster = _cluster
            = new TestCluster(1, chain: _chain, spread: node => machines ??= new TestMachines(node));
        await using var _ = machines;
        await FillAsync();
        var next = await CloseAsync(First, 3);
        await cluster[0].UploadAsync("docs", "late", [4]);
        await ChangeOverAsync(next);
        Assert.Equal(2 + 4, machines!.Given);
        await machines.KillAsync();
        await RequireAsync(cluster[0], ["gone", "kept", "late"], Said);
    }

    static async Task RequireAsync(TestNode node, string[] keys, int statements)
    {
        var page = await node.AskAsync<ObjectPage>(new ListObjects("docs", "", "", "", 1000));
        Assert.Equal(keys, page.Items.Select(static item => item.Key));
        Assert.Equal(new byte[2 * FilesLimits.BlockBytes], await node.ReadAsync("docs", "kept"));
        // Another member may have answered those reads, while this one caught up.
        var atoms = new RegionAtoms(node.Shards, First);
        await atoms.SyncAsync();
        Assert.Equal(statements, (await atoms.ViewAsync()).CountAbout("urn:a"));
    }

    async Task FillAsync()
    {
        await _cluster[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        await _cluster[0].UploadAsync("docs", "kept", new byte[2 * FilesLimits.BlockBytes]);
        await _cluster[0].UploadAsync("docs", "gone", [1]);
        await SayAsync(0, Said);
    }

    Task SayAsync(int first, int count, int through = 0) => new RegionAtoms(_cluster[through].Shards, First).WriteAsync(
        [.. Enumerable.Range(first, count).SelectMany(static number => Statements.Insert(Statements.ContentOf(
            Vocabulary.App, new Quad(Term.Iri("urn:a"), Term.Iri("urn:p"), Term.Literal($"{number}")))))]);

    /// <summary>Through all nodes, and none may fail.</summary>
    async Task<List<string>> WriteAsync(CancellationToken end)
    {
        var keys = new List<string>();
        using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (!end.IsCancellationRequested && keys.Count < 900 && await tick.WaitForNextTickAsync(_limit.Token))
            keys.Add((await _cluster[keys.Count % 3].UploadAsync("docs", $"{keys.Count}", [2])).Key);
        return keys;
    }

    /// <returns>The next shards, of which no node knows yet.</returns>
    async Task<ShardPlacement> CloseAsync(ShardPlacement now, int bits)
    {
        _plan = Plan(now, bits, []);
        await GoOnAsync(() => Task.FromResult(EntriesOf(now).All(static last => last is { Entry.IsLast: true })));
        var next = new ShardPlacement(now.App, bits, now.Generation + 1);
        _plan = Plan(next, null, EntriesOf(now)) with { IsFinal = false };
        return next;
    }

    Task ChangeOverAsync(ShardPlacement next)
    {
        _plan = _plan! with { IsFinal = true };
        return GoOnAsync(async () => (await Task.WhenAll(Up.Select(
            node => node.AskShardsAsync<ShardChange>(new GetShardChange())))).All(change => change.Now == next));
    }

    async Task SettleAsync(ShardPlacement next)
    {
        await GoOnAsync(() => Task.FromResult(!EntriesOf(next).Contains(null)));
        _plan = Plan(next, null, []);
    }

    IEnumerable<ShardCommit?> EntriesOf(ShardPlacement shards)
        => shards.Numbers.Select(shard => _entries.GetValueOrDefault(shards.ShardAddress(shard)));

    static ShardPlan Plan(ShardPlacement shards, int? wanted, IEnumerable<ShardCommit?> closed) => new(shards,
        new Resharding(shards.Generation, shards.ShardBits, wanted, 0,
            closed.ToImmutableSortedDictionary(static last => last!.Entry.ShardId, static last => last!)), true);

    async Task GoOnAsync(Func<Task<bool>> until)
    {
        using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (!await until() && await tick.WaitForNextTickAsync(_limit.Token))
        {
            var committed = new List<ShardEntryCommitted>();
            while (_chain.TryNext(out var request))
            {
                var (entry, baseFrame, _, _, cut) = request!.BodyAs<ShardUpdate>()!;
                if (_entries.GetValueOrDefault(entry.ShardId) is { Entry.IsLast: true })
                    continue;
                _entries[entry.ShardId] = new ShardCommit(entry, cut, baseFrame, _cluster.Frame + 1);
                committed.Add(new ShardEntryCommitted(entry, cut, baseFrame, _cluster.Frame + 1));
                _chain.Commit(committed[^1]);
            }
            foreach (var node in Up)
                node.Shards.Tell(_plan!, ActorRefs.NoSender);
            _cluster.Publish(ChainProbe.Head(++_cluster.Frame, [.. committed]));
        }
    }
}
