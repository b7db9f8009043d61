namespace QuilActors.Protocols.Services.Alerts;

/// <summary>The rows of the newest events, and of the open incidents.</summary>
static class NetworkEvents
{
    public const int EventsMax = 10_000, IncidentsMax = 500;

    const string Prefix = AlertService.StatePrefix + "event/", IncidentPrefix = AlertService.StatePrefix + "incident/";

    /// <summary>Records an event together with the change that it is about. The reporter then sends it to all channels.
    /// Outside the table, use <see cref="AlertCalls.Raise"/>.</summary>
    public static void Raise(TableTransaction tx, NetworkEvent raised)
    {
        raised = raised.Sanitized() with { Number = Last(tx) + 1, Time = raised.Time == 0 ? tx.Now : raised.Time };
        var incident = IncidentPrefix + raised.Key;
        switch (raised.State, IsOpen: tx.Rows[incident] is not null)
        {
            case (EventState.Opened, IsOpen: false) when tx.Rows.CountUnder(IncidentPrefix) < IncidentsMax:
                tx.Put(incident, raised);
                break;
            case (EventState.Resolved, IsOpen: true):
                tx.Remove(incident);
                break;
            case (not EventState.Single, _):
                return;
        }
        tx.Put(KeyOf(raised.Number), raised);
        if (raised.Number > EventsMax)
            tx.Remove(KeyOf(raised.Number - EventsMax));
    }

    /// <summary>The number of the newest event; 0 if there is none.</summary>
    public static long Last(TableTransaction tx) => tx.Rows.Under(Prefix).FirstOrDefault() is { } first
        ? TableTransaction.NumberAt(first.Key, Prefix.Length) + tx.Rows.CountUnder(Prefix) - 1 : 0;

    public static IEnumerable<NetworkEvent> After(TableTransaction tx, long number)
        => tx.Rows.Under(Prefix, TableTransaction.Sorted(number + 1)).Select(tx.Read<NetworkEvent>);

    public static IEnumerable<NetworkEvent> NewestFirst(TableTransaction tx)
    {
        for (var number = Last(tx); tx.Get<NetworkEvent>(KeyOf(number)) is { } one; number--)
            yield return one;
    }

    /// <summary>The events that have opened them.</summary>
    public static NetworkEvent[] Incidents(TableTransaction tx) => [.. tx.All<NetworkEvent>(IncidentPrefix)];

    static string KeyOf(long number) => Prefix + TableTransaction.Sorted(number);
}
