using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Queues;

/// <summary>The newest task that moves the messages of a dead-letter queue back, or to another queue.</summary>
/// <param name="Number">Messages sent after the task began have higher sequence numbers and are not moved.</param>
/// <param name="User">Who must be allowed to receive, delete and send each message.</param>
sealed record Redrive(
    long Number, string User, string? Destination, long? PerSecond, long Started, long ToMove, long Moved,
    string Status, string? Failure, long UserSerial = 0)
{
    public const string Alarm = "redrive";

    const string Running = "RUNNING";

    public static JsonObject Start(TableTransaction tx, Input input)
    {
        var source = Find(tx, "StartMessageMoveTask", input.Required("SourceArn"));
        Find(tx, "ReceiveMessage", input.Required("SourceArn"));
        Find(tx, "DeleteMessage", input.Required("SourceArn"));
        var target = input.Text("DestinationArn") is { Length: > 0 } arn ? Find(tx, "SendMessage", arn) : null;
        if (target is not null && (target.IsFifo != source.IsFifo || target.Id == source.Id))
            throw Input.Wrong("DestinationArn", "another queue of the same kind");
        if (!IsDeadLetterQueue(tx, source))
            throw Input.Wrong("SourceArn", $"a dead-letter queue; name '{source.Name}' in a queue's RedrivePolicy");
        if (tx.Get<Redrive>(KeyOf(source)) is { Status: Running })
            throw new Refusal("UnsupportedOperation", "the messages of this queue are being moved already");
        var task = new Redrive(tx.NextNumber(), tx.User, target?.Name,
            input.Number("MaxNumberOfMessagesPerSecond", 1, 500), tx.Now, new Messages(tx, source).Count, 0,
            Running, null, Users.CallerSerial(tx));
        tx.Put(KeyOf(source), task);
        tx.SetAlarm(tx.Now, Alarm, task.HandleIn(source));
        return new() { ["TaskHandle"] = task.HandleIn(source) };
    }

    public static JsonObject List(TableTransaction tx, Input input)
    {
        var source = Find(tx, "ListMessageMoveTasks", input.Required("SourceArn"));
        return new()
        {
            ["Results"] = tx.All<Redrive>(KeyOf(source)).ToJson(task => new JsonObject
            {
                ["TaskHandle"] = task.Status == Running ? task.HandleIn(source) : null,
                [nameof(Status)] = task.Status,
                ["SourceArn"] = tx.Account.Arn("sqs", source.Name),
                ["DestinationArn"] = task.Destination is { } name ? tx.Account.Arn("sqs", name) : null,
                ["MaxNumberOfMessagesPerSecond"] = task.PerSecond,
                ["ApproximateNumberOfMessagesMoved"] = task.Moved,
                ["ApproximateNumberOfMessagesToMove"] = task.ToMove,
                ["FailureReason"] = task.Failure,
                ["StartedTimestamp"] = task.Started,
            }.Tidy()),
        };
    }

    public static JsonObject Cancel(TableTransaction tx, Input input)
    {
        var (source, task) = RunningAs(tx, input.Required("TaskHandle"))
            ?? throw new Refusal("ResourceNotFoundException", "no such task is running");
        tx.Authorize("sqs:CancelMessageMoveTask", tx.Account.Arn("sqs", source.Name));
        tx.Put(KeyOf(source), task with { Status = "CANCELLED" });
        return new() { ["ApproximateNumberOfMessagesMoved"] = task.Moved };
    }

    /// <summary>Moves one message.</summary>
    public static void OnAlarm(TableTransaction tx, string handle)
    {
        if (RunningAs(tx, handle) is not var (source, task))
            return;
        var messages = new Messages(tx, source);
        if (messages.NextVisible() is not { } message || message.Sequence > task.Number)
            task = task with { Status = "COMPLETED" };
        else if (tx.Get<QueueRow>(QueueRow.Prefix + (task.Destination ?? message.Source)) is not { } target)
            task = task with { Status = "FAILED", Failure = "CouldNotDetermineMessageSource" };
        else if (!task.MayMove(tx, tx.Account.Arn("sqs", source.Name), tx.Account.Arn("sqs", target.Name)))
            task = task with { Status = "FAILED", Failure = Refusal.Denied };
        else if (QueueSpace.IsFull(tx, target))
            task = task with { Status = "FAILED", Failure = Refusal.OverLimit };
        else
        {
            messages.MoveTo(target, message, new Message(0, tx.NewId(), tx.Now, message.Group));
            task = task with { Moved = task.Moved + 1 };
            tx.SetAlarm(tx.Now + (task.Moved % task.PerSecond == 0 ? 1_000 : 0), Alarm, handle);
        }
        tx.Put(KeyOf(source), task);
    }

    /// <summary>A queue with dead letters still counts after their source has been deleted or changed.</summary>
    static bool IsDeadLetterQueue(TableTransaction tx, QueueRow queue)
    {
        var arn = tx.Account.Arn("sqs", queue.Name);
        return (queue.App is { } app && queue.Name == QueueRow.DeadLettersOf(app))
            || new Messages(tx, queue).NextVisible()?.Source is not null
            || tx.All<QueueRow>(QueueRow.Prefix).Any(source => source.DeadLetters?.Arn == arn);
    }

    bool MayMove(TableTransaction tx, string source, string target) => Users.Exists(tx, User, UserSerial)
        && tx.Allows(User, "sqs:ReceiveMessage", source) && tx.Allows(User, "sqs:DeleteMessage", source)
        && tx.Allows(User, "sqs:SendMessage", target);

    string HandleIn(QueueRow source) => $"{Number}:{source.Name}";

    static string KeyOf(QueueRow source) => Messages.PrefixOf(source.Id) + Alarm;

    static (QueueRow, Redrive)? RunningAs(TableTransaction tx, string handle)
        => tx.Get<QueueRow>(QueueRow.Prefix + handle.Split(':')[^1]) is { } source
            && tx.Get<Redrive>(KeyOf(source)) is { Status: Running } task && task.HandleIn(source) == handle
            ? (source, task) : null;

    static QueueRow Find(TableTransaction tx, string action, string arn)
    {
        tx.Authorize("sqs:" + action, arn);
        return QueueRow.OfArn(tx, arn) ?? throw new Refusal("ResourceNotFoundException", $"there is no queue {arn}");
    }
}
