using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Queues;

/// <summary>The SQS operations on one queue's messages. Each validates before it changes anything, since batch entries
/// fail individually.</summary>
sealed class MessageCalls(TableTransaction tx, QueueRow queue, int hops = 0)
{
    const int BatchMax = 10, MarkBytes = 16;

    /// <summary>Makes every handle begin with a letter: a dash would be an option on a command line.</summary>
    const byte HandleVersion = 1;

    readonly Messages _messages = new(tx, queue);
    int _sentBytes;

    string HandlePurpose => $"receipt {queue.Id}";

    public JsonObject Send(Input input) => Send(
        Content.Read(input, tx.User == Call.Root ? tx.Account.Number : tx.User) with { Hops = hops },
        Content.Token(input, "MessageGroupId"), input.Number("DelaySeconds", 0, QueueRow.DelaySecondsMax));

    public JsonObject Send(Content content, string? group, long? delaySeconds)
    {
        if (content.Bytes > queue.Number("MaximumMessageSize"))
            throw Input.Wrong("a message", $"at most {queue.Number("MaximumMessageSize")} bytes with its attributes");
        if (queue.IsFifo && group is null)
            throw new Refusal(Refusal.Missing, "a message to a FIFO queue must have the parameter MessageGroupId");
        if (queue.IsFifo ? delaySeconds > 0 : content.Deduplication is not null)
            throw Input.Wrong(queue.IsFifo ? "DelaySeconds" : "MessageDeduplicationId",
                queue.IsFifo ? "absent for a FIFO queue" : "absent for a standard queue");
        if (queue.IsFifo && content.Deduplication is null)
        {
            if (queue.Attributes.GetValueOrDefault("ContentBasedDeduplication") != "true")
                throw Input.Wrong("MessageDeduplicationId", "given unless the queue has ContentBasedDeduplication");
            var hash = SHA256.HashData(Encoding.UTF8.GetBytes(content.Body));
            content = content with { Deduplication = Convert.ToHexStringLower(hash) };
        }
        _sentBytes += content.Bytes;
        var sent = _messages.Send(content, group, (queue.IsFifo ? null : delaySeconds) ?? queue.Number("DelaySeconds"));
        return new()
        {
            ["MessageId"] = sent.Id,
            ["MD5OfMessageBody"] = content.Md5,
            ["MD5OfMessageAttributes"] = MessageAttribute.Md5Of(content.Attributes),
            ["MD5OfMessageSystemAttributes"] = MessageAttribute.Md5Of(content.OfSystem),
            ["SequenceNumber"] = SequenceOf(sent),
        };
    }

    public JsonObject Receive(Input input)
    {
        var wait = input.Number("WaitTimeSeconds", 0, QueueRow.WaitSecondsMax)
            ?? queue.Number("ReceiveMessageWaitTimeSeconds");
        string[] ofSystem = [.. input.Texts("AttributeNames"), .. input.Texts("MessageSystemAttributeNames")];
        var patterns = input.Texts("MessageAttributeNames");
        var taken = _messages.Receive((int)(input.Number("MaxNumberOfMessages", 1, BatchMax) ?? 1),
            input.Number("VisibilityTimeout", 0, QueueRow.VisibilitySecondsMax) ?? queue.Number("VisibilityTimeout"),
            Content.Token(input, "ReceiveRequestAttemptId"), wait > 0);
        if (taken.Count == 0)
            tx.Waits = (Messages.PrefixOf(queue.Id), TimeSpan.FromSeconds(wait));
        return new() { ["Messages"] = taken.ToJson(one => View(one, HandleOf(one), ofSystem, patterns)).UnlessEmpty() };
    }

    /// <summary>The oldest messages in any state; none is changed.</summary>
    public JsonObject Peek(Input input)
    {
        var bytes = 0;
        var oldest = _messages.Oldest().Take((int)(input.Number("MaxNumberOfMessages", 1, 100) ?? BatchMax))
            .TakeWhile((one, index) => (bytes += _messages.BytesOf(one)) <= Content.BytesMax || index == 0);
        return new() { ["Messages"] = oldest.ToJson(one => View(one, null, ["All"], ["All"])) };
    }

    public JsonObject Delete(Input input)
    {
        var (message, isNewest) = Receipt(input);
        if (message is not null && queue.IsFifo && (!isNewest || message.HiddenUntil <= tx.Now))
            throw new Refusal(Refusal.Invalid, "the receipt handle has expired; receive the message again");
        if (isNewest)
            _messages.Delete(message!);
        return [];
    }

    public JsonObject ChangeVisibility(Input input)
    {
        var seconds = input.RequiredNumber("VisibilityTimeout", 0, QueueRow.VisibilitySecondsMax);
        if (Receipt(input) is not ({ } message, true) || message.HiddenUntil <= tx.Now)
            throw new Refusal("MessageNotInflight", "the message is not in flight under this receipt handle");
        if (((tx.Now - message.Received) / 1_000) + seconds > QueueRow.VisibilitySecondsMax)
            throw Input.Wrong("VisibilityTimeout", "within 12 hours of the receipt");
        _messages.Hide(message, seconds);
        return [];
    }

    public JsonObject Batch(Input input, Func<Input, JsonObject> run)
    {
        var entries = input.Objects("Entries");
        if (entries.Count is 0 or > BatchMax)
            throw new Refusal(entries.Count == 0 ? "EmptyBatchRequest" : "TooManyEntriesInBatchRequest",
                $"a batch must have 1 to {BatchMax} entries");
        var ids = entries.Select(entry => entry.Text("Id") ?? "").ToList();
        if (!ids.All(id => Input.IsName(id, 80, "_-")))
            throw new Refusal("InvalidBatchEntryId", "an entry's id must have 1 to 80 letters, digits, '_' or '-'");
        if (ids.Distinct().Count() < ids.Count)
            throw new Refusal("BatchEntryIdsNotDistinct", "two entries have the same id");
        JsonArray done = [], failed = [];
        foreach (var (entry, id) in entries.Zip(ids))
        {
            try
            {
                var result = run(entry).Tidy();
                result.Insert(0, "Id", id);
                done.Add((JsonNode)result);
            }
            catch (Refusal refusal) when (refusal.Code != Refusal.OverLimit)
            {
                failed.Add((JsonNode)new JsonObject
                { ["Id"] = id, ["SenderFault"] = true, ["Code"] = refusal.Code, ["Message"] = refusal.Message });
            }
        }
        return _sentBytes > Content.BytesMax
            ? throw new Refusal("BatchRequestTooLong", $"a batch's messages may total at most {Content.BytesMax} bytes")
            : new() { ["Successful"] = done, ["Failed"] = failed };
    }

    public string? SequenceOf(Message message) => queue.IsFifo ? $"1{message.Sequence:D19}" : null;

    public string HandleOf(Message message)
        => Base64Url.EncodeToString(tx.Account.WithMac(HandlePurpose, Fields.Join(w =>
        {
            w.U8(HandleVersion);
            w.I64(message.Sequence);
            w.I64(message.Receives);
        }), MarkBytes));

    (Message? Message, bool IsNewest) Receipt(Input input)
    {
        var text = input.Required("ReceiptHandle");
        var handle = text.Length % 4 == 0 && Input.IsName(text, 64, "-_") ? Base64Url.DecodeFromChars(text) : [];
        if (!tx.Account.HasValidMac(HandlePurpose, handle, MarkBytes))
            throw new Refusal("ReceiptHandleIsInvalid", "the receipt handle is not valid for this queue");
        var reader = new CanonicalReader(handle.AsSpan(1));
        var message = _messages.Find(reader.I64());
        return (message, message?.Receives == reader.I64());
    }

    JsonObject View(Message message, string? handle, string[] ofSystem, IReadOnlyList<string> patterns)
    {
        var content = _messages.ContentOf(message);
        var attributes = content.Attributes.Where(one => patterns.Any(one.IsAskedBy)).ToList();
        (string Name, string? Value)[] facts =
        [
            ("SenderId", content.Sender), ("SentTimestamp", $"{message.Sent}"),
            ("ApproximateReceiveCount", $"{message.Attempts}"),
            ("ApproximateFirstReceiveTimestamp", $"{message.FirstReceived}"), ("SequenceNumber", SequenceOf(message)),
            ("MessageGroupId", message.Group), ("MessageDeduplicationId", content.Deduplication),
            ("AWSTraceHeader", content.OfSystem.FirstOrDefault()?.Text),
            ("DeadLetterQueueSourceArn", message.Source is { } source ? tx.Account.Arn("sqs", source) : null),
        ];
        return new JsonObject
        {
            ["MessageId"] = message.Id,
            ["ReceiptHandle"] = handle,
            ["MD5OfBody"] = content.Md5,
            ["Body"] = content.Body,
            ["Attributes"] = facts.Where(one => one.Value is not null && ofSystem.ContainsAny("All", one.Name))
                .Select(one => KeyValuePair.Create(one.Name, one.Value!)).ToJson().UnlessEmpty(),
            ["MD5OfMessageAttributes"] = MessageAttribute.Md5Of(attributes),
            ["MessageAttributes"] = new JsonObject(attributes.Select(one => one.Field())).UnlessEmpty(),
        }.Tidy();
    }
}
