using System.Text.Json;
using QuilActors.Actors.Files;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Tests.Shards;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Os;

/// <summary>Node 2 cannot store blocks, so it never catches up.</summary>
public sealed class LaggingMemberTests
{
    static readonly ListObjects All = new("docs", "", "/", "", 10);

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void It_serves_each_acknowledged_write_at_once(int members) => Run(members, async net =>
    {
        // Of five, the first that it asks lags too.
        net[0].Blobs.IsFull = members == 5;
        for (var i = 0; i < 8; i++)
        {
            Assert.IsType<ObjectStored>(await net[1].PutAsync("docs", "k", $"v{i}"));
            var start = net.Now;
            Assert.Equal($"v{i}", await net[2].GetAsync("docs", "k"));
            Assert.Equal("old", await net[2].GetAsync("docs", "dir/old"));
            Assert.InRange((net.Now - start).TotalSeconds, 0, 1);
            await net.PassAsync(4000);
        }
        Assert.Equal(1, net[2].Blobs.Count);
    });

    [Fact]
    public async Task A_member_that_is_indexing_a_snapshot_forwards_reads()
    {
        await using var cluster = new TestCluster(2);
        var node = cluster[0];
        await node.AskAsync<BucketCreated>(new CreateBucket("docs"));
        await node.UploadAsync("docs", "k", [7]);
        // Each page brings the next, so the snapshot never ends.
        IEnumerable<AtomFact> Facts()
        {
            TellPage();
            yield break;
        }
        void TellPage() => node.Files.Tell(new AtomsChanged(0, Facts(), null) { IsOfLargeSnapshot = true }, null);
        for (var i = 0; i < 8; i++)
            TellPage();
        node.Blobs.Lose(Assert.Single(node.Blobs.Hashes));

        Assert.Equal([7], await node.ReadAsync("docs", "k"));
        // A local read would have repaired the block.
        Assert.Empty(node.Blobs.Hashes);
        await node.AskAsync<StorageUse>(new GetStorageUse());
    }

    [Fact]
    public void Its_answers_are_those_of_a_current_member() => Run(3, async net =>
    {
        await net[0].AskAsync<BucketSet>(new SetBucket("docs", BucketSetting.Tags, "a=b"));
        await net[0].AskAsync<ObjectDeleted>(new DeleteObject("docs", "gone"));
        object[] reads =
        [
            new ListBuckets(), new HeadBucket("docs"), new HeadBucket("none"), new HeadObject("docs", "k"),
            new HeadObject("docs", "gone"), new HeadObject("docs", "k") { Version = "null" }, All,
            new ListVersions(All with { Max = 2 }, ""),
        ];
        foreach (var read in reads)
            Assert.Equal(Json(await net[0].AskAsync(read)), Json(await net[2].AskAsync(read)));
    });

    [Fact]
    public void It_turns_to_another_member_and_fails_without_any() => Run(3, async net =>
    {
        Assert.Equal("new", await net[2].GetAsync("docs", "k"));
        net[0].IsCut = true;
        Assert.Equal("new", await net[2].GetAsync("docs", "k"));
        net[1].IsCut = true;
        Assert.Equal("NoQuorum", await net[2].GetAsync("docs", "dir/old"));
    });

    [Fact]
    public void Every_field_of_an_object_is_forwarded_and_a_truncated_answer_is_refused()
    {
        var (read, time) = (new HeadObject("docs", "k"), Instant.FromUnixMilliseconds(5));
        var info = new ObjectInfo("docs", "k", 7, "e-2", "a/b", time, new Dictionary<string, string> { ["m"] = "ü" },
            new Bytes32(Enumerable.Repeat((byte)9, Bytes32.Length).ToArray()), 2, [3, 4])
        {
            Tags = "a=b",
            Version = "v",
            IsLatest = false,
            IsMarker = true,
            Retention = new(true, time),
            LegalHold = "ON",
            Expiry = new(time, "rule"),
        };
        Assert.Equal([nameof(ObjectInfo.DataKey)],
            typeof(ObjectInfo).GetProperties().Where(one => one.GetValue(info) is null).Select(one => one.Name));

        var bytes = ReadCodec.EncodeAnswer(info);
        Assert.Equal(Json(info), Json(ReadCodec.DecodeAnswer(read, bytes)));
        for (var length = 0; length < bytes.Length; length++)
            Assert.Null(ReadCodec.DecodeAnswer(read, bytes.AsSpan(0, length)));
    }

    static string Json(object? answer) => JsonSerializer.Serialize(answer);

    static void Run(int members, Func<VirtualFiles, Task> test)
    {
        var net = new VirtualFiles(count: members);
        net.Run(async () =>
        {
            await net[0].AskAsync<BucketCreated>(new CreateBucket("docs") { HasLock = true });
            await net[0].PutAsync("docs", "dir/old", "old");
            await net.PassAsync(100);
            net[2].Blobs.IsFull = true;
            Assert.IsType<ObjectStored>(await net[0].PutAsync("docs", "k", "new"));
            await test(net);
        });
    }
}
