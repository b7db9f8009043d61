using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Turns the messages of one receive into a guest's event, and its result into settlements.</summary>
sealed class TriggerBatch(IReadOnlyList<AppMessage> messages)
{
    const int DelaySecondsMax = 86_400;

    Content First => messages[0].Content;

    string Queue => messages[0].Ref.Queue;

    /// <summary>What the app's log calls the event.</summary>
    public string Label => First.Origin switch
    {
        null => $"queue {Queue} ({messages.Count})",
        { Source: EventOrigin.Schedule } origin => $"schedule {origin.Subject}",
        { Source: EventOrigin.Invocation } => "asynchronous invoke",
        var origin => $"{origin.Source} events ({messages.Count})",
    };

    /// <summary>The ids of the messages that the handler failed, with any delay that it asked for.</summary>
    /// <exception cref="Refusal">The output is malformed. An unknown id must not pass for success.</exception>
    public Dictionary<string, long?> RetriesIn(GuestMessage output)
    {
        var head = output.ParseHead();
        // A program that takes every event for an HTTP request has not handled this one.
        if (int.TryParse(head.Text("status"), CultureInfo.InvariantCulture, out var status) && status >= 400)
            throw new Refusal(Refusal.Invalid, $"the program answered the event with the HTTP status {status}");
        var ids = head.Texts("retry");
        return ids.Except(messages.Select(message => message.Id)).FirstOrDefault() is { } unknown
            ? throw Input.Wrong($"the id '{unknown}' of a failed message", "that of a message in the batch")
            : ids.Distinct().ToDictionary(id => id, id => head.Object("delays").Number(id, 0, DelaySecondsMax));
    }

    public GuestMessage ToEvent(Account account) => First.Origin?.Source switch
    {
        EventOrigin.Invocation => GuestMessage.Of(new() { ["kind"] = "invoke", ["queued"] = true }, BytesOf(First)),
        EventOrigin.Schedule => GuestMessage.Of(new()
        {
            ["kind"] = "scheduled",
            ["id"] = messages[0].Id,
            ["cron"] = First.Origin.Subject,
            ["scheduledTime"] = long.Parse(First.Body, CultureInfo.InvariantCulture),
        }),
        _ => GuestMessage.Of(new()
        {
            ["kind"] = "queue",
            ["queue"] = Queue,
            ["arn"] = account.Arn("sqs", Queue),
            ["messages"] = messages.ToJson(message => View(message, account)),
        }),
    };

    /// <summary>The event as a request to a process app; null if no trigger is left that could take it.</summary>
    public GuestMessage? ToPost(Account account, AppManifest manifest)
        => TriggerIn(manifest) is not { } trigger ? null : GuestMessage.Of(new()
        {
            ["kind"] = "http",
            ["method"] = "POST",
            ["url"] = trigger.Path,
            ["headers"] = new JsonArray(new JsonArray("content-type", "application/json"),
                new JsonArray(ProxyHeaders.Event, First.Origin?.Source ?? "queue")),
        }, ToEvent(account).Head.Span);

    /// <exception cref="Refusal">The response to <see cref="ToPost"/> is not 2xx.</exception>
    public static void RequireAcknowledged(GuestMessage output)
    {
        if (output.ParseHead().RequiredNumber("status", 100, 999) is (< 200 or > 299) and var status)
            throw new Refusal(Refusal.Invalid, $"the app answered with the status {status}; only 2xx acknowledges");
    }

    /// <param name="result">A successful one must have passed <see cref="RetriesIn"/>.</param>
    public IReadOnlyList<Settlement> SettlementsFor(GuestResult result)
    {
        var retries = result.Outcome == CallOutcome.Ok ? RetriesIn(result.Output) : [];
        return [.. messages.Select(message => result.Outcome switch
        {
            CallOutcome.Ok when retries.TryGetValue(message.Id, out var delay)
                => Settlement.Failed(message, "the handler asked for a retry") with { DelaySeconds = delay },
            CallOutcome.Ok => Settlement.Done(message),
            CallOutcome.TooManyRequests or CallOutcome.Unavailable => Settlement.Postponed(message),
            _ when messages.Count > 1 => new Settlement(message.Ref, SettlementKind.Isolated),
            _ => Settlement.Failed(message, FailureText.Of(result)),
        })];
    }

    /// <summary>A deploy may have changed the path since the event was queued.</summary>
    AppTrigger? TriggerIn(AppManifest manifest)
    {
        var candidates = manifest.Triggers.Where(one => (one.Kind, First.Origin) switch
        {
            (TriggerKind.Queue, null) => one.Source == Queue,
            (TriggerKind.Schedule, { Source: EventOrigin.Schedule } origin)
                => one.Command is null && (one.Source == origin.Subject || one.Path == origin.Path),
            (TriggerKind.Bucket, { Source: EventOrigin.Bucket }) => true,
            (TriggerKind.Topic, { Source: EventOrigin.Topic }) => true,
            _ => false,
        }).ToList();
        return candidates.Find(one => one.Path == First.Origin?.Path)
            ?? (candidates.Count == 1 || First.Origin is null ? candidates.FirstOrDefault() : null);
    }

    static byte[] BytesOf(Content content)
        => content.IsBase64 ? Convert.FromBase64String(content.Body) : Encoding.UTF8.GetBytes(content.Body);

    static JsonObject SqsView(AppMessage message, Account account) => new JsonObject
    {
        ["receiptHandle"] = message.Sqs?.Handle ?? message.Id,
        ["md5OfMessageAttributes"] = MessageAttribute.Md5Of(message.Content.Attributes),
        ["attributes"] = new JsonObject
        {
            ["SenderId"] = message.Content.Sender,
            ["ApproximateFirstReceiveTimestamp"] = $"{message.Sqs?.FirstReceived ?? message.Sent}",
            ["SequenceNumber"] = message.Sqs?.SequenceNumber,
            ["MessageDeduplicationId"] = message.Content.Deduplication,
            ["AWSTraceHeader"] = message.Content.OfSystem.FirstOrDefault()?.Text,
            ["DeadLetterQueueSourceArn"] = message.Sqs?.Source is { } source ? account.Arn("sqs", source) : null,
        }.Tidy(),
    }.Tidy();

    static JsonObject View(AppMessage message, Account account) => new JsonObject
    {
        ["id"] = message.Id,
        ["body"] = message.Body,
        ["timestamp"] = message.Sent,
        ["attempts"] = message.Attempts,
        ["source"] = message.Content.Origin?.Source ?? "queue",
        ["topic"] = message.Content.Origin?.Subject,
        ["base64"] = message.Content.IsBase64 ? true : null,
        ["groupId"] = message.Group,
        ["sqs"] = message.Content.Origin is null ? SqsView(message, account) : null,
        ["md5"] = message.Content.Origin is null ? message.Content.Md5 : null,
        ["attributes"] = new JsonObject(message.Content.Attributes.Select(one => one.Field())).UnlessEmpty(),
    }.Tidy();
}
