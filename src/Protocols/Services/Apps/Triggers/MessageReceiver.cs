using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Receives the messages for one call of an app.</summary>
sealed class MessageReceiver(TableTransaction tx, ReceiveRequest request)
{
    /// <summary>The error code for a node that has not seen the app's latest change yet.</summary>
    public const string Outdated = "AppChanged";

    /// <summary>Messages stay hidden for the app's time limit and this much more.</summary>
    const int MarginSeconds = 30;

    readonly MessageSettler _settler = new(tx, request.App, request.Serial);
    readonly List<(Message Message, Content Content)> _batch = [];

    public ReceiveResponse Receive()
    {
        if (AppRows.Find(tx, request.Serial) is not { IsDisabled: false } app || app.Version != request.Version)
            throw new Refusal(Outdated, $"the app {request.App} has changed");
        var version = VersionOf(app, request.Qualifier);
        if (FindQueue(version.Number) is not { } queue)
            return new([], version, false, []);
        var messages = new Messages(tx, queue);
        var taken = messages.Receive(request.BatchSize, version.VisibilitySeconds, null, waits: false,
            one => TryAdd(one, messages.ContentOf(one)));
        if (taken.Count > 0 && Route(app, queue, taken) is { } other)
        {
            version = other;
            taken.ForEach(message => messages.Hide(message, other.VisibilitySeconds));
        }
        messages.UpdateSignal();
        var sqs = new MessageCalls(tx, queue);
        var received = taken.Zip(_batch, (one, read) => new AppMessage(
            new(queue.Name, queue.Id, one.Sequence, one.Receives), one.Id, one.Group, one.Sent, one.Attempts,
            read.Content)
        {
            Sqs = queue.App is null ? new(sqs.HandleOf(one), one.FirstReceived, sqs.SequenceOf(one), one.Source) : null,
        });
        return new([.. received], version, tx.IsSignalled(QueueSignals.NameOf(queue.Name)), _settler.Notes);
    }

    QueueRow? FindQueue(int version)
    {
        var queue = tx.Get<QueueRow>(QueueRow.Prefix + request.Queue);
        return queue is null || queue.App == request.App ? queue : tx.RunAs(AppNames.User(request.App), () =>
        {
            tx.Authorize("sqs:ReceiveMessage", tx.Account.Arn("sqs", queue.Name));
            tx.Authorize("sqs:DeleteMessage", tx.Account.Arn("sqs", queue.Name));
            return queue;
        }, version);
    }

    /// <summary>A batch has one hop count, or a message would inherit the count of an unrelated chain.</summary>
    bool TryAdd(Message message, Content content)
    {
        if (request.Queue != AppNames.EventQueue(request.App))
            content = content with { Origin = null };
        if (_batch is [var first, ..] && (first.Message.IsIsolated || message.IsIsolated
            || BatchKey(first.Content) != BatchKey(content) || _batch.Count >= content.Origin?.BatchSize
            || (_batch.Count == 1 && IsEventOfProcess(content))))
            return false;
        _batch.Add((message, content));
        return true;
    }

    /// <summary>As in Lambda, a function's process gets such events one by one, each with the whole timeout.</summary>
    bool IsEventOfProcess(Content content)
    {
        try
        {
            return content.Origin is { } origin && AppRows.Manifest(
                tx, request.Serial, FunctionService.Resolve(tx, request.Serial, origin.Qualifier)).IsProcessFunction;
        }
        catch (Refusal)
        {
            // Its version is gone, which routing reports.
            return false;
        }
    }

    static (int, EventOrigin?) BatchKey(Content content)
        => (content.Hops, content.Origin is { } origin ? origin with { Subject = null } : null);

    /// <summary>Finds the version that the messages name. Those that cannot be delivered become dead letters and are
    /// removed from the list.</summary>
    HandlerVersion? Route(AppRow app, QueueRow queue, List<Message> taken)
    {
        try
        {
            if (_batch[0].Content.Hops >= AppLimits.HopsMax)
                throw new Refusal(Refusal.OverLimit,
                    $"a chain of {AppLimits.HopsMax} calls caused it; check whether a handler triggers itself");
            return _batch[0].Content.Origin?.Qualifier is { } qualifier ? VersionOf(app, qualifier) : null;
        }
        catch (Refusal refusal)
        {
            taken.ForEach(message => _settler.DeadLetter(queue, message, refusal.Message));
            taken.Clear();
            return null;
        }
    }

    HandlerVersion VersionOf(AppRow app, string? qualifier)
    {
        var published = new FunctionVersions(tx, app).Resolve(qualifier);
        var number = published?.AppVersion ?? app.Version;
        var manifest = AppRows.Manifest(tx, app.Serial, number);
        return new(number, published is null ? FunctionNames.Latest : $"{published.Number}",
            new FunctionArn(manifest.FunctionName, qualifier).In(tx.Account),
            (int)Math.Ceiling(manifest.Limits.Time.TotalSeconds) + MarginSeconds);
    }
}
