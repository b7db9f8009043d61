using System.Security.Cryptography;
using System.Text;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Gateways.S3;
using QuilActors.Gateways.Tests.Fakes;

namespace QuilActors.Gateways.Tests.S3;

[Collection("net")]
public class CopyTests
{
    const string Source = "x-amz-copy-source";
    const string Range = "x-amz-copy-source-range";

    static readonly byte[] _content = RandomNumberGenerator.GetBytes((6 << 20) + 5);

    static async Task<(S3Server, S3Client)> StartAsync(S3Settings? settings = null)
    {
        var server = await S3Server.StartAsync(settings);
        var client = server.Client();
        Assert.Equal("200", await client.TryAsync("PUT", "/docs"));
        Assert.Equal("200", await client.TryAsync("PUT", "/docs/a%20%3FversionId%3D1", _content));
        return (server, client);
    }

    [Fact]
    public async Task Ranges_of_an_object_make_another_one()
    {
        var (server, client) = await StartAsync();
        await using var _ = server;
        using var __ = client;
        var (status, begun) = await client.XmlAsync("POST", "/docs/b?uploads");
        Assert.Equal(200, status);
        var upload = S3Client.Text(begun!, "UploadId");
        var parts = new StringBuilder();
        foreach (var (number, range) in new[] { (1, "bytes=0-5242880"), (2, "bytes=5242881-6291460") })
        {
            using var copied = await client.SendAsync("PUT", $"/docs/b?partNumber={number}&uploadId={upload}", null,
                (Source, "docs/a%20%3FversionId=1?versionId=null"), (Range, range));
            var xml = System.Xml.Linq.XElement.Parse(await copied.Content.ReadAsStringAsync());
            parts.Append($"<Part><PartNumber>{number}</PartNumber><ETag>{S3Client.Text(xml, "ETag")}</ETag></Part>");
        }
        Assert.Equal("200", await client.TryAsync("POST", $"/docs/b?uploadId={upload}",
            Encoding.UTF8.GetBytes($"<CompleteMultipartUpload>{parts}</CompleteMultipartUpload>")));
        using var read = await client.SendAsync("GET", "/docs/b");
        Assert.Equal(_content, await read.Content.ReadAsByteArrayAsync());
        using var second = await client.SendAsync("GET", "/docs/b?partNumber=2");
        Assert.Equal(_content[5_242_881..], await second.Content.ReadAsByteArrayAsync());
        Assert.Equal((206, "2"), ((int)second.StatusCode, second.Headers.GetValues("x-amz-mp-parts-count").Single()));
        Assert.Equal("400 InvalidPart", await client.TryAsync("GET", "/docs/b?partNumber=3"));
    }

    [Theory]
    [InlineData("docs/a%20%3FversionId=1", "bytes=0-6291461", "416 InvalidRange")]
    [InlineData("docs/a%20%3FversionId=1", "bytes=0-", "400 InvalidArgument")]
    [InlineData("docs/a%20%3FversionId=1", "0-5", "400 InvalidArgument")]
    [InlineData("docs/a%20%3FversionId=1?versionId=2", "bytes=0-5", "404 NoSuchVersion")]
    [InlineData("docs/none", "bytes=0-5", "404 NoSuchKey")]
    [InlineData("docs/", "bytes=0-5", "400 InvalidArgument")]
    public async Task What_cannot_be_copied_is_told(string source, string range, string answer)
    {
        var (server, client) = await StartAsync();
        await using var _ = server;
        using var __ = client;
        var (___, begun) = await client.XmlAsync("POST", "/docs/b?uploads");
        var part = $"/docs/b?partNumber=1&uploadId={S3Client.Text(begun!, "UploadId")}";
        Assert.Equal(answer, await client.TryAsync("PUT", part, null, (Source, source), (Range, range)));
    }

    [Theory]
    [InlineData(false, "CopyObjectResult")]
    [InlineData(true, "Error")]
    public async Task A_long_copy_is_heard_of_before_it_is_done(bool fails, string root)
    {
        var (server, client) = await StartAsync(new S3Settings
        {
            WordEvery = TimeSpan.FromMilliseconds(1),
            AnswerMax = TimeSpan.FromSeconds(30),
        });
        await using var _ = server;
        using var __ = client;
        var done = new TaskCompletionSource();
        server.Files.Pause = message => message is CompleteUpload ? done.Task : Task.CompletedTask;
        server.Files.Fault = message => message is CompleteUpload && fails
            ? new FilesFailed(FilesError.ConditionFailed, "why")
            : null;
        using var answer = await client.SendAsync("PUT", "/docs/b", null, (Source, "/docs/a%20%3FversionId=1"));
        Assert.Equal(200, (int)answer.StatusCode);
        done.SetResult();
        var document = System.Xml.Linq.XDocument.Parse(await answer.Content.ReadAsStringAsync());
        Assert.Equal(root, document.Root!.Name.LocalName);
    }
}
