using System.Text.Json.Nodes;
using QuilActors.Protocols.Os.Services;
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

    public static JsonObject Start(Turn turn, Input input)
    {
        var source = Find(turn, "StartMessageMoveTask", input.Required("SourceArn"));
        Find(turn, "ReceiveMessage", input.Required("SourceArn"));
        Find(turn, "DeleteMessage", input.Required("SourceArn"));
        var target = input.Text("DestinationArn") is { Length: > 0 } arn ? Find(turn, "SendMessage", arn) : null;
        if (target is not null && (target.IsFifo != source.IsFifo || target.Id == source.Id))
            throw Input.Wrong("DestinationArn", "another queue of the same kind");
        if (turn.Get<Redrive>(KeyOf(source)) is { Status: Running })
            throw new Refusal("UnsupportedOperation", "the messages of this queue are being moved already");
        var task = new Redrive(turn.NextNumber(), turn.User, target?.Name,
            input.Number("MaxNumberOfMessagesPerSecond", 1, 500), turn.Now, new Messages(turn, source).Count, 0,
            Running, null, Users.CallerSerial(turn));
        turn.Put(KeyOf(source), task);
        turn.SetAlarm(turn.Now, Alarm, task.HandleIn(source));
        return new() { ["TaskHandle"] = task.HandleIn(source) };
    }

    public static JsonObject List(Turn turn, Input input)
    {
        var source = Find(turn, "ListMessageMoveTasks", input.Required("SourceArn"));
        return new()
        {
            ["Results"] = turn.All<Redrive>(KeyOf(source)).ToJson(task => new JsonObject
            {
                ["TaskHandle"] = task.Status == Running ? task.HandleIn(source) : null,
                [nameof(Status)] = task.Status,
                ["SourceArn"] = turn.Account.Arn("sqs", source.Name),
                ["DestinationArn"] = task.Destination is { } name ? turn.Account.Arn("sqs", name) : null,
                ["MaxNumberOfMessagesPerSecond"] = task.PerSecond,
                ["ApproximateNumberOfMessagesMoved"] = task.Moved,
                ["ApproximateNumberOfMessagesToMove"] = task.ToMove,
                ["FailureReason"] = task.Failure,
                ["StartedTimestamp"] = task.Started,
            }.Tidy()),
        };
    }

    public static JsonObject Cancel(Turn turn, Input input)
    {
        var (source, task) = RunningAs(turn, input.Required("TaskHandle"))
            ?? throw new Refusal("ResourceNotFoundException", "no such task is running");
        turn.Permit("sqs:CancelMessageMoveTask", turn.Account.Arn("sqs", source.Name));
        turn.Put(KeyOf(source), task with { Status = "CANCELLED" });
        return new() { ["ApproximateNumberOfMessagesMoved"] = task.Moved };
    }

    /// <summary>Moves one message.</summary>
    public static void OnAlarm(Turn turn, string handle)
    {
        if (RunningAs(turn, handle) is not var (source, task))
            return;
        var messages = new Messages(turn, source);
        if (messages.NextVisible() is not { } message || message.Sequence > task.Number)
            task = task with { Status = "COMPLETED" };
        else if (turn.Get<QueueRow>(QueueRow.Prefix + (task.Destination ?? message.Source)) is not { } target)
            task = task with { Status = "FAILED", Failure = "CouldNotDetermineMessageSource" };
        else if (!task.MayMove(turn, turn.Account.Arn("sqs", source.Name), turn.Account.Arn("sqs", target.Name)))
            task = task with { Status = "FAILED", Failure = Refusal.Denied };
        else
        {
            messages.MoveTo(target, message, new Message(0, turn.NewId(), turn.Now, message.Group));
            task = task with { Moved = task.Moved + 1 };
            turn.SetAlarm(turn.Now + (task.Moved % task.PerSecond == 0 ? 1_000 : 0), Alarm, handle);
        }
        turn.Put(KeyOf(source), task);
    }

    bool MayMove(Turn turn, string source, string target) => Users.Exists(turn, User, UserSerial)
        && turn.Allows(User, "sqs:ReceiveMessage", source) && turn.Allows(User, "sqs:DeleteMessage", source)
        && turn.Allows(User, "sqs:SendMessage", target);

    string HandleIn(QueueRow source) => $"{Number}:{source.Name}";

    static string KeyOf(QueueRow source) => Messages.PrefixOf(source.Id) + Alarm;

    static (QueueRow, Redrive)? RunningAs(Turn turn, string handle)
        => turn.Get<QueueRow>(QueueRow.Prefix + handle.Split(':')[^1]) is { } source
            && turn.Get<Redrive>(KeyOf(source)) is { Status: Running } task && task.HandleIn(source) == handle
            ? (source, task) : null;

    static QueueRow Find(Turn turn, string action, string arn)
    {
        turn.Permit("sqs:" + action, arn);
        return QueueRow.OfArn(turn, arn) ?? throw new Refusal("ResourceNotFoundException", $"there is no queue {arn}");
    }
}
