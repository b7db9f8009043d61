namespace QuilActors.Protocols.Services.Apps;

/// <summary>The schedule on which the branches of an app's repository are listed. Property names are a stored format.
/// </summary>
/// <param name="Applied">Listings that began before this number are outdated.</param>
sealed record RepositoryPoll(long Due, long Applied)
{
    public const string Alarm = "app-poll", Prefix = "app-poll/", DuePrefix = "app-poll-due/";
    public const long IntervalMs = 5 * TimeSpan.MillisecondsPerMinute, ConnectingMs = 3 * IntervalMs;

    /// <summary>The administrator who has just connected it, and whose rights the first build has.</summary>
    public string? ConnectedBy { get; init; }

    /// <summary>A later commit is not the one that this administrator has chosen.</summary>
    public long ConnectedUntil { get; init; }

    /// <summary>True if a form of the dashboard has connected it.</summary>
    public bool? IsFromForm { get; init; }

    /// <summary>For the first build.</summary>
    public IReadOnlyList<string> Flags { get => field ?? []; init; }

    public string? Problem { get; init; }

    public long? FailingSince { get; init; }

    /// <summary>Whether the last good listing has looked at the branches of previews.</summary>
    public bool KnowsBranches { get; init; }

    /// <summary>A restore leaves out the schedule, since newer commits may not suit the restored data.</summary>
    public static bool IsPaused(TableTransaction tx, string app)
        => AppSource.Find(tx, app)?.Repository is not null && Find(tx, app) is null;

    /// <summary>The row with the last commit that was tried, for the app and for the name of each preview.</summary>
    public static string HeadsKey(string app) => $"app-heads/{app}";

    public static RepositoryPoll? Find(TableTransaction tx, string app) => tx.Get<RepositoryPoll>(Prefix + app);

    /// <summary>Any number of requests before the next listing count as one.</summary>
    public static void Request(TableTransaction tx, string app)
    {
        if (tx.Rows[Prefix + app] is null || tx.Rows[DuePrefix + app] is not null)
            return;
        tx.Put(DuePrefix + app, tx.Now);
        tx.Wake(DuePrefix);
    }

    public static void Remove(TableTransaction tx, string app)
    {
        tx.ClearAlarm(Find(tx, app)?.Due ?? 0, Alarm, app);
        Array.ForEach([Prefix + app, DuePrefix + app, HeadsKey(app)], tx.Remove);
        BuildAlerts.RepositoryResolved(tx, app);
    }
}
