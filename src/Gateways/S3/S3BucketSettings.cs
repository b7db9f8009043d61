using System.Text;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Services;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.S3;

/// <summary>A document that can be set for a bucket.</summary>
/// <param name="Setting">The setting that stores it.</param>
/// <param name="Name">What follows Get, Put and Delete in its action names.</param>
/// <param name="Unset">The 404 error code when it is not set. Empty if an empty document is returned instead; such a
/// setting cannot be deleted.</param>
sealed record BucketDocument(BucketSetting Setting, string Name, string Unset)
{
    /// <summary>Null for a sub-resource that is none of them.</summary>
    public static BucketDocument? Of(string subresource) => subresource switch
    {
        "policy" => new(BucketSetting.Policy, "BucketPolicy", "NoSuchBucketPolicy"),
        "publicAccessBlock" => new(
            BucketSetting.AccessBlock, "BucketPublicAccessBlock", "NoSuchPublicAccessBlockConfiguration"),
        "versioning" => new(BucketSetting.Versioning, "BucketVersioning", ""),
        "lifecycle" => new(BucketSetting.Lifecycle, "LifecycleConfiguration", "NoSuchLifecycleConfiguration"),
        "object-lock" => new(
            BucketSetting.Lock, "BucketObjectLockConfiguration", "ObjectLockConfigurationNotFoundError"),
        "notification" => new(BucketSetting.Events, "BucketNotification", ""),
        "encryption" => new(
            BucketSetting.Encryption, "EncryptionConfiguration", "ServerSideEncryptionConfigurationNotFoundError"),
        "ownershipControls" => new(
            BucketSetting.Ownership, "BucketOwnershipControls", "OwnershipControlsNotFoundError"),
        _ => null,
    };

    public bool CanDelete => Unset.Length > 0 && Setting != BucketSetting.Lock;
}

/// <summary>Gets and sets the documents of <see cref="BucketDocument"/>. <see cref="BucketRules"/> validates them; only
/// checks that need the account or its queues are here.</summary>
sealed class S3BucketSettings(S3Settings gateway, FilesClient files, Func<ServicesClient?> services)
{
    const string VersioningRoot = "VersioningConfiguration";
    const string TransitionHeader = "x-amz-transition-default-minimum-object-size";
    const string TransitionSize = "all_storage_classes_128K";

    /// <summary>The body of a request as text, checked against its digests.</summary>
    public static async Task<string> ReadAsync(S3Request request, Authenticated signed)
    {
        using var body = S3Writes.OpenBody(request, signed);
        var (buffer, length) = (new byte[FilesLimits.SettingBytesMax + 1], 0);
        while (await body.ReadAsync(buffer.AsMemory(length), request.Aborted) is var count and > 0)
        {
            if ((length += count) == buffer.Length)
                throw new S3Exception(new S3Error("EntityTooLarge", 400, "the document is over 31 KiB"));
        }
        return Utf8.IsValid(buffer.AsSpan(0, length)) ? Encoding.UTF8.GetString(buffer, 0, length).TrimStart('\uFEFF')
            : throw SettingXml.Malformed("the document must be UTF-8");
    }

    public async Task CreateBucketAsync(S3Request request, Authenticated signed)
    {
        S3Headers.RequirePrivate(request);
        if (request.Signed.Header("x-amz-bucket-namespace") is not ("" or "global") and var space)
            throw SettingXml.NotOffered($"the bucket namespace {space}");
        List<SetBucket> settings = [];
        var hasBody = request.Http.Request is { ContentLength: > 0 } or { Headers.TransferEncoding.Count: > 0 };
        if (hasBody && TagsOfNewBucket(await ReadAsync(request, signed)) is { Length: > 0 } tags)
        {
            S3Rights.RequireNotDenied(request, "TagResource");
            S3Rights.RequireNotDenied(request, "PutBucketTagging");
            settings.Add(new(request.Bucket, BucketSetting.Tags, tags));
        }
        if (request.Signed.Header("x-amz-object-ownership") is { Length: > 0 } ownership)
        {
            S3Rights.RequireNotDenied(request, "PutBucketOwnershipControls");
            settings.Add(new(request.Bucket, BucketSetting.Ownership, OwnershipControls.Of(ownership)));
        }
        var hasLock = request.Signed.Header("x-amz-bucket-object-lock-enabled") is "true" or "True";
        if (hasLock)
        {
            S3Rights.Require(request, "PutBucketVersioning");
            S3Rights.Require(request, "PutBucketObjectLockConfiguration");
        }
        await files.AskAsync(
            new CreateBucket(request.Bucket) { HasLock = hasLock, Settings = [.. settings] }, request.Aborted);
        request.Http.Response.Headers.Location = "/" + request.Bucket;
    }

    /// <summary>Accepts only the payer that every bucket has.</summary>
    public async Task PutPayerAsync(S3Request request, Authenticated signed)
    {
        var root = SettingXml.Parse(await ReadAsync(request, signed), "RequestPaymentConfiguration");
        if (root.Only("Payer").Word("Payer") != "BucketOwner")
            throw SettingXml.NotOffered("a payer other than BucketOwner");
        await files.AskAsync(new HeadBucket(request.Bucket), request.Aborted);
    }

    public async Task GetAsync(S3Request request, BucketDocument document)
    {
        var bucket = await files.AskAsync(new HeadBucket(request.Bucket), request.Aborted);
        var body = (document.Setting, bucket.TextOf(document.Setting)) switch
        {
            (BucketSetting.Versioning, _) => S3Xml.Build(VersioningRoot, xml =>
            {
                if (bucket.Rules.Versioning != Versioning.Never)
                    xml.Element("Status", bucket.Rules.Versioning.ToString());
            }),
            (BucketSetting.Events, null) => S3Xml.Build(Notifications.Root, static _ => { }),
            (_, null) => throw new S3Exception(new S3Error(document.Unset, 404, $"the bucket has no {document.Name}")),
            (_, var text) => Encoding.UTF8.GetBytes(text),
        };
        if (document.Setting == BucketSetting.Lifecycle)
            request.Http.Response.Headers[TransitionHeader] = TransitionSize;
        await S3Xml.SendAsync(
            request.Http, body, type: document.Setting == BucketSetting.Policy ? "application/json" : null);
    }

    public async Task GetPolicyStatusAsync(S3Request request)
    {
        var policy = (await files.AskAsync(new HeadBucket(request.Bucket), request.Aborted)).Rules.Policy
            ?? throw new S3Exception(new S3Error("NoSuchBucketPolicy", 404, "the bucket has no policy"));
        await S3Xml.SendAsync(
            request.Http, S3Xml.Build("PolicyStatus", xml => xml.Element("IsPublic", policy.IsPublic)));
    }

    public async Task PutAsync(S3Request request, Authenticated signed, BucketDocument document)
    {
        var text = await ReadAsync(request, signed);
        if (document.Setting == BucketSetting.Versioning)
        {
            text = StatusOf(text);
            AuditedRequest.Of(request.Http).Note($"status={text}");
        }
        if (request.Signed.Header(TransitionHeader) is not ("" or TransitionSize) and var size)
            throw SettingXml.NotOffered($"the minimum size for transitions {size}");
        if (document.Setting == BucketSetting.Policy)
            text = await BucketPolicies.PrepareAsync(text, request.Bucket, services(), request.Aborted);
        if (document.Setting == BucketSetting.Events)
            await TryQueuesAsync(request, text);
        await files.AskAsync(new SetBucket(request.Bucket, document.Setting, text), request.Aborted);
        if (document.Setting == BucketSetting.Policy)
            request.Http.Response.StatusCode = 204;
    }

    public async Task DeleteAsync(S3Request request, BucketDocument document)
    {
        await files.AskAsync(new SetBucket(request.Bucket, document.Setting, null), request.Aborted);
        request.Http.Response.StatusCode = 204;
    }

    string TagsOfNewBucket(string configuration)
    {
        if (configuration.Length == 0)
            return "";
        var bytes = Encoding.UTF8.GetBytes(configuration);
        if (S3Xml.Parse(bytes, bytes.Length).DocumentElement is not { LocalName: "CreateBucketConfiguration" } root)
            throw SettingXml.Malformed("the root element must be CreateBucketConfiguration");
        if ((root.Child("Bucket") ?? root.Child("Location")) is { HasChildNodes: true })
            throw SettingXml.NotOffered("a directory bucket");
        // Clients send the region that they sign for, and us-east-1 is always valid for signing.
        if (root.Child("LocationConstraint")?.InnerText.Trim() is { } location
            && location != CredentialScope.FirstRegion && !gateway.IsInRegion(location))
        {
            throw new S3Exception(new S3Error(
                "IllegalLocationConstraintException", 400, $"buckets can be created only in {gateway.Region}"));
        }
        return root.Child("Tags") is { } tags ? TagList.Write(S3Tags.ReadSet(tags, TagList.BucketTagsMax)) : "";
    }

    static string StatusOf(string text)
    {
        var root = SettingXml.Parse(text, VersioningRoot).Only("Status", "MfaDelete");
        return root.Word("MfaDelete") is null or "Disabled" ? root.Word("Status") ?? ""
            : throw SettingXml.NotOffered("MFA delete");
    }

    /// <summary>Events are sent with the node's permissions, so the caller must be allowed to send to the
    /// queues and to invoke the functions.</summary>
    async Task TryQueuesAsync(S3Request request, string text)
    {
        await files.AskAsync(new HeadBucket(request.Bucket), request.Aborted);
        var rules = Notifications.Normal(text) is { } normal ? Notifications.Parse(normal) : [];
        foreach (var rule in rules.DistinctBy(rule => rule.Queue))
        {
            var client = services() ?? throw SettingXml.NotOffered("a queue at this node");
            var user = request.Caller(via: "s3");
            var (kind, arn, action) = rule.Function is { } function
                ? ("function", function.In(client.Account), FunctionArn.InvokeAction)
                : ("queue", client.Account.Arn("sqs", rule.QueueName), "sqs:SendMessage");
            if (rule.Queue != arn)
                throw SettingXml.Invalid($"{rule.Queue} is not a {kind} of this network");
            var resource = rule.Function?.ResourceIn(client.Account) ?? arn;
            var isAllowed = !request.IsAnonymous && (rule.Function is null ? user.Denial(action, resource) is null
                : await client.MayNotifyAsync(user.Requester, request.Bucket, rule.Function, request.Aborted));
            if (!isAllowed)
                throw new S3Exception(S3Error.Denied($"events to {resource} require {action} on it"));
            if (rule.Function is null)
                await BucketPolicies.RequireEventsAsync(client, user, request.Bucket, arn, request.Aborted);
            if (!bool.TryParse(request.Signed.Header("x-amz-skip-destination-validation"), out var skips) || !skips)
                await TestAsync(request, client, user, rule);
        }
    }

    /// <summary>As in S3, a queue gets a test event, and a function only has to exist.</summary>
    static async Task TestAsync(S3Request request, ServicesClient client, AccessKeyOwner user, Notification rule)
    {
        var test = new JsonObject
        {
            ["Service"] = "Amazon S3",
            ["Event"] = "s3:TestEvent",
            ["Time"] = IsoTime.Write(request.Now),
            ["Bucket"] = request.Bucket,
            ["RequestId"] = request.Id,
            ["HostId"] = request.Id,
        };
        try
        {
            if (rule.Function is { } function)
                (await client.AskAsync(TriggerCalls.CheckFunction(function), request.Aborted)).Open();
            else
                await client.RunAsync(user, "sqs", "SendMessage", "",
                    new BucketEvent(rule.QueueName, test.ToJsonString(), 0).ToCall().Input, request.Aborted);
        }
        catch (Refusal refusal) when (refusal.Code != Refusal.Unavailable)
        {
            throw SettingXml.Invalid($"the destination cannot be used: {refusal.Message}");
        }
    }
}
