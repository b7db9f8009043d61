using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.S3;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Tests.S3;

public sealed class CustomerKeyTests
{
    static readonly byte[] Key = SHA256.HashData("customer"u8), StoredKey = SHA256.HashData("object"u8);

    [Fact]
    public async Task What_is_stored_does_not_give_the_key_of_the_blocks()
    {
        var (begin, other) = (await SealAsync(Request()), await SealAsync(Request()));
        var blockKey = begin.DataKey!.JoinedWith(StoredKey);
        var verifier = Convert.FromBase64String(Assert.Single(begin.Metadata).Value)[16..];

        Assert.Equal(blockKey, CustomerKey.Open(Request(), begin.Metadata)!.JoinedWith(StoredKey));
        Assert.NotEqual(Key, verifier);
        Assert.NotEqual(blockKey, ObjectKey.Joined(StoredKey, verifier));
        Assert.NotEqual(begin.Metadata, other.Metadata);
    }

    [Fact]
    public async Task A_key_from_another_machine_needs_tls()
    {
        var refused = await Assert.ThrowsAsync<S3Exception>(() => SealAsync(Request(isSecure: false)));
        Assert.Contains("HTTPS", refused.Error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_bucket_can_block_it()
    {
        var rules = new BucketRules("docs", new Dictionary<Bytes32, string>
        {
            [Vocabulary.Encryption] = "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>"
                + "<SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault><BlockedEncryptionTypes>"
                + "<EncryptionType>SSE-C</EncryptionType></BlockedEncryptionTypes></Rule>"
                + "</ServerSideEncryptionConfiguration>",
        });
        var refused = await Assert.ThrowsAsync<S3Exception>(() => SealAsync(Request() with { Rules = rules }));
        Assert.Equal("AccessDenied", refused.Error.Code);
    }

    static async Task<BeginUpload> SealAsync(S3Request request) => await new S3Encryption(new DataKeys(() => null))
        .SealAsync(request, new BeginUpload("docs", "k", "", FilesLimits.NoNotes));

    static S3Request Request(bool isSecure = true)
    {
        var http = new DefaultHttpContext();
        http.Features.Set(new RequestContext("192.0.2.1", isSecure));
        return new S3Request(http, new SignedRequest("PUT", "/docs/k", "", new Dictionary<string, string>
        {
            [CustomerKey.AlgorithmHeader] = CustomerKey.Algorithm,
            [CustomerKey.Prefix + "key"] = Convert.ToBase64String(Key),
            [CustomerKey.Prefix + "key-md5"] = Convert.ToBase64String(MD5.HashData(Key)),
        }), FilesLimits.NoNotes, "docs", "k");
    }
}
