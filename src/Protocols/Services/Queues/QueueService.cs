using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Queues;

/// <summary>The SQS operations, and two extensions: DescribeQueues and PeekMessages.</summary>
sealed class QueueService(TableTransaction tx, Input input)
{
    public const string Alarm = "queue-name";

    const string Deleted = "queue-deleted/";
    const int NameCharsMax = 80, PageMax = 1_000;

    /// <summary>Between two purges, and from a deletion until the name is free.</summary>
    const int PauseMs = 60_000;

    public static void OnAlarm(TableTransaction tx, string name) => tx.Remove(Deleted + name);

    public JsonObject Run(string action)
    {
        var right = Operations.ActionOf("sqs", action);
        return action switch
        {
            "CreateQueue" => Create(),
            "GetQueueUrl" => new()
            {
                ["QueueUrl"] = UrlOf(Find(action, input.Required("QueueName"), input.Text("QueueOwnerAWSAccountId"))),
            },
            "ListQueues" => ListAll("QueueUrls", right, queue => UrlOf(queue)),
            "DescribeQueues" => ListAll("Queues", right, Summary,
                queue => tx.Allows(tx.User, "sqs:GetQueueAttributes", ArnOf(queue.Name))),
            "ListDeadLetterSourceQueues" => ListSources(ArnOf(Queue().Name)),
            "DeleteQueue" => Delete(Queue()),
            "PurgeQueue" => Purge(Queue()),
            "GetQueueAttributes" => GetAttributes(Queue()),
            "SetQueueAttributes" => SetAttributes(Queue()),
            "TagQueue" => Retag(Queue(), tags => tags.Tagged(input.Map("Tags", Labels.ValueCharsMax))),
            "UntagQueue" => Retag(Queue(), tags => tags.Without(input.Texts("TagKeys"))),
            "ListQueueTags" => new() { ["Tags"] = Queue().Tags.ToJson().UnlessEmpty() },
            "SendMessage" or "SendMessageBatch" => Each(calls => calls.Send),
            "DeleteMessage" or "DeleteMessageBatch" => Each(calls => calls.Delete),
            "ChangeMessageVisibility" or "ChangeMessageVisibilityBatch"
                => Each(calls => calls.ChangeVisibility),
            "ReceiveMessage" => new MessageCalls(tx, Queue()).Receive(input),
            "PeekMessages" => new MessageCalls(tx, Queue()).Peek(input),
            "StartMessageMoveTask" => Redrive.Start(tx, input),
            "ListMessageMoveTasks" => Redrive.List(tx, input),
            "CancelMessageMoveTask" => Redrive.Cancel(tx, input),
            "AddPermission" => ChangePolicy(Queue(), name => QueuePolicies.AddPermission(tx, name, input)),
            "RemovePermission" => ChangePolicy(Queue(), name => QueuePolicies.RemovePermission(tx, name, input)),
            _ => throw Refusal.UnknownAction(action),
        };

        QueueRow Queue() => AtUrl(right, input.Required("QueueUrl"));

        JsonObject Each(Func<MessageCalls, Func<Input, JsonObject>> operation)
        {
            var queue = Queue();
            if (input.Flag(QueuePolicies.EventFlag))
                QueuePolicies.RequireDeliverable(tx, queue.Name, input.Required("MessageBody", int.MaxValue));
            var calls = new MessageCalls(tx, queue, Content.HopsIn(input));
            return action == right ? operation(calls)(input) : calls.Batch(input, operation(calls));
        }
    }

    string ArnOf(string name) => tx.Account.Arn("sqs", name);

    string UrlOf(QueueRow queue) => $"{tx.Origin}/{tx.Account.Number}/{queue.Name}";

    /// <summary>Ignores the host, which is that of whichever node issued the URL. A bare name also works.</summary>
    QueueRow AtUrl(string action, string url)
    {
        var path = url.TrimEnd('/').Split('/');
        return Find(action, path[^1],
            path is [.., { Length: 12 } account, _] && account.All(char.IsAsciiDigit) ? account : null);
    }

    QueueRow Find(string action, string name, string? account)
    {
        if (account is { Length: > 0 } && account != tx.Account.Number)
            throw new Refusal("QueueDoesNotExist",
                $"there is no queue '{name}' of the account {account}; this is the account {tx.Account.Number}");
        tx.Authorize("sqs:" + action, ArnOf(name));
        return tx.Get<QueueRow>(QueueRow.Prefix + name)
            ?? throw new Refusal("QueueDoesNotExist", $"there is no queue '{name}'");
    }

    JsonObject Create()
    {
        var (name, attributes) = (input.Required("QueueName", NameCharsMax), input.Object("Attributes"));
        tx.Authorize("sqs:CreateQueue", ArnOf(name));
        if (tx.Get<QueueRow>(QueueRow.Prefix + name) is { } known)
        {
            return known.With(tx, attributes).InForce().ToHashSet().SetEquals(known.InForce())
                && (GivenPolicy() is not { } policy || policy == (QueuePolicies.TextOf(tx, name) ?? ""))
                ? new() { ["QueueUrl"] = UrlOf(known) }
                : throw new Refusal("QueueNameExists", $"the queue '{name}' exists with other attributes");
        }
        var queue = new QueueRow(name, tx.NextNumber(), tx.NextNumber(), tx.Now, tx.Now, 0, [], []);
        if (!Input.IsName(queue.IsFifo ? name[..^".fifo".Length] : name, NameCharsMax, "_-")
            || queue.IsFifo != attributes.Flag("FifoQueue"))
            throw Input.Wrong("QueueName", "letters, digits, _ and -, and end in .fifo exactly if FifoQueue is true");
        if (tx[Deleted + name] is not null)
            throw new Refusal("QueueDeletedRecently", $"the queue '{name}' was just deleted; wait 60 seconds");
        tx.RequireFewer(QueueRow.Prefix, QueueRow.CountMax, "queues");
        tx.RequireAdminSpace();
        var given = input.Map(input.Has("tags") ? "tags" : "Tags", Labels.ValueCharsMax);
        if (given.Count > 0)
            tx.RequireNotDenied("sqs:TagQueue", ArnOf(name));
        Retag(queue.With(tx, attributes), tags => tags.Tagged(given));
        if (GivenPolicy() is { Length: > 0 } first)
        {
            // Otherwise the right to create a queue would include every right to that queue.
            tx.Authorize("sqs:SetQueueAttributes", ArnOf(name));
            QueuePolicies.Put(tx, name, first);
        }
        return new() { ["QueueUrl"] = UrlOf(queue) };
    }

    JsonObject SetAttributes(QueueRow queue)
    {
        var changed = queue.With(tx, input.Object("Attributes"));
        if (queue.IsFifo && changed.Number("DelaySeconds") != queue.Number("DelaySeconds"))
            new Messages(tx, changed).ApplyDelay(from: TableTransaction.Sorted(tx.Now + 1));
        if (GivenPolicy() is { } policy)
            QueuePolicies.Put(tx, queue.Name, policy);
        return Save(changed);
    }

    string? GivenPolicy() => input.Object("Attributes").Text(QueueRow.PolicyAttribute, int.MaxValue);

    JsonObject ChangePolicy(QueueRow queue, Action<string> change)
    {
        change(queue.Name);
        return Save(queue with { Changed = tx.Now });
    }

    JsonObject Retag(QueueRow queue, Func<Dictionary<string, string>, Dictionary<string, string>> change)
        => Save(queue with { Tags = change(queue.Tags) });

    JsonObject Save(QueueRow queue)
    {
        var before = tx[QueueRow.Prefix + queue.Name]?.Length;
        queue.Save(tx);
        if (tx[QueueRow.Prefix + queue.Name]!.Length > before)
            tx.RequireAdminSpace();
        return [];
    }

    JsonObject Delete(QueueRow queue)
    {
        if (queue.App is { } app)
            throw new Refusal("UnsupportedOperation",
                $"the queue '{queue.Name}' belongs to the app {app}; purge the queue, or remove the app");
        queue.Delete(tx);
        tx.PutIndex(Deleted + queue.Name);
        tx.SetAlarm(tx.Now + PauseMs, Alarm, queue.Name);
        return [];
    }

    JsonObject Purge(QueueRow queue)
    {
        if (tx.Now < queue.Purged + PauseMs)
            throw new Refusal("PurgeQueueInProgress", "a queue can be purged only once in 60 seconds");
        queue.DiscardMessages(tx);
        (queue with { Store = tx.NextNumber(), Purged = tx.Now }).Save(tx);
        return [];
    }

    JsonObject ListAll(string field, string right, Func<QueueRow, JsonNode> view, Func<QueueRow, bool>? shown = null)
    {
        tx.Authorize("sqs:" + right, ArnOf("*"));
        var (queues, next) = Page(input.Text("QueueNamePrefix"), shown);
        return new() { [field] = queues.ToJson(view).UnlessEmpty(), ["NextToken"] = next };
    }

    JsonObject ListSources(string arn)
    {
        var (queues, next) = Page("", queue => queue.DeadLetters?.Arn == arn);
        return new() { ["queueUrls"] = queues.ToJson(queue => UrlOf(queue)), ["NextToken"] = next };
    }

    (List<QueueRow>, string?) Page(string? prefix, Func<QueueRow, bool>? wanted) => tx.Page(
        QueueRow.Prefix + prefix, input.Text("NextToken"), input.Number("MaxResults", 1, PageMax) ?? PageMax, wanted);

    JsonObject Summary(QueueRow queue)
    {
        var messages = new Messages(tx, queue);
        return new()
        {
            ["Name"] = queue.Name,
            ["Arn"] = ArnOf(queue.Name),
            ["Visible"] = messages.Count - messages.CountInFlight - messages.CountDelayed,
            ["InFlight"] = messages.CountInFlight,
            ["Delayed"] = messages.CountDelayed,
            ["Bytes"] = QueueSpace.BytesOf(tx, queue),
            ["DeadLetters"] = queue.DeadLetters?.Arn.Split(':')[^1],
        };
    }

    JsonObject GetAttributes(QueueRow queue)
    {
        _ = new Messages(tx, queue).DeleteExpired();
        var (summary, names) = (Summary(queue), input.Texts("AttributeNames"));
        var all = new Dictionary<string, string>(queue.InForce())
        {
            ["QueueArn"] = ArnOf(queue.Name),
            ["ApproximateNumberOfMessages"] = $"{summary["Visible"]}",
            ["ApproximateNumberOfMessagesNotVisible"] = $"{summary["InFlight"]}",
            ["ApproximateNumberOfMessagesDelayed"] = $"{summary["Delayed"]}",
            ["CreatedTimestamp"] = $"{queue.Created / 1_000}",
            ["LastModifiedTimestamp"] = $"{queue.Changed / 1_000}",
        };
        if (QueuePolicies.TextOf(tx, queue.Name) is { } policy)
            all[QueueRow.PolicyAttribute] = policy;
        if (names.FirstOrDefault(one => one != "All" && !all.ContainsKey(one) && !QueueRow.IsAttribute(one)) is { } odd)
            throw new Refusal("InvalidAttributeName", $"queues have no attribute {odd}");
        var asked = all.Where(one => names.Contains("All") || names.Contains(one.Key));
        return new() { ["Attributes"] = asked.ToJson().UnlessEmpty() };
    }
}
