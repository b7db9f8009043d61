using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>What the removal of an app does to its database or volume, and to its actors' state.</summary>
enum DataFate
{
    Kept,

    /// <summary>It can be brought back for seven days.</summary>
    Deleted,

    /// <summary>It is gone at once, and so is what was deleted earlier under that name.</summary>
    Purged,
}

/// <summary>Soft deletion. A history's row moves to a name that no app can have, and all its other rows and objects
/// stay, until <see cref="DatabaseRetention.Trim"/> finds that its time is over.</summary>
static class DeletedData
{
    public const long KeptMs = 7 * 86_400_000;

    const char Separator = '~';

    public static bool IsName(string name) => name.Contains(Separator);

    /// <summary>The last one to be deleted comes last.</summary>
    public static List<DatabaseRow> Of(TableTransaction tx, string app)
        => [.. tx.All<DatabaseRow>(DatabaseRows.Prefix + app + Separator)];

    public static DeletionMark Add(TableTransaction tx, DatabaseRow database, string? seed)
    {
        var mark = new DeletionMark(database.App, tx.Now + KeptMs, seed);
        var name = database.App + Separator + TableTransaction.Sorted(tx.NextNumber());
        Rename(tx, database with { Deleted = mark }, name);
        return mark;
    }

    /// <summary>Call this before an app is removed. The state of its actors then shares the fate of its history.
    /// </summary>
    public static void KeepActors(TableTransaction tx, AppRow app)
    {
        if (!ActorSetup.HasState(tx, app.Serial))
            return;
        var database = DatabaseRows.Find(tx, app.Name) ?? DatabaseRows.Create(tx, app.Name);
        Invariant.Require(database.Actors is null, "an app adopts the actors that were kept under its name");
        DatabaseRows.Save(tx, database with { Actors = ActorRows.Find(tx, app.Serial)!.Detach() });
    }

    /// <summary>Turns deleted data into that which a removed app has left.</summary>
    /// <param name="app">An app's name for what it had last, or the name of a row.</param>
    /// <param name="name">Null for that of its app.</param>
    /// <returns>The row as it was.</returns>
    public static DatabaseRow BringBack(TableTransaction tx, string app, string? name)
    {
        var database = (IsName(app) ? DatabaseRows.Find(tx, app) : Of(tx, app).LastOrDefault())
            ?? throw new Refusal(DatabaseRows.NoSuchDatabase, $"no deleted data of {AppPaths.Quote(app)} is left; "
                + "`quil backup restore --app NAME` brings an app back from a backup");
        name ??= database.Deleted!.App;
        if (!AppNames.IsValid(name))
            throw Input.Wrong("the name of an app", $"up to {AppNames.CharsMax} letters, digits and inner hyphens");
        if (AppRows.Find(tx, name) is not null || DatabaseRows.Find(tx, name) is not null)
            throw new Refusal(AppCalls.Conflict, $"'{name}' has an app or other data; choose another name with --as");
        Rename(tx, database with { Deleted = null }, name);
        return database;
    }

    public static string Advice(DeletionMark mark)
        => $"until {Labels.Time(mark.Until)}, `quil app undelete {mark.App}` "
            + $"brings it back, and `quil app rm {mark.App} --purge` frees its space";

    static void Rename(TableTransaction tx, DatabaseRow database, string name)
    {
        Invariant.Require(DatabaseRows.Find(tx, name) is null, "no history takes the place of another");
        tx.Remove(DatabaseRows.Prefix + database.App);
        DatabaseRows.Save(tx, database with { App = name });
    }
}
