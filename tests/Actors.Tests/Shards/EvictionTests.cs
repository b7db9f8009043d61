using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Tests.Os;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>Nodes 2, 3 and 4 of five acknowledge a write; then 3 and 4 are evicted.</summary>
public sealed class EvictionTests
{
    readonly VirtualFiles _net = new(count: 5);

    SetMembers Evicted => new([_net[0].Key, _net[1].Key, _net[2].Key], [_net[3].Key, _net[4].Key], []);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Replicas_that_missed_two_evictions_are_no_quorum_after_a_restart(bool hasReadBefore)
        => _net.Run(async () =>
        {
            await WriteAndEvictAsync(hasReadBefore);
            await RestartWithoutNode2Async();
            Assert.Equal(nameof(FilesError.NoQuorum), await _net[0].GetAsync("docs", "k"));
            await ReconnectNode2Async();
            Assert.Equal("text", await _net[0].GetAsync("docs", "k"));
        });

    [Fact]
    public void Replicas_that_caught_up_after_the_evictions_are_a_quorum_after_a_restart() => _net.Run(async () =>
    {
        await WriteAndEvictAsync(hasReadBefore: true);
        await RestartWithoutNode2Async();
        await ReconnectNode2Async();
        await RestartWithoutNode2Async();
        Assert.Equal("text", await _net[0].GetAsync("docs", "k"));
    });

    async Task WriteAndEvictAsync(bool hasReadBefore)
    {
        await _net[2].AskAsync<BucketCreated>(new CreateBucket("docs"));
        await _net.PassAsync(1000);
        for (var node = 0; node < 2; node++)
        {
            if (hasReadBefore)
                await _net[node].AskAsync<BucketInfo>(new HeadBucket("docs"));
            _net[node].IsCut = true;
        }
        Assert.IsType<ObjectStored>(await _net[2].PutAsync("docs", "k", "text"));
        _net[3].IsCut = _net[4].IsCut = true;
        _net[2].Shards.Tell(Evicted, ActorRefs.NoSender);
    }

    async Task RestartWithoutNode2Async()
    {
        _net[2].IsCut = true;
        await _net[0].RestartAsync(Evicted);
        await _net[1].RestartAsync(Evicted);
        _net[0].IsCut = _net[1].IsCut = false;
    }

    Task ReconnectNode2Async()
    {
        _net[2].IsCut = false;
        return _net.PassAsync(20_000);
    }
}
