namespace QuilActors.Protocols.Services.Queues;

/// <summary>Keeps a signal set while a watched queue has a message to receive. An alarm covers the messages that
/// become visible later. Watches refer to the name, so they also apply to a queue that is created again.</summary>
static class QueueSignals
{
    public const string Alarm = "queue-signal";

    public static string NameOf(string queue) => "queue/" + queue;

    public static bool IsWatched(TableTransaction tx, string queue) => tx.Rows.CountUnder(WatchersOf(queue)) > 0;

    public static void Watch(TableTransaction tx, string queue, long watcher)
    {
        tx.PutIndex(WatchersOf(queue) + TableTransaction.Sorted(watcher));
        if (tx.Get<QueueRow>(QueueRow.Prefix + queue) is { } row)
            new Messages(tx, row).UpdateSignal();
    }

    public static void Unwatch(TableTransaction tx, string queue, long watcher)
    {
        tx.Remove(WatchersOf(queue) + TableTransaction.Sorted(watcher));
        if (!IsWatched(tx, queue))
            tx.SetSignal(NameOf(queue), false);
    }

    /// <param name="nextVisible">When the first hidden message becomes visible. The alarm only moves to an earlier
    /// time, so a busy queue rarely rewrites it.</param>
    public static void Update(TableTransaction tx, QueueRow queue, bool isReady, long? nextVisible)
    {
        tx.SetSignal(NameOf(queue.Name), isReady);
        var due = tx.Get<long>(DueKey(queue));
        if (nextVisible is not { } time || (due != 0 && due <= time))
            return;
        tx.ClearAlarm(due, Alarm, queue.AlarmName);
        tx.SetAlarm(time, Alarm, queue.AlarmName);
        tx.Put(DueKey(queue), time);
    }

    public static void OnAlarm(TableTransaction tx, string name)
    {
        if (QueueRow.OfAlarm(tx, name) is not { } queue)
            return;
        var messages = new Messages(tx, queue);
        messages.Reveal();
        tx.Remove(DueKey(queue));
        messages.UpdateSignal();
    }

    static string WatchersOf(string queue) => $"queue-watcher/{queue}/";

    static string DueKey(QueueRow queue) => Messages.PrefixOf(queue.Id) + Alarm;
}
