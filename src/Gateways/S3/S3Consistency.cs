using System.Globalization;
using QuilActors.Gateways.Files;

namespace QuilActors.Gateways.S3;

/// <summary>Reads that take what this node has, for a client that would rather have an old answer than none.</summary>
static class S3Consistency
{
    public const string AgeHeader = "x-quil-stale-frames";

    const string Header = "x-quil-consistency";

    /// <summary>Only for the root key: the rights of all others must be those of now.</summary>
    /// <exception cref="S3Exception">It names no kind of consistency.</exception>
    public static async ValueTask<S3Request> AsAskedAsync(S3Request request, string operation, FilesClient files)
    {
        var isAsked = request.Http.Request.Headers[Header].ToString().Trim().ToUpperInvariant() switch
        {
            "" or "STRONG" => false,
            "EVENTUAL" => true,
            _ => throw new S3Exception(S3Error.InvalidArgument($"{Header} is eventual or strong")),
        };
        if (!isAsked || request.User is not null || operation is not ("GetObject" or "HeadObject" or "HeadBucket"
            or "ListBuckets" or "ListObjects" or "ListObjectsV2" or "ListObjectVersions"))
            return request;
        if ((await files.AskAsync<Staleness>(new GetStaleness(), request.Aborted)).Frames is not { } frames)
            return request;
        request.Http.Response.Headers[AgeHeader] = frames.ToString(CultureInfo.InvariantCulture);
        return request with { IsEventual = true };
    }
}
