using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Gateways.S3;

/// <summary>Unsupported bucket settings. Reads and deletes get S3's response for a setting that is not set, since many
/// tools query them first.</summary>
static class S3Unset
{
    /// <summary>Codes of 404 answers, by the sub-resource.</summary>
    static readonly Dictionary<string, string> _codes = new(StringComparer.Ordinal)
    {
        ["replication"] = "ReplicationConfigurationNotFoundError",
        ["website"] = "NoSuchWebsiteConfiguration",
    };

    /// <summary>The root elements of the settings that are returned as empty documents.</summary>
    static readonly Dictionary<string, string> _empty = new(StringComparer.Ordinal)
    {
        ["accelerate"] = "AccelerateConfiguration",
        ["logging"] = "BucketLoggingStatus",
    };

    public static bool CanRead(string subresource)
        => _codes.ContainsKey(subresource) || _empty.ContainsKey(subresource);

    /// <summary>The setting of a request, as in the names of operations.</summary>
    public static string NameIn(S3Request request) => request.Query.Keys.First(CanRead) switch
    {
        "replication" => "Replication",
        "website" => "Website",
        "logging" => "Logging",
        _ => "AccelerateConfiguration",
    };

    public static bool CanDelete(string subresource) => _codes.ContainsKey(subresource);

    public static async Task GetAsync(FilesClient files, S3Request request, string subresource)
    {
        RequireNotDenied(request);
        await files.AskAsync(new HeadBucket(request.Bucket), request.Aborted);
        if (_codes.TryGetValue(subresource, out var code))
            throw new S3Exception(new S3Error(code, 404, $"no {subresource} is set for the bucket"));
        await S3Xml.SendAsync(request.Http, S3Xml.Build(_empty[subresource], static _ => { }));
    }

    public static async Task DeleteAsync(FilesClient files, S3Request request)
    {
        RequireNotDenied(request);
        await files.AskAsync(new HeadBucket(request.Bucket), request.Aborted);
        request.Http.Response.StatusCode = 204;
    }

    static void RequireNotDenied(S3Request request) => S3Rights.RequireNotDenied(
        request, Operations.Of("s3:" + request.Operation).Single(row => row.IsDenyOnly).Action["s3:".Length..]);
}
