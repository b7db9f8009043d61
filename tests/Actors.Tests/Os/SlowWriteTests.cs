using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Files.Objects;

namespace QuilActors.Actors.Tests.Os;

/// <summary>Plain writes of node 1 that stall between their quorum read and their shard.</summary>
public sealed class SlowWriteTests
{
    const int StallMs = 5000;

    readonly VirtualFiles _net = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_slow_put_keeps_a_version_that_was_locked_meanwhile(bool existsBefore) => _net.Run(async () =>
    {
        await _net[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        if (existsBefore)
            await _net[0].PutAsync("docs", "k", "old");
        var put = await StallAsync(() => _net[1].PutAsync("docs", "k", "new"));
        if (!existsBefore)
            await _net[0].PutAsync("docs", "k", "old");
        await EnableVersioningAsync();
        await HoldAsync(VersionIds.Null);
        Assert.False(put.IsCompleted);

        Assert.IsType<ObjectStored>(await put);
        Assert.Equal("old", await _net[2].GetAsync("docs", "k", VersionIds.Null));
        Assert.Equal("new", await _net[2].GetAsync("docs", "k"));
    });

    [Fact]
    public void A_slow_delete_adds_a_marker_if_versioning_was_enabled_meanwhile() => _net.Run(async () =>
    {
        await _net[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        await _net[0].PutAsync("docs", "k", "old");
        var delete = await StallAsync(() => _net[1].AskAsync(new DeleteObject("docs", "k")));
        await EnableVersioningAsync();

        Assert.NotNull(Assert.IsType<ObjectDeleted>(await delete).Marker);
        Assert.Equal("old", await _net[2].GetAsync("docs", "k", VersionIds.Null));
    });

    [Fact]
    public void A_slow_delete_of_a_version_that_was_locked_meanwhile_is_refused() => _net.Run(async () =>
    {
        await _net[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        await EnableVersioningAsync();
        var version = Assert.IsType<ObjectStored>(await _net[0].PutAsync("docs", "k", "old")).Info.Version;
        var delete = await StallAsync(() => _net[1].AskAsync(new DeleteObject("docs", "k") { Version = version }));
        await HoldAsync(version);

        Assert.Equal(FilesError.Locked, Assert.IsType<FilesFailed>(await delete).Error);
        Assert.Equal("old", await _net[2].GetAsync("docs", "k", version));
    });

    [Fact]
    public void A_slow_put_that_replaces_nothing_is_not_fenced() => _net.Run(async () =>
    {
        await _net[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        Assert.Equal(1, await CountWritesOfPutAsync(StallMs));
    });

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 3)]
    public void Plain_puts_stay_fenced_only_after_a_conditional_write(bool isConditional, int writes)
        => _net.Run(async () =>
        {
            await _net[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
            await _net[0].PutAsync("docs", "k", "old",
                isConditional ? new() { NoneMatch = [ObjectCondition.Any] } : null);
            Assert.InRange(await CountWritesOfPutAsync(StallMs), 3, 4);
            Assert.Equal(writes, await CountWritesOfPutAsync(0));
            Assert.Equal(writes, await CountWritesOfPutAsync(0));
        });

    async Task<int> CountWritesOfPutAsync(int firstStallMs)
    {
        var writes = 0;
        _net[1].StallMs = _ => ++writes == 1 ? firstStallMs : 0;
        Assert.IsType<ObjectStored>(await _net[1].PutAsync("docs", "k", "text"));
        return writes;
    }

    /// <returns>The request, once its first write is stalled.</returns>
    async Task<Task<object>> StallAsync(Func<Task<object>> request)
    {
        var writes = 0;
        _net[1].StallMs = _ => ++writes == 1 ? StallMs : 0;
        var answer = request();
        await _net.PassAsync(100);
        Assert.Equal(1, writes);
        return answer;
    }

    Task<BucketSet> EnableVersioningAsync()
        => _net[0].AskAsync<BucketSet>(new SetBucket("docs", BucketSetting.Versioning, "Enabled"));

    async Task HoldAsync(string? version)
    {
        await _net[0].AskAsync<BucketSet>(new SetBucket("docs", BucketSetting.Lock, ObjectLock.Enabled));
        await _net[0].AskAsync<ObjectInfo>(new SetLegalHold("docs", "k", version, true));
    }
}
