using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Shards;

public sealed class ShardProxyTests
{
    const int Files = 12;

    [Fact]
    public async Task Objects_outlive_the_machine_that_ran_their_shards()
    {
        TestMachines? machines = null;
        await using var cluster = new TestCluster(1, spread: node => machines ??= new TestMachines(node));
        await using var _ = machines;
        var node = cluster[0];
        await WriteAsync(node, "before");
        Assert.Equal(2, machines!.Given);

        var proxies = await Task.WhenAll(((int[])[1, 3]).Select(
            shard => node.System.ActorSelection($"/user/shards/{shard}").ResolveOne(Hang.Limit)));
        await machines.KillAsync();
        // A write that a proxy accepts before it notices is refused as busy.
        await Task.WhenAll(proxies.Select(static proxy => proxy.WatchAsync())).WaitAsync(Hang.Limit);
        await WriteAsync(node, "after");
        await CheckAsync(node, "before", "after");
    }

    [Fact]
    public async Task Another_machine_learns_the_level()
    {
        TestMachines? machines = null;
        await using var cluster = new TestCluster(
            1, spread: node => machines ??= new TestMachines(node), level: ChainLevel.Safety);
        await using var _ = machines;
        LevelStatus.Of(cluster[0].System).Raise(ChainLevel.Resilience);
        await WriteAsync(cluster[0], "after");
        Assert.Equal(ChainLevel.Resilience, machines!.Level);
    }

    [Fact]
    public async Task A_write_expires_on_another_machine_too()
    {
        TestMachines? machines = null;
        await using var cluster = new TestCluster(1, spread: node => machines ??= new TestMachines(node));
        await using var _ = machines;
        var node = cluster[0];
        await WriteAsync(node, "before");
        var atom = (await node.AskShardsAsync<AtomMap>(new GetAtomMap(1))).All().First(static one => one.IsAlive);
        var write = new WriteOps(1, [new RemoveAtom(atom.Key, 0)], []);
        var now = node.System.Scheduler.HighResMonotonicClock;
        await node.AskShardsAsync<WriteExpired>(write with { Expires = now });
        await node.AskShardsAsync<Written>(write with { Expires = now + TimeSpan.FromHours(1) });
    }

    [Fact]
    public async Task Shards_move_between_machines_while_clients_write_and_read()
    {
        TestMachines? machines = null;
        await using var cluster = new TestCluster(1, spread: node => machines ??= new TestMachines(node));
        await using var _ = machines;
        var node = cluster[0];
        await WriteAsync(node, "first");
        foreach (var (turn, isSpread) in new[] { false, true, false }.Index())
        {
            machines!.IsSpread = isSpread;
            var writing = WriteAsync(node, $"turn{turn}");
            machines.Move();
            await writing;
        }
        await CheckAsync(node, "first", "turn0", "turn1", "turn2");
    }

    [Fact]
    public async Task What_is_deleted_is_gone_at_the_node_too()
    {
        TestMachines? machines = null;
        await using var cluster = new TestCluster(1, spread: node => machines ??= new TestMachines(node));
        await using var _ = machines;
        var node = cluster[0];
        await WriteAsync(node, "some");
        for (var i = 0; i < Files; i++)
            await node.AskAsync<ObjectDeleted>(new DeleteObject("some", $"{i}"));
        await node.AskAsync<BucketDeleted>(new DeleteBucket("some"));
        Assert.Empty((await node.AskAsync<BucketList>(new ListBuckets())).Items);
    }

    [Fact]
    public async Task A_machine_keeps_no_shard_for_a_line_that_ended_before_it_was_ready()
    {
        TestMachines? machines = null;
        await using var cluster = new TestCluster(
            1, spread: node => machines ??= new TestMachines(node) { IsSpread = false });
        await using var _ = machines;
        await WriteAsync(cluster[0], "some");
        Assert.Null(await Record.ExceptionAsync(() => machines!.SeatLateAndLeaveAsync(1)));
    }

    /// <summary>More pages than are sent at once, and both machines come back to shelves of earlier times.</summary>
    [Fact]
    public async Task Large_shards_are_on_the_shelves_of_both_machines_wherever_they_run()
    {
        const int Round = 4_000;
        var folder = Directory.CreateTempSubdirectory("quil-shelves-");
        TestMachines? machines = null;
        await using (var cluster = new TestCluster(
            1, spread: node => machines ??= new TestMachines(node), shelves: folder.FullName))
        {
            await using var _ = machines;
            var node = cluster[0];
            var shards = new RegionAtoms(node.Shards, new ShardPlacement(Vocabulary.App, 2));
            await WriteAsync(node, "some");
            foreach (var (turn, isSpread) in new[] { true, false, true, false, true }.Index())
            {
                machines!.IsSpread = isSpread;
                machines.Move();
                foreach (var some in Enumerable.Range(turn * Round, Round).Chunk(1_000))
                    await shards.WriteAsync([.. some.SelectMany(Say)]);
                await shards.SyncAsync();
                Assert.Equal((turn + 1) * Round, (await shards.ViewAsync()).CountAbout("urn:a"));
            }
            await CheckAsync(node, "some");
            Assert.InRange(machines!.Given, 6, 8);
            Assert.All((string[])[node.Shelves!, node.Shelves + "-second"], static root
                => Assert.NotEmpty(Directory.GetFiles(Path.Combine(root, "1"), "*.atoms")));
        }
        folder.Delete(recursive: true);

        static OpBody[] Say(int number) => Statements.Insert(Statements.ContentOf(
            Vocabulary.App, new Quad(Term.Iri("urn:a"), Term.Iri("urn:p"), Term.Literal($"{number}"))));
    }

    static async Task WriteAsync(TestNode node, string bucket)
    {
        await node.AskAsync<BucketCreated>(new CreateBucket(bucket));
        await Task.WhenAll(Enumerable.Range(0, Files).Select(i => node.UploadAsync(bucket, $"{i}", [1, 2, (byte)i])));
    }

    static async Task CheckAsync(TestNode node, params string[] buckets)
    {
        foreach (var bucket in buckets)
        {
            for (var i = 0; i < Files; i++)
                Assert.Equal([1, 2, (byte)i], await node.ReadAsync(bucket, $"{i}"));
        }
        var atoms = await node.AskShardsAsync<AtomList>(new ListAtoms(null, Vocabulary.File, 1_000));
        Assert.Equal(Files * buckets.Length, atoms.Items.Count);
        foreach (var address in atoms.Items.DistinctBy(static atom => atom.ShardId).Select(static atom => atom.Address))
        {
            var found = await node.AskShardsAsync<AtomList>(
                new ListAtoms(null, Vocabulary.File, 10) { AddressPrefix = address.ToString()[..63] });
            Assert.Equal(address, Assert.Single(found.Items).Address);
        }
    }
}
