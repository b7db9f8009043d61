using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Keys;

namespace QuilActors.Protocols.Services.Apps;

/// <param name="Setting">The part of app.conf that needs the right.</param>
/// <param name="Resource">An ARN, which may contain stars.</param>
sealed record AppRight(string Setting, string Resource, params string[] Actions)
{
    /// <summary>The deployer needs it, but the app does not receive it.</summary>
    public bool IsForDeployer { get; init; }

    /// <summary>If not empty, it covers only listings below this prefix.</summary>
    public string ListPrefix { get; init; } = "";
}

/// <summary>Derives an app's policy from its manifest. Nobody can give an app a right that they do not have.</summary>
static class AppRights
{
    static readonly string[] KeyActions = ["Encrypt", "Decrypt", "Sign", "Verify", "GenerateDataKey"];

    static readonly string[] SdkWriteActions =
        ["s3:GetObject", "s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload", "s3:ListMultipartUploadParts"];

    /// <summary>Checks that the caller has every right that the manifest needs.</summary>
    /// <returns>The app's policy document; null if it needs no rights.</returns>
    public static string? Delegate(TableTransaction tx, AppManifest manifest)
    {
        var rights = Of(manifest, tx.Account).ToList();
        if (tx.User != Call.Root)
            RequireHeld(tx, rights.Where(right => right.Resource != GraphNames.OwnArn));
        rights.AddRange(manifest.Bindings.Where(one => one.Kind == BindingKind.Key).Select(one => OfKey(tx, one)));
        var statements = rights.Where(right => !right.IsForDeployer).ToJson(right => new JsonObject
        {
            ["Effect"] = "Allow",
            ["Action"] = right.Actions.ToJson(action => action),
            ["Resource"] = right.Resource,
            ["Condition"] = right.ListPrefix.Length == 0 ? null
                : new JsonObject { ["StringLike"] = new JsonObject { ["s3:prefix"] = right.ListPrefix + "*" } },
        }.Tidy());
        var policy = new JsonObject { ["Version"] = "2012-10-17", ["Statement"] = statements }.ToJsonString();
        return statements.Count == 0 ? null : policy.Length <= Policy.CharsMax ? policy
            : throw new Refusal(Refusal.OverLimit,
                $"the app's policy would have {policy.Length} characters, and the limit is {Policy.CharsMax}; "
                + "use fewer bindings and triggers");
    }

    /// <summary>Checks that the policy of a bucket denies the deployer nothing that the app could do there.</summary>
    public static void RequireNotDenied(
        AccessKeyOwner deployer, AppManifest manifest, Account account, string bucket, BucketPolicy policy)
    {
        if (deployer.User == Call.Root)
            return;
        var user = deployer.Requester;
        foreach (var right in Of(manifest, account).Where(one => one.Resource.Split('/')[0] == ArnOf(bucket)))
        {
            if (right.Actions.FirstOrDefault(action
                => Delegation.MayDeny(policy.Rules.StatementsFor(user), user, action, right.Resource)) is { } denied)
                throw Lacks(right, denied, $"the bucket's policy denies that to {deployer.User}, at least in part");
        }
    }

    /// <summary>A public app lets anybody run its code, like a function URL without authentication.</summary>
    public static void RequireMayPublish(TableTransaction tx, string function)
    {
        var (arn, keys) = (AppNames.Arn(tx.Account, function), FunctionPermissions.KeysOfUrl("NONE"));
        if (!tx.Allows(tx.User, "lambda:UpdateFunctionUrlConfig", arn, keys))
            tx.Authorize("lambda:CreateFunctionUrlConfig", arn, keys);
    }

    static void RequireHeld(TableTransaction tx, IEnumerable<AppRight> rights)
    {
        var (user, name) = (tx.RequesterOf(tx.User), Principal.Describe(tx.User));
        foreach (var right in rights)
        {
            if (right.Actions.FirstOrDefault(action => !Delegation.AllowsAll(
                user, action, right.Resource, QueuePolicies.For(tx, user, action, right.Resource))) is { } odd)
                throw Lacks(right, odd, $"the policies of the {name} do not allow all of that in every request");
            // Whoever may publish may also retain, unless that is denied.
            if (right.Actions is ["iot:Publish"]
                && Delegation.MayDeny(Delegation.OwnStatements(user), user, "iot:RetainPublish", right.Resource))
                throw Lacks(right, "iot:RetainPublish", $"the policies of the {name} deny that");
        }
    }

    static Refusal Lacks(AppRight right, string action, string why)
        => new(Refusal.Denied, $"{right.Setting} needs {action} on {right.Resource}, but {why}");

    /// <summary>All rights except those on keys, which only the table can resolve.</summary>
    static IEnumerable<AppRight> Of(AppManifest manifest, Account account)
        => manifest.Bindings.SelectMany(binding => Of(binding, $"bindings.{binding.Name}", account, manifest.IsWasm))
            .Concat(manifest.Triggers.SelectMany(trigger => Of(trigger, account)))
            .Concat(manifest.Site is { Bucket: { } bucket } site
                ? [new AppRight("site", ArnOf(bucket, site.Prefix + "*"), "s3:GetObject")] : []);

    static AppRight[] Of(AppBinding binding, string setting, Account account, bool isWasm) => binding.Kind switch
    {
        // A process uses the S3 API itself, so only the policy keeps its listings within the prefix.
        BindingKind.Bucket when !isWasm =>
        [
            new(setting, ArnOf(binding.Target), "s3:ListBucket") { ListPrefix = binding.Prefix },
            new(setting, ArnOf(binding.Target), "s3:GetBucketLocation"),
            new(setting, ArnOf(binding.Target, binding.Prefix + "*"),
                binding.CanWrite ? SdkWriteActions : ["s3:GetObject"]),
        ],
        BindingKind.Bucket =>
        [
            new(setting, ArnOf(binding.Target), "s3:ListBucket"),
            new(setting, ArnOf(binding.Target, binding.Prefix + "*"),
                binding.CanWrite ? ["s3:GetObject", "s3:PutObject", "s3:DeleteObject"] : ["s3:GetObject"]),
        ],
        BindingKind.Queue => [new(setting, account.Arn("sqs", binding.Target), "sqs:SendMessage")],
        BindingKind.Topic => OfTopics(setting, binding.Target, "iot:Publish", account),
        BindingKind.Graph =>
        [
            new(setting,
                BindingTargets.GraphIri(binding.Target) is { } iri ? GraphNames.ArnPrefix + iri : GraphNames.OwnArn,
                binding.CanWrite ? [GraphNames.Read, GraphNames.Write] : [GraphNames.Read]),
        ],
        _ => [],
    };

    static AppRight[] Of(AppTrigger trigger, Account account) => trigger.Kind switch
    {
        TriggerKind.Queue
            => [new("a trigger", account.Arn("sqs", trigger.Source), "sqs:ReceiveMessage", "sqs:DeleteMessage")],
        TriggerKind.Bucket
            => [new("a trigger", ArnOf(trigger.Source), "s3:PutBucketNotification") { IsForDeployer = true }],
        TriggerKind.Topic =>
        [
            .. OfTopics("a trigger", trigger.Source, "iot:Receive", account),
            new("a trigger", account.Arn("iot", "topicfilter/" + trigger.Source), "iot:Subscribe")
            {
                IsForDeployer = true,
            },
        ],
        _ => [],
    };

    static AppRight[] OfTopics(string setting, string filter, string action, Account account)
    {
        var pattern = account.Arn("iot", "topic/" + filter.Replace('+', '*').Replace('#', '*'));
        // In MQTT, a/# also matches a.
        return filter.EndsWith("/#", StringComparison.Ordinal)
            ? [new(setting, pattern, action), new(setting, pattern[..^2], action)]
            : [new(setting, pattern, action)];
    }

    static AppRight OfKey(TableTransaction tx, AppBinding binding)
    {
        var setting = $"bindings.{binding.Name}";
        try
        {
            var arn = new KeyService(tx, default).AuthorizeDelegation(BindingTargets.KeyId(binding.Target), KeyActions);
            return new(setting, arn, [.. KeyActions.Select(action => "kms:" + action)]);
        }
        catch (Refusal missing) when (missing.Code == "NotFoundException")
        {
            throw new Refusal(Refusal.Invalid, $"{setting}: {missing.Message}; create it with `quil kms create`");
        }
    }

    static string ArnOf(string bucket, string key = "") => BucketPolicy.ArnOf(bucket, key);
}
