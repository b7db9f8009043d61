using System.Security.Cryptography;
using Akka.Actor;
using Akka.TestKit;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>The region of shards is played by the test.</summary>
public sealed class BlobSweeperTests : VirtualTest
{
    static readonly byte[] Data = [1, 2, 3];
    static readonly Bytes32 Hash = new(SHA256.HashData(Data));

    readonly MemoryBlobs _blobs = new();
    readonly TestProbe _region;
    readonly IActorRef _sweeper;

    public BlobSweeperTests()
    {
        _region = CreateTestProbe();
        _sweeper = _region.ChildActorOf(BlobSweeper.Props(_blobs));
        Await(() => _blobs.PutAsync(Hash, Data).AsTask());
    }

    [Theory]
    [InlineData(BlobStanding.Gone, 0)]
    [InlineData(BlobStanding.Held, 1)]
    public void What_a_shard_released_goes_unless_another_one_needs_it(BlobStanding standing, int left)
    {
        _sweeper.Tell(new BlobsReleased([Hash]));
        Answer(standing);
        Assert.Equal(left, _blobs.Count);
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
}
