using System.Security.Cryptography;
using System.Text;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.S3;
using QuilActors.Gateways.SigV4;
using QuilActors.Gateways.Tests.Fakes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Tests.SigV4;

public sealed class PresignedLinkTests
{
    const long Expires = 99_999_999_999;

    [Theory]
    [InlineData(1175139620, null)]
    [InlineData(1175139621, AuthError.AccessDenied)]
    void The_version_2_example_of_the_S3_guide_is_valid_until_it_expires(long now, AuthError? error)
    {
        const string Query = "AWSAccessKeyId=A&Expires=1175139620&Signature=NpgCjnDzrM%2BWFzoENXmpNDUsSn8%3D";
        var request = new SignedRequest("GET", "/photos/puppy.jpg", Query, new Dictionary<string, string>());
        var key = new KeySecret("wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY");
        Assert.Equal(error, SignatureV2.CheckLink(
            request, AwsRequest.ReadQuery(Query)!, "johnsmith", key, Instant.FromUnixMilliseconds(now * 1_000))?.Error);
    }

    [Theory]
    [InlineData("/b/k?partNumber=1&uploadId=u", "uploadId=u&partNumber=1", null)]
    [InlineData("/b/k?partNumber=1&uploadId=u", "partNumber=1%26uploadId%3Du", AuthError.AccessDenied)]
    [InlineData("/b/k", "tagging", AuthError.SignatureDoesNotMatch)]
    [InlineData("/b/k", "legal-hold", AuthError.AccessDenied)]
    [InlineData("/b/k", "x-amz-copy-source=b/secret", AuthError.SignatureDoesNotMatch)]
    [InlineData("x-amz-a:1\nx-amz-b:2\n/b/k", "x-amz-b=2&x-amz-a=1", null)]
    [InlineData("x-amz-a:1\nx-amz-b:2\n/b/k", "x-amz-a=1%0Ax-amz-b:2", AuthError.AccessDenied)]
    [InlineData("x-amz-security-token:t\n/b/k", "x-amz-security-token=t", AuthError.InvalidToken)]
    void A_version_2_link_does_only_what_was_signed(string text, string parameters, AuthError? error)
    {
        var query = $"{parameters}&{Version2(text)}";
        var request = new SignedRequest("PUT", "/b/k", query, new Dictionary<string, string>());
        Assert.Equal(error, SignatureV2.CheckLink(
            request, AwsRequest.ReadQuery(query)!, null, new KeySecret(S3Server.SecretKey), default)?.Error);
    }

    [Theory]
    [InlineData(true, "localhost", "/docs", 200)]
    [InlineData(true, "docs.localhost", "/", 200)]
    [InlineData(true, "other.localhost", "/docs/", 403)]
    [InlineData(false, "localhost", "/docs", 400)]
    public async Task Version_2_signs_the_bucket_and_can_be_refused(bool accepts, string host, string path, int status)
        => Assert.Equal(status, await PutAsync(new() { AcceptsSignatureV2 = accepts }, host, path, Version2("/docs/")));

    [Theory]
    [InlineData(null, 200)]
    [InlineData("eu-central-1", 200)]
    [InlineData("us-east-1", 400)]
    public async Task Any_region_is_accepted_unless_one_is_fixed(string? region, int status)
    {
        var time = $"{TimeProvider.System.GetUtcNow():yyyyMMdd'T'HHmmss'Z'}";
        var query = $"X-Amz-Algorithm={SigningKey.Algorithm}&X-Amz-Date={time}&X-Amz-Expires=86400"
            + $"&X-Amz-Credential={S3Server.AccessKeyId}/{time[..8]}/eu-central-1/s3/aws4_request"
            + "&X-Amz-SignedHeaders=host";
        var request = new SignedRequest("PUT", "/docs", query, new Dictionary<string, string> { ["host"] = "h" });
        query += "&X-Amz-Signature=" + new SigningKey(S3Server.SecretKey, new(time[..8], "eu-central-1", "s3"))
            .SignRequest(time, CanonicalRequest.Build(request, ["host"], "UNSIGNED-PAYLOAD"));
        Assert.Equal(status, await PutAsync(new() { FixedRegion = region }, "h", "/docs", query));
    }

    static string Version2(string text) => $"AWSAccessKeyId={S3Server.AccessKeyId}&Expires={Expires}&Signature="
        + Uri.EscapeDataString(Convert.ToBase64String(HMACSHA1.HashData(
            Encoding.UTF8.GetBytes(S3Server.SecretKey), Encoding.UTF8.GetBytes($"PUT\n\n\n{Expires}\n{text}"))));

    static async Task<int> PutAsync(S3Settings settings, string host, string path, string query)
    {
        await using var server = await S3Server.StartAsync(settings);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var request = new HttpRequestMessage(HttpMethod.Put, new Uri(server.Url, $"{path}?{query}"));
        request.Headers.Host = host;
        using var response = await http.SendAsync(request);
        return (int)response.StatusCode;
    }
}
