namespace QuilActors.Protocols.Services.Queues;

/// <summary>The messages of one queue. Each step takes logarithmic time, however many wait or are blocked.</summary>
sealed class Messages(TableTransaction tx, QueueRow queue)
{
    public const string Alarm = "messages", DelayAlarm = "queue-delay";

    /// <summary>Of all rows that grow with the number of messages.</summary>
    public const string Prefix = "q/";

    const int InFlightMax = 120_000, FifoInFlightMax = 20_000;
    const int MemoryMs = 300_000, TidyMs = 60_000, TidyMsMin = 1_000;

    // Row prefixes. By sequence: state, content, ready to receive. By time: delayed, in flight.
    const string All = "m", Contents = "c", Ready = "r", Delayed = "d", InFlight = "f";

    // FIFO indexes by group: all messages, and those in flight. A group's head is ready only if none is in flight.
    const string Grouped = "g", Blocking = "b";

    readonly string _store = PrefixOf(queue.Store);

    /// <summary>The prefix of the five-minute deduplication history, by id and by time. It survives a purge.</summary>
    readonly string _memory = PrefixOf(queue.Id);

    bool? _isWatched;

    public int Count => tx.Rows.CountUnder(_store + All);

    public int CountDelayed => CountHidden(Delayed);

    public int CountInFlight => CountHidden(InFlight);

    public static string PrefixOf(long id) => $"{Prefix}{id:x}/";

    /// <summary>Deletes expired messages and history, even if the queue is idle.</summary>
    public static void OnAlarm(TableTransaction tx, string name)
    {
        if (QueueRow.OfAlarm(tx, name) is { } queue)
            new Messages(tx, queue).CleanUp();
    }

    public static void OnDelayAlarm(TableTransaction tx, string name)
    {
        if (name.Split('/') is [var owner, var from] && QueueRow.OfAlarm(tx, owner) is { } queue)
            new Messages(tx, queue).ApplyDelay(from);
    }

    public IEnumerable<Message> Oldest(long from = 0) => tx.Rows.Under(_store + All, TableTransaction.Sorted(from))
        .Select(tx.Read<Message>).Where(message => !IsExpired(message));

    public Message? Find(long sequence) => tx.Get<Message>(KeyOf(All, sequence));

    public Content ContentOf(Message message) => tx.Get<Content>(KeyOf(Contents, message.Sequence))!;

    public int BytesOf(Message message) => tx[KeyOf(Contents, message.Sequence)]!.Length;

    /// <summary>A FIFO duplicate within five minutes returns the original message.</summary>
    public Message Send(Content content, string? group, long delaySeconds)
    {
        var scope = queue.Attributes.GetValueOrDefault("DeduplicationScope") == "messageGroup" ? group : "";
        var id = queue.IsFifo ? $"s{scope} {content.Deduplication}" : null;
        if (Recall(id) is [var earlier])
            return earlier;
        QueueSpace.Require(tx, queue);
        var hiddenUntil = delaySeconds == 0 ? 0 : tx.Now + (delaySeconds * 1_000);
        var message = Add(
            new Message(0, tx.NewId(), tx.Now, group, hiddenUntil) { ChargedTo = SenderUsage.Admit(tx) }, content);
        Remember(id, [message]);
        return message;
    }

    /// <summary>Adds a message that was already accepted, without deduplication and even if space is short.</summary>
    public Message Append(Content content, string? group = null)
        => Add(new Message(0, tx.NewId(), tx.Now, group), content);

    /// <summary>Receives up to about 1 MiB of messages, as many from one group as possible.</summary>
    /// <param name="attempt">A FIFO receive retried with this id gets the same messages.</param>
    /// <param name="waits">A poll is not refused when too many are in flight.</param>
    /// <param name="accepts">Sees each message before it is taken; false ends the batch.</param>
    public List<Message> Receive(
        int most, long visibilitySeconds, string? attempt, bool waits, Func<Message, bool>? accepts = null)
    {
        var id = queue.IsFifo && attempt is not null ? "a" + attempt : null;
        if (Recall(id) is { } earlier && earlier.All(
            one => Find(one.Sequence) is { } now && now.Receives == one.Receives && now.HiddenUntil > tx.Now))
            return [.. earlier.Select(one => Hide(Find(one.Sequence)!, visibilitySeconds))];
        Reveal();
        var room = (queue.IsFifo ? FifoInFlightMax : InFlightMax) - CountInFlight;
        if (room <= 0 && !waits)
            throw new Refusal(Refusal.OverLimit, "too many messages are in flight; delete the processed ones");
        var (taken, bytes, deadLetters) = (new List<Message>(), 0, queue.DeadLetters);
        for (var step = 0; step < Alarms.StepRows / 5 && taken.Count < Math.Min(most, room)
            && (NextInGroup(taken.LastOrDefault()) ?? First(Ready)) is { } message; step++)
        {
            if (IsExpired(message))
                Delete(message);
            else if ((bytes += BytesOf(message)) > Content.BytesMax && bytes > BytesOf(message))
                break;
            else if (deadLetters is var (arn, receivesMax) && message.Attempts >= receivesMax
                && QueueRow.OfArn(tx, arn) is { } target && !QueueSpace.IsFull(tx, target))
                MoveTo(target, message, message with
                {
                    Source = queue.Name,
                    Sent = queue.IsFifo ? tx.Now : message.Sent,
                });
            else if (accepts?.Invoke(message) == false)
                break;
            else
                taken.Add(MarkInFlight(message, visibilitySeconds));
        }
        Remember(taken.Count > 0 ? id : null, [.. taken]);
        return taken;
    }

    public Message Hide(Message message, long seconds)
    {
        var hidden = message with { HiddenUntil = tx.Now + (seconds * 1_000) };
        Replace(message, hidden);
        return hidden;
    }

    public void Delete(Message message)
    {
        Replace(message, null);
        Charge(message, sign: -1);
        tx.Remove(KeyOf(Contents, message.Sequence));
        tx.Remove(KeyOf(All, message.Sequence));
    }

    public void MoveTo(QueueRow target, Message message, Message there, Content? changed = null)
    {
        new Messages(tx, target).Add(there with { ChargedTo = message.ChargedTo }, changed ?? ContentOf(message));
        Delete(message);
    }

    /// <summary>The one that a receive would get.</summary>
    public Message? NextVisible()
    {
        Reveal();
        return First(Ready);
    }

    /// <summary>Brings the queue's signal up to date, if apps consume the queue.</summary>
    public void UpdateSignal()
    {
        if (!(_isWatched ??= QueueSignals.IsWatched(tx, queue.Name)))
            return;
        long?[] times = [FirstTime(Delayed), FirstTime(InFlight)];
        QueueSignals.Update(tx, queue, tx.Rows.CountUnder(_store + Ready) > 0, times.Min());
    }

    /// <summary>Gives the messages that are still delayed the queue's current delay, step by step.</summary>
    /// <param name="from">A position in the index of delayed messages.</param>
    public void ApplyDelay(string from)
    {
        var rows = tx.Rows.Under(_store + Delayed, from).Take(Alarms.StepRows).ToList();
        foreach (var message in rows.Select(row => Find(TableTransaction.NumberAt(row.Key, ^12))!))
            Replace(message, message with { HiddenUntil = message.Sent + (queue.Number("DelaySeconds") * 1_000L) });
        if (rows.Count == Alarms.StepRows)
            tx.SetAlarm(tx.Now, DelayAlarm, $"{queue.AlarmName}/{rows[^1].Key[(_store + Delayed).Length..]}");
    }

    /// <returns>How many were deleted, which is at most <see cref="Alarms.StepRows"/>.</returns>
    public int DeleteExpired()
    {
        var steps = 0;
        for (; steps < Alarms.StepRows && First(All) is { } oldest && IsExpired(oldest); steps++)
            Delete(oldest);
        return steps;
    }

    void Charge(Message message, int sign)
    {
        if (message.ChargedTo is { } sender)
            SenderUsage.Charge(tx, queue, sender, sign * (BytesOf(message) + SenderUsage.MessageOverheadBytes));
    }

    long? FirstTime(string index) => tx.Rows.Under(_store + index).FirstOrDefault() is { } row
        ? TableTransaction.NumberAt(row.Key, _store.Length + index.Length) : null;

    Message MarkInFlight(Message message, long seconds)
    {
        var flying = message with
        {
            HiddenUntil = tx.Now + (seconds * 1_000),
            Receives = message.Receives + 1,
            FirstReceived = message.Receives == 0 ? tx.Now : message.FirstReceived,
            Received = tx.Now,
        };
        Replace(message, flying);
        return flying;
    }

    Message Add(Message message, Content content)
    {
        message = message with { Sequence = tx.NextNumber() };
        tx.Put(KeyOf(Contents, message.Sequence), content);
        Replace(null, message);
        Charge(message, sign: 1);
        if (tx[_memory + Alarm] is null)
            ScheduleCleanUp(TidyMs);
        return message;
    }

    /// <summary>Makes messages visible whose time has come.</summary>
    public void Reveal()
    {
        foreach (var index in (string[])[Delayed, InFlight])
        {
            for (var step = 0; step < Alarms.StepRows / 5 && NextDue(index) is { } due; step++)
                Replace(due, due with { HiddenUntil = 0 });
        }
    }

    /// <summary>A message that was hidden in the future is due too, because the clocks were ahead then.</summary>
    Message? NextDue(string index)
    {
        if (First(index) is not { } first)
            return null;
        if (first.HiddenUntil <= tx.Now)
            return first;
        var future = tx.Now + Alarms.ClockStepMs;
        return First(index, TableTransaction.Sorted(future)) is { } late
            && (late.IsInFlight ? late.Received : late.Sent) > future ? late : null;
    }

    /// <summary>The one place where indexes change.</summary>
    void Replace(Message? old, Message? next)
    {
        var group = queue.IsFifo ? (old ?? next)!.Group : null;
        string[] before = [.. IndexesOf(old)], after = [.. IndexesOf(next)];
        var head = ReadyHead(group);
        foreach (var key in before.Except(after))
            tx.Remove(key);
        foreach (var key in after.Except(before))
            tx.PutIndex(key);
        if (next is not null)
            tx.Put(KeyOf(All, next.Sequence), next);
        var nextHead = ReadyHead(group);
        if (head is { } former && former != nextHead)
            tx.Remove(KeyOf(Ready, former));
        if (nextHead is { } present && present != head)
            tx.PutIndex(KeyOf(Ready, present));
        tx.Wake(_memory);
        UpdateSignal();
    }

    IEnumerable<string> IndexesOf(Message? message)
    {
        if (message is null)
            yield break;
        if (message.HiddenUntil > 0)
            yield return KeyOf((message.IsInFlight ? InFlight : Delayed) + TableTransaction.Sorted(message.HiddenUntil),
                message.Sequence);
        else if (!queue.IsFifo)
            yield return KeyOf(Ready, message.Sequence);
        if (queue.IsFifo)
            yield return KeyOf($"{Grouped}{message.Group} ", message.Sequence);
        if (queue.IsFifo && message.IsInFlight)
            yield return KeyOf($"{Blocking}{message.Group} ", message.Sequence);
    }

    long? ReadyHead(string? group) => group is not null && tx.Rows.CountUnder($"{_store}{Blocking}{group} ") == 0
        && First($"{Grouped}{group} ") is { HiddenUntil: 0 } head ? head.Sequence : null;

    Message? NextInGroup(Message? last) => queue.IsFifo && last is not null
        && First($"{Grouped}{last.Group} ", TableTransaction.Sorted(last.Sequence + 1)) is { HiddenUntil: 0 } next
            ? next : null;

    Message? First(string index, string from = "")
        => tx.Rows.Under(_store + index, from).FirstOrDefault() is { } row
            ? Find(TableTransaction.NumberAt(row.Key, ^12)) : null;

    int CountHidden(string index)
        => tx.Rows.PlaceOf(_store + index + char.MaxValue) - tx.Rows.PlaceOf(KeyOf(index, tx.Now + 1));

    bool IsExpired(Message message) => ExpiryOf(message) <= tx.Now;

    long ExpiryOf(Message message) => message.Sent + (queue.Number("MessageRetentionPeriod") * 1_000L);

    string KeyOf(string index, long number) => _store + index + TableTransaction.Sorted(number);

    Message[]? Recall(string? id) => id is not null && tx.Get<Message[]>($"{_memory}i{id}") is [var one, ..] all
        && Math.Max(one.Sent, one.Received) + MemoryMs > tx.Now ? all : null;

    void Remember(string? id, Message[] messages)
    {
        if (id is null)
            return;
        tx.Put($"{_memory}i{id}", messages);
        tx.PutIndex($"{_memory}t{TableTransaction.Sorted(tx.Now + MemoryMs)}{id}");
    }

    void CleanUp()
    {
        var (steps, times) = (DeleteExpired(), _memory + "t");
        foreach (var row in tx.Rows.Under(times)
            .TakeWhile(row => TableTransaction.NumberAt(row.Key, times.Length) <= tx.Now && steps++ < Alarms.StepRows))
        {
            tx.Remove(row.Key);
            if (row.Key[(times.Length + 12)..] is var id && Recall(id) is null)
                tx.Remove($"{_memory}i{id}");
        }
        QueueSpace.Review(tx, queue);
        var untilExpiry = First(All) is { } oldest ? ExpiryOf(oldest) - tx.Now : TidyMs;
        if (Count + tx.Rows.CountUnder(times) == 0)
            tx.Remove(_memory + Alarm);
        else
            ScheduleCleanUp(steps < Alarms.StepRows ? Math.Clamp(untilExpiry, TidyMsMin, TidyMs) : 0);
    }

    void ScheduleCleanUp(long milliseconds)
    {
        tx.PutIndex(_memory + Alarm);
        tx.SetAlarm(tx.Now + milliseconds, Alarm, queue.AlarmName);
    }
}
