using System.Net;
using System.Net.Http.Headers;
using Amazon.Runtime.Internal;
using Amazon.S3;
using QuilActors.Protocols.Services.Backups;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.BackupTargets;

/// <summary>A provider's error, and what it means.</summary>
sealed record BucketError(HttpMethod Method, HttpStatusCode Status)
{
    const int ReasonCharsMax = 200;

    public string? Code { get; init; }

    /// <summary>The provider's own explanation, if it is safe to print.</summary>
    public string? Reason { get; init; }

    public string? Region { get; init; }

    public TimeSpan RetryAfter { get; init; }

    /// <summary>An earlier attempt of the request may have taken effect.</summary>
    public bool IsRepeated { get; init; }

    public bool IsMissing => Status == HttpStatusCode.NotFound && Code == "NoSuchKey";

    public bool IsTransient => (int)Status is 408 or 429 or (>= 500 and not (501 or 507))
        || Code is "RequestTimeout" or "SlowDown" or "OperationAborted";

    public TargetFault Fault => IsTransient ? TargetFault.Failed : IsFull ? TargetFault.Full : TargetFault.Refused;

    public string Summary => $"answers {(int)Status} {Code ?? $"{Status}"}" + (Reason is null ? "" : $" ({Reason})");

    public string Remedy => (Code, (int)Status) switch
    {
        _ when IsTransient => RetryAfter > TimeSpan.Zero
            ? $"it asks for a pause of {(long)RetryAfter.TotalSeconds} s" : "check the provider's status",
        ("NoSuchBucket", _) => "create the bucket first",
        ("InvalidAccessKeyId" or "SignatureDoesNotMatch", _) => "check the access key, its secret and --region",
        ("RequestTimeTooSkewed", _) => "correct this machine's clock",
        ("InvalidObjectState", _) => "retrieve the archived objects, and remove the rule that archives them",
        _ when IsFull => BackupStoreException.FullRemedy,
        _ when IsOverLimit => "raise that limit at the provider",
        _ when Mentions("ObjectLock") || Mentions("object lock") => "check the bucket's lock and its period",
        (_, 401 or 403) => "the key needs the rights to get, put, list and delete objects",
        ("InvalidRequest" or "InvalidArgument", _) => "check the bucket's settings",
        (_, >= 300 and <= 405) => "check that the URL is the S3 endpoint of the bucket's region, and --region",
        _ => "check the provider's status and the bucket's quota",
    };

    bool IsFull => Method == HttpMethod.Put && (Status == HttpStatusCode.InsufficientStorage || IsOverLimit);

    /// <summary>S3 has no code for this, so each provider has its own, or only a sentence.</summary>
    bool IsOverLimit => Mentions("quota") || Mentions("cap exceeded") || Mentions("StorageFull");

    public static BucketError Of(HttpMethod method, AmazonS3Exception error, BackupTarget target, DateTimeOffset now)
    {
        var response = (error.InnerException as HttpErrorResponseException)?.Response;
        _ = RetryConditionHeaderValue.TryParse(response?.GetHeaderValue("Retry-After"), out var retry);
        return new(method, error.StatusCode)
        {
            Code = NameIn(error.ErrorCode),
            Reason = ReasonIn(error.Message, target),
            Region = NameIn(response?.GetHeaderValue(BucketHandler.RegionHeader)),
            RetryAfter = retry?.Delta ?? (retry?.Date - now) ?? default,
        };
    }

    static string? NameIn(string? text)
        => text is { Length: > 0 and <= 64 } && text.All(static c => char.IsAsciiLetterOrDigit(c) || c == '-')
            ? text : null;

    /// <summary>Leaves out a text that repeats the request's credentials, and the SDK's substitute for none.</summary>
    static string? ReasonIn(string text, BackupTarget target)
        => string.IsNullOrWhiteSpace(text) || text.StartsWith("Error making request with", StringComparison.Ordinal)
            || text.Contains(target.AccessKeyId!, StringComparison.Ordinal)
            || text.Contains(target.SecretAccessKey!, StringComparison.Ordinal) ? null
            : string.Concat(text.Trim().Take(ReasonCharsMax).Select(static c => c is >= ' ' and <= '~' ? c : ' '));

    bool Mentions(string words) => $"{Code} {Reason}".Contains(words, StringComparison.OrdinalIgnoreCase);
}
