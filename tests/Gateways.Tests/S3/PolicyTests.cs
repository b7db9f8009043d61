using System.Text;
using Microsoft.AspNetCore.Http;
using QuilActors.Gateways.S3;
using QuilActors.Gateways.SigV4;
using QuilActors.Gateways.Tests.Fakes;

namespace QuilActors.Gateways.Tests.S3;

/// <summary>Requests without a signature, and forms.</summary>
public sealed class PolicyTests : DocsBucketTests
{
    const string Credential = S3Server.AccessKeyId + "/20300101/us-east-1/s3/aws4_request";

    [Fact]
    public async Task A_stranger_may_do_what_the_policy_says_and_learns_nothing_else()
    {
        await Client.TryAsync("PUT", "/docs/open/a", [1]);
        await Client.TryAsync("PUT", "/docs/closed", [1]);
        Assert.Equal(403, await UnsignedAsync("GET", "/docs/open/a"));
        await AllowAsync("['s3:GetObject','s3:PutObject']", "open/*");
        foreach (var (method, target, status) in ((string, string, int)[])
        [
            ("GET", "/docs/open/a", 200), ("HEAD", "/docs/open/a", 200), ("PUT", "/docs/open/b", 200),
            ("GET", "/docs/open/none", 403), ("GET", "/docs/closed", 403), ("DELETE", "/docs/open/a", 403),
            ("GET", "/docs", 403), ("GET", "/", 403), ("GET", "/none/a", 403), ("PUT", "/more", 403),
            ("GET", "/docs?policy", 403), ("GET", "/docs/open/a?tagging", 403), ("GET", "/docs/open/a?torrent", 403),
            ("GET", "/docs/open/a?response-content-type=text/html", 400),
        ])
            Assert.Equal((target, status), (target, await UnsignedAsync(method, target)));
        Assert.Equal(403, await UnsignedAsync("PUT", "/docs/open/c", ("x-amz-copy-source", "docs/closed")));
        Assert.Equal(403, await UnsignedAsync("GET", "/docs/open/a", ("authorization", "AWS4-HMAC-SHA256 a=b")));
        await Client.XmlAsync("PUT", "/docs?versioning",
            "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        Assert.Equal(403, await UnsignedAsync("GET", "/docs/open/a?versionId=null"));
        await Client.XmlAsync("PUT", "/docs?publicAccessBlock", "<PublicAccessBlockConfiguration>"
            + "<RestrictPublicBuckets>true</RestrictPublicBuckets></PublicAccessBlockConfiguration>");
        Assert.Equal(403, await UnsignedAsync("GET", "/docs/open/a"));
    }

    [Theory]
    [InlineData("PutObjectTagging", "PUT", "/docs/b", "x-amz-tagging", "a=1")]
    [InlineData("PutObjectTagging", "PUT", "/docs/b", "x-amz-copy-source", "docs/a")]
    [InlineData("GetObjectTagging", "PUT", "/docs/b", "x-amz-copy-source", "docs/a")]
    [InlineData("GetObjectAttributes", "GET", "/docs/a?attributes", "x-amz-object-attributes", "ETag")]
    public async Task A_deny_of_a_secondary_action_refuses_the_request(
        string action, string method, string target, string header, string value)
    {
        await Client.TryAsync("PUT", "/docs/a", [1], ("x-amz-tagging", "a=1"));
        await Client.XmlAsync("PUT", "/docs?policy",
            $$$"""{"Statement":{"Effect":"Deny","Principal":"*","Action":"s3:{{{action}}}","Resource":"*"}}""");
        Assert.Equal("403 AccessDenied", await Client.TryAsync(method, target, [], (header, value)));
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/b", [1]));
    }

    [Fact]
    public async Task Only_a_listing_can_meet_a_condition_on_the_prefix()
    {
        await Client.XmlAsync("PUT", "/docs?policy", """
            {"Statement":{"Effect":"Allow","Principal":"*","Action":"s3:*","Resource":"arn:aws:s3:::docs",
            "Condition":{"StringEquals":{"s3:prefix":"open"}}}}
            """);
        Assert.Equal(200, await UnsignedAsync("GET", "/docs?prefix=open"));
        Assert.Equal(403, await UnsignedAsync("DELETE", "/docs?prefix=open"));
    }

    [Fact]
    public async Task A_condition_sees_the_address_of_the_client_and_the_tags_of_the_object()
    {
        await Client.TryAsync("PUT", "/docs/a", [1], ("x-amz-tagging", "Open=yes"));
        await Client.TryAsync("PUT", "/docs/b", [1]);
        await AllowAsync("'s3:GetObject'", "*", ",'Condition':{'IpAddress':{'aws:SourceIp':'127.0.0.0/8'},"
            + "'StringEquals':{'s3:ExistingObjectTag/Open':'yes'}}");
        Assert.Equal((200, 403), (await UnsignedAsync("GET", "/docs/a"), await UnsignedAsync("GET", "/docs/b")));
        await AllowAsync("'s3:GetObject'", "*", ",'Condition':{'IpAddress':{'aws:SourceIp':'192.0.2.1'}}");
        Assert.Equal(403, await UnsignedAsync("GET", "/docs/a", ("x-forwarded-for", "192.0.2.1")));
    }

    [Theory]
    [InlineData("", "", 3, "204")]
    [InlineData("", "", 1, "400 EntityTooSmall")]
    [InlineData("", "", 5, "400 EntityTooLarge")]
    [InlineData("key", "other/a", 3, "403 AccessDenied")]
    [InlineData("x-amz-meta-more", "1", 3, "403 AccessDenied")]
    [InlineData("x-ignore-more", "1", 3, "204")]
    [InlineData("Content-Type", "text/plain, image/svg+xml", 3, "403 AccessDenied")]
    [InlineData("x-amz-signature", "00", 3, "403 SignatureDoesNotMatch")]
    [InlineData("x-amz-algorithm", "none", 3, "400 InvalidArgument")]
    [InlineData("success_action_status", "201", 3, "201")]
    public async Task A_form_is_stored_if_it_is_as_its_signed_policy_says(
        string field, string value, int bytes, string answer)
    {
        var fields = Signed("2999-01-01T00:00:00Z");
        if (field.Length > 0)
            fields[field] = value;
        Assert.Equal(answer, await PostAsync(fields, bytes));
        Assert.Equal(answer.Length == 3 ? "200" : "404", await Client.TryAsync("HEAD", "/docs/up/me.txt"));
        Assert.Equal(0, Server.Files.OpenUploads);
    }

    [Fact]
    public async Task A_form_that_is_late_unsigned_overlong_or_cut_off_stores_nothing()
    {
        Assert.Equal("403 AccessDenied", await PostAsync(Signed("2001-01-01T00:00:00Z"), 3));
        Assert.Equal("400 InvalidPolicyDocument", await PostAsync(Signed("soon"), 3));
        Assert.Equal("403 AccessDenied", await PostAsync(new() { ["key"] = "a" }, 3));
        Assert.Equal("400 MaxPostPreDataLengthExceededError",
            await PostAsync(new() { ["key"] = new string('a', PostedForm.FieldBytesMax) }, 3));
        await AllowAsync("'s3:PutObject'", "*");
        Assert.Equal("400 MalformedPOSTRequest", await PostAsync(new() { ["key"] = "a" }, 3, cut: 12));
        Assert.Equal("400 InvalidArgument", await PostAsync(new() { ["key"] = "a", ["x-amz-meta-a b"] = "1" }, 3));
        Assert.Equal("404", await Client.TryAsync("HEAD", "/docs/a"));
        Assert.Equal("204", await PostAsync(new() { ["key"] = "a" }, 3));
    }

    [Fact]
    public async Task A_write_once_bucket_takes_new_objects_and_uploads_in_parts_but_replaces_nothing()
    {
        await DenyAsync("PutObject", "'Null':{'s3:if-none-match':true},'Bool':{'s3:ObjectCreationOperation':true}");
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/a", [1], ("if-none-match", "*")));
        Assert.Equal("412 PreconditionFailed", await Client.TryAsync("PUT", "/docs/a", [2], ("if-none-match", "*")));
        var upload = S3Client.Text((await Client.XmlAsync("POST", "/docs/a?uploads")).Xml!, "UploadId");
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/a?partNumber=1&uploadId=" + upload, [2]));
        var other = ("if-none-match", "\"other\"");
        Assert.All(
        [
            await Client.TryAsync("PUT", "/docs/a", [2], other),
            await Client.TryAsync("PUT", "/docs/a", [], other, ("x-amz-copy-source", "docs/a")),
            await Client.TryAsync("POST", "/docs/a?uploadId=" + upload, [], other),
            await PostAsync(Signed("2999-01-01T00:00:00Z"), 3),
        ], answer => Assert.Equal("403 AccessDenied", answer));
    }

    [Theory]
    [InlineData("docs/a b")]
    [InlineData("/docs/a%20b")]
    public async Task A_deny_of_a_copy_source_covers_all_its_spellings(string written)
    {
        const string Header = "x-amz-copy-source";
        await Client.TryAsync("PUT", "/docs/open", [1]);
        await DenyAsync("PutObject", $"'StringEquals':{{'s3:{Header}':'{written}'}}");
        foreach (var source in (string[])["docs/a%20b", "//docs%2F%61%20b", "docs/a%20b?versionId=null"])
        {
            Assert.Equal("403 AccessDenied", await Client.TryAsync("PUT", "/docs/c", [], (Header, source)));
            Assert.Equal(403, await Client.SendPresignedAsync("PUT", "/docs/c", [(Header, source)], []));
        }
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/c", [], (Header, "/docs/open")));
    }

    [Theory]
    [InlineData("'NumericGreaterThan':{'s3:max-keys':10}", "/docs", "403 AccessDenied")]
    [InlineData("'NumericGreaterThan':{'s3:max-keys':10}", "/docs?max-keys=5", "200")]
    [InlineData("'Null':{'s3:max-keys':false}", "/docs", "200")]
    [InlineData("'Null':{'s3:max-keys':true}", "/docs?max-keys=", "403 AccessDenied")]
    public async Task A_deny_that_names_a_default_applies_but_the_key_is_absent(string test, string url, string answer)
    {
        await DenyAsync("ListBucket", test);
        Assert.Equal(answer, await Client.TryAsync("GET", url));
    }

    [Theory]
    [InlineData("GetObject", "'StringEquals':{'s3:x-amz-copy-source':'docs/a'}", "/docs/a")]
    [InlineData("GetObject", "'StringNotEquals':{'s3:x-amz-copy-source':'docs/b'}", "docs/a")]
    [InlineData("PutObject", "'StringNotEquals':{'s3:x-amz-copy-source':'docs/b'}", "docs/b?versionId=null")]
    public async Task A_deny_sees_the_source_of_a_copy_with_its_version(string action, string test, string denied)
    {
        await Client.TryAsync("PUT", "/docs/b", [1]);
        await DenyAsync(action, test);
        Assert.Equal("403 AccessDenied", await Client.TryAsync("PUT", "/docs/c", [], ("x-amz-copy-source", denied)));
        Assert.Equal("200", await Client.TryAsync("PUT", "/docs/c", [], ("x-amz-copy-source", "docs/b")));
    }

    [Fact]
    public async Task A_key_that_the_operation_does_not_list_meets_a_deny_but_no_allow()
    {
        const string Test = "'Null':{'s3:if-match':false}";
        await Client.TryAsync("PUT", "/docs/a", [1]);
        await AllowAsync("'s3:Get*'", "*", ",'Condition':{" + Test + "}");
        Assert.Equal(403, await UnsignedAsync("GET", "/docs/a", ("if-match", "*")));
        await DenyAsync("Get*", Test);
        Assert.Equal("403 AccessDenied", await Client.TryAsync("GET", "/docs/a", [], ("if-match", "*")));
        Assert.Equal("200", await Client.TryAsync("GET", "/docs/a"));
    }

    [Fact]
    public async Task A_deny_can_demand_a_key_id_whether_or_not_the_bucket_has_a_default()
    {
        const string Key = "s3:" + S3Encryption.KeyHeader;
        await DenyAsync("PutObject", "'Null':{'" + Key + "':true}");
        Assert.Equal("403 AccessDenied",
            await Client.TryAsync("PUT", "/docs/a", [1], (S3Encryption.Header, "aws:kms")));
        Dictionary<string, string> headers = new() { [S3Encryption.Header] = "aws:kms" }, query = [];
        var request = new S3Request(new DefaultHttpContext(), new("PUT", "", "", headers), query, "docs", "a");
        var conditions = new S3Conditions(request with { KeyNames = ["default"] }, null);
        Assert.Empty(conditions.Find(Key)!);
        Assert.Equal("default", Assert.Single(conditions.FindImplied(Key)!));
    }

    async Task DenyAsync(string action, string condition) => Assert.Equal(204, (await Client.XmlAsync(
        "PUT", "/docs?policy", ($"{{'Statement':{{'Effect':'Deny','Principal':'*','Action':'s3:{action}',"
            + "'Resource':'*','Condition':{" + condition + "}}}").Replace('\'', '"'))).Status);

    static Dictionary<string, string> Signed(string expires)
    {
        var policy = Convert.ToBase64String(Encoding.UTF8.GetBytes($$"""
            {"expiration":"{{expires}}","conditions":[{"bucket":"docs"},["starts-with","$key","up/"],
             ["starts-with","$Content-Type","text/"],["starts-with","$success_action_status",""],
             ["content-length-range",2,4],{"x-amz-algorithm":"AWS4-HMAC-SHA256"},
             {"x-amz-credential":"{{Credential}}"},{"x-amz-date":"20300101T000000Z"}]}
            """));
        var key = new SigningKey(S3Server.SecretKey, new CredentialScope("20300101", "us-east-1", "s3"));
        return new()
        {
            ["key"] = "up/${filename}",
            ["Content-Type"] = "text/plain",
            ["x-amz-algorithm"] = SigningKey.Algorithm,
            ["x-amz-credential"] = Credential,
            ["x-amz-date"] = "20300101T000000Z",
            ["Policy"] = policy,
            ["x-amz-signature"] = key.SignForm(policy),
        };
    }

    async Task<string> PostAsync(Dictionary<string, string> fields, int bytes, int cut = 0)
    {
        const string Head = "--edge\r\nContent-Disposition: form-data; name=";
        var body = string.Concat(fields.Select(field => $"{Head}\"{field.Key}\"\r\n\r\n{field.Value}\r\n"))
            + $"{Head}file; filename=\"home/me.txt\"\r\n\r\n{new string('x', bytes)}\r\n--edge--\r\n";
        using var http = new HttpClient();
        using var content = new StringContent(body[..^cut]);
        content.Headers.ContentType = new("multipart/form-data") { Parameters = { new("boundary", "edge") } };
        using var answer = await http.PostAsync(new Uri(Server.Url, "/docs"), content);
        return $"{(int)answer.StatusCode}" + (answer.IsSuccessStatusCode ? ""
            : " " + System.Xml.Linq.XElement.Parse(await answer.Content.ReadAsStringAsync()).Element("Code")!.Value);
    }

    async Task AllowAsync(string actions, string keys, string more = "") => Assert.Equal(204, (await Client.XmlAsync(
        "PUT", "/docs?policy", ($"{{'Statement':{{'Effect':'Allow','Principal':'*','Action':{actions},"
            + $"'Resource':'arn:aws:s3:::docs/{keys}'{more}}}}}").Replace('\'', '"'))).Status);

    async Task<int> UnsignedAsync(string method, string target, params (string Name, string Value)[] headers)
    {
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(new HttpMethod(method), new Uri(Server.Url, target));
        foreach (var (name, value) in headers)
            request.Headers.TryAddWithoutValidation(name, value);
        using var answer = await http.SendAsync(request);
        return (int)answer.StatusCode;
    }
}
