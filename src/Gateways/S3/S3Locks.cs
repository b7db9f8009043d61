using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.S3;

/// <summary>Object lock: retention and legal hold. Values given at upload are stored in system metadata.</summary>
sealed class S3Locks(FilesClient files, S3Rights rights)
{
    const string ModeHeader = "x-amz-object-lock-mode", UntilHeader = "x-amz-object-lock-retain-until-date";
    const string HoldHeader = "x-amz-object-lock-legal-hold";

    /// <summary>The system metadata for a request's object lock headers.</summary>
    public static IEnumerable<KeyValuePair<string, string>> Notes(S3Request request)
    {
        var (mode, until) = (request.Signed.Header(ModeHeader), request.Signed.Header(UntilHeader));
        if (mode.Length + until.Length > 0)
        {
            S3Rights.Require(request, "PutObjectRetention");
            yield return new(ObjectLock.RetentionNote, RetentionOf(request, mode, until).ToText());
        }
        if (request.Signed.Header(HoldHeader) is { Length: > 0 } hold)
        {
            S3Rights.Require(request, "PutObjectLegalHold");
            yield return new(ObjectLock.HoldNote, hold is ObjectLock.On or ObjectLock.Off ? hold
                : throw SettingXml.Invalid($"{HoldHeader} must be ON or OFF"));
        }
    }

    /// <summary>Whether the request asks to bypass governance-mode retention and is allowed to.</summary>
    public static bool Bypasses(S3Request request)
        => bool.TryParse(request.Signed.Header("x-amz-bypass-governance-retention"), out var asked) && asked
            && S3Rights.Allows(request, "BypassGovernanceRetention");

    /// <summary>Call it for a deletion. Without a version, that only adds a marker.</summary>
    public static void AuditBypass(S3Request request)
    {
        if (request.Version() is not null && Bypasses(request))
            AuditedRequest.Of(request.Http).NoteOverride("bypassGovernanceRetention=true");
    }

    /// <summary>Writes the object lock headers that the caller may see.</summary>
    public static void Write(S3Request request, ObjectInfo info)
    {
        var headers = request.Http.Response.Headers;
        if (info.Retention is { } retention && S3Rights.Allows(request, "GetObjectRetention", info))
            (headers[ModeHeader], headers[UntilHeader]) = (retention.Mode, IsoTime.Write(retention.Until));
        if (info.LegalHold is { } hold && S3Rights.Allows(request, "GetObjectLegalHold", info))
            headers[HoldHeader] = hold;
    }

    public async Task GetRetentionAsync(S3Request request)
    {
        var retention = (await rights.FindAsync(request)).Retention ?? throw await NoneAsync(request, "retention");
        await S3Xml.SendAsync(request.Http, S3Xml.Build("Retention", xml =>
        {
            xml.Element("Mode", retention.Mode);
            xml.Element("RetainUntilDate", retention.Until);
        }));
    }

    public async Task GetHoldAsync(S3Request request)
    {
        var hold = (await rights.FindAsync(request)).LegalHold ?? throw await NoneAsync(request, "legal hold");
        await S3Xml.SendAsync(request.Http, S3Xml.Build("LegalHold", xml => xml.Element("Status", hold)));
    }

    public async Task PutRetentionAsync(S3Request request, Authenticated signed)
    {
        var root = SettingXml.Parse(await S3BucketSettings.ReadAsync(request, signed), "Retention")
            .Only("Mode", "RetainUntilDate");
        var retention = !root.HasElements ? null : RetentionOf(
            request, root.Choice("Mode", Retention.Governance, Retention.Compliance), root.Word("RetainUntilDate"));
        AuditedRequest.Of(request.Http).Note(
            retention is null ? "mode=none" : $"mode={root.Word("Mode")} until={root.Word("RetainUntilDate")}");
        await files.AskAsync(
            new SetRetention(request.Bucket, request.Key, request.Version(), retention, Bypasses(request)),
            request.Aborted);
    }

    public async Task PutHoldAsync(S3Request request, Authenticated signed)
    {
        var status = SettingXml.Parse(await S3BucketSettings.ReadAsync(request, signed), "LegalHold").Only("Status")
            .Choice("Status", ObjectLock.On, ObjectLock.Off);
        AuditedRequest.Of(request.Http).Note($"status={status}");
        await files.AskAsync(
            new SetLegalHold(request.Bucket, request.Key, request.Version(), status == ObjectLock.On), request.Aborted);
    }

    static Retention RetentionOf(S3Request request, string mode, string? until)
        => mode is Retention.Governance or Retention.Compliance && IsoTime.Read(until ?? "") is { } time
            && time > request.Now
            ? new Retention(mode == Retention.Compliance, time)
            : throw SettingXml.Invalid("a retention needs the mode GOVERNANCE or COMPLIANCE, and a date in the future");

    async Task<S3Exception> NoneAsync(S3Request request, string what)
        => new((await files.AskAsync(new HeadBucket(request.Bucket), request.Aborted)).Rules.Lock is null
            ? new S3Error("InvalidRequest", 400, "the bucket has no object lock")
            : new S3Error("NoSuchObjectLockConfiguration", 404, $"the version has no {what}"));
}
