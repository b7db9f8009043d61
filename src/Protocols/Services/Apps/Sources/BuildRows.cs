using QuilActors.Protocols.Raft;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The rows of builds, their queue and their logs. Nothing here checks rights.</summary>
static class BuildRows
{
    /// <summary>Error codes.</summary>
    public const string NoSuchBuild = "NoSuchBuild", Ended = "BuildConflict";

    public const string Alarm = "app-build", Prefix = "app-build/", QueuePrefix = "app-build-queue/";

    public const int KeptCount = 20;

    /// <summary>A finished build keeps about this much of its log in the table.</summary>
    public const int InlineLogChars = 8 << 10;

    public const int LogCharsMax = 1 << 20, ComposeBytesMax = 128 << 10;

    /// <summary>Also the topic of long polls for that build.</summary>
    public static string KeyOf(string app, int number) => PrefixOf(app) + TableTransaction.Sorted(number);

    /// <summary>The oldest comes first.</summary>
    public static List<BuildRow> Of(TableTransaction tx, string app) => [.. tx.All<BuildRow>(PrefixOf(app))];

    public static BuildRow? Newest(TableTransaction tx, string app)
        => tx.Rows.Under(PrefixOf(app)).LastOrDefault() is { } row ? tx.Read<BuildRow>(row) : null;

    /// <summary>Null if it was not built on a member, or too long ago.</summary>
    public static BuildRow? OfLiveVersion(TableTransaction tx, AppRow app)
    {
        var number = AppRows.Version(tx, app.Serial, app.Version).CopyOf ?? app.Version;
        return Of(tx, app.Name).FindLast(one => one.Version == number);
    }

    public static BuildRow? Find(TableTransaction tx, string app, int number) => tx.Get<BuildRow>(KeyOf(app, number));

    public static BuildRow Require(TableTransaction tx, string app, int number) => Find(tx, app, number)
        ?? throw new Refusal(NoSuchBuild, $"'{app}' has no build {number}; see `quil app builds ls {app}`");

    public static BuildRow RequireHeld(TableTransaction tx, BuildClaim claim)
        => Find(tx, claim.App, claim.Number) is { State: BuildState.Running } one && one.Attempt!.Token == claim.Token
            ? one : throw new Refusal(Ended, "the build was cancelled, or has passed to another member");

    /// <summary>The open builds of all apps, the oldest first.</summary>
    public static IEnumerable<BuildRow> Queue(TableTransaction tx)
        => tx.All<string>(QueuePrefix).Select(key => tx.Get<BuildRow>(key)!);

    /// <summary>Changes with every deploy, rollback and removal.</summary>
    public static string BaseOf(AppRow? app) => $"{app?.Serial} {app?.Version} {app?.LastVersion}";

    /// <summary>The manifest for which a build was held.</summary>
    public static string WantedKey(string app, int number) => $"app-build-data/{app}/{number}/wanted";

    /// <summary>The pasted Compose file that is a build's source.</summary>
    public static string ComposeKey(BuildRow build) => $"app-build-data/{build.App}/{build.Number}/compose";

    public static void DropSource(TableTransaction tx, BuildRow build)
    {
        tx.Remove(ComposeKey(build));
        AppRows.RemoveManifest(tx, build.Id);
    }

    public static BuildRow Save(TableTransaction tx, BuildRow build)
    {
        var (key, queued) = (KeyOf(build.App, build.Number), QueuePrefix + TableTransaction.Sorted(build.Id));
        var old = tx.Get<BuildRow>(key);
        tx.ClearAlarm(old?.Deadline ?? 0, Alarm, key);
        tx.Put(key, build);
        tx.Wake(key);
        if (build.IsOpen)
            tx.SetAlarm(build.Deadline, Alarm, key);
        else
            tx.Remove(queued);
        if (old is null)
            tx.Put(queued, key);
        if (old?.State != build.State)
            tx.Wake(QueuePrefix);
        return build;
    }

    public static void Remove(TableTransaction tx, BuildRow build)
    {
        Save(tx, build with { State = BuildState.Cancelled });
        tx.Remove(KeyOf(build.App, build.Number));
        tx.Remove(WantedKey(build.App, build.Number));
        tx.Discard(LogPrefix(build));
        DropSource(tx, build);
        if (build.Log is { } log)
            AppRows.RemoveManifest(tx, log.Manifest);
    }

    /// <summary>Makes the sweep keep a file. The id must be new.</summary>
    public static void KeepFile(TableTransaction tx, long id, string app, AppFile file)
        => AppRows.PutManifest(tx, id, new() { Name = app, Code = [file] });

    /// <summary>Each part is stored under the position of its end.</summary>
    public static BuildRow Append(TableTransaction tx, BuildRow build, string text)
    {
        build = build with { LogLength = build.LogLength + text.Length };
        if (text != "")
            tx.Put(LogPrefix(build) + TableTransaction.Sorted(build.LogLength), text);
        return build;
    }

    /// <returns>Some of the text after a position, and the position of its end.</returns>
    public static (string Text, int Next) ReadLog(TableTransaction tx, BuildRow build, int after)
    {
        var rows = TableLimits.OnePart(
            tx.Rows.Under(LogPrefix(build), TableTransaction.Sorted(after + 1L)), static row => row.Bytes);
        if (rows is not [.., var last])
            return ("", build.LogLength);
        var (text, next) = (string.Concat(rows.Select(tx.Read<string>)), (int)TableTransaction.NumberAt(last.Key, ^12));
        return (text[Math.Max(0, text.Length - (next - after))..], next);
    }

    /// <summary>Leaves at most this many characters, in one row.</summary>
    public static void TrimLog(TableTransaction tx, BuildRow build, int kept)
    {
        var (tail, _) = ReadLog(tx, build, Math.Max(0, build.LogLength - kept));
        foreach (var row in tx.Rows.Under(LogPrefix(build)))
            tx.Remove(row.Key);
        tail = tail is [var first, .. var rest] && char.IsLowSurrogate(first) ? rest : tail;
        Append(tx, build with { LogLength = build.LogLength - tail.Length }, tail);
    }

    static string PrefixOf(string app) => $"{Prefix}{app}/";

    static string LogPrefix(BuildRow build) => $"app-build-log/{TableTransaction.Sorted(build.Id)}/";
}
