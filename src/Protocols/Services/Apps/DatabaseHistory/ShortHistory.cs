using System.Globalization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>A history that has expired early, and has not been pruned since.</summary>
/// <param name="Earliest">The first time that can be restored, in milliseconds since 1970.</param>
sealed record ShortHistory(string App, long Earliest, ExpiryCause Cause)
{
    public string Message => $"the history of {App} reaches back only to "
        + DateTimeOffset.FromUnixTimeMilliseconds(Earliest).ToString("s", CultureInfo.InvariantCulture)
        + "Z instead of seven days, because "
        + (Cause == ExpiryCause.Disk ? "a member lacked disk space" : "it was over its size limit");

    public string Remedy => (Cause == ExpiryCause.Disk
        ? "free space on the fullest member, or enlarge its disk (see `quil app disk`)"
        : "raise limits.history in app.conf, and deploy the app") + ", so that the history can grow again";

    /// <returns>Null if nothing has expired early.</returns>
    public static ShortHistory? Of(DatabaseRow database, long earliest)
        => database.ExpiredBy == ExpiryCause.None ? null : new(database.App, earliest, database.ExpiredBy);

    public static ShortHistory? Find(TableTransaction tx, string app)
        => DatabaseRows.Find(tx, app) is { ExpiredBy: not ExpiryCause.None } database
            ? Of(database, DatabaseRows.Snapshots(tx, database.Id).First().ValidFrom.Time) : null;

    /// <summary>False once it reaches back for seven days again.</summary>
    public bool IsShortAt(Instant now) => now.UnixMilliseconds - Earliest < DatabaseRetention.HistoryMs;
}
