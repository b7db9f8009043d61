using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.S3;

/// <summary>Authorises S3 operations against user and bucket policies.</summary>
sealed class S3Rights(FilesClient files, DataKeys dataKeys)
{
    /// <summary>Authorises the request and attaches its bucket's configuration. The source of a copy and the keys of
    /// DeleteObjects are checked where they are parsed.</summary>
    /// <param name="action">Null for the operation's main action.</param>
    /// <exception cref="S3Exception">It is not allowed.</exception>
    public async ValueTask<S3Request> AdmitAsync(S3Request request, string operation, string? action = null)
    {
        if (operation == "Unknown")
            return request.IsAnonymous ? throw Denied(request, "") : request;
        operation = ApiNameOf(operation, request);
        request = request with { Operation = operation, Action = action ?? Operations.ActionOf("s3", operation) };
        if (operation == "DeleteObjects")
        {
            request = request with { Rules = await RulesAsync(request, mayLag: false) };
            return request is { IsAnonymous: true, Rules.Policy: null } ? throw Denied(request, "") : request;
        }
        if (request.Bucket.Length > 0 && operation != "CreateBucket")
        {
            var mayLag = !request.IsAnonymous && request.Bucket != AppNames.Bucket
                && OwnDecision(request, request.Action) == PolicyDecision.Allow;
            var rules = RulesAsync(request, mayLag);
            // A member that lags forwards both reads, which then share one round trip.
            var head = mayLag && operation is "GetObject" or "HeadObject" ? HeadAsync(request) : null;
            await ((Task?)head ?? rules).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            request = request with { Rules = await rules, Found = head };
        }
        if (request.Bucket == AppNames.Bucket && !request.IsAnonymous)
            await RequireNotReservedAsync(request);
        var seen = request.Action == "PutObject"
            && (request.Rules.Policy is not null || request.User is { Requester.HasConditions: true })
                ? await WithKeyNamesAsync(await AsBegunAsync(request)) : request;
        await RequireAsync(seen);
        return request with { KeyNames = seen.KeyNames };
    }

    /// <summary>Authorises the request's action on its key and version.</summary>
    /// <exception cref="S3Exception">It is not allowed.</exception>
    public async ValueTask RequireAsync(S3Request request)
    {
        ObjectInfo? info = null;
        if (request.Key.Length > 0 && AsksTags(request))
        {
            try
            {
                info = await HeadAsync(request);
            }
            catch (FilesException absent) when (IsAbsent(absent))
            {
                // A missing object has no tags.
            }
        }
        Require(request, request.Action, info);
    }

    /// <summary>The object of a request that was admitted.</summary>
    public async Task<ObjectInfo> FindAsync(S3Request request)
    {
        try
        {
            var info = await HeadAsync(request);
            // The object may have been replaced since it was authorised.
            if (AsksTags(request))
                Require(request, request.Action, info);
            return info;
        }
        catch (FilesException absent) when (IsAbsent(absent)
            && OwnDecision(request, request.Action) != PolicyDecision.Allow
            && !Allows(request with { Key = "", Query = new Dictionary<string, string> { ["prefix"] = request.Key } },
                "ListBucket"))
        {
            // Otherwise a caller allowed only by the bucket policy could probe which keys exist.
            throw Denied(request, request.Action);
        }
    }

    /// <exception cref="S3Exception">It is not allowed.</exception>
    public static void Require(S3Request request, string action, ObjectInfo? info = null)
    {
        if (!Allows(request, action, info))
            throw Denied(request, action);
    }

    public static bool Allows(S3Request request, string action, ObjectInfo? info = null)
    {
        if (request is { Rules.Policy: null, User: null })
            return !request.IsAnonymous;
        return Decide(request, action, info).IsAllowed;
    }

    /// <summary>For a secondary action of an operation, which needs no Allow of its own.</summary>
    /// <exception cref="S3Exception">A policy denies it.</exception>
    public static void RequireNotDenied(S3Request request, string action, ObjectInfo? info = null)
    {
        if (Decide(request, action, info).Result == PolicyDecision.Deny)
            throw Denied(request, action);
    }

    static Decision Decide(S3Request request, string action, ObjectInfo? info)
        => request.Rules.Decide(AccessOf(request, Versioned(request, action), info));

    static PolicyRequest AccessOf(S3Request request, string action, ObjectInfo? info)
    {
        var requester = request.Caller().Requester;
        var (conditions, operation) = (new S3Conditions(request, info), "s3:" + request.Operation);
        action = "s3:" + action;
        var keys = new RequestKeys(conditions.Find).For(action, operation);
        return new PolicyRequest(request.IsAnonymous ? requester with { Principal = null } : requester,
            action, ResourceOf(request), keys)
        {
            Unfiltered = new(key => keys.Find(key) is var listed && listed is [] ? conditions.FindSent(key) : listed),
            Implied = new RequestKeys(conditions.FindImplied).For(action, operation),
        };
    }

    static bool AsksTags(S3Request request) => Asks(request, ConditionKeys.ObjectTag);

    static bool Asks(S3Request request, string stem) => request.User?.Requester.Uses(stem) == true
        || request.Rules.Policy?.Rules.Statements.Any(one => one.Keys.Contains(stem)) == true;

    static bool IsAbsent(FilesException failed)
        => failed.Error is FilesError.NoSuchKey or FilesError.NoSuchVersion or FilesError.IsMarker;

    /// <summary>The router's names are labels of metrics, and some differ from those of the API.</summary>
    public static string ApiNameOf(string operation, S3Request request) => operation switch
    {
        "GetBucketSetting" or "DeleteBucketSetting" => operation[..^"Setting".Length] + S3Unset.NameIn(request),
        "GetBucketNotification" or "PutBucketNotification" => operation + "Configuration",
        "GetLifecycleConfiguration" or "PutLifecycleConfiguration" => operation.Insert(3, "Bucket"),
        "DeleteLifecycleConfiguration" => "DeleteBucketLifecycle",
        "GetEncryptionConfiguration" or "PutEncryptionConfiguration" or "DeleteEncryptionConfiguration"
            => operation.Replace("EncryptionConfiguration", "BucketEncryption", StringComparison.Ordinal),
        "GetBucketPublicAccessBlock" or "PutBucketPublicAccessBlock" or "DeleteBucketPublicAccessBlock"
            or "GetBucketObjectLockConfiguration" or "PutBucketObjectLockConfiguration"
            => operation.Replace("Bucket", "", StringComparison.Ordinal),
        _ => operation,
    };

    // Permission on an object does not extend to its older versions.
    static string Versioned(S3Request request, string action)
        => request.Rules.Versioning != Versioning.Never && request.Item("versionId").Length > 0
            && request.Action != "PutObject"
            && action.Replace("Object", "ObjectVersion", StringComparison.Ordinal) is var versioned
            && Operations.OfAction("s3:" + versioned).Any() ? versioned : action;

    static string ResourceOf(S3Request request)
        => BucketPolicy.ArnOf(request.Bucket.Length == 0 ? "*" : request.Bucket, request.Key);

    static PolicyDecision OwnDecision(S3Request request, string action) => request.IsAnonymous ? PolicyDecision.Silent
        : request.User is null ? PolicyDecision.Allow : PolicyEngine.JudgeOwn(AccessOf(request, action, null)).Result;

    static S3Exception Denied(S3Request request, string action) => new(S3Error.Denied(
        request.IsAnonymous ? "the request is not signed, and no policy of the bucket allows it"
            : request is { User: null, Rules.Policy.Rules.Fault: { } fault } ? fault
            : request is { Rules.Policy: null, User: { } user }
                ? Policy.Denial(user.User, "s3:" + Versioned(request, action), ResourceOf(request))
            : $"the policies do not allow s3:{Versioned(request, action)} on {ResourceOf(request)}"));

    async ValueTask<S3Request> WithKeyNamesAsync(S3Request request)
    {
        string? id;
        try
        {
            id = Asks(request, ConditionKeys.EncryptionKey) && !request.IsAnonymous
                ? S3Encryption.KeyIdOf(request) : null;
        }
        catch (S3Exception)
        {
            // The operation reports invalid headers to authorised callers.
            return request;
        }
        return id is null ? request : request with { KeyNames = await dataKeys.NamesOfAsync(id, request.Aborted) };
    }

    /// <summary>The policy of the reserved bucket cannot protect its name, or itself from the root key.</summary>
    async Task RequireNotReservedAsync(S3Request request)
    {
        if (request.Method is not ("GET" or "HEAD") && request.Action != "GetObject"
            && await ReservedBucket.IsProtectedAsync(files, request.Bucket, request.Aborted))
            throw new S3Exception(S3Error.Denied(ReservedBucket.Explanation));
    }

    async Task<ObjectInfo> HeadAsync(S3Request request)
        => await (request.Found ?? files.AskAsync(request.Head(), request.Aborted));

    /// <summary>Empty for a missing bucket; the operation reports that to authorised callers.</summary>
    async Task<BucketRules> RulesAsync(S3Request request, bool mayLag)
    {
        try
        {
            var asked = new HeadBucket(request.Bucket) { MayLag = mayLag, IsEventual = request.IsEventual };
            return (await files.AskAsync(asked, request.Aborted)).Rules;
        }
        catch (FilesException absent) when (absent.Error == FilesError.NoSuchBucket)
        {
            return BucketRules.None;
        }
    }

    /// <summary>Adds the upload's encryption and storage class, which parts omit but a policy may test.</summary>
    async Task<S3Request> AsBegunAsync(S3Request request)
    {
        if (!Bytes32.TryParse(request.Item("uploadId"), out var id))
            return request;
        try
        {
            var upload = await files.AskAsync(new ListParts(id, 0, 0), request.Aborted);
            var headers = request.Signed.Headers.ToDictionary();
            headers.Remove(S3Encryption.KeyHeader);
            headers.Remove(StorageClass.Header);
            foreach (var (name, value) in S3Encryption.HeadersOf(upload.Metadata))
                headers[name] = value;
            if (StorageClass.Named(upload.Metadata) is { } storageClass)
                headers[StorageClass.Header] = storageClass;
            return request with { Signed = request.Signed with { Headers = headers } };
        }
        catch (FilesException over) when (over.Error == FilesError.NoSuchUpload)
        {
            return request;
        }
    }
}
