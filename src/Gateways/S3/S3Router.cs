using QuilActors.Gateways.SigV4;

namespace QuilActors.Gateways.S3;

delegate Task RunOperation(S3Operations operations, S3Request request, Authenticated signed);

/// <summary>An operation and what runs it.</summary>
sealed record S3Operation(string Name, RunOperation Run);

/// <summary>Finds the operation that method, path and sub-resource name.</summary>
static class S3Router
{
    /// <summary>Query items that name a sub-resource: one of them without an operation here is NotImplemented, never
    /// taken for the plain operation.</summary>
    static readonly string[] _subresources =
    [
        "abac", "accelerate", "acl", "analytics", "attributes", "cors", "delete", "encryption", "intelligent-tiering",
        "inventory", "legal-hold", "lifecycle", "location", "logging", "metadataConfiguration",
        "metadataInventoryTable", "metadataJournalTable", "metadataTable", "metrics", "notification", "object-lock",
        "ownershipControls", "partNumber", "policy", "policyStatus", "publicAccessBlock", "renameObject", "replication",
        "requestPayment", "restore", "retention", "select", "session", "tagging", "torrent", "uploadId", "uploads",
        "versioning", "versions", "website",
    ];

    public static S3Operation Find(S3Request request)
    {
        if (S3Control.Matches(request.Http))
            return OfControl(request);
        var names = string.Join('&', _subresources.Where(request.Query.ContainsKey));
        var found = request.Bucket.Length == 0 ? OfService(request, names)
            : request.Key.Length == 0 ? OfBucket(request, names)
            : OfObject(request, names);
        return found ?? Refuse(names.Length > 0 && request.Method is "GET" or "HEAD" or "PUT" or "POST" or "DELETE"
            ? S3Error.NotImplemented($"{request.Method} ?{names}")
            : S3Error.MethodNotAllowed());
    }

    static S3Operation OfControl(S3Request request) => (request.Method, request.Bucket) switch
    {
        ("GET", not "") => new("ListTagsForResource", static (o, r, _) => o.Control.ListTagsAsync(r)),
        ("POST", not "") => new("TagResource", static (o, r, s) => o.Control.TagAsync(r, s)),
        ("DELETE", not "") => new("UntagResource", static (o, r, _) => o.Control.UntagAsync(r)),
        _ => Refuse(S3Error.NotImplemented("S3 Control for anything but the tags of a bucket")),
    };

    static S3Operation? OfService(S3Request request, string names) => (request.Method, names) switch
    {
        ("GET", "") => new("ListBuckets", static (o, r, _) => o.ListBucketsAsync(r)),
        _ => null,
    };

    static S3Operation? OfBucket(S3Request request, string names) => (request.Method, names) switch
    {
        ("PUT", "") => new("CreateBucket", static (o, r, s) => o.Settings.CreateBucketAsync(r, s)),
        ("HEAD", "") => new("HeadBucket", static (o, r, _) => o.HeadBucketAsync(r)),
        ("DELETE", "") => new("DeleteBucket", static (o, r, _) => o.DeleteBucketAsync(r)),
        ("GET", "location") => new("GetBucketLocation", static (o, r, _) => o.GetLocationAsync(r)),
        ("GET", "requestPayment") => new("GetBucketRequestPayment", static (o, r, _) => o.GetPayerAsync(r)),
        ("PUT", "requestPayment") => new("PutBucketRequestPayment", static (o, r, s) => o.Settings.PutPayerAsync(r, s)),
        ("GET", "acl") => new("GetBucketAcl", static (o, r, _) => o.GetAclAsync(r)),
        ("PUT", "acl") => new("PutBucketAcl", static (o, r, s) => o.PutAclAsync(r, s)),
        ("GET", "cors") => new("GetBucketCors", static (o, r, _) => o.Cors.GetAsync(r)),
        ("PUT", "cors") => new("PutBucketCors", static (o, r, s) => o.Cors.PutAsync(r, s)),
        ("DELETE", "cors") => new("DeleteBucketCors", static (o, r, _) => o.Cors.DeleteAsync(r)),
        ("GET", "tagging") => new("GetBucketTagging", static (o, r, _) => o.Tags.GetOfBucketAsync(r)),
        ("PUT", "tagging") => new("PutBucketTagging", static (o, r, s) => o.Tags.PutOfBucketAsync(r, s)),
        ("DELETE", "tagging") => new("DeleteBucketTagging", static (o, r, _) => o.Tags.DeleteOfBucketAsync(r)),
        ("GET", "uploads") => new("ListMultipartUploads", static (o, r, _) => o.Multipart.ListUploadsAsync(r)),
        ("GET", "versions") => new("ListObjectVersions", static (o, r, _) => o.Listings.VersionsAsync(r)),
        ("GET", "") => request.Item("list-type") == "2"
            ? new("ListObjectsV2", static (o, r, _) => o.Listings.V2Async(r))
            : new("ListObjects", static (o, r, _) => o.Listings.V1Async(r)),
        ("POST", "delete") => new("DeleteObjects", static (o, r, s) => o.Writes.DeleteManyAsync(r, s)),
        ("POST", "") => new(S3Forms.Operation, static (o, r, s) => o.Forms.PostAsync(r, s)),
        ("GET", "policyStatus") => new("GetBucketPolicyStatus", static (o, r, _) => o.Settings.GetPolicyStatusAsync(r)),
        ("GET", _) when BucketDocument.Of(names) is { } it => new(
            "Get" + it.Name, (o, r, _) => o.Settings.GetAsync(r, it)),
        ("PUT", _) when BucketDocument.Of(names) is { } it => new(
            "Put" + it.Name, (o, r, s) => o.Settings.PutAsync(r, s, it)),
        ("DELETE", _) when BucketDocument.Of(names) is { CanDelete: true } it => new(
            "Delete" + it.Name, (o, r, _) => o.Settings.DeleteAsync(r, it)),
        ("GET", _) when S3Unset.CanRead(names) => new("GetBucketSetting", (o, r, _) => o.GetUnsetAsync(r, names)),
        ("DELETE", _) when S3Unset.CanDelete(names) => new(
            "DeleteBucketSetting", static (o, r, _) => o.DeleteUnsetAsync(r)),
        _ => null,
    };

    static S3Operation? OfObject(S3Request request, string names) => (request.Method, names) switch
    {
        ("GET", "" or "partNumber") => new("GetObject", static (o, r, _) => o.Reads.GetAsync(r)),
        ("HEAD", "" or "partNumber") => new("HeadObject", static (o, r, _) => o.Reads.GetAsync(r)),
        ("GET", "attributes") => new("GetObjectAttributes", static (o, r, _) => o.Reads.GetAttributesAsync(r)),
        ("GET", "acl") => new("GetObjectAcl", static (o, r, _) => o.GetAclAsync(r)),
        ("PUT", "acl") => new("PutObjectAcl", static (o, r, s) => o.PutAclAsync(r, s)),
        ("GET", "tagging") => new("GetObjectTagging", static (o, r, _) => o.Tags.GetAsync(r)),
        ("PUT", "tagging") => new("PutObjectTagging", static (o, r, s) => o.Tags.PutAsync(r, s)),
        ("DELETE", "tagging") => new("DeleteObjectTagging", static (o, r, _) => o.Tags.DeleteAsync(r)),
        ("GET", "retention") => new("GetObjectRetention", static (o, r, _) => o.Locks.GetRetentionAsync(r)),
        ("PUT", "retention") => new("PutObjectRetention", static (o, r, s) => o.Locks.PutRetentionAsync(r, s)),
        ("GET", "legal-hold") => new("GetObjectLegalHold", static (o, r, _) => o.Locks.GetHoldAsync(r)),
        ("PUT", "legal-hold") => new("PutObjectLegalHold", static (o, r, s) => o.Locks.PutHoldAsync(r, s)),
        ("PUT", "") => S3Copies.IsCopy(request)
            ? new("CopyObject", static (o, r, _) => o.Copies.CopyAsync(r))
            : new("PutObject", static (o, r, s) => o.Writes.PutAsync(r, s)),
        ("DELETE", "") => new("DeleteObject", static (o, r, _) => o.Writes.DeleteAsync(r)),
        ("POST", "uploads") => new("CreateMultipartUpload", static (o, r, _) => o.Multipart.CreateAsync(r)),
        ("PUT", "partNumber&uploadId") => S3Copies.IsCopy(request)
            ? new("UploadPartCopy", static (o, r, _) => o.Copies.CopyPartAsync(r))
            : new("UploadPart", static (o, r, s) => o.Multipart.UploadPartAsync(r, s)),
        ("GET", "uploadId") => new("ListParts", static (o, r, _) => o.Multipart.ListPartsAsync(r)),
        ("POST", "uploadId") => new(
            "CompleteMultipartUpload", static (o, r, s) => o.Multipart.CompleteAsync(r, s)),
        ("DELETE", "uploadId") => new("AbortMultipartUpload", static (o, r, _) => o.Multipart.AbortAsync(r)),
        _ => null,
    };

    static S3Operation Refuse(S3Error error)
        => new("Unknown", (_, _, _) => Task.FromException(new S3Exception(error)));
}
