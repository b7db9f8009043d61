using System.Security.Cryptography;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Tests.Shards;
using QuilActors.Protocols.Files.Objects;

namespace QuilActors.Actors.Tests.Os;

/// <summary>Changes under a condition, by many at once.</summary>
public sealed class ConditionTests
{
    const string Key = "k";

    static readonly ObjectCondition _new = new() { NoneMatch = [ObjectCondition.Any] };

    [Theory]
    [InlineData(1, 16)]
    [InlineData(3, 12)]
    public async Task Of_many_writers_who_saw_one_version_exactly_one_replaces_it(int nodes, int writers)
    {
        await using var cluster = new TestCluster(nodes);
        await cluster[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        var version = (await cluster[0].UploadAsync("docs", Key, [0])).ETag;
        for (byte round = 0; round < 3; round++)
        {
            var condition = new ObjectCondition { Match = [version] };
            var answers = await Task.WhenAll(Enumerable.Range(1, writers).Select(i
                => PutAsync(cluster[i % nodes], [round, (byte)i], condition)));
            var winner = Assert.Single(answers.OfType<ObjectStored>());
            Assert.All(answers.Except([winner]),
                answer => Assert.Equal(FilesError.ConditionFailed, Assert.IsType<FilesFailed>(answer).Error));
            version = winner.Info.ETag;
            for (var i = 0; i < nodes; i++)
                Assert.Equal(version, (await cluster[i].AskAsync<ObjectInfo>(new HeadObject("docs", Key))).ETag);
        }
    }

    [Fact]
    public async Task A_lock_file_has_one_maker_and_is_removed_by_who_knows_it()
    {
        await using var cluster = new TestCluster(3);
        await cluster[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        var answers = await Task.WhenAll(Enumerable.Range(0, 9).Select(i
            => PutAsync(cluster[i % 3], [(byte)i], _new)));
        var made = Assert.Single(answers.OfType<ObjectStored>()).Info;
        Assert.Equal(FilesError.ConditionFailed, (await cluster[1].AskAsync<FilesFailed>(
            new DeleteObject("docs", Key) { Condition = new() { Match = ["other"] } })).Error);
        await cluster[1].AskAsync<ObjectDeleted>(
            new DeleteObject("docs", Key) { Condition = new() { Match = [made.ETag] } });
        Assert.Equal(FilesError.NoSuchKey, (await cluster[2].AskAsync<FilesFailed>(
            new DeleteObject("docs", Key) { Condition = new() { Match = [made.ETag] } })).Error);
        Assert.IsType<ObjectStored>(await PutAsync(cluster[2], [1], _new));
    }

    [Fact]
    public async Task Parts_whose_condition_fails_can_still_be_completed_without_it()
    {
        await using var cluster = new TestCluster(1);
        var node = cluster[0];
        await node.AskAsync<BucketCreated>(new CreateBucket("docs"));
        await node.UploadAsync("docs", Key, [1]);
        var id = (await node.AskAsync<UploadBegun>(Begin() with { Multipart = true })).UploadId;
        var part = (await node.AskAsync<PartBegun>(new BeginPart(id, 1))).PartUploadId;
        await node.AskAsync<BlockStored>(new StoreBlock(part, 0, new byte[] { 2 }));
        var md5 = MD5.HashData([2]);
        await node.AskAsync<PartStored>(new CompletePart(part, md5, 1));
        var complete = new CompleteMultipart(id, [new PartReference(1, md5)]);
        Assert.Equal(FilesError.ConditionFailed,
            (await node.AskAsync<FilesFailed>(complete with { Condition = _new })).Error);
        Assert.Equal([1], await node.ReadAsync("docs", Key));
        await node.AskAsync<ObjectStored>(complete);
        Assert.Equal([2], await node.ReadAsync("docs", Key));
    }

    [Fact]
    public void Changes_of_a_name_wait_for_each_other_and_not_for_those_of_other_names()
    {
        var turns = new PerKeyQueue();
        var ran = new List<string>();
        Assert.True(turns.Enter("b", "one", () => ran.Add("first")));
        Assert.True(turns.Enter("b", "one", () => ran.Add("second")));
        Assert.True(turns.Enter("b", "two", () => ran.Add("other")));
        Assert.Equal(["first", "other"], ran);
        turns.Leave("b", "one");
        Assert.Equal(["first", "other", "second"], ran);
        for (var i = 0; i < PerKeyQueue.WaitingMax; i++)
            Assert.True(turns.Enter("b", "two", () => { }));
        Assert.False(turns.Enter("b", "one", () => { }));
        Assert.True(turns.Enter("b", "three", () => { }));
        turns.Leave("b", "two");
        Assert.True(turns.Enter("b", "one", () => { }));
    }

    static BeginUpload Begin() => new("docs", Key, "", new Dictionary<string, string>());

    // The check at the beginning is left out where all begin before the first one ends.
    static async Task<object> PutAsync(TestNode node, byte[] data, ObjectCondition condition)
    {
        var answer = await node.AskAsync(Begin() with { Condition = condition });
        if (answer is not UploadBegun begun)
            return answer;
        await node.AskAsync<BlockStored>(new StoreBlock(begun.UploadId, 0, data));
        return await node.AskAsync(new CompleteUpload(begun.UploadId, MD5.HashData(data), (ulong)data.Length));
    }
}
