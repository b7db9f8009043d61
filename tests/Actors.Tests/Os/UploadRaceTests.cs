using System.Security.Cryptography;
using System.Text;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Migrations;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Os;

public sealed class UploadRaceTests
{
    static readonly ObjectCondition Absent = new() { NoneMatch = [ObjectCondition.Any] };

    readonly VirtualFiles _net = new(quota: new FilesQuota(Bytes: 1000, Objects: 4));

    [Fact]
    public void A_completion_after_a_refused_one_stores_the_parts_that_it_lists() => Run(async () =>
    {
        foreach (var key in (string[])["a", "b", "c", "d"])
        {
            Bytes32[] ids = [await UploadAsync(key, "first"), await UploadAsync(key, "first")];
            var answers = await Task.WhenAll(ids.Select(id => CompleteAsync(id, "first", Absent)));
            var loser = ids[Array.FindIndex(answers, one => one is FilesFailed { Error: FilesError.ConditionFailed })];
            Assert.IsType<PartStored>(await PartAsync(loser, "the second"));
            Assert.IsType<ObjectStored>(await CompleteAsync(loser, "the second"));
            Assert.Equal("the second", await _net[1].GetAsync("docs", key));
            Fails(FilesError.NoSuchUpload, await CompleteAsync(loser, "first"));
        }
    });

    [Fact]
    public void An_interrupted_completion_fixes_the_parts_and_can_be_repeated_after_a_restart() => Run(async () =>
    {
        var id = await InterruptAsync(Vocabulary.File);
        Fails(FilesError.InvalidPart, await PartAsync(id, "other"));
        Assert.IsType<ObjectStored>(await CompleteAsync(id, "first"));
        Assert.Equal("first", await _net[1].GetAsync("docs", "k"));
    });

    [Fact]
    public void A_repeated_completion_does_not_destroy_the_object_that_replaced_its_own() => Run(async () =>
    {
        var id = await InterruptAsync(Vocabulary.ObjectName);
        Assert.Equal("first", await _net[1].GetAsync("docs", "k"));
        await _net[1].PutAsync("docs", "k", "newer");
        Fails(FilesError.NoSuchUpload, await CompleteAsync(id, "first"));
        Assert.Equal("newer", await _net[2].GetAsync("docs", "k"));
    });

    [Fact]
    public void An_abort_after_the_start_of_a_completion_leaves_the_object() => Run(async () =>
    {
        var id = await UploadAsync("k", "first");
        var completion = CompleteAsync(id, "first", Absent);
        Fails(FilesError.NoSuchUpload, await _net[0].AskAsync(new AbortUpload(id)));
        Assert.IsType<ObjectStored>(await completion);
        Assert.Equal("first", await _net[1].GetAsync("docs", "k"));
    });

    [Fact]
    public void Uploads_end_with_their_bucket() => Run(async () =>
    {
        var id = await UploadAsync("a", "first");
        await UploadAsync("b", "first");
        await _net[1].AskAsync<BucketDeleted>(new DeleteBucket("docs"));
        await _net[1].AskAsync<BucketCreated>(new CreateBucket("docs"));
        _net[0].Restart();
        Fails(FilesError.NoSuchUpload, await CompleteAsync(id, "first"));
        Assert.Empty((await _net[0].AskAsync<UploadList>(new ListUploads("docs", "", 10))).Items);
    });

    [Fact]
    public void The_quota_counts_objects_at_completion_and_forgets_aborted_bytes() => Run(async () =>
    {
        for (var i = 0; i < 3; i++)
        {
            var begun = await _net[0].AskAsync<UploadBegun>(new BeginUpload("docs", "k", "", FilesLimits.NoNotes));
            await _net[0].AskAsync<BlockStored>(new StoreBlock(begun.UploadId, 0, new byte[600]));
            await _net[0].AskAsync<UploadAborted>(new AbortUpload(begun.UploadId));
        }
        var id = await UploadAsync("k", "first");
        for (var i = 0; i < 4; i++)
            await _net[1].PutAsync("docs", $"k{i}", "text");
        Fails(FilesError.OverQuota, await CompleteAsync(id, "first"));
    });

    [Fact]
    public void An_upload_that_was_stored_without_the_creation_time_of_its_bucket_is_read()
    {
        var codec = new UploadEventCodec();
        var bytes = codec.Encode(new UploadEvent.Opened(default, "docs", "k", "", [], new byte[1], 7, 5));
        Assert.True(codec.Decode(bytes.AsSpan(..^8)) is UploadEvent.Opened { AtMs: 7, BucketCreatedMs: null });
    }

    static void Fails(FilesError error, object answer) => Assert.Equal(error, Assert.IsType<FilesFailed>(answer).Error);

    static byte[] Md5(string text) => MD5.HashData(Encoding.UTF8.GetBytes(text));

    void Run(Func<Task> test) => _net.Run(async () =>
    {
        await _net[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        await test();
    });

    // The node is cut off when it writes an atom of this type, which reaches the others after its restart.
    async Task<Bytes32> InterruptAsync(string type)
    {
        var id = await UploadAsync("k", "first");
        _net[0].StallMs = write =>
        {
            _net[0].IsCut |= write.Ops.OfType<AddAtom>().Any(add => add.Content.TypeIri == type);
            return 0;
        };
        Fails(FilesError.NoQuorum, await CompleteAsync(id, "first"));
        _net[0].StallMs = _ => 0;
        _net[0].Restart();
        await _net.HealAsync();
        return id;
    }

    async Task<Bytes32> UploadAsync(string key, string text)
    {
        var begun = await _net[0].AskAsync<UploadBegun>(new BeginUpload("docs", key, "", FilesLimits.NoNotes, true));
        Assert.IsType<PartStored>(await PartAsync(begun.UploadId, text));
        return begun.UploadId;
    }

    async Task<object> PartAsync(Bytes32 id, string text)
    {
        var part = (await _net[0].AskAsync<PartBegun>(new BeginPart(id, 1))).PartUploadId;
        await _net[0].AskAsync<BlockStored>(new StoreBlock(part, 0, Encoding.UTF8.GetBytes(text)));
        return await _net[0].AskAsync(new CompletePart(part, Md5(text), (ulong)text.Length));
    }

    Task<object> CompleteAsync(Bytes32 id, string text, ObjectCondition? condition = null) => _net[0].AskAsync(
        new CompleteMultipart(id, [new PartReference(1, Md5(text))]) { Condition = condition ?? new() });
}
