using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using QuilActors.Gateways.S3;
using QuilActors.Gateways.Tests.Fakes;

namespace QuilActors.Gateways.Tests.S3;

[Collection("net")]
public class ObjectParameterTests : DocsBucketTests
{
    [Fact]
    public async Task The_storage_class_is_kept_and_a_copy_gets_the_one_that_it_names()
    {
        var source = ("x-amz-copy-source", "/docs/a");
        await Client.TryAsync("PUT", "/docs/a", [1], (StorageClass.Header, "REDUCED_REDUNDANCY"));
        using (var head = await Client.SendAsync("HEAD", "/docs/a"))
            Assert.Equal(["REDUCED_REDUNDANCY"], head.Headers.GetValues(StorageClass.Header));
        await Client.TryAsync("PUT", "/docs/b", null, source);
        await Client.TryAsync("PUT", "/docs/a", null, source, (StorageClass.Header, "STANDARD_IA"));
        var (_, list) = await Client.XmlAsync("GET", "/docs");
        Assert.Equal(["STANDARD_IA", "STANDARD"],
            S3Client.All(list!, "Contents").Select(item => S3Client.Text(item, "StorageClass")));
    }

    [Theory]
    [InlineData("expect", "100-Continue", "200")]
    [InlineData("expect", "100-continue", "200")]
    [InlineData("expect", "other", "403 SignatureDoesNotMatch")]
    [InlineData("x-amz-meta-a", "100-continue", "403 SignatureDoesNotMatch")]
    public async Task A_proxy_may_remove_no_signed_header_but_expect(string name, string value, string answer)
    {
        Client.Dropped = name;
        Assert.Equal(answer, await Client.TryAsync("PUT", "/docs/k", [1], (name, value)));
    }

    [Theory]
    [InlineData("x-amz-acl", "bucket-owner-full-control", "200")]
    [InlineData("x-amz-acl", "bucket-owner-read", "200")]
    [InlineData("x-amz-storage-class", "COLD", "400 InvalidStorageClass")]
    [InlineData("x-amz-expected-bucket-owner", "111122223333", "403 AccessDenied")]
    [InlineData("x-amz-source-expected-bucket-owner", "111122223333", "403 AccessDenied")]
    [InlineData("x-amz-rename-source", "/docs/other", "400 NotImplemented")]
    [InlineData("x-amz-server-side-encryption-customer-key", "a2V5", "400 InvalidEncryptionAlgorithmError")]
    public async Task A_header_is_honored_or_nothing_is_stored(string name, string value, string answer)
    {
        Assert.Equal(answer, await Client.TryAsync("PUT", "/docs/k", [1], (name, value)));
        Assert.Equal(answer == "200" ? "200" : "404", await Client.TryAsync("HEAD", "/docs/k"));
    }

    [Theory]
    [InlineData("Docs.S3.localhost:8600", "docs", "a/b")]
    [InlineData("my.docs.s3.localhost", "my.docs", "a/b")]
    [InlineData("docs.localhost", "docs", "a/b")]
    [InlineData("s3.localhost", "a", "b")]
    [InlineData("notlocalhost", "a", "b")]
    public void A_host_below_the_longest_matching_domain_names_the_bucket(string host, string bucket, string key)
    {
        var http = new DefaultHttpContext { Request = { Host = new HostString(host) } };
        http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = "/a/b";
        var request = S3Request.Read(http, ["localhost", "s3.localhost"], out _)!;
        Assert.Equal((bucket, key), (request.Bucket, request.Key));
    }
}
