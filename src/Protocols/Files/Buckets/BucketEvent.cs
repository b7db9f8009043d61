using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Buckets;

/// <summary>The request that caused a change, as reported in bucket events.</summary>
/// <param name="Kind">How a single-part object was created: Put, Post or Copy.</param>
sealed record Cause(string Kind, string Principal, string Address, string RequestId)
{
    /// <summary>The owner of the node, or the node itself.</summary>
    public static Cause Node { get; } = new("Put", "root", "", "");

    /// <summary>The relay of private spaces. No client's request has this kind.</summary>
    internal static Cause Relay { get; } = new("Relay", "root", "", "");

    /// <summary>The length of the chain of app calls that led to the request.</summary>
    internal int Hops { get; init; }
}

/// <summary>Fixed fields of osx:BucketEvent: an outbox entry for a queue. It is written in the same batch as the change
/// that it reports, and removed after delivery.</summary>
/// <param name="Queue">Empty for an event from or to an app. The message then also has its destination and hop count.
/// </param>
sealed record BucketEvent(string Queue, string Message, long CreatedMs)
{
    const int MessageBytesMax = 32 << 10;

    /// <summary>Builds an S3 event notification.</summary>
    /// <param name="rule">The matching notification rule.</param>
    /// <param name="name">Like <c>ObjectCreated:Put</c>.</param>
    /// <param name="file">The version that was created, removed or changed.</param>
    /// <param name="isVersioned">Whether to include the version id.</param>
    /// <param name="cause">Who did it.</param>
    /// <param name="at">The event time; later than that of the key's previous change.</param>
    public static BucketEvent Of(
        Notification rule, string name, FileRow file, bool isVersioned, Cause cause, Instant at)
    {
        var isTagging = name.StartsWith("ObjectTagging:", StringComparison.Ordinal);
        var isThere = isTagging || name.StartsWith("ObjectCreated:", StringComparison.Ordinal);
        var owner = rule.IsForApps ? "root" : rule.Queue.Split(':')[4];
        var record = new JsonObject
        {
            ["eventVersion"] = isTagging || name.StartsWith("Lifecycle", StringComparison.Ordinal) ? "2.3" : "2.1",
            ["eventSource"] = "aws:s3",
            ["awsRegion"] = Account.Region,
            ["eventTime"] = IsoTime.Write(at),
            ["eventName"] = name,
            ["userIdentity"] = new JsonObject { ["principalId"] = cause.Principal },
            ["requestParameters"] = new JsonObject
            {
                // S3 gives this name for a change that no client has requested.
                ["sourceIPAddress"] = cause.Address.Length > 0 ? cause.Address : "s3.amazonaws.com",
            },
            ["responseElements"] = new JsonObject
            {
                ["x-amz-request-id"] = cause.RequestId,
                ["x-amz-id-2"] = cause.RequestId,
            },
            ["s3"] = new JsonObject
            {
                ["s3SchemaVersion"] = "1.0",
                ["configurationId"] = rule.Id,
                ["bucket"] = new JsonObject
                {
                    ["name"] = file.Body.Bucket,
                    ["ownerIdentity"] = new JsonObject { ["principalId"] = owner },
                    ["arn"] = BucketPolicy.ArnOf(file.Body.Bucket),
                },
                ["object"] = new JsonObject
                {
                    ["key"] = Uri.EscapeDataString(file.Body.Name).Replace("%2F", "/", StringComparison.Ordinal)
                        .Replace("%20", "+", StringComparison.Ordinal),
                    ["size"] = isThere ? file.Body.Size : null,
                    ["eTag"] = isThere ? file.Body.ETag : null,
                    ["versionId"] = isVersioned ? file.VersionId : null,
                    ["sequencer"] = at.Ticks.ToString("X16", CultureInfo.InvariantCulture),
                }.Tidy(),
            },
        };
        var message = Encoding.UTF8.GetString(Answer.Utf8(new JsonObject { ["Records"] = new JsonArray(record) }));
        if (rule is { IsForApps: false, Function: null } && cause.Hops == 0)
            return new BucketEvent(rule.QueueName, message, at.UnixMilliseconds);
        var routed = new RoutedBucketEvent(rule.Queue, file.Body.Bucket, file.Body.Name, message, cause.Hops);
        return new BucketEvent("", Encoding.UTF8.GetString(TriggerJson.Default.Encode(routed)), at.UnixMilliseconds);
    }

    public static bool TryRead(ReadOnlySpan<byte> bytes, out BucketEvent body)
    {
        var reader = new CanonicalReader(bytes);
        body = new BucketEvent(reader.Text(80), reader.Text(MessageBytesMax), reader.I64());
        return reader.Complete;
    }

    public Call ToCall() => Queue.Length == 0 ? TriggerCalls.DeliverBucketEvent(Encoding.UTF8.GetBytes(Message))
        : Call.Of("sqs", "SendMessage",
            new() { ["QueueUrl"] = Queue, ["MessageBody"] = Message, [QueuePolicies.EventFlag] = true });

    public byte[] ToArray() => Canonical.Write(this, static (ref CanonicalWriter writer, BucketEvent body) =>
    {
        writer.Text(body.Queue);
        writer.Text(body.Message);
        writer.I64(body.CreatedMs);
    });
}
