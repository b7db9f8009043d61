using QuilActors.Cli.Fs;
using QuilActors.Cli.Shell;
using QuilActors.Protocols.Routes;

namespace QuilActors.Cli.Tests.Fs;

public sealed class RemotePathTests
{
    [Theory]
    [InlineData("fs://docs/a/b.txt", "docs", "a/b.txt")]
    [InlineData("s3://docs/a", "docs", "a")]
    [InlineData("docs/a", "docs", "a")]
    [InlineData("docs", "docs", "")]
    [InlineData("docs/", "docs", "")]
    public void Bucket_and_key_are_split_at_the_first_slash(string text, string bucket, string key)
        => Assert.Equal(new RemotePath(bucket, key), RemotePath.Parse(text));

    [Theory]
    [InlineData("")]
    [InlineData("fs://")]
    [InlineData("/key")]
    public void A_path_without_bucket_is_wrong_use(string text)
        => Assert.Equal(ExitCode.Usage, Assert.Throws<CliException>(() => RemotePath.Parse(text)).ExitCode);

    [Fact]
    public void An_object_needs_a_key()
        => Assert.Throws<CliException>(() => RemotePath.ParseObject("docs"));

    [Fact]
    public void A_bucket_has_no_key()
    {
        Assert.Equal(
            "/api/v1/bucket?name=docs", RemotePath.ParseBucket("fs://docs/").BucketRoute(BucketRoutes.Get).Target());
        Assert.Throws<CliException>(() => RemotePath.ParseBucket("fs://docs/a"));
    }

    /// <summary>A client makes an address of the route; what arrives must still name this object.</summary>
    [Theory]
    [InlineData("a/../docs/x")]
    [InlineData("../../buckets/b")]
    [InlineData("./a/.")]
    [InlineData("a//b/")]
    [InlineData("%2e%2e/%2F")]
    [InlineData("a b+c?d#e&key=f%")]
    [InlineData("\\..\\ä €\U0001f600")]
    public void A_name_arrives_as_it_was_typed(string key)
    {
        var url = new Uri(
            new Uri("http://localhost"), RemotePath.Parse($"fs://a/{key}").ObjectRoute(ObjectRoutes.Get).Target());
        Assert.Equal("/api/v1/object", url.AbsolutePath);
        var items = url.Query[1..].Split('&');
        Assert.Equal(["bucket=a", "key=" + key], items.Select(Uri.UnescapeDataString));
    }

    [Theory]
    [InlineData("a/b.txt", "b.txt")]
    [InlineData("b.txt", "b.txt")]
    [InlineData("a/..", null)]
    [InlineData("a/.", null)]
    [InlineData("a/", null)]
    public void A_copy_stays_in_the_folder_that_was_named(string key, string? file)
    {
        var path = new RemotePath("docs", key);
        if (file is null)
            Assert.Equal(ExitCode.Usage, Assert.Throws<CliException>(() => path.FileIn("to")).ExitCode);
        else
            Assert.Equal(Path.Combine("to", file), path.FileIn("to"));
    }
}
