using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>The verbs that <c>quil app db</c> and <c>quil app volume</c> share.</summary>
/// <param name="group">The name of the command.</param>
/// <param name="noun">What it works on.</param>
sealed class HistoryVerbs(CliContext context, string group, string noun)
{
    public static string StandbyOf(AppDatabaseView volume)
        => volume.Standby is null ? "none" : volume.Standby + (volume.IsStandbyReady == true ? "" : " (catching up)");

    public static Option<string> At(bool isRequired = false, string name = "--at") => new(name)
    {
        Description = "a time in RFC 3339, such as 2026-05-01T14:30:00Z, or a position, such as position:42",
        HelpName = "time",
        Required = isRequired,
        Validators =
        {
            result =>
            {
                if (result.Tokens is [{ Value: "" }])
                    result.AddError($"{name} is empty; give a time");
            },
        },
    };

    public Command List(AdminRoute<AppDatabasePageView> list) => Verb.Ask(context, "ls",
        $"List {noun}s, also those of removed apps", async (_, admin, print, cancel) =>
        {
            var databases = new List<AppDatabaseView>();
            for (string? cursor = ""; cursor is not null;)
            {
                var page = await admin.CallAsync(list.With(AppRoutes.Cursor, cursor), cancel);
                databases.AddRange(page.Items);
                cursor = page.Next;
            }
            print.List(databases, AppDatabaseJson.Default.AppDatabaseView, new("APP", one => one.App),
                new("STATE", one => one.State), new("PRIMARY", one => one.Primary ?? ""),
                new("SIZE", one => Units.Bytes(one.Bytes), Right: true), new("CHANGED", one => one.Changed),
                new("HISTORY", one => Units.Bytes(one.HistoryBytes), Right: true));
        });

    public Command Show(AdminRoute<AppDatabaseView> get)
    {
        var app = new AppArgument();
        return Verb.Ask(context, "show", $"Show a {noun}'s primary, size and history",
            async (parsed, admin, print, cancel) =>
            {
                var found = await admin.CallAsync(app.Route(parsed, get), cancel);
                // The times are printed as --at takes them.
                print.One(found, AppDatabaseJson.Default.AppDatabaseView,
                [
                    ("app", found.App),
                    ("state", found.Problem is null ? found.State : $"{found.State}; {found.Problem}"),
                    ("primary", found.Primary ?? "none"), .. VolumeFields(found),
                    ("size", $"{Units.Bytes(found.Bytes)} of {Units.Bytes(found.LimitBytes)}"),
                    ("history", $"{Units.Bytes(found.HistoryBytes)} of {Units.Bytes(found.HistoryLimitBytes)}"),
                    ("position", $"{found.Position}"), ("changed", InstantConverter.ToText(found.Changed)),
                    ("earliest", InstantConverter.ToText(found.Earliest)),
                ]);
            }, app);
    }

    public Command Restore(AdminRoute<AppDatabaseChangeView> restore)
    {
        var (app, at) = (new AppArgument(), At(isRequired: true));
        return Verb.Ask(context, "restore", "Restart the app on its data of an earlier time",
            async (parsed, admin, _, cancel) =>
            {
                var route = restore.With(AppDatabaseRoutes.At, parsed.GetValue(at));
                Report(parsed, await admin.CallAsync(app.Route(parsed, route), cancel), "restored");
            }, app, at);
    }

    public Command Branch(AdminRoute<AppChangeView> branch)
    {
        var (app, name, at) = (new AppArgument(), new AppArgument("new") { Description = "the copy's name" }, At());
        return Verb.Ask(context, "branch", "Create a private app with the same code and a copy of the data",
            async (parsed, admin, _, cancel) =>
            {
                var route = app.Route(parsed, branch).With(AppRoutes.Detach, true)
                    .With(AppDatabaseRoutes.NewApp, parsed.GetValue(name))
                    .With(AppDatabaseRoutes.At, parsed.GetValue(at));
                var change = await admin.CallAsync(route, cancel);
                context.Say(parsed, $"created {change.Name} without secrets, bindings, hosts, triggers or workers");
                await ChangeClient.ReportVersionAsync(context, parsed, admin, change, cancel);
            }, app, name, at);
    }

    public Command Prune(AdminRoute<AppHistoryView> prune)
    {
        var (app, before) = (new AppArgument(), At(name: "--before"));
        before.Description = "keep what restores from this time or position on need; by default, only the newest state";
        return Verb.Ask(context, "prune", "Delete older history, and free its disk space",
            async (parsed, admin, print, cancel) =>
            {
                var route = prune.With(AppDatabaseRoutes.Before, parsed.GetValue(before));
                var left = await admin.CallAsync(app.Route(parsed, route), cancel);
                print.One(left, AppDatabaseJson.Default.AppHistoryView, ("freed", Units.Bytes(left.FreedBytes)),
                    ("history", Units.Bytes(left.HistoryBytes) + (left.Problem is null ? "" : $"; {left.Problem}")),
                    ("earliest", InstantConverter.ToText(left.Earliest)));
            }, app, before);
    }

    /// <summary>Downloads an export into a file, and says so.</summary>
    public async Task SaveAsync(ParseResult parsed, string path, Func<Stream, Task> download)
        => ReportSaved(parsed, path, await LocalDatabase.WriteAsync(path, download), lost: []);

    /// <param name="lost">The files that the export lacks.</param>
    public void ReportSaved(ParseResult parsed, string path, long bytes, List<string> lost)
    {
        var saved = new JsonObject { ["file"] = path, ["bytes"] = bytes };
        if (lost.Count > 0)
            saved["lostFiles"] = new JsonArray([.. lost.Select(static one => JsonValue.Create(one))]);
        if (context.Printer(parsed) is { IsTable: false } print)
            print.Document(saved);
        else
            context.Print($"wrote {Units.Bytes(bytes)} to {path}" + Lines(lost.Select(static one => $"lost: {one}")));
        if (lost.Count > 0)
        {
            throw new CliException(ExitCode.Integrity, "FilesLost",
                $"the archive lacks {Units.Count(lost.Count, "file")} whose stored content is damaged or unreachable: "
                    + new NamedFiles(lost, lost.Count),
                "all other files are complete; start the members and holders that are down and export again, or take "
                    + "the rest from an earlier position with --at, or from a backup");
        }
    }

    public void Report(ParseResult parsed, AppDatabaseChangeView change, string done)
    {
        var at = change.UndoPosition is { } position ? $"{RestoreTimes.PositionPrefix}{position}"
            : InstantConverter.ToText(change.UndoAt);
        var undo = change.WasDamaged ? "the replaced state could not be read, so this cannot be undone now"
            : $"to undo it, run: quil app {group} restore {change.App} --at {at}";
        var note = change.Note is null ? "" : $"; {change.Note}";
        var doubt = DoubtOf(change);
        if (change.Problem is { } problem)
        {
            throw new CliException(
                ExitCode.Failed, "NotRunning",
                $"the data is {done}{note}, but the app does not run: {problem}{doubt}", undo);
        }
        if (context.Printer(parsed) is { IsTable: false } print)
            print.One(change, AppDatabaseJson.Default.AppDatabaseChangeView);
        else
            context.Print($"{done} {Units.Bytes(change.Bytes)} at position {change.Position}{note}{doubt}\n{undo}");
    }

    static string DoubtOf(AppDatabaseChangeView change) => change.DoubtfulFiles switch
    {
        null => "",
        [] => "\nno file that still exists is known to be affected",
        var named => "\nthese files were written when the damage occurred, so check them:"
            + Lines(named.Select(static one => $"  {one}"))
            + (change.DoubtfulCount > named.Count ? $"\n  and {change.DoubtfulCount - named.Count} more" : ""),
    };

    /// <summary>Begins a line for each. An app chooses its file names, so they must not control the terminal.</summary>
    static string Lines(IEnumerable<string> lines) => string.Concat(
        lines.SelectMany(static line => line.Select(static one => char.IsControl(one) ? '?' : one).Prepend('\n')));

    static (string Name, string Value)[] VolumeFields(AppDatabaseView found) => found.Paths is null ? []
        : [("standby", StandbyOf(found)), ("volume", string.Join(", ", found.Paths)), ("files", $"{found.Files}")];
}
