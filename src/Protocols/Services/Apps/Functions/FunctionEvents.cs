using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Translates a guest's event into the payload that Lambda would send, and the function's response into the
/// guest's output. QuickJS functions get the same payloads from their prelude.</summary>
/// <param name="invoke">Runs the handler, and returns one of <see cref="FunctionResults"/>.</param>
sealed class FunctionEvents(Account account, GuestCall call, Func<ReadOnlyMemory<byte>, Task<GuestResult>> invoke)
{
    public Task<GuestResult> DeliverAsync()
    {
        var head = JsonNode.Parse(call.Event.Head.Span)!;
        return (string?)head["kind"] switch
        {
            "invoke" => invoke(call.Event.Body.IsEmpty ? "{}"u8.ToArray() : call.Event.Body),
            "http" => InvokeAsync(FunctionUrlEvents.Request(account, call, head), FunctionUrlEvents.Response),
            "scheduled" => invoke(Answer.Utf8(Scheduled(head))),
            "queue" => DeliverMessagesAsync(head["messages"]!.AsArray(), (string)head["arn"]!),
            var kind => Task.FromResult(FunctionResults.Failure(
                CallOutcome.Exception, "UnsupportedEvent", $"only Wasm apps handle events of the kind '{kind}'")),
        };
    }

    /// <returns>Null if it is not JSON.</returns>
    public static JsonNode? TryParse(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonNode.Parse(json);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    static GuestMessage Retry(IEnumerable<string?> ids) => GuestMessage.Of(new() { ["retry"] = ids.ToJson(id => id) });

    /// <summary>Reads a partial batch response, which may be JSON text. A malformed one must not pass for success.
    /// </summary>
    static GuestMessage RetriesIn(ReadOnlyMemory<byte> payload)
    {
        if (payload.Span.IndexOf("batchItemFailures"u8) < 0)
            return Retry([]);
        var response = JsonNode.Parse(payload.Span);
        if (response is JsonValue text)
            response = JsonNode.Parse((string)text!);
        var failures = (response as JsonObject)?["batchItemFailures"]?.AsArray() ?? [];
        return Retry(failures.Select(failure => $"{failure?["itemIdentifier"]}"));
    }

    /// <summary>Any client can publish to a topic, so a body need not be JSON.</summary>
    static byte[] BodyOf(JsonNode message)
        => Encoding.UTF8.GetBytes((string)message["body"]!) is var body && message["base64"] is null
            && TryParse(body) is not null ? body : Answer.Utf8(message["body"]!);

    static JsonObject SqsRecord(JsonNode message, string arn)
    {
        var record = message["sqs"]!.DeepClone().AsObject();
        var attributes = record["attributes"]!.AsObject();
        attributes["ApproximateReceiveCount"] = $"{message["attempts"]}";
        attributes["SentTimestamp"] = $"{message["timestamp"]}";
        attributes["MessageGroupId"] = (string?)message["groupId"];
        attributes.Tidy();
        record["messageId"] = (string?)message["id"];
        record["body"] = (string?)message["body"];
        record["md5OfBody"] = (string?)message["md5"];
        record["messageAttributes"] = new JsonObject((message["attributes"]?.AsObject() ?? [])
            .Select(one => KeyValuePair.Create(one.Key, (JsonNode?)SqsAttribute(one.Value!))));
        (record["eventSource"], record["eventSourceARN"], record["awsRegion"]) = ("aws:sqs", arn, Account.Region);
        return record;
    }

    static JsonObject SqsAttribute(JsonNode value) => new JsonObject
    {
        ["dataType"] = (string?)value["DataType"],
        ["stringValue"] = (string?)value["StringValue"],
        ["binaryValue"] = (string?)value["BinaryValue"],
        ["stringListValues"] = new JsonArray(),
        ["binaryListValues"] = new JsonArray(),
    }.Tidy();

    JsonObject Scheduled(JsonNode head) => new()
    {
        ["version"] = "0",
        ["id"] = (string?)head["id"],
        ["detail-type"] = "Scheduled Event",
        ["source"] = "aws.scheduler",
        ["account"] = account.Number,
        ["time"] = Labels.Time((long)head["scheduledTime"]!),
        ["region"] = Account.Region,
        ["resources"] = new JsonArray(),
        ["detail"] = new JsonObject(),
    };

    /// <summary>Queue messages arrive as a batch, and the event of a bucket or topic alone.</summary>
    Task<GuestResult> DeliverMessagesAsync(JsonArray messages, string arn)
        => messages is [{ } only] && only["sqs"] is null ? invoke(BodyOf(only))
            : InvokeAsync(new() { ["Records"] = messages.ToJson(message => SqsRecord(message!, arn)) }, RetriesIn);

    async Task<GuestResult> InvokeAsync(JsonObject payload, Func<ReadOnlyMemory<byte>, GuestMessage> toOutput)
    {
        var result = await invoke(Answer.Utf8(payload));
        try
        {
            return result.Outcome == CallOutcome.Ok ? result with { Output = toOutput(result.Output.Body) } : result;
        }
        catch (Exception fault) when (
            fault is JsonException or InvalidOperationException or FormatException or ArgumentException)
        {
            var detail = $"the response does not have Lambda's format for this event: {fault.Message}";
            return result with { Outcome = CallOutcome.BadAnswer, Detail = detail, Output = default };
        }
    }
}
