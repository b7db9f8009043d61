using System.Security.Cryptography;
using System.Text;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Migrations;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Uploads;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Tests.Os;

/// <summary>Node 0 has an open upload of two parts in its journal, and their blocks in the shards.</summary>
public sealed class UploadMigrationTests
{
    const int MinuteMs = 60_000;
    const long DayMs = 24 * 60 * MinuteMs;

    static readonly Bytes32 Id = new(SHA256.HashData("upload"u8)), File = Vocabulary.FileAddress(Id);
    static readonly byte[] Key = new byte[ObjectKey.KeyBytes];
    static readonly byte[] Wrapped = ObjectKey.Wrap(new byte[32], File, Key, new byte[ObjectKey.NonceBytes]);

    readonly VirtualFiles _net = new();
    readonly List<UploadEvent.PartKept> _parts = [];
    long _nowMs;

    ShardClient Shards => new(_net[0].Shards, new ShardPlacement(Vocabulary.App, 2));

    [Fact]
    public void A_client_continues_at_once_and_any_node_completes() => Run(async () =>
    {
        _net[0].Restart();
        var list = _net[0].AskAsync<UploadList>(new ListUploads("docs", "", 10));
        var begun = await _net[0].AskAsync<PartBegun>(new BeginPart(Id, 3));
        await _net[0].AskAsync<BlockStored>(new StoreBlock(begun.PartUploadId, 0, "third"u8.ToArray()));
        await _net[0].AskAsync<PartStored>(new CompletePart(begun.PartUploadId, Md5("third"), 5));
        Assert.Equal(Id, Assert.Single((await list).Items).UploadId);
        var parts = await _net[1].AskAsync<PartList>(new ListParts(Id, 0, 10));
        Assert.Equal([Md5("first"), Md5("second"), Md5("third")], parts.Items.Select(part => part.Md5));
        await AssertCompletesAsync(1);
        await _net.PassAsync(1000);
        Assert.Equal(0, await _net[0].Journal.Replay(UploadMigration.Stream, 1, long.MaxValue, 100).CountAsync());
        _net[0].Restart();
        Assert.IsType<ObjectStored>(await CompleteAsync(0));
    });

    [Fact]
    public void Without_a_quorum_a_client_must_retry() => Run(async () =>
    {
        _net[0].IsCut = true;
        _net[0].Restart();
        Fails(FilesError.Busy, await CompleteAsync(0));
        Fails(FilesError.Busy, await _net[0].AskAsync(new AbortUpload(Id)));
        Fails(FilesError.Busy, await _net[0].AskAsync(new ListUploads("docs", "", 10)));
        await _net.HealAsync();
        await _net.PassAsync(2 * MinuteMs);
        await AssertCompletesAsync(0);
    });

    /// <summary>The upload began long ago, so only its newest part keeps it from being abandoned.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void No_part_is_lost_while_the_copy_hangs_or_by_a_crash(int writes) => Run(async () =>
    {
        await HangAfterAsync(writes);
        await _net.PassAsync(40 * MinuteMs);
        Restart();
        await _net[0].AskAsync<PartList>(new ListParts(Id, 0, 10));
        await AssertCompletesAsync(2);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_upload_that_ends_before_the_copy_is_repeated_stays_ended(bool aborts) => Run(async () =>
    {
        await HangAfterAsync(1);
        if (aborts)
            await _net[1].AskAsync<UploadAborted>(new AbortUpload(Id));
        else
            Assert.IsType<ObjectStored>(await CompleteAsync(1, 2, "second"));
        await _net[1].PutAsync("docs", "k", "newer");
        Restart();
        // A purged vertex could be added again, so the copy must not even try.
        var isAdded = false;
        _net[0].StallMs = write =>
        {
            isAdded |= Adds(write, UploadAtoms.UploadType);
            return 0;
        };
        Fails(FilesError.NoSuchUpload, await CompleteAsync(0));
        Assert.False(isAdded);
        await _net.PassAsync(40 * MinuteMs);
        Assert.Equal("newer", await _net[2].GetAsync("docs", "k"));
        Assert.Equal(new BlockTotals(1, 5, 0, 0),
            (await _net[1].AskAsync<GarbageCollected>(new CollectGarbage(IsDryRun: true))).Left);
    });

    [Fact]
    public void An_interrupted_completion_keeps_its_parts_fixed() => Run(async () =>
    {
        await JournalAsync(new UploadEvent.Fixed(Id, BodyOf(_parts[0]).ToArray()));
        _net[0].Restart();
        Fails(FilesError.InvalidPart, await CompleteAsync(0, 2, "second"));
        await AssertCompletesAsync(0);
    });

    [Fact]
    public void An_upload_whose_object_was_replaced_is_not_copied() => Run(async () =>
    {
        await JournalAsync(new UploadEvent.Fixed(Id, BodyOf(_parts[0]).ToArray()), new UploadEvent.Staged(Id));
        _net[0].Restart();
        Fails(FilesError.NoSuchUpload, await CompleteAsync(0));
    });

    [Fact]
    public void An_upload_of_an_earlier_bucket_of_that_name_is_not_copied() => Run(async () =>
    {
        await _net[1].AskAsync<BucketDeleted>(new DeleteBucket("docs"));
        await _net[1].AskAsync<BucketCreated>(new CreateBucket("docs"));
        _net[0].Restart();
        Fails(FilesError.NoSuchUpload, await CompleteAsync(0));
    });

    static void Fails(FilesError error, object answer) => Assert.Equal(error, Assert.IsType<FilesFailed>(answer).Error);

    static byte[] Md5(string text) => MD5.HashData(Encoding.UTF8.GetBytes(text));

    static bool Adds(WriteOps write, string type)
        => write.Ops.OfType<AddAtom>().Any(add => add.Content.TypeIri == type);

    FileBody BodyOf(UploadEvent.PartKept part) => new("k", part.Size, "", "docs", ETags.OfParts([part.Md5]), true,
        _nowMs, Wrapped, [new Attempt(part.Attempt, part.Size)], []);

    void Run(Func<Task> test) => _net.Run(async () =>
    {
        await _net[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        _nowMs = (await _net[0].AskAsync<BucketInfo>(new HeadBucket("docs"))).Created.UnixMilliseconds;
        await JournalAsync(new UploadEvent.Opened(Id, "docs", "k", "", [], Wrapped, _nowMs - 9 * DayMs, _nowMs),
            await StoreAsync(1, "replaced", daysAgo: 9), await StoreAsync(1, "first", daysAgo: 8),
            await StoreAsync(2, "second", daysAgo: 0));
        _parts.RemoveAt(0);
        await test();
    });

    async Task<UploadEvent.PartKept> StoreAsync(uint number, string text, int daysAgo)
    {
        var (data, attempt) = (Encoding.UTF8.GetBytes(text), (UInt128)(_parts.Count + 1));
        using var cipher = new BlockCipher(Key, attempt);
        var block = cipher.Seal(0, data);
        var vertex = FileAtoms.Block(File, 0, (uint)data.Length, block);
        Assert.True((await Shards.AskAsync(new StoreBlob(block.Hash, block.Blob))).IsOk);
        Assert.Null(await Shards.WriteAsync([new AddAtom(vertex)]));
        _parts.Add(new(Id, number, attempt, (ulong)data.Length, ETags.Number(Md5(text)), _nowMs - daysAgo * DayMs,
            [vertex.Id.Data], ""));
        return _parts[^1];
    }

    async Task JournalAsync(params UploadEvent[] events)
    {
        var (codec, last) = (new UploadEventCodec(), await _net[0].Journal.Highest(UploadMigration.Stream));
        JournalRow[] rows = [.. events.Select((one, index)
            => new JournalRow(last + 1 + index, 0, codec.Encode(one), codec.Identifier, codec.Manifest, "writer"))];
        await _net[0].Journal.Write([new StoredWrite(UploadMigration.Stream, rows, null, 0)]);
    }

    /// <summary>Starts the copy, of which only so many writes reach the shards. Garbage collection goes on.</summary>
    Task HangAfterAsync(int writes)
    {
        _net[0].StallMs = write => write.Ops.Any(op => op is AddAtom) && writes-- <= 0 ? 1000 * MinuteMs : 0;
        _net[0].Restart();
        return _net.PassAsync(5000);
    }

    void Restart()
    {
        _net[0].StallMs = _ => 0;
        _net[0].Restart();
    }

    async Task AssertCompletesAsync(int node)
    {
        Assert.IsType<ObjectStored>(await CompleteAsync(node));
        Assert.Equal("first", await _net[2].GetAsync("docs", "k"));
    }

    Task<object> CompleteAsync(int node, uint number = 1, string text = "first")
        => _net[node].AskAsync(new CompleteMultipart(Id, [new PartReference(number, Md5(text))]));
}
