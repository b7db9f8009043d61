namespace QuilActors.Protocols.Services;

/// <summary>Durable timers, stored as rows. An alarm is removed in the transaction that does its work, so it fires
/// exactly once even if the leader changes.</summary>
static class Alarms
{
    /// <summary>The most rows that one transaction cleans up before other calls get to run.</summary>
    public const int StepRows = 500;

    public const string Trash = "trash";

    const string Prefix = "alarm/";

    public static void SetAlarm(this Turn turn, long at, string kind, string name) => turn.Mark(KeyOf(at, kind, name));

    public static void ClearAlarm(this Turn turn, long at, string kind, string name)
        => turn.Remove(KeyOf(at, kind, name));

    /// <summary>Removes the rows under a prefix that is never used again, step by step.</summary>
    public static void Discard(this Turn turn, string prefix)
    {
        foreach (var row in turn.Rows.Under(prefix).Take(StepRows))
            turn.Remove(row.Key);
        if (turn.Rows.CountUnder(prefix) > 0)
            turn.SetAlarm(turn.Now, Trash, prefix);
    }

    public static (string Kind, string Name)? TakeDue(Turn turn)
    {
        if (turn.Rows.Under(Prefix).FirstOrDefault() is not { } row || Turn.NumberAt(row.Key, Prefix.Length) > turn.Now)
            return null;
        turn.Remove(row.Key);
        var parts = row.Key.Split('/', 4);
        return (parts[2], parts[3]);
    }

    static string KeyOf(long at, string kind, string name) => $"{Prefix}{Turn.Sorted(at)}/{kind}/{name}";
}
