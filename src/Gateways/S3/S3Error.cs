using QuilActors.Actors.Contracts;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Services;

namespace QuilActors.Gateways.S3;

/// <summary>An S3 error answer.</summary>
/// <param name="Code">The XML code.</param>
/// <param name="Status">HTTP status.</param>
/// <param name="Message">One line for people.</param>
sealed record S3Error(string Code, int Status, string Message)
{
    public const string RegionHeader = "x-amz-bucket-region";

    /// <summary>The Retry-After header; 0 omits it.</summary>
    public int RetryAfterSeconds { get; init; }

    /// <summary>The right region, where the request has a wrong one.</summary>
    public string Region { get; init; } = "";

    /// <summary>Additional response headers.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; init; } = new Dictionary<string, string>();

    /// <summary>Uses status 400, since many clients retry a 501 for a long time and then hide the reason.</summary>
    public static S3Error NotImplemented(string what)
        => new("NotImplemented", 400, $"{what} is not implemented");

    /// <summary>S3's error for buckets with the setting BucketOwnerEnforced.</summary>
    public static S3Error NoAccessControlLists()
        => new("AccessControlListNotSupported", 400, "the bucket does not allow ACLs; give it a policy");

    public static S3Error MethodNotAllowed()
        => new("MethodNotAllowed", 405, "the method is not allowed against this resource");

    public static S3Error Denied(string message) => new("AccessDenied", 403, message);

    public static S3Error PreconditionFailed(string message) => new("PreconditionFailed", 412, message);

    public static S3Error InvalidArgument(string message) => new("InvalidArgument", 400, message);

    public static S3Error MalformedXml(string message) => new("MalformedXML", 400, message);

    public static S3Error SlowDown(string message) => new("SlowDown", 503, message) { RetryAfterSeconds = 1 };

    public static S3Error From(AuthFailure failure)
        => new(failure.Error.ToString(), failure.Error switch
        {
            AuthError.AccessDenied or AuthError.InvalidAccessKeyId or AuthError.RequestTimeTooSkewed
                or AuthError.SignatureDoesNotMatch => 403,
            _ => 400,
        }, failure.Message)
        {
            Region = failure.Region,
            Headers = failure.Region.Length == 0 ? new Dictionary<string, string>()
                : new Dictionary<string, string> { [RegionHeader] = failure.Region },
        };

    /// <summary>Null for an unexpected exception.</summary>
    public static S3Error? From(Exception exception) => exception switch
    {
        S3Exception known => known.Error,
        BodyException body => new(
            body.Error.ToString(), body.Error == BodyError.SignatureDoesNotMatch ? 403 : 400, body.Message),
        FilesException files => files.Marker is not { } marker ? From(files) : From(files) with
        {
            Headers = new Dictionary<string, string>
            {
                [S3Headers.MarkerHeader] = "true",
                [S3Headers.VersionHeader] = marker,
            },
        },
        Refusal refusal => From(refusal.Code, refusal.Message),
        TimeoutException or OperationCanceledException => SlowDown("the node did not answer in time; try again"),
        Microsoft.AspNetCore.Http.BadHttpRequestException { StatusCode: 408 } silent
            => new("RequestTimeout", 400, silent.Message),
        Microsoft.AspNetCore.Http.BadHttpRequestException bad => new("BadRequest", bad.StatusCode, bad.Message),
        _ => null,
    };

    static S3Error From(string code, string message) => code switch
    {
        Refusal.Unavailable => SlowDown(message),
        Refusal.Denied => Denied(message),
        Refusal.Invalid or Refusal.Missing => InvalidArgument(message),
        Refusal.Failed => new("InternalError", 500, message),
        _ => new(code, code == "InvalidBucketState" ? 409 : 400, message),
    };

    static S3Error From(FilesException failed) => failed.Error switch
    {
        FilesError.NoSuchBucket => new("NoSuchBucket", 404, failed.Message),
        FilesError.NoSuchKey => new("NoSuchKey", 404, failed.Message),
        FilesError.NoSuchUpload => new("NoSuchUpload", 404, failed.Message),
        FilesError.BucketAlreadyOwned => new("BucketAlreadyOwnedByYou", 409, failed.Message),
        FilesError.BucketNotEmpty => new("BucketNotEmpty", 409, failed.Message),
        FilesError.InvalidBucketName => new("InvalidBucketName", 400, failed.Message),
        FilesError.InvalidKey => InvalidArgument(failed.Message),
        FilesError.InvalidBlock => InvalidArgument(failed.Message),
        FilesError.NoQuorum or FilesError.Busy => SlowDown(failed.Message),
        FilesError.ReadOnly => new("ServiceUnavailable", 503, failed.Message),
        FilesError.DiskFull => new(Refusal.DiskFull, 507, failed.Message),
        FilesError.OverQuota => new(Refusal.OverQuota, 403, failed.Message),
        FilesError.TooLarge => new("EntityTooLarge", 400, failed.Message),
        FilesError.InvalidPart => new("InvalidPart", 400, failed.Message),
        FilesError.InvalidPartOrder => new("InvalidPartOrder", 400, failed.Message),
        FilesError.PartTooSmall => new("EntityTooSmall", 400, failed.Message),
        FilesError.ConditionFailed => PreconditionFailed(failed.Message),
        FilesError.ConditionRace => new("ConditionalRequestConflict", 409, failed.Message),
        FilesError.NoSuchVersion => new("NoSuchVersion", 404, failed.Message),
        FilesError.IsMarker => new("MethodNotAllowed", 405, failed.Message),
        FilesError.Locked => Denied(failed.Message),
        FilesError.NoLock => new("InvalidRequest", 400, failed.Message),
        FilesError.InvalidSetting => From(failed.Code, failed.Message),
        _ => new("InternalError", 500, failed.Message),
    };
}

/// <summary>Ends a request with an error answer.</summary>
sealed class S3Exception(S3Error error) : Exception(error.Message)
{
    public S3Error Error { get; } = error;
}
