using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Gateways.Files;
using QuilActors.Protocols.Services;

namespace QuilActors.Gateways.Http;

/// <summary>Ends a request with an error of the admin API.</summary>
sealed class AdminException(int status, string code, string message, string hint = "") : Exception(message)
{
    public int Status { get; } = status;

    public string Code { get; } = code;

    public string Hint { get; } = hint;

    /// <inheritdoc cref="ErrorDetail.Budget"/>
    public string? Budget { get; init; }

    public static AdminException BadRequest(string message) => new(400, AdminErrors.BadRequest, message);

    public static AdminException NotFound(string message, string hint = "")
        => new(404, AdminErrors.NotFound, message, hint);

    /// <summary>The error for an operation that needs <c>allow-write</c>.</summary>
    public static AdminException WriteDisabled(string what) => new(403, AdminErrors.Denied,
        $"this node does not allow clients to {what}",
        "start it with --allow-write, or set quil.admin.allow-write = on");

    /// <summary>Maps an expected exception to an API error; null for an unexpected one.</summary>
    public static AdminException? From(Exception exception) => exception switch
    {
        AdminException known => known,
        FilesException files => From(files),
        Refusal { Code: Refusal.Unavailable } away => new(503, AdminErrors.Unavailable, away.Message),
        Refusal key when key.Code.StartsWith("KMS.", StringComparison.Ordinal)
            => new(409, AdminErrors.Conflict, key.Message, "see `quil kms ls`"),
        AskTimeoutException or TimeoutException => new(504, AdminErrors.Timeout, "the request timed out in the node",
            "the node is busy; see `quil actor tree --mailbox`"),
        BadHttpRequestException bad => new(bad.StatusCode, AdminErrors.BadRequest, bad.Message),
        _ => null,
    };

    static AdminException From(FilesException failed)
    {
        var (status, code, hint) = failed.Error switch
        {
            FilesError.NoSuchBucket => (404, AdminErrors.NotFound, "see `quil fs ls`"),
            FilesError.NoSuchKey when failed.Marker is not null
                => (404, AdminErrors.NotFound, "it is deleted; see `quil fs versions`"),
            FilesError.NoSuchVersion or FilesError.IsMarker => (404, AdminErrors.NotFound, "see `quil fs versions`"),
            FilesError.Locked => (409, AdminErrors.Conflict, "see `quil fs stat`"),
            FilesError.NoLock or FilesError.InvalidSetting => (400, AdminErrors.BadRequest, ""),
            FilesError.NoSuchKey or FilesError.NoSuchUpload => (404, AdminErrors.NotFound, ""),
            FilesError.BucketAlreadyOwned => (409, AdminErrors.Conflict, ""),
            FilesError.ConditionFailed => (412, AdminErrors.Conflict, "read the object again"),
            FilesError.ConditionRace => (409, AdminErrors.Conflict, "read the object again"),
            FilesError.BucketNotEmpty => (409, AdminErrors.Conflict, "remove its objects and their versions first"),
            FilesError.NoQuorum => (503, AdminErrors.Unavailable, "wait for the other nodes; see `quil status`"),
            FilesError.Busy => (503, AdminErrors.Unavailable, "try again"),
            FilesError.ReadOnly => (409, AdminErrors.Conflict, "see `quil storage status`"),
            FilesError.DiskFull => (507, AdminErrors.Unavailable, "free space on the node's disk"),
            FilesError.OverQuota => (403, AdminErrors.Denied, "see `quil quota ls` and quil.files.quota"),
            FilesError.Integrity => (500, AdminErrors.Integrity, "see the node's log"),
            FilesError.InvalidBucketName or FilesError.InvalidKey or FilesError.InvalidBlock or FilesError.TooLarge
                or FilesError.InvalidPart or FilesError.InvalidPartOrder or FilesError.PartTooSmall
                => (400, AdminErrors.BadRequest, ""),
            _ => (500, AdminErrors.Internal, ""),
        };
        return new AdminException(status, code, failed.Message, hint);
    }
}

/// <summary>Writes JSON responses.</summary>
static class AdminReply
{
    public static async Task JsonAsync<T>(HttpContext http, T value, JsonTypeInfo<T> type, int status = 200)
    {
        if (AuditedRequest.Of(http) is { IsChange: true } audit)
            audit.Output = JsonSerializer.SerializeToUtf8Bytes(value, type);
        http.Response.StatusCode = status;
        http.Response.ContentType = "application/json; charset=utf-8";
        http.Response.Headers.CacheControl = "no-store";
        await JsonSerializer.SerializeAsync(http.Response.Body, value, type, http.RequestAborted);
    }

    public static Task ErrorAsync(HttpContext http, AdminException error)
    {
        AuditedRequest.Of(http).Error ??= error.Code;
        if (http.Response.HasStarted)
        {
            http.Abort();
            return Task.CompletedTask;
        }
        http.Response.ContentLength = null;
        var view = new ErrorView(
            new ErrorDetail(error.Code, error.Message, error.Hint, TraceId(http)) { Budget = error.Budget });
        return JsonAsync(http, view, AdminJson.Default.ErrorView, error.Status);
    }

    /// <summary>The request's trace id. The first call creates it and sets the response header.</summary>
    public static string TraceId(HttpContext http)
    {
        const string Header = "x-quil-trace-id";
        if (http.Response.Headers[Header] is [{ } known])
            return known;
        var id = RandomNumberGenerator.GetHexString(16, lowercase: true);
        http.Response.Headers[Header] = id;
        return id;
    }
}
