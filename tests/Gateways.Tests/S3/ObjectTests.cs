using System.Security.Cryptography;
using System.Text;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Tests.Fakes;
using QuilActors.Tests.Shared;

namespace QuilActors.Gateways.Tests.S3;

[Collection("net")]
public class ObjectTests : DocsBucketTests
{
    static byte[] Random(int length)
    {
        var bytes = new byte[length];
        new Random(length).NextBytes(bytes);
        return bytes;
    }

    async Task<byte[]> GetAsync(string target)
    {
        using var response = await Client.SendAsync("GET", target);
        Assert.Equal(200, (int)response.StatusCode);
        return await response.Content.ReadAsByteArrayAsync();
    }

    [Fact]
    public async Task A_presigned_url_gives_its_object_the_metadata_that_it_names()
    {
        Assert.Equal(200, await Client.SendPresignedAsync("PUT", "/docs/a",
            [("x-amz-meta-colour", "dark blue"), ("x-amz-checksum-crc32", "AAAAAA==")], "x"u8.ToArray()));
        using var head = await Client.SendAsync("HEAD", "/docs/a");
        Assert.Equal("dark blue", head.Headers.GetValues("x-amz-meta-colour").Single());
        Assert.Equal(400, await Client.SendPresignedAsync("PUT", "/docs/b", [("x-amz-acl", "public-read")], []));
    }

    [Fact]
    public async Task A_read_asks_for_its_object_without_waiting_for_the_bucket()
    {
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/a", "x"u8.ToArray()));
        var (objectAsked, lookups) = (new TaskCompletionSource(), 0);
        Server.Files.Pause = message =>
        {
            if (message is HeadObject && Interlocked.Increment(ref lookups) == 1)
                objectAsked.SetResult();
            return message is HeadBucket ? objectAsked.Task.WaitAsync(Hang.Limit) : Task.CompletedTask;
        };
        Assert.Equal("x"u8.ToArray(), await GetAsync("/docs/a"));
        Assert.Equal(1, lookups);
    }

    [Fact]
    public async Task An_error_is_not_encoded_like_its_object()
    {
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/a", "x"u8.ToArray(), ("content-encoding", "gzip"),
            ("x-amz-meta-colour", "blue"), ("cache-control", "max-age=9")));
        using var beyond = await Client.SendAsync("GET", "/docs/a", null, ("range", "bytes=5-"));
        Assert.Equal(416, (int)beyond.StatusCode);
        Assert.Equal(("", "application/xml", "bytes */1"), (string.Join(",", beyond.Content.Headers.ContentEncoding),
            beyond.Content.Headers.ContentType!.ToString(), beyond.Content.Headers.ContentRange!.ToString()));
        Assert.False(beyond.Headers.Contains("x-amz-meta-colour") || beyond.Headers.Contains("cache-control"));
        Server.Files.Fault = static message => message is ReadBlock ? new FilesFailed(FilesError.Busy, "why") : null;
        using var busy = await Client.SendAsync("GET", "/docs/a");
        Assert.Equal((503, 0), ((int)busy.StatusCode, busy.Content.Headers.ContentEncoding.Count));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(1 << 20)]
    [InlineData((1 << 20) + 1)]
    [InlineData((10 << 20) + 12345)]
    public async Task What_was_put_is_got_and_its_etag_is_the_md5(int length)
    {
        var content = Random(length);
        using var put = await Client.SendAsync("PUT", "/docs/a/b", content);
        Assert.Equal(200, (int)put.StatusCode);
        Assert.Equal($"\"{Convert.ToHexStringLower(MD5.HashData(content))}\"", put.Headers.ETag!.Tag);
        Assert.Equal(content, await GetAsync("/docs/a/b"));
        Assert.Equal(0, Server.Files.OpenUploads);
    }

    [Theory]
    [InlineData("/docs/a%20b%2Bc", "/docs/a%20b%2Bc")]
    [InlineData("/docs/a//b/../c/.", "/docs/a//b/../c/.")]
    [InlineData("/docs/%C3%A4%E2%82%AC", "/docs/%C3%A4%E2%82%AC")]
    [InlineData("/docs/%3Cimg%20onerror%3D1%3E", "/docs/%3Cimg%20onerror%3D1%3E")]
    public async Task A_key_is_taken_byte_by_byte(string put, string get)
    {
        // HttpClient would resolve the dots, so the target goes over a socket of its own.
        using var raw = new RawClient(Server.Url);
        Assert.StartsWith("HTTP/1.1 200", await raw.SendAsync("PUT", put, "x"), StringComparison.Ordinal);
        Assert.EndsWith("\r\n\r\nx", await raw.SendAsync("GET", get, ""), StringComparison.Ordinal);
        var (_, list) = await Client.XmlAsync("GET", "/docs?encoding-type=url&list-type=2");
        var key = S3Client.Text(S3Client.All(list!, "Contents").Single(), "Key");
        Assert.Equal(put["/docs/".Length..], key);
    }

    [Theory]
    [InlineData("bytes=0-9", 206, 0, 10)]
    [InlineData("bytes=1048570-1048580", 206, 1_048_570, 11)]
    [InlineData("bytes=2999990-", 206, 2_999_990, 10)]
    [InlineData("bytes=-5", 206, 2_999_995, 5)]
    [InlineData("bytes=-5000000", 206, 0, 3_000_000)]
    [InlineData("bytes=2999999-9999999", 206, 2_999_999, 1)]
    [InlineData("bytes=0-0,5-6", 200, 0, 3_000_000)]
    [InlineData("bytes=9-1", 200, 0, 3_000_000)]
    [InlineData("lines=1-2", 200, 0, 3_000_000)]
    public async Task A_range_gives_exactly_its_bytes(string range, int status, int start, int length)
    {
        var content = Random(3_000_000);
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/r", content));
        using var response = await Client.SendAsync("GET", "/docs/r", null, ("range", range));
        Assert.Equal(status, (int)response.StatusCode);
        Assert.Equal(content[start..(start + length)], await response.Content.ReadAsByteArrayAsync());
        if (status == 206)
            Assert.Equal($"bytes {start}-{start + length - 1}/3000000",
                response.Content.Headers.ContentRange!.ToString());
    }

    [Fact]
    public async Task A_range_behind_the_end_is_refused()
    {
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/r", Random(10)));
        Assert.Equal("416 InvalidRange", await Client.TryAsync("GET", "/docs/r", null, ("range", "bytes=10-")));
        Assert.Equal("416 InvalidRange", await Client.TryAsync("GET", "/docs/r", null, ("range", "bytes=-0")));
    }

    [Fact]
    public async Task Conditions_are_kept()
    {
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/c", "x"u8.ToArray()));
        const string Etag = "\"9dd4e461268c8034f5c8564e155c67a6\"";
        foreach (var (name, value, answer) in new[]
        {
            ("if-match", Etag, "200"), ("if-match", "*", "200"), ("if-match", "\"a\"", "412 PreconditionFailed"),
            ("if-none-match", Etag, "304"), ("if-none-match", "\"a\", \"b\"", "200"),
            ("if-modified-since", "Tue, 14 Nov 2023 22:13:21 GMT", "304"),
            ("if-modified-since", "Tue, 14 Nov 2023 22:13:20 GMT", "200"),
            ("if-unmodified-since", "Tue, 14 Nov 2023 22:13:21 GMT", "200"),
            ("if-unmodified-since", "Tue, 14 Nov 2023 22:13:20 GMT", "412 PreconditionFailed"),
        })
            Assert.Equal((name, answer), (name, await Client.TryAsync("GET", "/docs/c", null, (name, value))));
    }

    [Fact]
    public async Task Metadata_and_headers_come_back()
    {
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/m", "x"u8.ToArray(),
            ("x-amz-meta-colour", "blue"), ("content-type", "text/x"), ("content-encoding", "aws-chunked,gzip"),
            ("cache-control", "no-store")));
        using var head = await Client.SendAsync("HEAD", "/docs/m");
        Assert.Equal("blue", head.Headers.GetValues("x-amz-meta-colour").Single());
        Assert.Equal("text/x", head.Content.Headers.ContentType!.ToString());
        Assert.Equal("gzip", head.Content.Headers.ContentEncoding.Single());
        Assert.Equal("no-store", head.Headers.CacheControl!.ToString());
        Assert.Equal(1, head.Content.Headers.ContentLength);
        Assert.Equal("Tue, 14 Nov 2023 22:13:21 GMT", head.Content.Headers.GetValues("Last-Modified").Single());
        using var changed = await Client.SendAsync("GET", "/docs/m?response-content-type=text%2Fplain");
        Assert.Equal("text/plain", changed.Content.Headers.ContentType!.ToString());
    }

    /// <summary>All that a request can bring: what is taken can be read again.</summary>
    [Fact]
    public async Task Metadata_that_no_answer_can_carry_is_refused()
    {
        foreach (var c in Enumerable.Range(1, 127).Select(code => (char)code).Where(c => c is not ('\r' or '\n')))
        {
            var value = $"a{c}b";
            foreach (var name in new[] { "x-amz-meta-a", "content-disposition", "content-type" })
            {
                var put = await Client.TryAsync("PUT", "/docs/m", [], (name, value));
                Assert.Equal(char.IsControl(c) && c != '\t' ? "400 InvalidArgument" : "200", put);
            }
            if (!char.IsControl(c))
                Assert.Equal("200", await Client.TryAsync("GET", "/docs/m"));
        }
    }

    [Fact]
    public async Task An_object_with_metadata_that_no_answer_can_carry_is_read_without_it()
    {
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/m", "x"u8.ToArray(), ("x-amz-meta-a", "blue")));
        Server.Files.Change = answer => answer is ObjectInfo info
            ? info with
            {
                ContentType = "text/\u0001",
                Metadata = new Dictionary<string, string>(info.Metadata) { ["b"] = "\u001b", [":expires"] = "\u007f" },
            }
            : answer;
        using var read = await Client.SendAsync("GET", "/docs/m");
        Assert.Equal("x", await read.Content.ReadAsStringAsync());
        Assert.Equal("blue", read.Headers.GetValues("x-amz-meta-a").Single());
        Assert.Equal("2", read.Headers.GetValues("x-amz-missing-meta").Single());
        Assert.Equal("binary/octet-stream", read.Content.Headers.ContentType!.ToString());
    }

    [Theory]
    [InlineData(2043, "200")]
    [InlineData(2044, "400 MetadataTooLarge")]
    public async Task Metadata_has_a_limit(int length, string answer)
        => Assert.Equal(answer, await Client.TryAsync(
            "PUT", "/docs/m", [], ("x-amz-meta-abcde", new string('x', length))));

    [Theory]
    [InlineData(1024, "200")]
    [InlineData(1025, "400 KeyTooLongError")]
    public async Task A_key_has_a_limit(int length, string answer)
        => Assert.Equal(answer, await Client.TryAsync("PUT", "/docs/" + new string('k', length)));

    [Fact]
    public async Task A_body_unlike_its_promise_leaves_no_object()
    {
        var body = "hello"u8.ToArray();
        var other = Convert.ToHexStringLower(SHA256.HashData("x"u8));
        foreach (var (name, value, answer) in new[]
        {
            ("x-amz-content-sha256", other, "400 XAmzContentSHA256Mismatch"),
            ("content-md5", "XrY7u+Ae7tCTyyK7j1rNww==", "400 BadDigest"),
            ("content-md5", "XrY7u", "400 InvalidDigest"),
            ("x-amz-checksum-crc32", "AAAAAA==", "400 BadDigest"),
            ("x-amz-checksum-crc32", "AAAAAAA=", "400 BadDigest"),
            ("x-amz-trailer", "x-amz-checksum-crc32", "400 InvalidRequest"),
        })
        {
            Assert.Equal((value, answer), (value, await Client.TryAsync("PUT", "/docs/bad", body, (name, value))));
            Assert.Equal("404 NoSuchKey", await Client.TryAsync("GET", "/docs/bad"));
            Assert.Equal(0, Server.Files.OpenUploads);
        }
    }

    [Theory]
    [InlineData("x-amz-checksum-crc32", "NhCmhg==")]
    [InlineData("x-amz-checksum-crc32c", "mnG7TA==")]
    [InlineData("x-amz-checksum-sha1", "qvTGHdzF6KLavt4PO0gs2a6pQ00=")]
    [InlineData("x-amz-checksum-sha256", "LPJNul+wow4m6DsqxbninhsWHlwfp0JecwQzYpOLmCQ=")]
    public async Task A_checksum_that_fits_is_answered(string name, string value)
    {
        using var put = await Client.SendAsync("PUT", "/docs/sum", "hello"u8.ToArray(), (name, value));
        Assert.Equal(200, (int)put.StatusCode);
        Assert.Equal(value, put.Headers.GetValues(name).Single());
    }

    [Fact]
    public async Task A_truncated_body_leaves_no_object()
    {
        using var raw = new RawClient(Server.Url);
        await raw.SendTruncatedAsync("/docs/cut", declared: 3_000_000, sent: 2_000_000);
        await raw.UntilAsync(() => Server.Files.OpenUploads == 0);
        Assert.Equal("404 NoSuchKey", await Client.TryAsync("GET", "/docs/cut"));
    }

    [Theory]
    [InlineData("GET", "/docs/f", 200)]
    [InlineData("HEAD", "/docs/none", 404)]
    [InlineData("HEAD", "/docs", 200)]
    [InlineData("GET", "/docs?list-type=2", 200)]
    [InlineData("GET", "/", 200)]
    public async Task Who_asks_for_it_gets_an_old_answer_with_its_age(string method, string target, int status)
    {
        using var stored = await Client.SendAsync("PUT", "/docs/f", Random(9));
        Server.Files.Fault = static message => message switch
        {
            GetStaleness => new Staleness(7),
            HeadBucket { IsEventual: false } or HeadObject { IsEventual: false } or ListBuckets { IsEventual: false }
                or ListObjects { IsEventual: false } => new FilesFailed(FilesError.NoQuorum, "alone"),
            _ => null,
        };
        using var strong = await Client.SendAsync(method, target);
        using var old = await Client.SendAsync(method, target, null, ("x-quil-consistency", "Eventual"));
        Assert.Equal((503, status), ((int)strong.StatusCode, (int)old.StatusCode));
        Assert.Equal("7", old.Headers.GetValues("x-quil-stale-frames").Single());
    }

    [Fact]
    public async Task A_failure_while_storing_is_told_and_leaves_no_object()
    {
        Server.Files.Fault = message => message is StoreBlock { Number: 2 }
            ? new FilesFailed(FilesError.NoQuorum, "1 of 2 replicas answered")
            : null;
        using var response = await Client.SendAsync("PUT", "/docs/f", Random(5 << 20));
        Assert.Equal(503, (int)response.StatusCode);
        Assert.Equal("1", response.Headers.GetValues("Retry-After").Single());
        Assert.Contains("SlowDown", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal(0, Server.Files.OpenUploads);
        Assert.Equal("404 NoSuchKey", await Client.TryAsync("GET", "/docs/f"));
    }

    [Fact]
    public async Task A_range_whose_first_block_is_unavailable_gets_503()
    {
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/i", Random(3 << 20)));
        Server.Files.Fault = message => message is ReadBlock { Number: 1 }
            ? new FilesFailed(FilesError.NoQuorum, "too few holders answer")
            : null;
        Assert.Equal("503 SlowDown", await Client.TryAsync("GET", "/docs/i", null, ("range", "bytes=2000000-")));
    }

    [Fact]
    public async Task A_block_that_cannot_be_read_cuts_the_connection()
    {
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/i", Random(8 << 20)));
        Server.Files.Fault = message => message is ReadBlock { Number: 5 }
            ? new FilesFailed(FilesError.Integrity, "block 5 has another hash")
            : null;
        using var response = await Client.SendAsync("GET", "/docs/i");
        await Assert.ThrowsAnyAsync<Exception>(() => response.Content.ReadAsByteArrayAsync());
    }

    [Fact]
    public async Task A_copy_has_the_content_and_the_metadata_or_new_ones()
    {
        var content = Random(3 << 20);
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/from", content, ("x-amz-meta-a", "1")));
        Assert.Equal("200", await Client.TryAsync(
            "PUT", "/docs/to", null, ("x-amz-copy-source", "/docs/from")));
        Assert.Equal(content, await GetAsync("/docs/to"));
        using (var head = await Client.SendAsync("HEAD", "/docs/to"))
            Assert.Equal("1", head.Headers.GetValues("x-amz-meta-a").Single());
        Assert.Equal("400 InvalidRequest", await Client.TryAsync(
            "PUT", "/docs/from", null, ("x-amz-copy-source", "docs/from")));
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/from", null, ("x-amz-copy-source", "docs/from"),
            ("x-amz-metadata-directive", "REPLACE"), ("x-amz-meta-b", "2")));
        using (var head = await Client.SendAsync("HEAD", "/docs/from"))
            Assert.Equal("2", head.Headers.GetValues("x-amz-meta-b").Single());
        Assert.Equal("404 NoSuchKey", await Client.TryAsync(
            "PUT", "/docs/to", null, ("x-amz-copy-source", "docs/none")));
    }

    [Fact]
    public async Task Deleting_is_repeatable_and_can_take_many()
    {
        foreach (var key in new[] { "a", "b", "c" })
            Assert.Equal("200", await Client.TryAsync("PUT", "/docs/" + key));
        Assert.Equal("204", await Client.TryAsync("DELETE", "/docs/a"));
        Assert.Equal("204", await Client.TryAsync("DELETE", "/docs/a"));
        var (status, xml) = await Client.XmlAsync("POST", "/docs?delete",
            "<Delete><Object><Key>b</Key></Object><Object><Key>none</Key></Object></Delete>");
        Assert.Equal(200, status);
        Assert.Equal(["b", "none"], S3Client.All(xml!, "Deleted").Select(item => S3Client.Text(item, "Key")));
        var (_, list) = await Client.XmlAsync("GET", "/docs");
        Assert.Equal(["c"], S3Client.All(list!, "Contents").Select(item => S3Client.Text(item, "Key")));
        foreach (var body in new[]
        {
            "<Delete/>", "<Delete><Object/></Delete>", "<Other/>", "no xml",
            "<!DOCTYPE d [<!ENTITY e \"x\">]><Delete><Object><Key>&e;</Key></Object></Delete>",
            $"<Delete>{string.Concat(Enumerable.Repeat("<Object><Key>k</Key></Object>", 1001))}</Delete>",
        })
            Assert.Equal("400 MalformedXML", await Client.TryAsync(
                "POST", "/docs?delete", Encoding.UTF8.GetBytes(body)));
    }
}
