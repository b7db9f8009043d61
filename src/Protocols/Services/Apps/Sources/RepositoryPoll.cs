namespace QuilActors.Protocols.Services.Apps;

/// <summary>The schedule on which the branches of an app's repository are listed. Property names are a stored format.
/// </summary>
/// <param name="Applied">Listings that began before this number are outdated.</param>
sealed record RepositoryPoll(long Due, long Applied)
{
    public const string Alarm = "app-poll", Prefix = "app-poll/", DuePrefix = "app-poll-due/";
    public const long IntervalMs = 5 * TimeSpan.MillisecondsPerMinute;

    /// <summary>The administrator who has just connected it, and whose rights the first build has.</summary>
    public string? ConnectedBy { get; init; }

    /// <summary>For that build.</summary>
    public IReadOnlyList<string> Flags { get => field ?? []; init; }

    public string? Problem { get; init; }

    /// <summary>The row with the last commit of each branch for which a build was started.</summary>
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
    }
}
