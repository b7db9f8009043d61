using System.Globalization;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;

namespace QuilActors.Gateways.S3;

/// <summary>Eventually consistent reads from local state, for clients that prefer a stale response to none.</summary>
static class S3Consistency
{
    public const string AgeHeader = "x-quil-stale-frames";

    const string Header = "x-quil-consistency";

    /// <summary>Applies only to the root key, since other callers' permissions must be current.</summary>
    /// <exception cref="S3Exception">The header's value is invalid.</exception>
    public static async ValueTask<S3Request> AsAskedAsync(S3Request request, string operation, FilesClient files)
    {
        var isAsked = request.Http.Request.Headers[Header].ToString().Trim().ToUpperInvariant() switch
        {
            "" or "STRONG" => false,
            "EVENTUAL" => true,
            _ => throw new S3Exception(S3Error.InvalidArgument($"{Header} must be eventual or strong")),
        };
        if (!isAsked || request.User is not null || operation is not ("GetObject" or "HeadObject" or "HeadBucket"
            or "ListBuckets" or "ListObjects" or "ListObjectsV2" or "ListObjectVersions"))
            return request;
        if ((await files.AskAsync(new GetStaleness(), request.Aborted)).Frames is not { } frames)
            return request;
        request.Http.Response.Headers[AgeHeader] = frames.ToString(CultureInfo.InvariantCulture);
        return request with { IsEventual = true };
    }
}
