namespace QuilActors.Protocols.Services;

/// <summary>The signals that were set after a cursor, and the cursor for the next poll.</summary>
sealed record SignalPage(IReadOnlyList<string> Names, long Cursor);

/// <summary>Named flags that say where work is waiting, so that a node needs only one long poll however many queues
/// it serves. Notification is edge-triggered: a signal is reported once each time that it becomes set, so a worker
/// must continue until it has seen the signal clear.</summary>
static class Signals
{
    const string ByName = "signal/", ByNumber = "signal-order/";
    const int PageMax = 1_000;

    static readonly TimeSpan Wait = TimeSpan.FromSeconds(20);

    public static bool IsSignalled(this TableTransaction tx, string name) => tx.Rows[ByName + name] is not null;

    public static void SetSignal(this TableTransaction tx, string name, bool isSet)
    {
        if (isSet == tx.IsSignalled(name))
            return;
        if (!isSet)
        {
            tx.Remove(ByNumber + TableTransaction.Sorted(tx.Get<long>(ByName + name)));
            tx.Remove(ByName + name);
            return;
        }
        var number = tx.NextNumber();
        tx.Put(ByName + name, number);
        tx.Put(ByNumber + TableTransaction.Sorted(number), name);
        tx.Wake(ByName);
    }

    /// <param name="cursor">0 lists all signals that are set.</param>
    public static SignalPage Poll(TableTransaction tx, long cursor)
    {
        var rows = tx.Rows.Under(ByNumber, TableTransaction.Sorted(cursor + 1)).Take(PageMax).ToList();
        if (rows.Count > 0)
            return new(rows.ConvertAll(tx.Read<string>), TableTransaction.NumberAt(rows[^1].Key, ^12));
        tx.Waits = (ByName, Wait);
        return new([], cursor);
    }
}
