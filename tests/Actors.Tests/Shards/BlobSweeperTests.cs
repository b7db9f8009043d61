using System.Security.Cryptography;
using Akka.Actor;
using Akka.TestKit;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>The region of shards is played by the test.</summary>
public sealed class BlobSweeperTests : VirtualTest
{
    static readonly byte[] Data = [1, 2, 3];
    static readonly Bytes32 Hash = new(SHA256.HashData(Data));

    readonly MemoryBlobs _blobs = new();
    readonly SweeperBacklog _backlog = new();
    readonly TestProbe _region;
    readonly IActorRef _sweeper;

    public BlobSweeperTests()
    {
        _region = CreateTestProbe();
        _sweeper = _region.ChildActorOf(BlobSweeper.Props(_blobs, backlog: _backlog));
        Await(() => _blobs.PutAsync(Hash, Data).AsTask());
    }

    [Theory]
    [InlineData(BlobStanding.Gone, 0)]
    [InlineData(BlobStanding.Held, 1)]
    void What_a_shard_released_goes_unless_another_one_needs_it(BlobStanding standing, int left)
    {
        _sweeper.Tell(new BlobsReleased([Hash]));
        Answer(standing);
        Assert.Equal(left, _blobs.Count);
    }

    [Fact]
    public void A_mass_deletion_puts_one_short_question_to_the_shards_at_a_time()
    {
        _sweeper.Tell(new BlobsReleased([.. Enumerable.Repeat(default(Bytes32), BlobSweeper.PageMax), Hash]));
        var first = Awaiting(_region, TimeSpan.FromSeconds(10)).ExpectMsg<FindStandings>(TimeSpan.Zero);
        Assert.Equal(BlobSweeper.PageMax, first.Hashes.Count);
        Run(TimeSpan.FromSeconds(1));
        Assert.False(_region.HasMessages);
        _region.Reply(new BlobStandings([.. first.Hashes.Select(static _ => BlobStanding.Held)], null));
        Answer(BlobStanding.Gone);
        Assert.Equal(0, _blobs.Count);
    }

    [Theory]
    [InlineData(SweeperBacklog.BlobsMin - 1, false)]
    [InlineData(SweeperBacklog.BlobsMin, true)]
    public void Purges_wait_until_the_last_of_many_released_blobs_is_deleted(int count, bool isLarge)
    {
        _sweeper.Tell(new BlobsReleased([.. Enumerable.Repeat(Hash, count)]));
        for (var left = count; left > 0; left -= BlobSweeper.PageMax)
        {
            var question = Awaiting(_region, TimeSpan.FromSeconds(10)).ExpectMsg<FindStandings>(TimeSpan.Zero);
            Assert.Equal(isLarge, _backlog.IsLarge);
            _region.Reply(new BlobStandings([.. question.Hashes.Select(static _ => BlobStanding.Gone)], null));
        }
        Run(TimeSpan.FromSeconds(1));
        Assert.False(_backlog.IsLarge);
    }

    [Fact]
    public async Task Many_orphans_are_found_in_one_step_and_deleted_in_the_next()
    {
        foreach (var data in Enumerable.Range(0, BlobSweeper.StepBlobs + 2000).Select(BitConverter.GetBytes))
            await _blobs.PutAsync(new Bytes32(SHA256.HashData(data)), data);
        StartWithShards(BlobStanding.Unknown, AtomMap.Empty());
        foreach (var minutes in (int[])[100, 110])
        {
            Assert.InRange(_blobs.Count, BlobSweeper.StepBlobs + 2000, int.MaxValue);
            _blobs.Age = TimeSpan.FromMinutes(minutes);
            Run(TimeSpan.FromMinutes(10.1));
        }
        Assert.Equal(0, _blobs.Count);
    }

    /// <summary>A node that catches up after a start may have one shard ready long before another.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void What_was_released_while_a_shard_was_starting_goes_soon_after(bool isRefused)
    {
        _sweeper.Tell(new BlobsReleased([Hash]));
        for (var i = 0; i < 3; i++)
        {
            Awaiting(_region, TimeSpan.FromSeconds(10)).ExpectMsg<FindStandings>(TimeSpan.Zero);
            if (isRefused)
                _region.Reply(new ShardFailed(ShardFault.Busy, "some shards are not running"));
            else
                Run(TimeSpan.FromSeconds(15));
        }
        Assert.Equal(1, _blobs.Count);
        Answer(BlobStanding.Gone);
        Assert.Equal(0, _blobs.Count);
    }

    [Fact]
    public void An_unnamed_blob_goes_only_after_it_has_aged_on_the_monotonic_clock()
    {
        // It looks old at first sight, then the wall clock jumps again, and only then does it age normally.
        foreach (var minutes in (int[])[50_000, 90_000, 90_010])
        {
            Assert.Equal(1, _blobs.Count);
            Sweep(minutes);
        }
        Assert.Equal(0, _blobs.Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_unnamed_blob_outlives_a_lost_journal_until_an_operator_and_a_quorum_agree(bool isReleased)
    {
        RollbackStatus.Of(Sys).Publish(StateVerdict.Intact with { Episode = 7 });
        if (isReleased)
            _sweeper.Tell(new ReleaseOrphans());
        Sweep(100);
        Sweep(110, hasQuorum: !isReleased);
        Assert.Equal(1, _blobs.Count);
        if (!isReleased)
            _sweeper.Tell(new ReleaseOrphans());
        Sweep(120);
        Assert.Equal(0, _blobs.Count);
    }

    [Fact]
    public async Task A_step_of_the_sweep_visits_a_limited_number_of_blobs_and_the_next_one_continues()
    {
        foreach (var data in Enumerable.Range(0, BlobSweeper.StepBlobs + 2000).Select(BitConverter.GetBytes))
            await _blobs.PutAsync(new Bytes32(SHA256.HashData(data)), data);
        StartWithShards(BlobStanding.Gone, AtomMap.Empty());
        Run(TimeSpan.FromMinutes(11));
        Assert.InRange(_blobs.Count, 1500, 2001);
        Run(TimeSpan.FromMinutes(10));
        Assert.Equal(0, _blobs.Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_blob_that_a_stored_index_lacks_stays_if_an_atom_names_it(bool isNamed)
    {
        var block = FileAtoms.Block(Hash, 0, 1, new SealedBlock(Hash, default, 0));
        StartWithShards(
            BlobStanding.Unknown, AtomMap.Empty().With(isNamed ? [Op.Cover(new AddAtom(block), 1, Hash)] : (Op[])[]));
        foreach (var minutes in (int[])[100, 110, 120])
        {
            _blobs.Age = TimeSpan.FromMinutes(minutes);
            Run(TimeSpan.FromMinutes(10.1));
        }
        Assert.Equal(isNamed ? 1 : 0, _blobs.Count);
    }

    void StartWithShards(BlobStanding standing, AtomMap atoms)
    {
        Sys.Stop(_sweeper);
        Sys.ActorOf(NodeProps.Of(() => new Region(_blobs, standing, atoms)));
    }

    void Sweep(int ageMinutes, bool hasQuorum = true)
    {
        _blobs.Age = TimeSpan.FromMinutes(ageMinutes);
        while (Awaiting(_region, TimeSpan.FromMinutes(11)).ExpectMsg<object>(TimeSpan.Zero) is SyncShards)
            _region.Reply(hasQuorum ? new ShardsSynced() : new ShardFailed(ShardFault.NoQuorum, ""));
        _region.Reply(new BlobStandings([BlobStanding.Unknown], Instant.FromUnixMilliseconds(0)));
        Run(TimeSpan.FromSeconds(1));
    }

    void Answer(BlobStanding standing)
    {
        var question = Awaiting(_region, TimeSpan.FromSeconds(10)).ExpectMsg<FindStandings>(TimeSpan.Zero);
        Assert.Equal([Hash], question.Hashes);
        _region.Reply(new BlobStandings([standing], null));
        Run(TimeSpan.FromSeconds(1));
    }

    sealed class Region : ReceiveActor
    {
        public Region(MemoryBlobs blobs, BlobStanding standing, AtomMap atoms)
        {
            var (self, settings) = (Self, new ShardSettings
            {
                Signer = new OpSigner(new byte[32]),
                Blobs = blobs,
                Leases = new MemoryPlacement((_, _) => { }),
                Net = ActorRefs.Nobody,
                Members = [],
            });
            Context.ActorOf(BlobSweeper.Props(blobs, () => new BlobWalk(settings, self)));
            Receive<SyncShards>(_ => Sender.Tell(new ShardsSynced()));
            Receive<GetAtomMap>(_ => Sender.Tell(atoms));
            Receive<FindStandings>(find => Sender.Tell(
                new BlobStandings([.. find.Hashes.Select(_ => standing)], Instant.FromUnixMilliseconds(0))));
        }
    }
}
