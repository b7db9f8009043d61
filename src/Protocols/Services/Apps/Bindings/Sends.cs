using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Mqtt;
using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Turns a guest's sends to queues and topics into calls of the service table, made as the app's user.
/// </summary>
static class Sends
{
    public const string Queue = "queue.send", Topic = "topic.publish";

    const int BatchMax = 10;

    /// <exception cref="Refusal">The request is invalid, or the app has no such binding.</exception>
    public static Call ToCall(HostCall call)
    {
        var (service, action, input) = call.Op switch
        {
            Queue => ("sqs", "SendMessageBatch", Batch(call, call.Binding(BindingKind.Queue))),
            Topic => ("ipc", "Publish", Publish(call, call.Binding(BindingKind.Topic))),
            _ => throw Refusal.UnknownAction(call.Op),
        };
        input["Hops"] = call.Hops + 1;
        var (user, json) = (call.App.User, Answer.Utf8(input.Tidy()));
        return json.Length <= Call.InputBytesMax
            ? new Call(service, action, user.User, "", json)
            {
                UserSerial = user.Serial,
                Context = RequestContext.Internal with { AppVersion = call.App.Version },
            }
            : throw TooLarge("the messages, as JSON,", json.Length, Call.InputBytesMax);
    }

    /// <summary>Checks the table's response, in which the messages of a batch fail individually.</summary>
    /// <exception cref="Refusal">A message was refused.</exception>
    public static void RequireSent(JsonObject output)
    {
        if (output["Failed"] is not JsonArray { Count: > 0 } failed)
            return;
        var which = output["Successful"] is JsonArray { Count: > 0 }
            ? $"only the messages at index {string.Join(", ", failed.Select(one => (string?)one!["Id"]))} failed: "
            : "";
        throw new Refusal((string)failed[0]!["Code"]!, which + (string?)failed[0]!["Message"]);
    }

    static JsonObject Batch(HostCall call, AppBinding binding)
    {
        var messages = call.Head.Objects("messages");
        if (messages.Count is 0 or > BatchMax)
            throw Input.Wrong($"a batch of {messages.Count} messages", $"split into batches of 1 to {BatchMax}");
        return new()
        {
            ["QueueUrl"] = binding.Target,
            ["Entries"] = messages.Index().ToJson(one => new JsonObject
            {
                ["Id"] = $"{one.Index}",
                ["MessageBody"] = one.Item.Required("body", int.MaxValue),
                ["DelaySeconds"] = one.Item.Number("delaySeconds", 0, QueueRow.DelaySecondsMax),
                ["MessageGroupId"] = one.Item.Text("groupId"),
                ["MessageDeduplicationId"] = one.Item.Text("deduplicationId"),
            }.Tidy()),
        };
    }

    static JsonObject Publish(HostCall call, AppBinding binding)
    {
        var topic = call.Head.Text("topic") ?? binding.Target;
        if (!Topics.IsName(topic))
            throw Input.Wrong($"the topic '{topic}'", "a name without + or #; pass one in the option 'topic'");
        if (!Topics.Matches(binding.Target, topic))
        {
            throw BindingRules.Lacks($"{binding.Name} may publish only to '{binding.Target}'",
                new AppBinding(binding.Name, BindingKind.Topic, topic));
        }
        if (call.Body.Length > MqttLimits.PacketBytesMax)
            throw TooLarge("the payload", call.Body.Length, MqttLimits.PacketBytesMax);
        return new()
        {
            ["Topic"] = topic,
            ["Payload"] = Convert.ToBase64String(call.Body.Span),
            ["Qos"] = call.Head.Number("qos", 0, 2),
            ["Retain"] = call.Head.Flag("retain"),
        };
    }

    static Refusal TooLarge(string what, int bytes, int bytesMax) => new(IAppObjects.TooLarge,
        $"{what} may have {bytesMax} bytes, not {bytes}; store large data in a bucket and send its key");
}
