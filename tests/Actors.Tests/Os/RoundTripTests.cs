using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Files.Intents;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Actors.Tests.Os;

/// <summary>Counts the round trips of requests between distant members, and checks the lease that they agree on.
/// </summary>
public sealed class RoundTripTests
{
    static readonly ObjectCondition Absent = new() { NoneMatch = [ObjectCondition.Any] };
    static readonly TimeSpan LongLease = TimeSpan.FromMilliseconds(3200);

    readonly VirtualFiles _net = new();

    [Theory]
    [InlineData(50, 0)]
    [InlineData(300, 1)]
    [InlineData(450, 2)]
    [InlineData(900, 2)]
    public void Requests_take_the_same_round_trips_at_any_distance(int ms, int through) => _net.Run(async () =>
    {
        var node = await SpreadAsync(ms, through);

        Assert.Equal(2, await CountAsync<SmallObjectPut>(() => node.AskAsync(Small("new"))));
        Assert.Equal(2, await CountAsync<SmallObjectPut>(() => node.AskAsync(Small("k"))));
        Assert.Equal(2, await CountAsync<ObjectStored>(() => node.PutAsync("docs", "k", new string('x', 1_000_000))));
        Assert.Equal(1, await CountAsync<string>(async () => await node.GetAsync("docs", "k")));
        Assert.Equal(1, await CountAsync<ObjectPage>(() => node.AskAsync(new ListObjects("docs", "", "", "", 9))));
        Assert.Equal(2, await CountAsync<ObjectDeleted>(() => node.AskAsync(new DeleteObject("docs", "k"))));
        Assert.Equal(6, await CountAsync<SmallObjectPut>(() => node.AskAsync(Small("k", Absent))));
        Assert.Equal(1, await CountAsync<FilesFailed>(() => node.AskAsync(Small("k", Absent))));

        var id = (await node.AskAsync<UploadBegun>(Small("large").Begin)).UploadId;
        var block = new StoreBlock(id, 0, new byte[FilesLimits.BlockBytes]) { MayDeferVertex = true };
        Assert.Equal(4, await CountAsync<ObjectStored>(async () =>
        {
            await node.AskAsync<BlockStored>(block);
            return await node.AskAsync(new CompleteUpload(id, new byte[16], FilesLimits.BlockBytes));
        }));

        async Task<double> CountAsync<T>(Func<Task<object>> request)
        {
            await _net.PassAsync(4 * ms);
            var start = _net.Now;
            Assert.IsType<T>(await request());
            return Math.Round((_net.Now - start).TotalMilliseconds / ms, 1);
        }
    });

    [Fact]
    public void A_put_spares_the_next_request_the_read_of_its_bucket() => _net.Run(async () =>
    {
        var node = await SpreadAsync(300, 0);
        await node.AskAsync<SmallObjectPut>(Small("k"));
        var start = _net.Now;
        await node.AskAsync<BucketInfo>(new HeadBucket("docs") { MayLag = true });
        Assert.Equal(start, _net.Now);
    });

    [Theory]
    [InlineData(450, "3200")]
    [InlineData(50, null)]
    public void The_lease_is_stored_only_if_needed(int ms, string? stored)
    {
        _net.Run(async () =>
        {
            await SpreadAsync(ms, 0);
            await _net[1].AskAsync<BucketSet>(new RaiseWriteLease("docs", TimeSpan.FromMilliseconds(400)));
            var bucket = await _net[1].AskAsync<BucketInfo>(new HeadBucket("docs"));
            Assert.Equal(stored, bucket.Rules.TextOf(Names.PropertyId(Vocabulary.OsxPrefix + "writeLease")));
        });
    }

    [Theory]
    [InlineData(3000, FilesError.BucketNotEmpty)]
    [InlineData(5000, FilesError.NoSuchBucket)]
    void A_nearby_member_waits_for_the_lease_that_another_has_raised(int stallMs, FilesError refusal)
        => _net.Run(async () =>
        {
            await _net[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
            await _net[1].AskAsync<BucketSet>(new RaiseWriteLease("docs", LongLease));
            _net[1].StallMs = _ => stallMs;
            var answers = await Task.WhenAll(_net[1].AskAsync(Small("k")), _net[0].AskAsync(new DeleteBucket("docs")));
            Assert.Equal(refusal, Assert.Single(answers.OfType<FilesFailed>()).Error);
        });

    [Theory]
    [InlineData(10, 1, 3200)]
    [InlineData(10, 11, 400)]
    [InlineData(150, 11, 1600)]
    public void A_lease_that_no_member_needs_falls_after_a_while(int ms, int minutes, int lease) => _net.Run(async () =>
    {
        var node = await SpreadAsync(ms, 0);
        await _net[1].AskAsync<BucketSet>(new RaiseWriteLease("docs", LongLease));
        await _net.PassAsync(minutes * 60_000);
        await node.AskAsync<SmallObjectPut>(Small("k"));
        await _net.PassAsync(10_000);
        Assert.Equal(TimeSpan.FromMilliseconds(lease), await _net[2].AskAsync(new GetWriteLease("docs")));
    });

    [Fact]
    public void A_lease_falls_only_after_the_writes_that_rely_on_it() => _net.Run(async () =>
    {
        await _net[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        await _net[1].AskAsync<BucketSet>(new RaiseWriteLease("docs", LongLease));
        await _net.PassAsync(100);
        _net[1].StallMs = _ => 3000;
        var put = _net[1].AskAsync<SmallObjectPut>(Small("k"));
        await _net.PassAsync(100);
        await _net[0].AskAsync<BucketSet>(new LowerWriteLease("docs", LongLease, WriteLease.Default));
        Assert.Equal(FilesError.BucketNotEmpty, (await _net[0].AskAsync<FilesFailed>(new DeleteBucket("docs"))).Error);
        await put;
    });

    [Fact]
    public void A_raised_lease_does_not_extend_an_earlier_read() => _net.Run(async () =>
    {
        var node = await SpreadAsync(10, 0);
        var id = (await node.AskAsync<UploadBegun>(Small("k").Begin)).UploadId;
        await node.AskAsync<BlockStored>(new StoreBlock(id, 0, new byte[1]));
        await _net[1].AskAsync<BucketSet>(new RaiseWriteLease("docs", LongLease));
        await _net.PassAsync(1000);
        var isFenced = false;
        node.StallMs = write =>
        {
            isFenced |= write.Ops is [AddAtom { Content.TypeIri: WriteIntent.Type }];
            return 0;
        };
        await node.AskAsync<ObjectStored>(new CompleteUpload(id, new byte[16], 1));
        Assert.True(isFenced);
    });

    [Fact]
    public void A_conditional_write_stays_if_its_node_dies_before_the_cleanup() => _net.Run(async () =>
    {
        var node = await SpreadAsync(50, 0);
        Assert.IsType<ObjectStored>(await node.PutAsync("docs", "lock", "first", Absent));
        node.IsCut = true;
        node.Restart();
        Assert.Equal(FilesError.ConditionFailed, (await _net[1].AskAsync<FilesFailed>(Small("lock", Absent))).Error);
        Assert.Equal("first", await _net[2].GetAsync("docs", "lock"));
    });

    static PutSmallObject Small(string key, ObjectCondition? condition = null) => new(
        new BeginUpload("docs", key, "", FilesLimits.NoNotes) { Condition = condition ?? ObjectCondition.None },
        new byte[1000], new byte[16], FilesLimits.NoNotes);

    /// <returns>A node that has measured the distance, and has written to the bucket.</returns>
    async Task<VirtualFiles.Node> SpreadAsync(int roundTripMs, int node)
    {
        await _net[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        _net[node].Blobs.Stages = true;
        _net.LatencyMs = () => roundTripMs / 2;
        for (var i = 0; i < RoundTrips.Samples; i++)
            await _net[node].AskAsync<BucketList>(new ListBuckets());
        await _net[node].AskAsync<SmallObjectPut>(Small("k"));
        await _net.PassAsync(12 * roundTripMs);
        return _net[node];
    }
}
