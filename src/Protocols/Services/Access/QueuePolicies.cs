using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Access;

/// <summary>Stores the policies of queues. <see cref="Permissions"/> applies them to every decision on a queue.
/// </summary>
static class QueuePolicies
{
    public const string CheckEvents = "CheckBucketEvents";

    /// <summary>The parameter of SendMessage that marks the delivery of a bucket's event.</summary>
    public const string EventFlag = "IsBucketEvent";

    const string Prefix = "queue-policy/";
    const int CharsMax = 20 << 10;

    public static string? TextOf(TableTransaction tx, string queue) => Stored(tx, queue)?.Document;

    /// <param name="document">Empty to remove the policy.</param>
    public static void Put(TableTransaction tx, string queue, string document)
    {
        if (document.Length == 0)
            Remove(tx, queue);
        else
            tx.Put(Prefix + queue, Prepare(tx, queue, document));
    }

    public static void Remove(TableTransaction tx, string queue) => tx.Remove(Prefix + queue);

    /// <summary>The policy that applies to a request; null if there is none, or the resource is no queue.</summary>
    public static ResourcePolicy? For(TableTransaction tx, Requester requester, string action, string resource)
    {
        // The node's own calls and those of the admin API have no context. The root key cannot lock itself out.
        if (requester.IsRoot && (requester.Context is null or { IsInternal: true } || action is "sqs:GetQueueUrl"
            or "sqs:GetQueueAttributes" or "sqs:SetQueueAttributes" or "sqs:RemovePermission"))
            return null;
        return Of(tx, resource);
    }

    /// <summary>The policy of a resource; null if there is none, or the resource is no queue.</summary>
    public static ResourcePolicy? Of(TableTransaction tx, string resource)
        => resource.StartsWith("arn:aws:sqs:", StringComparison.Ordinal) && resource.Split(':', 6)[^1] is var queue
            ? ResourcePolicy.InRow(tx, Prefix + queue, () => ScopeOf(tx, queue)) : null;

    /// <summary>A bucket may send events to a queue if the caller may send, and S3 is not denied.</summary>
    public static JsonObject RequireEventsNotDenied(TableTransaction tx, Input input)
    {
        var (queue, bucket) = (input.Required("Queue"), input.Required("Bucket"));
        tx.Authorize("sqs:SendMessage", queue);
        RequireBucketNotDenied(tx, queue, bucket);
        return [];
    }

    /// <summary>Checks an event on delivery, since the policy may be newer than the bucket's configuration.</summary>
    public static void RequireDeliverable(TableTransaction tx, string queue, string message)
    {
        if (tx.Rows[Prefix + queue] is not null && Input.Parse(message).Objects("Records") is [var one])
            RequireBucketNotDenied(tx, tx.Account.Arn("sqs", queue), one.Object("s3").Object("bucket").Required("arn"));
    }

    public static JsonObject AddPermission(TableTransaction tx, string queue, Input input)
    {
        var (label, statements) = (input.Name("Label", 80, "-_"), StatementsOf(tx, queue));
        if (statements.Exists(one => $"{one["Sid"]}" == label))
            throw new Refusal(Refusal.Invalid, $"the policy already has the label {label}; remove it first");
        statements.Add(new JsonObject
        {
            ["Sid"] = label,
            ["Effect"] = "Allow",
            ["Principal"] = new JsonObject
            {
                ["AWS"] = input.Texts("AWSAccountIds").ToJson(account => $"arn:aws:iam::{account}:root"),
            },
            ["Action"] = input.Texts("Actions").ToJson(action => "SQS:" + action),
            ["Resource"] = tx.Account.Arn("sqs", queue),
        });
        Prepare(tx, queue, DocumentOf(tx, queue, statements), kept: statements.Count - 1);
        return Replace(tx, queue, statements);
    }

    public static JsonObject RemovePermission(TableTransaction tx, string queue, Input input)
    {
        var (label, statements) = (input.Required("Label"), StatementsOf(tx, queue));
        return statements.RemoveAll(one => $"{one["Sid"]}" == label) > 0 ? Replace(tx, queue, statements)
            : throw new Refusal(Refusal.Invalid, $"the policy of the queue has no label {label}");
    }

    static void RequireBucketNotDenied(TableTransaction tx, string queueArn, string bucketArn)
    {
        if (tx.DecideForService("s3.amazonaws.com", bucketArn, "sqs:SendMessage", queueArn).Result
            == PolicyDecision.Deny)
            throw new Refusal(Refusal.Denied, $"the policy of {queueArn} denies the events of {bucketArn}");
    }

    static PolicyScope ScopeOf(TableTransaction tx, string queue) => PolicyScope.Queue(tx.Account.Arn("sqs", queue));

    static StoredPolicy? Stored(TableTransaction tx, string queue)
        => tx.Get<string>(Prefix + queue) is { } stored ? StoredPolicy.Decode(stored) : null;

    static string Prepare(TableTransaction tx, string queue, string document, int kept = 0)
    {
        var scope = ScopeOf(tx, queue);
        if (document.Length > CharsMax)
            throw new Refusal(scope.ErrorCode, $"a queue policy must have at most {CharsMax} characters");
        tx.RequireAdminSpace();
        return ResourcePolicy.Prepare(tx, document, scope, kept);
    }

    static List<JsonNode> StatementsOf(TableTransaction tx, string queue)
        => [.. Input.Parse(TextOf(tx, queue) ?? "").Objects("Statement").Select(one => JsonNode.Parse($"{one}")!)];

    static string DocumentOf(TableTransaction tx, string queue, List<JsonNode> statements)
    {
        var document = JsonNode.Parse(TextOf(tx, queue) ?? """{"Version":"2012-10-17"}""")!;
        document["Statement"] = statements.ToJson(one => one.DeepClone());
        return document.ToJsonString();
    }

    /// <summary>Keeps the version, so that the other statements do not pass to later users of their names.</summary>
    static JsonObject Replace(TableTransaction tx, string queue, List<JsonNode> statements)
    {
        var changed = new StoredPolicy(DocumentOf(tx, queue, statements), Stored(tx, queue)?.Version ?? 0);
        if (statements.Count == 0)
            Remove(tx, queue);
        else
            tx.Put(Prefix + queue, changed.Encode());
        return [];
    }
}
