using System.Security.Cryptography;
using System.Text;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Uploads;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Os;

public sealed class SharedUploadTests
{
    const int MinuteMs = 60_000;

    readonly VirtualFiles _net = new();

    [Fact]
    public void The_other_nodes_finish_an_upload_whose_first_node_is_gone() => Run(async () =>
    {
        var id = await UploadAsync("k");
        _net[0].IsCut = true;
        Assert.Equal(id, Assert.Single(await ListAsync(1)).UploadId);
        Assert.IsType<PartStored>(await PartAsync(1, id, "second"));
        var parts = await _net[2].AskAsync<PartList>(new ListParts(id, 0, 10));
        Assert.Equal(Md5("second"), Assert.Single(parts.Items).Md5);
        Fails(FilesError.InvalidPart, await CompleteAsync(2, id));
        Assert.IsType<ObjectStored>(await CompleteAsync(2, id, "second"));
        Assert.IsType<ObjectStored>(await CompleteAsync(1, id, "second"));
        Fails(FilesError.NoSuchUpload, await CompleteAsync(1, id));
        Fails(FilesError.NoSuchUpload, await _net[1].AskAsync(new AbortUpload(id)));
        Assert.Equal("second", await _net[1].GetAsync("docs", "k"));
        Assert.Empty(await ListAsync(1));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_completion_that_dies_at_any_write_is_repeated_or_aborted_elsewhere(bool aborts) => Run(async () =>
    {
        for (var step = 1; ; step++)
        {
            var (key, writes, last) = ($"k{step}", 0, step);
            var id = await UploadAsync(key);
            _net[0].StallMs = _ =>
            {
                _net[0].IsCut |= ++writes == last;
                return 0;
            };
            await CompleteAsync(0, id);
            if (!_net[0].IsCut)
                break;
            var answer = aborts ? await _net[1].AskAsync(new AbortUpload(id)) : await CompleteAsync(1, id);
            Assert.True(aborts || answer is ObjectStored, $"{answer}");
            _net[0].StallMs = _ => 0;
            _net[0].Restart();
            await _net.HealAsync();
            for (var node = 0; node < 3; node++)
                Assert.Equal(answer is UploadAborted ? "NoSuchKey" : "first", await _net[node].GetAsync("docs", key));
        }
        Assert.Empty(await ListAsync(2));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("speed", "slow")]
    public void Of_two_different_completions_and_an_abort_at_most_one_succeeds(bool losesLocks) => Run(async () =>
    {
        (_net.GrantsAllClaims, _net.LatencyMs) = (losesLocks, () => _net.Random.Next(1, 20));
        var outcomes = new HashSet<string>();
        for (var round = 0; round < 25; round++)
        {
            var id = await UploadAsync($"k{round}");
            await PartAsync(1, id, "second", 2);
            var answers = await Task.WhenAll(LaterAsync(() => CompleteAsync(0, id)),
                LaterAsync(() => CompleteAsync(1, id, "second", 2)),
                LaterAsync(() => _net[2].AskAsync(new AbortUpload(id))), LaterAsync(() => PartAsync(2, id, "first")));
            var found = await _net[round % 3].GetAsync("docs", $"k{round}");
            foreach (var (expected, answer) in ((string[])["first", "second", "NoSuchKey"]).Zip(answers))
                Assert.True(answer is FilesFailed || found == expected, $"{answer}, but the key has {found}");
            outcomes.Add(found);
        }
        Assert.Equal(["NoSuchKey", "first", "second"], outcomes.Order(StringComparer.Ordinal));

        async Task<object> LaterAsync(Func<Task<object>> request)
        {
            await _net.PassAsync(_net.Random.Next(losesLocks ? 1500 : 300));
            return await request();
        }
    });

    [Fact]
    public void The_same_completion_through_all_nodes_makes_one_version() => Run(async () =>
    {
        await _net[0].AskAsync<BucketSet>(new SetBucket("docs", BucketSetting.Versioning, "Enabled"));
        var id = await UploadAsync("k");
        var answers = await Task.WhenAll(CompleteAsync(0, id), CompleteAsync(1, id), CompleteAsync(2, id));
        var versions = await _net[1].AskAsync<VersionList>(new ListVersions(new("docs", "", "", "", 10), ""));
        var version = Assert.Single(versions.Page.Items).Version;
        Assert.All(answers, answer => Assert.Equal(version, Assert.IsType<ObjectStored>(answer).Info.Version));
    });

    [Fact]
    public void Garbage_collection_spares_open_uploads_and_needs_no_particular_node() => Run(async () =>
    {
        Bytes32[] ids = [await UploadAsync("completed"), await UploadAsync("aborted")];
        await PartAsync(0, ids[0], "second");
        _net[0].Restart();
        await _net.PassAsync(30 * MinuteMs);
        Assert.Equal(new BlockTotals(0, 0, 3, 16), await TotalsAsync());
        _net[0].IsCut = true;
        Assert.IsType<ObjectStored>(await CompleteAsync(1, ids[0], "second"));
        await _net[2].AskAsync<UploadAborted>(new AbortUpload(ids[1]));
        await _net.PassAsync(30 * MinuteMs);
        Assert.Equal(new BlockTotals(1, 6, 0, 0), await TotalsAsync());
        Assert.Equal("second", await _net[2].GetAsync("docs", "completed"));
    });

    [Fact]
    [Trait("speed", "slow")]
    public void Uploads_end_with_their_bucket_or_a_week_after_their_last_part() => Run(async () =>
    {
        var orphan = await UploadAsync("orphan");
        await _net[1].AskAsync<BucketDeleted>(new DeleteBucket("docs"));
        await _net[1].AskAsync<BucketCreated>(new CreateBucket("docs"));
        Fails(FilesError.NoSuchUpload, await CompleteAsync(2, orphan));
        Assert.Empty(await ListAsync(0));
        await UploadAsync("idle");
        var active = await UploadAsync("active");
        SetDay(6);
        await PartAsync(1, active, "second", 2);
        SetDay(8);
        await _net.PassAsync(40 * MinuteMs);
        Assert.Equal(active, Assert.Single(await ListAsync(2)).UploadId);
        Assert.Equal(new BlockTotals(0, 0, 2, 11), await TotalsAsync());
    });

    [Fact]
    public void Finished_parts_do_not_count_as_open_uploads() => Run(async () =>
    {
        var id = await BeginAsync("k");
        for (var i = 0; i <= FilesManager.UploadsMax; i++)
            Assert.IsType<PartStored>(await PartAsync(0, id, "first"));
    });

    [Fact]
    [Trait("speed", "slow")]
    public void Lifecycle_reads_past_the_first_page_of_uploads() => Run(async () =>
    {
        foreach (var numbers in Enumerable.Range(0, FilesLimits.UploadItemsMax + 1).Chunk(100))
            await Task.WhenAll(numbers.Select(number => BeginAsync($"kept/{number % 3}")));
        var late = await BeginAsync("tmp/k");
        await _net[0].AskAsync<BucketSet>(new SetBucket("docs", BucketSetting.Lifecycle,
            "<LifecycleConfiguration><Rule><Prefix>tmp/</Prefix><Status>Enabled</Status>"
            + "<AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation>"
            + "</AbortIncompleteMultipartUpload></Rule></LifecycleConfiguration>"));
        SetDay(3);
        Assert.Equal(new ObjectsExpired(0, 1), await _net[1].AskAsync<ObjectsExpired>(new ExpireObjects()));
        Fails(FilesError.NoSuchUpload, await _net[0].AskAsync(new ListParts(late, 0, 1)));
    });

    /// <summary>Only the last part has content. The others are written as records, since they stand for 49 GiB.
    /// </summary>
    [Fact]
    [Trait("speed", "slow")]
    public void An_object_has_10000_parts() => Run(async () =>
    {
        var id = await BeginAsync("k");
        PartBody[] parts = [.. Enumerable.Range(1, FilesLimits.PartsMax - 1).Select(number => new PartBody(
            Vocabulary.FileAddress(id), (uint)number, 1, new Attempt((uint)number, FilesLimits.PartBytesMin),
            (uint)number, "", [.. Enumerable.Repeat(Vocabulary.BucketAddress($"{number}"), 5)]))];
        var shards = new ShardClient(_net[0].Shards, new ShardPlacement(Vocabulary.App, 2));
        Assert.Null(await shards.WriteAsync(parts.Select(part => new AddAtom(UploadAtoms.Part(part)))));
        await PartAsync(1, id, "last", FilesLimits.PartsMax);
        var page = await _net[2].AskAsync<PartList>(new ListParts(id, 8999, 5000));
        Assert.Equal((9000u, 1000, true), (page.Items[0].Part, page.Items.Count, page.IsTruncated));
        await _net[2].AskAsync<ObjectStored>(new CompleteMultipart(id,
        [
            .. parts.Select(part => new PartReference(part.Number, ETags.Bytes(part.Md5))),
            new PartReference(FilesLimits.PartsMax, Md5("last")),
        ]));
        _net[0].Restart();
        var info = await _net[0].AskAsync<ObjectInfo>(new HeadObject("docs", "k"));
        Assert.Equal((9999 * FilesLimits.PartBytesMin + 4, "-10000"), (info.Size, info.ETag[32..]));
        var read = await _net[0].AskAsync<BlockRead>(new ReadBlock(info, info.BlockCount - 1));
        Assert.Equal("last", Encoding.UTF8.GetString(read.Plaintext.Span));
    });

    static void Fails(FilesError error, object answer) => Assert.Equal(error, Assert.IsType<FilesFailed>(answer).Error);

    static byte[] Md5(string text) => MD5.HashData(Encoding.UTF8.GetBytes(text));

    void Run(Func<Task> test) => _net.Run(async () =>
    {
        await _net[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        await test();
    });

    void SetDay(int day) => _net[0].ClockOffset = _net[1].ClockOffset = _net[2].ClockOffset = TimeSpan.FromDays(day);

    async Task<BlockTotals> TotalsAsync()
        => (await _net[1].AskAsync<GarbageCollected>(new CollectGarbage(IsDryRun: true))).Left;

    async Task<IReadOnlyList<UploadInfo>> ListAsync(int node)
        => (await _net[node].AskAsync<UploadList>(new ListUploads("docs", "", 10))).Items;

    async Task<Bytes32> BeginAsync(string key)
        => (await _net[0].AskAsync<UploadBegun>(new BeginUpload("docs", key, "", FilesLimits.NoNotes, true))).UploadId;

    async Task<Bytes32> UploadAsync(string key)
    {
        var id = await BeginAsync(key);
        Assert.IsType<PartStored>(await PartAsync(0, id, "first"));
        return id;
    }

    async Task<object> PartAsync(int node, Bytes32 id, string text, uint number = 1)
    {
        var answer = await _net[node].AskAsync(new BeginPart(id, number));
        if (answer is not PartBegun(var part))
            return answer;
        await _net[node].AskAsync<BlockStored>(new StoreBlock(part, 0, Encoding.UTF8.GetBytes(text)));
        return await _net[node].AskAsync(new CompletePart(part, Md5(text), (ulong)text.Length));
    }

    Task<object> CompleteAsync(int node, Bytes32 id, string text = "first", uint number = 1)
        => _net[node].AskAsync(new CompleteMultipart(id, [new PartReference(number, Md5(text))]));
}
