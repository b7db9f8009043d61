using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>An actor that has values or an alarm. Times are milliseconds since 1970.</summary>
/// <param name="Store">Identifies the rows of its values.</param>
sealed record ActorRow(long Store, long Version, long Changed, int Bytes = 0, ActorAlarm? Alarm = null)
{
    /// <summary>When to send the alarm's message, or to check on the one that was sent.</summary>
    public long? DueAt { get; init; }

    /// <summary>The sequence number of the alarm's message, once that is in the queue.</summary>
    public long? AlarmMessage { get; init; }
}

/// <summary>The values and alarms of one app's actors.</summary>
sealed class ActorStore(ActorRows rows)
{
    const string Actors = "a/", Due = "d/";
    const int TimeChars = 12, AlarmsPerStep = 200, AlarmCheckMs = 30_000, AlarmCheckMsMax = 3_600_000;

    // A prefix scan misses keys that continue with U+FFFF, so this goes between a prefix and a user's text.
    const char TextMark = '=';

    readonly TableTransaction _tx = rows.Transaction;

    public int Count => rows.Count(Actors);

    public long? NextDue => rows.Keys(Due).FirstOrDefault() is { } key ? TableTransaction.NumberAt(key, 0) : null;

    public ActorRow? Find(ActorKey actor) => rows.Get<ActorRow>(Actors + NameOf(actor));

    public int CountKeys(ActorRow row) => rows.Count(ValuesOf(row));

    /// <summary>In the order of class and id.</summary>
    public IEnumerable<ActorKey> List(string? className, ActorKey? after)
        => rows.Keys(Actors, after is not null ? NameOf(after) + '\0' : className is null ? "" : className + '/')
            .Select(ActorOf).TakeWhile(actor => className is null || actor.Class == className);

    public ActorState Load(ActorKey actor) => Find(actor) is not { } row ? new(0, new Dictionary<string, byte[]>())
        : new(row.Version, rows.Keys(ValuesOf(row)).ToDictionary(key => key[1..], key => rows[ValuesOf(row) + key]!),
            row.Alarm);

    /// <returns>The new version.</returns>
    public long Write(ActorKey actor, ActorWrites writes)
    {
        var (before, version) = (Find(actor), _tx.NextNumber());
        var row = (before ?? new(version, 0, 0)) with { Version = version, Changed = _tx.Now };
        row = row with { Bytes = WriteValues(row, writes), Alarm = writes.AlarmAfter(row.Alarm, version) };
        ActorValues.RequireSize($"the state of {actor}", row.Bytes, ActorLimits.StateBytesMax);
        // An alarm in the past must not overtake those that are already due.
        if (writes.SetsAlarm)
            row = row with { DueAt = row.Alarm is { } set ? Math.Max(set.Time, _tx.Now) : null, AlarmMessage = null };
        var isEmpty = row is { Bytes: 0, Alarm: null };
        Replace(actor, before, isEmpty ? null : row);
        return isEmpty ? 0 : version;
    }

    public void Remove(ActorKey actor)
        => Write(actor, new(new Dictionary<string, byte[]?>()) { DeletesAll = true, SetsAlarm = true });

    /// <returns>The sequence number of the queue message.</returns>
    public long Send(ActorMessage message) => AppQueues.Send(_tx, rows.App, rows.Serial,
        AppNames.ActorQueue(rows.App), message.ToQueueBody(), message.Actor.Group, message.Hops).Sequence;

    /// <summary>Sends the messages of due alarms. An alarm stays set until its method commits, so it can be cancelled
    /// until then. One whose message has left the queue in another way, as a dead letter does, is sent again.
    /// </summary>
    public void FireAlarms()
    {
        for (var step = 0; step < AlarmsPerStep && NextDue <= _tx.Now; step++)
        {
            var actor = ActorOf(rows.Keys(Due).First()[TimeChars..]);
            var row = Find(actor)!;
            var message = row.AlarmMessage is { } sent && IsQueued(sent) ? sent
                : Send(ActorMessage.OfAlarm(actor, row.Alarm!.Token) with { IsRepeat = row.AlarmMessage is not null });
            // The interval doubles, so the alarms of a disabled or broken app cause few writes.
            var wait = row.AlarmMessage is null ? 0 : _tx.Now - Math.Max(row.Alarm!.Time, row.Changed);
            var next = _tx.Now + Math.Clamp(wait, AlarmCheckMs, AlarmCheckMsMax);
            Replace(actor, row, row with { DueAt = next, AlarmMessage = message });
        }
    }

    static string NameOf(ActorKey actor) => $"{actor.Class}/{TextMark}{actor.Id}";

    static ActorKey ActorOf(string name)
    {
        var parts = name.Split('/', 2);
        return new(parts[0], parts[1][1..]);
    }

    static string ValuesOf(ActorRow row) => $"v/{row.Store:x}/";

    bool IsQueued(long sequence) => AppQueues.FindOwn(_tx, rows.App, AppNames.ActorQueue(rows.App)) is { } queue
        && new Messages(_tx, queue).Find(sequence) is not null;

    /// <returns>The size of all values afterwards.</returns>
    int WriteValues(ActorRow row, ActorWrites writes)
    {
        var (prefix, bytes) = (ValuesOf(row), writes.DeletesAll ? 0 : row.Bytes);
        foreach (var key in writes.DeletesAll ? rows.Keys(prefix) : [])
            rows.Remove(prefix + key);
        foreach (var (key, value) in writes.Values)
        {
            var rowKey = prefix + TextMark + key;
            bytes += ActorLimits.BytesOf(key, value) - ActorLimits.BytesOf(key, rows[rowKey]);
            if (value is null)
                rows.Remove(rowKey);
            else
                rows.PutBytes(rowKey, value);
        }
        return bytes;
    }

    void Replace(ActorKey actor, ActorRow? before, ActorRow? after)
    {
        var name = NameOf(actor);
        if (before?.DueAt is { } previous && previous != after?.DueAt)
            rows.Remove(Due + TableTransaction.Sorted(previous) + name);
        if (after?.DueAt is { } next && next != before?.DueAt)
            rows.PutBytes(Due + TableTransaction.Sorted(next) + name, []);
        if (after is null)
            rows.Remove(Actors + name);
        else
            rows.Put(Actors + name, after);
    }
}
