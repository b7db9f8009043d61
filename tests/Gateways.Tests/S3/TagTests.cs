using System.Text;
using QuilActors.Gateways.Tests.Fakes;

namespace QuilActors.Gateways.Tests.S3;

[Collection("net")]
public class TagTests : DocsBucketTests
{
    const string Header = "x-amz-tagging";

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/a", [], (Header, "who=me&what=a%20b&none")));
    }

    [Fact]
    public async Task An_object_has_the_tags_that_it_came_with_until_others_are_set()
    {
        Assert.Equal("none= what=a b who=me", await TagsAsync("/docs/a"));
        using (var head = await Client.SendAsync("HEAD", "/docs/a"))
            Assert.Equal("3", head.Headers.GetValues("x-amz-tagging-count").Single());
        Assert.Equal("200", await SetAsync("/docs/a", ("new", "1")));
        Assert.Equal("new=1", await TagsAsync("/docs/a"));
        Assert.Equal("204", await Client.TryAsync("DELETE", "/docs/a?tagging"));
        Assert.Equal("", await TagsAsync("/docs/a"));
        Assert.Equal("404 NoSuchKey", await Client.TryAsync("GET", "/docs/none?tagging"));
    }

    [Fact]
    public async Task A_copy_takes_the_tags_along_unless_it_has_its_own()
    {
        var source = ("x-amz-copy-source", "/docs/a");
        Assert.Equal("200", await SetAsync("/docs/a", ("new", "1")));
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/b", null, source));
        Assert.Equal("new=1", await TagsAsync("/docs/b"));
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/c", null, source, (Header, "own=2"),
            ("x-amz-tagging-directive", "REPLACE")));
        Assert.Equal("own=2", await TagsAsync("/docs/c"));
    }

    [Theory]
    [InlineData("PUT", "/docs/a?renameObject")]
    [InlineData("PUT", "/docs?abac")]
    [InlineData("DELETE", "/docs?metadataConfiguration")]
    public async Task An_unsupported_subresource_is_not_taken_for_its_bucket_or_object(string method, string target)
    {
        Assert.Equal("400 NotImplemented", await Client.TryAsync(method, target));
        Assert.Equal("none= what=a b who=me", await TagsAsync("/docs/a"));
    }

    [Fact]
    public async Task What_is_no_tag_is_refused()
    {
        var many = Enumerable.Range(0, 11).Select(i => ($"k{i}", "")).ToArray();
        Assert.Equal("200", await SetAsync("/docs/a", many[..10]));
        foreach (var tags in new[]
        {
            many, [("k", ""), ("k", "")], [("", "v")], [(new string('k', 129), "")], [("k", new string('v', 257))],
        })
            Assert.Equal("400 InvalidTag", await SetAsync("/docs/a", tags));
        Assert.Equal("400 InvalidTag", await Client.TryAsync("PUT", "/docs/b", [], (Header, "a=1&a=2")));
        Assert.Equal("400 MalformedXML", await Client.TryAsync("PUT", "/docs/a?tagging", "<Other/>"u8.ToArray()));
        Assert.Equal(10, (await TagsAsync("/docs/a")).Split(' ').Length);
    }

    [Fact]
    public async Task A_bucket_has_tags_too()
    {
        Assert.Equal("404 NoSuchTagSet", await Client.TryAsync("GET", "/docs?tagging"));
        Assert.Equal("204", await SetAsync("/docs", ("team", "one")));
        Assert.Equal("team=one", await TagsAsync("/docs"));
        Assert.Equal("204", await Client.TryAsync("DELETE", "/docs?tagging"));
        Assert.Equal("404 NoSuchTagSet", await Client.TryAsync("GET", "/docs?tagging"));
    }

    Task<string> SetAsync(string target, params (string Key, string Value)[] tags)
        => Client.TryAsync("PUT", target + "?tagging", Encoding.UTF8.GetBytes("<Tagging><TagSet>"
            + string.Concat(tags.Select(tag => $"<Tag><Key>{tag.Key}</Key><Value>{tag.Value}</Value></Tag>"))
            + "</TagSet></Tagging>"));

    async Task<string> TagsAsync(string target)
    {
        var (_, xml) = await Client.XmlAsync("GET", target + "?tagging");
        return string.Join(' ', S3Client.All(S3Client.All(xml!, "TagSet").Single(), "Tag")
            .Select(tag => $"{S3Client.Text(tag, "Key")}={S3Client.Text(tag, "Value")}"));
    }
}
