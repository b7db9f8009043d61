using System.Security.Cryptography;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Migrations;
using QuilActors.Actors.Tests.Shards;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Os;

/// <summary>What is set for buckets and objects after they were made, and notes beside metadata.</summary>
public sealed class SettingsTests
{
    const string Note = ObjectRules.NotePrefix + "sum";

    [Fact]
    public async Task Tags_and_rules_set_at_one_node_hold_at_every_other_and_after_a_restart()
    {
        await using var cluster = new TestCluster(3);
        await cluster[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        await cluster[0].UploadAsync("docs", "k", [1]);
        await cluster[1].AskAsync<TagsSet>(new SetTags("docs", "k", "a\tb"));
        await cluster[1].AskAsync<BucketSet>(new SetBucket("docs", BucketSetting.Tags, "c\td"));
        await cluster[2].AskAsync<BucketSet>(new SetBucket("docs", BucketSetting.Cors, "rules"));
        await cluster[0].StopAsync();
        cluster[0].Start();
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal("a\tb", (await cluster[i].AskAsync<ObjectInfo>(new HeadObject("docs", "k"))).Tags);
            var bucket = await cluster[i].AskAsync<BucketInfo>(new HeadBucket("docs"));
            Assert.Equal(("c\td", "rules"), (bucket.Tags, bucket.Cors));
        }
        await cluster[0].UploadAsync("docs", "k", [2]);
        Assert.Null((await cluster[1].AskAsync<ObjectInfo>(new HeadObject("docs", "k"))).Tags);
    }

    [Fact]
    public async Task A_bucket_that_is_made_anew_has_nothing_of_the_old_one()
    {
        await using var cluster = new TestCluster(1);
        await cluster[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        await cluster[0].AskAsync<BucketSet>(new SetBucket("docs", BucketSetting.Cors, "rules"));
        await cluster[0].AskAsync<BucketSet>(new SetBucket("docs", BucketSetting.Tags, "c\td"));
        await cluster[0].AskAsync<BucketSet>(new SetBucket("docs", BucketSetting.Tags, null));
        Assert.Null((await cluster[0].AskAsync<BucketInfo>(new HeadBucket("docs"))).Tags);
        await cluster[0].AskAsync<BucketDeleted>(new DeleteBucket("docs"));
        await cluster[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        Assert.Null((await cluster[0].AskAsync<BucketInfo>(new HeadBucket("docs"))).Cors);
        Assert.Equal(FilesError.TooLarge, Assert.IsType<FilesFailed>(await cluster[0].AskAsync(new SetBucket(
            "docs", BucketSetting.Cors, new string('x', FilesLimits.SettingBytesMax + 1)))).Error);
    }

    [Fact]
    public async Task Notes_are_kept_with_the_object_and_are_no_part_of_the_users_metadata()
    {
        await using var cluster = new TestCluster(1);
        var node = cluster[0];
        await node.AskAsync<BucketCreated>(new CreateBucket("docs"));
        var metadata = new Dictionary<string, string>
        {
            ["m"] = new string('x', ObjectRules.MetadataBytesMax - 1),
            [Note] = "announced",
        };
        var begun = await node.AskAsync<UploadBegun>(new BeginUpload("docs", "k", "", metadata, Multipart: true));
        var part = await node.AskAsync<PartBegun>(new BeginPart(begun.UploadId, 1));
        await node.AskAsync<BlockStored>(new StoreBlock(part.PartUploadId, 0, new byte[] { 1 }));
        var md5 = MD5.HashData([1]);
        await node.AskAsync<PartStored>(new CompletePart(part.PartUploadId, md5, 1) { Checksum = "crc32:x" });
        await node.StopAsync();
        node.Start();
        var list = await node.AskAsync<PartList>(new ListParts(begun.UploadId, 0, 10));
        Assert.Equal(("announced", "crc32:x"), (list.Metadata[Note], list.Items.Single().Checksum));
        await node.AskAsync<ObjectStored>(new CompleteMultipart(begun.UploadId, [new PartReference(1, md5)])
        {
            Notes = new Dictionary<string, string> { [Note] = "computed" },
        });
        var info = await node.AskAsync<ObjectInfo>(new HeadObject("docs", "k"));
        Assert.Equal("computed", info.Metadata[Note]);
        Assert.Equal(metadata["m"], info.Metadata["m"]);
    }

    [Fact]
    public void A_part_without_a_checksum_is_written_as_before_there_were_any()
    {
        var codec = new UploadEventCodec();
        var part = new UploadEvent.PartKept(default, 1, 2, 3, 4, 5, [new Bytes32(new byte[32])], "");
        var bytes = codec.Encode(part);
        Assert.Equal((2, 1 + 32 + 4 + 16 + 8 + 16 + 8 + 4 + 32), (bytes[0], bytes.Length));
        foreach (var written in new[] { part, part with { Checksum = "crc32:x" } })
        {
            var read = Assert.IsType<UploadEvent.PartKept>(codec.Decode(codec.Encode(written)));
            Assert.Equal((written.Part, written.AtMs, written.Checksum), (read.Part, read.AtMs, read.Checksum));
        }
    }
}
