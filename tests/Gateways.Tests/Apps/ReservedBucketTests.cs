using System.Security.Cryptography;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Tests.Fakes;
using QuilActors.Gateways.Tests.S3;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Tests.Apps;

public sealed class ReservedBucketTests : DocsBucketTests
{
    const string Denied = "403 AccessDenied";

    [Fact]
    public async Task The_root_key_can_read_it_through_S3_but_neither_create_nor_change_it()
    {
        Assert.Equal(Denied, await Client.TryAsync("PUT", "/quil-apps"));
        await ReserveAsync(Server.Files);
        foreach (var target in (string[])["/a", "/a?tagging", "", "?policy", "?lifecycle", "?cors"])
        {
            Assert.Equal(Denied, await Client.TryAsync("PUT", "/quil-apps" + target));
            Assert.Equal(Denied, await Client.TryAsync("DELETE", "/quil-apps" + target));
        }
        Assert.Equal(Denied, await Client.TryAsync("POST", "/quil-apps/b?uploads"));
        Assert.Equal(Denied, await Client.TryAsync("PUT", "/quil-apps/b", [], ("x-amz-copy-source", "quil-apps/a")));
        var (_, result) = await Client.XmlAsync(
            "POST", "/quil-apps?delete", "<Delete><Object><Key>a</Key></Object></Delete>");
        Assert.Contains("AccessDenied", $"{result}");
        Assert.Equal("200", await Client.TryAsync("GET", "/quil-apps/a"));
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/b", [], ("x-amz-copy-source", "quil-apps/a")));
    }

    [Fact]
    public async Task A_user_with_all_rights_cannot_read_it()
    {
        await ReserveAsync(Server.Files);
        var rules = ((BucketInfo)Server.Files.Answer(new HeadBucket(AppNames.Bucket))).Rules;
        Assert.False(
            rules.Allows(PolicyDecision.Allow, new("admin", "s3:GetObject", "arn:aws:s3:::quil-apps/a", _ => null)));
        Assert.True(rules.Policy!.MayDeny("admin", "s3:ListBucket", "arn:aws:s3:::quil-apps"));
    }

    [Fact]
    public async Task The_admin_API_cannot_change_it()
    {
        await using var admin = await AdminServer.StartAsync(allowWrite: true);
        await ReserveAsync(admin.Node.Files);
        using var http = admin.Client();
        foreach (var (method, route) in ((string, string)[])
        [
            ("PUT", "objects/quil-apps/a"), ("DELETE", "objects/quil-apps/a"), ("DELETE", "buckets/quil-apps"),
            ("DELETE", "bucket/policy?name=quil-apps"), ("PUT", "bucket/versioning?name=quil-apps&status=Enabled"),
        ])
        {
            using var request = new HttpRequestMessage(new(method), new Uri(admin.Url, "/api/v1/" + route));
            using var response = await http.SendAsync(request);
            Assert.Contains("reserved", await response.Content.ReadAsStringAsync());
        }
    }

    [Fact]
    public async Task A_bucket_that_had_the_name_before_keeps_working_and_is_not_taken_over()
    {
        Server.Files.Answer(new CreateBucket(AppNames.Bucket));
        Assert.Equal("200", await Client.TryAsync("PUT", "/quil-apps/mine", [1]));
        Assert.Equal(AppCalls.Conflict, (await Assert.ThrowsAsync<Refusal>(() => ReserveAsync(Server.Files))).Code);
        Assert.Equal("204", await Client.TryAsync("DELETE", "/quil-apps/mine"));
    }

    /// <summary>Creates the bucket with the empty object <c>a</c>.</summary>
    static async Task ReserveAsync(FakeFiles store)
    {
        await ReservedBucket.EnsureAsync(
            new((message, _) => Task.FromResult(store.Answer(message))), new(default, new byte[32]), default);
        var begun = (UploadBegun)store.Answer(new BeginUpload(AppNames.Bucket, "a", "", FilesLimits.NoNotes));
        store.Answer(new CompleteUpload(begun.UploadId, new byte[MD5.HashSizeInBytes], 0));
    }
}
