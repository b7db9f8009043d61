using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Os;

/// <summary>The bucket docs and the user ANN may each store 100 bytes.</summary>
public sealed class StorageQuotaTests
{
    static readonly byte[] Md5 = new byte[16];

    readonly VirtualFiles _net = new();

    [Fact]
    public void A_full_bucket_allows_overwrites_and_a_deletion_through_any_node_makes_room() => Run(async () =>
    {
        Assert.True(await PutAsync(0, "a", 60));
        Assert.False(await PutAsync(1, "b", 41));
        Assert.True(await PutAsync(2, "b", 40));
        Assert.True(await PutAsync(1, "a", 60));
        Assert.False(await PutAsync(1, "a", 61));
        _net[0].Restart();
        Assert.False(await PutAsync(0, "c", 1));
        await _net[2].AskAsync<ObjectDeleted>(new DeleteObject("docs", "a"));
        Assert.True(await PutAsync(0, "c", 60));
        await _net[0].AskAsync<QuotaSet>(new SetQuota("docs", null));
        Assert.True(await PutAsync(0, "d", 500));
    });

    [Fact]
    public void A_user_pays_in_all_buckets_and_gains_nothing_by_replacing_anothers_object() => Run(async () =>
    {
        await _net[0].AskAsync<BucketCreated>(new CreateBucket("free"));
        Assert.True(await PutAsync(0, "a", 70, "ANN"));
        Assert.True(await PutAsync(0, "b", 500, "BOB", "free"));
        Assert.False(await PutAsync(1, "b", 31, "ANN", "free"));
        Assert.True(await PutAsync(1, "b", 30, "ANN", "free"));
        Assert.Equal((100, 70), (await UsedAsync("ANN"), await UsedAsync("docs")));
    });

    [Fact]
    public void A_version_counts_until_it_is_deleted_itself() => Run(async () =>
    {
        await _net[0].AskAsync<BucketSet>(new SetBucket("docs", BucketSetting.Versioning, "Enabled"));
        Assert.True(await PutAsync(0, "a", 60));
        Assert.False(await PutAsync(0, "a", 60));
        var version = (await _net[0].AskAsync<ObjectInfo>(new HeadObject("docs", "a"))).Version;
        await _net[0].AskAsync<ObjectDeleted>(new DeleteObject("docs", "a"));
        Assert.Equal(60, await UsedAsync("docs"));
        await _net[0].AskAsync<ObjectDeleted>(new DeleteObject("docs", "a") { Version = version });
        Assert.Equal(0, await UsedAsync("docs"));
    });

    [Theory]
    [InlineData(true, 60)]
    [InlineData(false, 0)]
    public void Parts_count_until_their_upload_ends(bool completes, long used) => Run(async () =>
    {
        var begin = new BeginUpload("docs", "a", "", FilesLimits.NoNotes, true) { Owner = "ANN" };
        var id = (await _net[0].AskAsync<UploadBegun>(begin)).UploadId;
        Assert.True(await PartAsync(1, id, 1, 60));
        Assert.True(await PartAsync(2, id, 2, 30));
        Assert.False(await PartAsync(0, id, 3, 11));
        Assert.Equal(90, await UsedAsync("ANN"));
        await _net[1].AskAsync(completes ? new CompleteMultipart(id, [new(1, Md5)]) : new AbortUpload(id));
        Assert.Equal((used, used), (await UsedAsync("ANN"), await UsedAsync("docs")));
    });

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Concurrent_uploads_fill_the_free_space_at_most_once_for_each_node(int nodes) => Run(async () =>
    {
        Assert.True(await PutAsync(0, "old", 70));
        var stored = await Task.WhenAll(Enumerable.Range(0, 20).Select(i => PutAsync(i % nodes, $"k{i}", 10)));
        Assert.InRange(stored.Count(isStored => isStored), 3, 3 * nodes);
        Assert.False(await PutAsync(2, "late", 1));
    });

    [Fact]
    public void A_reservation_outlasts_other_uploads_and_ends_with_its_own() => Run(async () =>
    {
        var id = (await _net[0].AskAsync<UploadBegun>(new BeginUpload("docs", "a", "", FilesLimits.NoNotes))).UploadId;
        await _net[0].AskAsync<BlockStored>(new StoreBlock(id, 0, new byte[60]));
        Assert.True(await PutAsync(0, "b", 10));
        await _net.PassAsync(100);
        Assert.False(await PutAsync(0, "c", 31));
        await _net[0].AskAsync<UploadAborted>(new AbortUpload(id));
        Assert.True(await PutAsync(0, "c", 90));
    });

    [Fact]
    public void A_slow_upload_is_refused_if_another_node_has_taken_the_space() => Run(async () =>
    {
        var id = (await _net[0].AskAsync<UploadBegun>(new BeginUpload("docs", "a", "", FilesLimits.NoNotes))).UploadId;
        await _net[0].AskAsync<BlockStored>(new StoreBlock(id, 0, new byte[60]));
        Assert.True(await PutAsync(1, "b", 60));
        var refused = await _net[0].AskAsync<FilesFailed>(new CompleteUpload(id, Md5, 60));
        Assert.Equal(FilesError.OverQuota, refused.Error);
    });

    [Fact]
    public void An_overwrite_needs_its_whole_size_if_versioning_was_enabled_meanwhile() => Run(async () =>
    {
        Assert.True(await PutAsync(0, "a", 60));
        var id = (await _net[0].AskAsync<UploadBegun>(new BeginUpload("docs", "a", "", FilesLimits.NoNotes))).UploadId;
        await _net[1].AskAsync<BucketSet>(new SetBucket("docs", BucketSetting.Versioning, "Enabled"));

        Assert.False(await FitsAsync(0, id, 60, new CompleteUpload(id, Md5, 60)));
    });

    [Fact]
    public void An_overwrite_fits_although_another_has_finished_first() => Run(async () =>
    {
        Assert.True(await PutAsync(0, "a", 60));
        var id = (await _net[0].AskAsync<UploadBegun>(new BeginUpload("docs", "a", "", FilesLimits.NoNotes))).UploadId;
        Assert.True(await PutAsync(1, "a", 60));

        Assert.True(await FitsAsync(0, id, 60, new CompleteUpload(id, Md5, 60)));
    });

    void Run(Func<Task> test) => _net.Run(async () =>
    {
        await _net[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        await _net[0].AskAsync<QuotaSet>(new SetQuota("docs", new("docs", "bucket", "docs", 100)));
        await _net[0].AskAsync<QuotaSet>(new SetQuota("ANN", new("ANN", "user", "ann", 100)));
        await test();
    });

    async Task<long> UsedAsync(string subject) => (await _net[2].AskAsync<QuotaList>(new ListQuotas())).Items
        .Single(one => one.Quota.Subject == subject).UsedBytes;

    async Task<bool> PutAsync(int node, string key, uint size, string? owner = null, string bucket = "docs")
    {
        var begin = new BeginUpload(bucket, key, "", FilesLimits.NoNotes) { Owner = owner };
        var id = (await _net[node].AskAsync<UploadBegun>(begin)).UploadId;
        return await FitsAsync(node, id, size, new CompleteUpload(id, Md5, size));
    }

    async Task<bool> PartAsync(int node, Bytes32 upload, uint number, uint size)
    {
        var id = (await _net[node].AskAsync<PartBegun>(new BeginPart(upload, number))).PartUploadId;
        return await FitsAsync(node, id, size, new CompletePart(id, Md5, size));
    }

    async Task<bool> FitsAsync(int node, Bytes32 id, uint size, object complete)
    {
        var answer = await _net[node].AskAsync(new StoreBlock(id, 0, new byte[size]));
        if ((answer is BlockStored ? await _net[node].AskAsync(complete) : answer) is not FilesFailed failed)
            return true;
        Assert.Equal(FilesError.OverQuota, failed.Error);
        await _net[node].AskAsync(new AbortUpload(id));
        return false;
    }
}
