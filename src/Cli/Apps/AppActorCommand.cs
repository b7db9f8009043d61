using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app actor</c>.</summary>
sealed class AppActorCommand(CliContext context)
{
    const int FileBytesMax = 1 << 29;

    readonly AppArgument _app = new();
    readonly Argument<string> _class = new("class") { Description = "actor class" };
    readonly Argument<string> _id = new("id") { Description = "actor id" };
    readonly Argument<string?> _anyClass = Optional("class", "only the actors of this class");
    readonly Argument<string?> _anyId = Optional("id", "only the actor with this id");
    readonly Argument<string> _file = new("file") { Description = "an export; - reads standard input" };
    readonly Option<bool> _replace = new("--replace") { Description = "overwrite actors that have another state" };
    readonly Option<bool> _all = new("--all") { Description = "remove all actors of the class" };

    public static Command Build(CliContext context) => new AppActorCommand(context).Group();

    static Argument<string?> Optional(string name, string description)
        => new(name) { Description = description, Arity = ArgumentArity.ZeroOrOne };

    Command Group() => Verb.Group("actor", "Inspect and move the state of an app's actors",
        Verb.Ask(context, "ls", "List the actors that have state", ListAsync, _app, _anyClass),
        Verb.Ask(context, "show", "Show an actor's values and alarm", ShowAsync, _app, _class, _id),
        Verb.Ask(context, "export", "Print the state of actors as JSON Lines", ExportAsync, _app, _anyClass, _anyId),
        Verb.Ask(context, "import", "Load the state of actors from an export", ImportAsync, _app, _file, _replace),
        Verb.Ask(context, "rm", "Delete an actor's values and alarm", RemoveAsync, _app, _class, _anyId, _all));

    AdminRoute<T> Route<T>(
        ParseResult parsed, AdminRoute<T> route, string? className, string? id = null, string? after = null)
        => _app.Route(parsed, route).With(AppActorRoutes.Class, className).With(AppActorRoutes.Id, id)
            .With(AppActorRoutes.After, after);

    async Task ListAsync(ParseResult parsed, AdminClient admin, Printer print, CancellationToken cancel)
    {
        var (actors, after) = (new List<AppActorView>(), (string?)null);
        do
        {
            (var items, after) = await admin.CallAsync(
                Route(parsed, AppActorRoutes.List, parsed.GetValue(_anyClass), null, after), cancel);
            actors.AddRange(items);
        }
        while (after is not null);
        print.List(actors, AppActorJson.Default.AppActorView,
            new("CLASS", one => one.Class), new("ID", one => one.Id), new("KEYS", one => $"{one.Keys}", true),
            new("SIZE", one => Units.Bytes(one.Bytes), true), new("CHANGED", one => print.Time(one.Changed)),
            new("ALARM", one => one.Alarm is { } time ? print.Time(time) : "-"));
    }

    async Task ShowAsync(ParseResult parsed, AdminClient admin, Printer print, CancellationToken cancel)
    {
        var actor = (await admin.CallAsync(
            Route(parsed, AppActorRoutes.Export, parsed.GetValue(_class), parsed.GetValue(_id)), cancel)).Items[0];
        if (print.IsTable)
        {
            print.Fields([("class", actor.Class), ("id", actor.Id),
                ("alarm", actor.Alarm is { } time ? print.Time(Instant.FromUnixMilliseconds(time)) : "none")]);
            foreach (var (key, value) in actor.State)
                context.Print(Plain.Line($"  {key} = {Encoding.UTF8.GetString(value)}"));
            return;
        }
        try
        {
            print.Document(JsonNode.Parse(actor.ToLine()));
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException)
        {
            // Deep nesting and lone surrogates cannot be reformatted. The line is valid in every format.
            context.Print(actor.ToLine());
        }
    }

    async Task ExportAsync(ParseResult parsed, AdminClient admin, Printer print, CancellationToken cancel)
    {
        var (count, after) = (0, (string?)null);
        do
        {
            (var actors, after) = await admin.CallAsync(Route(
                parsed, AppActorRoutes.Export, parsed.GetValue(_anyClass), parsed.GetValue(_anyId), after), cancel);
            // Escaping for a terminal would change the size of the values, so a file gets them unchanged.
            foreach (var line in actors.Select(actor => actor.ToLine()))
                await context.Output.WriteLineAsync(context.TerminalWidth is null ? line : Plain.Line(line), cancel);
            count += actors.Count;
        }
        while (after is not null);
        context.Say(parsed, $"exported {Units.Count(count, "actor")}");
    }

    async Task ImportAsync(ParseResult parsed, AdminClient admin, Printer print, CancellationToken cancel)
    {
        var (actors, count) = (await ReadAsync(parsed.GetValue(_file)!, cancel), 0);
        var route = _app.Route(parsed, AppActorRoutes.Import).With(AppActorRoutes.Replace, parsed.GetValue(_replace));
        try
        {
            do
            {
                var lines = ActorAdministration.OneImport(actors.Skip(count)).Select(actor => actor.ToLine());
                using var body = new StringContent(string.Join('\n', lines));
                count += (await admin.UploadAsync(route, body, cancel)).Count;
            }
            while (count < actors.Count);
        }
        catch (CliException) when (count > 0)
        {
            context.Complain($"imported the first {count} of {actors.Count} actors; the import can be repeated");
            throw;
        }
        Report(parsed, print, "imported", new(count));
    }

    async Task RemoveAsync(ParseResult parsed, AdminClient admin, Printer print, CancellationToken cancel)
    {
        var (id, all) = (parsed.GetValue(_anyId), parsed.GetValue(_all));
        if (all == id is not null)
            throw new CliException(ExitCode.Usage, "Usage", "pass either an id or --all", "see `quil app actor ls`");
        var route = Route(parsed, AppActorRoutes.Delete, parsed.GetValue(_class), id).With(AppActorRoutes.All, all);
        Report(parsed, print, "removed", await admin.CallAsync(route, cancel));
    }

    void Report(ParseResult parsed, Printer print, string done, AppActorCountView result)
    {
        if (print.IsTable)
            context.Say(parsed, $"{done} {Units.Count(result.Count, "actor")}");
        else
            print.One(result, AppActorJson.Default.AppActorCountView);
    }

    /// <summary>Validates the whole file before anything is imported.</summary>
    static async Task<List<ActorDocument>> ReadAsync(string file, CancellationToken cancel)
    {
        var text = await NamedFile.ReadTextAsync(file, FileBytesMax, cancel);
        try
        {
            return ActorDocument.ParseAll(Encoding.UTF8.GetBytes(text));
        }
        catch (Refusal invalid)
        {
            throw new CliException(ExitCode.Usage, "BadFile", $"{file}, {invalid.Message}", "nothing was imported");
        }
    }
}
