using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;

namespace QuilActors.Gateways.S3;

/// <summary>The bucket tagging operations of S3 Control. Its requests are signed for S3, and have the account instead
/// of a bucket in front of the host name.</summary>
sealed class S3Control(FilesClient files)
{
    public const string AccountHeader = "x-amz-account-id";

    const string Version = "/v20180820/", TagsPath = Version + "tags/arn:aws:s3:::";

    public static bool Matches(HttpContext http) => http.Request.Headers.ContainsKey(AccountHeader)
        && http.Request.Path.Value?.StartsWith(Version, StringComparison.Ordinal) == true;

    /// <summary>Sets the bucket that the path names, or none. A request for S3 itself is returned unchanged.</summary>
    public static S3Request Resolve(S3Request request)
    {
        if (!Matches(request.Http))
            return request;
        var path = Uri.UnescapeDataString(request.Signed.Path);
        var name = path.StartsWith(TagsPath, StringComparison.Ordinal) ? path[TagsPath.Length..] : "";
        return request with { Bucket = name.Contains('/', StringComparison.Ordinal) ? "" : name, Key = "" };
    }

    public async Task ListTagsAsync(S3Request request)
    {
        S3Rights.RequireNotDenied(request, "GetBucketTagging");
        var bucket = await files.AskAsync(new HeadBucket(request.Bucket), request.Aborted);
        await S3Tags.SendAsync(request, TagList.Read(bucket.Tags ?? ""), "ListTagsForResourceResult", "Tags");
    }

    public async Task TagAsync(S3Request request, Authenticated signed)
    {
        using var body = S3Writes.OpenBody(request, signed);
        var tags = (await S3Xml.ReadAsync(body, request.Aborted)).DocumentElement?.Child("Tags")
            ?? throw new S3Exception(S3Error.MalformedXml("TagResourceRequest with Tags is needed"));
        await ChangeAsync(request, new(TagList.Write(S3Tags.ReadSet(tags, TagList.BucketTagsMax)), []));
    }

    public Task UntagAsync(S3Request request)
        => ChangeAsync(request, new("", [.. request.Http.Request.Query["tagKeys"].OfType<string>()]));

    async Task ChangeAsync(S3Request request, TagChange change)
    {
        // A policy that protects the tags must also hold for this second way to change them.
        S3Rights.RequireNotDenied(request, "PutBucketTagging");
        await files.AskAsync(
            new SetBucket(request.Bucket, BucketSetting.Tags, null) { TagChange = change }, request.Aborted);
        request.Http.Response.StatusCode = 204;
    }
}
