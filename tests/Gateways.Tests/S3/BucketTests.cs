using System.Reflection;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Tests.Fakes;

namespace QuilActors.Gateways.Tests.S3;

[Collection("net")]
public class BucketTests : IAsyncLifetime
{
    S3Server _server = null!;
    S3Client _client = null!;

    public async Task InitializeAsync()
    {
        _server = await S3Server.StartAsync();
        _client = _server.Client();
    }

    public async Task DisposeAsync()
    {
        _client.Dispose();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task Buckets_are_made_listed_and_removed()
    {
        Assert.Equal("404 NoSuchBucket", await _client.TryAsync("GET", "/one"));
        Assert.Equal("200", await _client.TryAsync("PUT", "/one"));
        Assert.Equal("409 BucketAlreadyOwnedByYou", await _client.TryAsync("PUT", "/one"));
        Assert.Equal("400 InvalidBucketName", await _client.TryAsync("PUT", "/One"));
        Assert.Equal("200", await _client.TryAsync("PUT", "/two"));
        var (_, list) = await _client.XmlAsync("GET", "/");
        Assert.Equal(["one", "two"], list!.Descendants().Where(node => node.Name.LocalName == "Name")
            .Select(node => node.Value));
        Assert.Equal("200", await _client.TryAsync("PUT", "/one/key"));
        Assert.Equal("409 BucketNotEmpty", await _client.TryAsync("DELETE", "/one"));
        Assert.Equal("204", await _client.TryAsync("DELETE", "/two"));
        using var head = await _client.SendAsync("HEAD", "/two");
        Assert.Equal(404, (int)head.StatusCode);
        Assert.Empty(await head.Content.ReadAsByteArrayAsync());
        Assert.NotEmpty(head.Headers.GetValues("x-amz-request-id").Single());
    }

    [Fact]
    public async Task Buckets_are_listed_in_pages()
    {
        foreach (var name in new[] { "aab", "aac", "aad", "bbb" })
            Assert.Equal("200", await _client.TryAsync("PUT", "/" + name));
        var (_, first) = await _client.XmlAsync("GET", "/?max-buckets=2&prefix=aa");
        var token = S3Client.Text(first!, "ContinuationToken");
        var (_, last) = await _client.XmlAsync("GET", $"/?continuation-token={token}&max-buckets=2&prefix=aa");
        Assert.Equal("", S3Client.Text(last!, "ContinuationToken"));
        Assert.Equal(["aab", "aac", "aad"], new[] { first!, last! }.SelectMany(page => page.Descendants())
            .Where(node => node.Name.LocalName == "Name").Select(node => node.Value));
    }

    [Fact]
    public async Task Odd_keys_are_listed_as_versions_and_removed()
    {
        Assert.Equal("200", await _client.TryAsync("PUT", "/one"));
        foreach (var key in new[] { "%20", "a%0A", "a%0D%2B" })
            Assert.Equal("200", await _client.TryAsync("PUT", "/one/" + key, []));
        var (_, list) = await _client.XmlAsync("GET", "/one?encoding-type=url&prefix=a%0A");
        Assert.Equal("a\n", S3Client.Text(list!, "Prefix"));
        var (_, versions) = await _client.XmlAsync("GET", "/one?encoding-type=url&versions");
        var found = S3Client.All(versions!, "Version")
            .Select(item => Uri.UnescapeDataString(S3Client.Text(item, "Key"))).ToArray();
        Assert.Equal([" ", "a\n", "a\r+"], found);
        var (_, deleted) = await _client.XmlAsync("POST", "/one?delete", "<Delete>" + string.Concat(found.Select(
            key => $"<Object><Key>{key.Replace("\r", "&#13;")}</Key><VersionId>null</VersionId></Object>"))
            + "</Delete>");
        Assert.Equal(3, S3Client.All(deleted!, "Deleted").Count());
        Assert.Equal("204", await _client.TryAsync("DELETE", "/one"));
    }

    [Theory]
    [InlineData(null, "200", 1)]
    [InlineData("eu-west-2", "200", 1)]
    [InlineData("ap-south-1", "400 IllegalLocationConstraintException", 0)]
    public async Task Buckets_are_in_every_region_unless_one_is_fixed(string? region, string created, int listed)
    {
        await using var server = await S3Server.StartAsync(new() { FixedRegion = region });
        using var client = server.Client();
        Assert.Equal("200", await client.TryAsync("PUT", "/one"));

        var (_, list) = await client.XmlAsync("GET", "/?bucket-region=eu-west-2");

        Assert.Equal(listed, S3Client.All(list!, "Buckets").Single().Elements().Count());
        Assert.Equal(created, await client.TryAsync("PUT", "/two", [.. "<CreateBucketConfiguration>"u8
            + "<LocationConstraint>eu-west-2</LocationConstraint></CreateBucketConfiguration>"u8]));
    }

    [Fact]
    public async Task Location_versioning_and_acl_are_canned()
    {
        Assert.Equal("200", await _client.TryAsync("PUT", "/one"));
        var (_, location) = await _client.XmlAsync("GET", "/one?location");
        Assert.Equal(("LocationConstraint", ""), (location!.Name.LocalName, location.Value));
        var (_, versioning) = await _client.XmlAsync("GET", "/one?versioning");
        Assert.Equal(("VersioningConfiguration", ""), (versioning!.Name.LocalName, versioning.Value));
        var (_, acl) = await _client.XmlAsync("GET", "/one?acl");
        Assert.Contains("FULL_CONTROL", acl!.Value, StringComparison.Ordinal);
        Assert.Equal("404 NoSuchBucket", await _client.TryAsync("GET", "/none?location"));
    }

    [Theory]
    [InlineData("GET", "/one?policy", "404 NoSuchBucketPolicy")]
    [InlineData("DELETE", "/one?policy", "204")]
    [InlineData("PUT", "/one?website", "400 NotImplemented")]
    [InlineData("PUT", "/one?versioning", "400 MalformedXML")]
    [InlineData("POST", "/one/key?restore", "400 NotImplemented")]
    [InlineData("GET", "/none?policy", "404 NoSuchBucket")]
    [InlineData("GET", "/one?notification", "200")]
    [InlineData("GET", "/one/key?versionId=3", "404 NoSuchVersion")]
    [InlineData("GET", "/one/key?versionId=null", "404 NoSuchKey")]
    [InlineData("PATCH", "/one/key", "405 MethodNotAllowed")]
    [InlineData("POST", "/one/key", "405 MethodNotAllowed")]
    [InlineData("DELETE", "/", "405 MethodNotAllowed")]
    [InlineData("GET", "/one?max-keys=-1", "400 InvalidArgument")]
    [InlineData("GET", "/one?max-keys=x", "400 InvalidArgument")]
    [InlineData("GET", "/one?encoding-type=xml", "400 InvalidArgument")]
    [InlineData("GET", "/one?continuation-token=xyz&list-type=2", "400 InvalidArgument")]
    [InlineData("GET", "/one/%FF", "400 InvalidURI")]
    [InlineData("GET", "/one/a%00b", "400")]
    [InlineData("GET", "/one/none", "404 NoSuchKey")]
    public async Task What_is_not_there_is_told_by_its_code(string method, string target, string answer)
    {
        Assert.Equal("200", await _client.TryAsync("PUT", "/one"));
        Assert.Equal(answer, await _client.TryAsync(method, target));
    }

    [Theory]
    [InlineData("x-amz-acl", "public-read", "AccessControlListNotSupported")]
    [InlineData("x-amz-grant-read", "id=1", "AccessControlListNotSupported")]
    [InlineData("x-amz-object-lock-mode", "GOVERNANCE", "InvalidArgument")]
    [InlineData("x-amz-server-side-encryption", "aws:kms", "NotImplemented")]
    public async Task A_header_whose_effect_is_missing_is_refused(string name, string value, string code)
    {
        Assert.Equal("200", await _client.TryAsync("PUT", "/one"));
        Assert.Equal($"400 {code}", await _client.TryAsync("PUT", "/one/key", [], (name, value)));
    }

    [Theory]
    [InlineData(FilesError.NoSuchBucket, "404 NoSuchBucket")]
    [InlineData(FilesError.NoSuchKey, "404 NoSuchKey")]
    [InlineData(FilesError.NoSuchUpload, "404 NoSuchUpload")]
    [InlineData(FilesError.BucketAlreadyOwned, "409 BucketAlreadyOwnedByYou")]
    [InlineData(FilesError.BucketNotEmpty, "409 BucketNotEmpty")]
    [InlineData(FilesError.InvalidBucketName, "400 InvalidBucketName")]
    [InlineData(FilesError.InvalidKey, "400 InvalidArgument")]
    [InlineData(FilesError.InvalidBlock, "400 InvalidArgument")]
    [InlineData(FilesError.NoQuorum, "503 SlowDown")]
    [InlineData(FilesError.Busy, "503 SlowDown")]
    [InlineData(FilesError.DiskFull, "507 InsufficientStorage")]
    [InlineData(FilesError.OverQuota, "403 QuotaExceeded")]
    [InlineData(FilesError.ReadOnly, "503 ServiceUnavailable")]
    [InlineData(FilesError.Integrity, "500 InternalError")]
    [InlineData(FilesError.TooLarge, "400 EntityTooLarge")]
    [InlineData(FilesError.InvalidPart, "400 InvalidPart")]
    [InlineData(FilesError.InvalidPartOrder, "400 InvalidPartOrder")]
    [InlineData(FilesError.PartTooSmall, "400 EntityTooSmall")]
    [InlineData(FilesError.ConditionFailed, "412 PreconditionFailed")]
    [InlineData(FilesError.ConditionRace, "409 ConditionalRequestConflict")]
    [InlineData(FilesError.NoSuchVersion, "404 NoSuchVersion")]
    [InlineData(FilesError.IsMarker, "405 MethodNotAllowed")]
    [InlineData(FilesError.Locked, "403 AccessDenied")]
    [InlineData(FilesError.NoLock, "400 InvalidRequest")]
    [InlineData(FilesError.InvalidSetting, "400 MalformedXML")]
    async Task Every_failure_of_the_primitive_has_its_code(FilesError error, string answer)
    {
        _server.Files.Fault = _ => new FilesFailed(error, "why") { Code = "MalformedXML" };
        Assert.Equal(answer, await _client.TryAsync("GET", "/one/key"));
    }

    [Fact]
    public void Every_failure_of_the_primitive_is_in_the_table_above()
        => Assert.Equal(Enum.GetValues<FilesError>().Length, typeof(BucketTests)
            .GetMethod(nameof(Every_failure_of_the_primitive_has_its_code),
                BindingFlags.Instance | BindingFlags.NonPublic)!
            .GetCustomAttributes(typeof(InlineDataAttribute), false).Length);

    [Fact]
    public async Task A_fault_of_ours_is_told_without_its_inside()
    {
        _server.Files.Fault = _ => throw new InvalidOperationException("secret detail");
        using var response = await _client.SendAsync("GET", "/one/key");
        var text = await response.Content.ReadAsStringAsync();
        Assert.Equal(500, (int)response.StatusCode);
        Assert.DoesNotContain("secret", text, StringComparison.Ordinal);
        Assert.Contains(response.Headers.GetValues("x-amz-request-id").Single(), text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_answer_in_time_is_told_to_slow_down()
    {
        _server.Files.Fault = _ => throw new TimeoutException();
        Assert.Equal("503 SlowDown", await _client.TryAsync("GET", "/one/key"));
    }

    [Fact]
    public async Task Pages_neither_repeat_nor_skip()
    {
        Assert.Equal("200", await _client.TryAsync("PUT", "/one"));
        string[] keys = ["a", "b/1", "b/2", "c%20d", "e+f", "z%C3%A4"];
        foreach (var key in keys)
            Assert.Equal("200", await _client.TryAsync("PUT", "/one/" + key.Replace("+", "%2B",
                StringComparison.Ordinal)));
        var seen = new List<string>();
        var token = "";
        do
        {
            var (_, xml) = await _client.XmlAsync("GET",
                $"/one?{(token.Length > 0 ? $"continuation-token={token}&" : "")}delimiter=%2F&encoding-type=url"
                + "&list-type=2&max-keys=2");
            seen.AddRange(S3Client.All(xml!, "Contents").Select(item => S3Client.Text(item, "Key")));
            seen.AddRange(S3Client.All(xml!, "CommonPrefixes").Select(item => S3Client.Text(item, "Prefix")));
            Assert.InRange(int.Parse(S3Client.Text(xml!, "KeyCount")), 1, 2);
            token = S3Client.Text(xml!, "NextContinuationToken");
        }
        while (token.Length > 0);
        Assert.Equal(["a", "b/", "c%20d", "e%2Bf", "z%C3%A4"], seen);
        var (_, first) = await _client.XmlAsync("GET", "/one?max-keys=1&prefix=b%2F");
        Assert.Equal("b/1", S3Client.Text(first!, "NextMarker"));
        Assert.Equal("true", S3Client.Text(first!, "IsTruncated"));
        var (_, second) = await _client.XmlAsync("GET", "/one?marker=b%2F1&prefix=b%2F");
        Assert.Equal(["b/2"], S3Client.All(second!, "Contents").Select(item => S3Client.Text(item, "Key")));
        var (_, none) = await _client.XmlAsync("GET", "/one?list-type=2&max-keys=0");
        Assert.Equal("0", S3Client.Text(none!, "KeyCount"));
    }

    [Fact]
    public async Task A_key_with_control_characters_can_be_listed_encoded()
    {
        Assert.Equal("200", await _client.TryAsync("PUT", "/one"));
        Assert.Equal("200", await _client.TryAsync("PUT", "/one/a%01b"));
        var (_, xml) = await _client.XmlAsync("GET", "/one?encoding-type=url");
        Assert.Equal("a%01b", S3Client.Text(S3Client.All(xml!, "Contents").Single(), "Key"));
    }

    [Fact]
    public async Task A_wrong_key_or_secret_is_refused_before_anything_is_asked()
    {
        _server.Files.Fault = _ => throw new InvalidOperationException("asked");
        using var raw = new RawClient(_server.Url);
        var head = raw.Head("PUT", "/one", "", 0);
        foreach (var (from, to, answer) in new[]
        {
            ("", "", "500"), ("AKQA", "AKQB", "403"), ("Signature=", "Signature=0", "400"),
            ("PUT /one", "PUT /two", "403"), ("/us-east-1/s3/", "/us-east-1/sqs/", "403"),
        })
        {
            var changed = from.Length == 0 ? head : head.Replace(from, to, StringComparison.Ordinal);
            Assert.StartsWith($"HTTP/1.1 {answer}", await raw.TalkAsync(changed, []), StringComparison.Ordinal);
        }
        // Without any signature the policy of the bucket is all that is asked for.
        _server.Files.Fault = message => message is HeadBucket ? null : throw new InvalidOperationException("asked");
        using var open = new HttpClient();
        Assert.Equal(403, (int)(await open.GetAsync(new Uri(_server.Url, "/one/key"))).StatusCode);
    }

    [Fact]
    public async Task A_body_is_asked_for_only_after_authentication()
    {
        Assert.Equal("200", await _client.TryAsync("PUT", "/one"));
        using var raw = new RawClient(_server.Url);
        var head = raw.Head("PUT", "/one/key", "hello", 5)
            .Replace("Connection: close", "Connection: close\r\nExpect: 100-continue", StringComparison.Ordinal);
        Assert.Equal(["HTTP/1.1 100 Continue", "HTTP/1.1 200 OK"], await raw.ContinueAsync(head, "hello"));
        var bad = head.Replace("AKQA", "AKQB", StringComparison.Ordinal);
        Assert.Equal("HTTP/1.1 403 Forbidden", (await raw.ContinueAsync(bad, ""))[0]);
    }

    [Fact]
    public async Task A_bucket_may_be_named_by_the_host()
    {
        Assert.Equal("200", await _client.TryAsync("PUT", "/one"));
        Assert.Equal("200", await _client.TryAsync("PUT", "/one/key", "x"u8.ToArray()));
        using var raw = new RawClient(new Uri($"http://one.localhost:{_server.Url.Port}"), _server.Url);
        Assert.EndsWith("\r\n\r\nx", await raw.SendAsync("GET", "/key", ""), StringComparison.Ordinal);
    }
}

public class AdmissionTests
{
    static readonly AdmissionLimits _limits = new() { RunningMax = 4, WaitingMax = 2, RunningPerAccountMax = 3 };

    [Fact]
    public async Task Beyond_the_running_some_wait_and_the_rest_are_turned_away()
    {
        var admission = new Admission(_limits, static () => false, TimeProvider.System);
        var running = new List<IDisposable>();
        foreach (var account in new[] { "a", "a", "a", "b" })
            running.Add((await admission.EnterAsync(account, default))!);
        var first = admission.EnterAsync("b", default).AsTask();
        var second = admission.EnterAsync("a", default).AsTask();
        Assert.False(first.IsCompleted || second.IsCompleted);
        Assert.Null(await admission.EnterAsync("c", default));
        running[0].Dispose();
        running[0].Dispose();
        using var third = await first;
        Assert.False(second.IsCompleted);
        third!.Dispose();
        Assert.NotNull(await second);
        Assert.Equal(4, admission.Running);
    }

    [Fact]
    public async Task One_account_cannot_take_all_places()
    {
        var admission = new Admission(_limits, static () => false, TimeProvider.System);
        for (var i = 0; i < 3; i++)
            Assert.NotNull(await admission.EnterAsync("a", default));
        var waits = admission.EnterAsync("a", default).AsTask();
        Assert.False(waits.IsCompleted);
        Assert.Equal(3, admission.Running);
        Assert.True(admission.EnterAsync("b", default).AsTask().IsCompletedSuccessfully);
        Assert.Equal(4, admission.Running);
    }

    [Fact]
    public async Task A_waiting_request_may_give_up_and_loses_no_place()
    {
        var admission = new Admission(_limits with { RunningMax = 1 }, static () => false, TimeProvider.System);
        var running = await admission.EnterAsync("a", default);
        using var cancel = new CancellationTokenSource();
        var waits = admission.EnterAsync("b", cancel.Token).AsTask();
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waits);
        running!.Dispose();
        Assert.Equal(0, admission.Running);
        Assert.NotNull(await admission.EnterAsync("c", default));
    }

    [Fact]
    public async Task Who_waits_too_long_is_turned_away_and_loses_no_place()
    {
        var admission = new Admission(
            _limits with { RunningMax = 1, WaitMax = TimeSpan.FromMilliseconds(1) }, static () => false,
            TimeProvider.System);
        var running = await admission.EnterAsync("a", default);
        Assert.Null(await admission.EnterAsync("b", default));
        running!.Dispose();
        Assert.Equal(0, admission.Running);
    }

    [Fact]
    public async Task A_lagging_node_halves_the_limits()
    {
        var admission = new Admission(_limits, static () => true, TimeProvider.System);
        Assert.NotNull(await admission.EnterAsync("a", default));
        var waits = admission.EnterAsync("a", default).AsTask();
        Assert.False(waits.IsCompleted);
        Assert.Null(await admission.EnterAsync("a", default));
    }
}
