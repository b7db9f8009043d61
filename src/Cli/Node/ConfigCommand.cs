using System.Text.Json.Nodes;
using QuilActors.Hocon;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Node;

/// <summary><c>quil node config</c>: settings without a running node.</summary>
static class ConfigCommand
{
    public static Command Build(CliContext context) => Verb.Group("config", "Inspect settings; needs no node",
        Show(context), Validate(context));

    static Command Show(CliContext context)
    {
        var sources = new ConfigOptions();
        return Verb.Plain("show", "Show all settings and where each was set", (parsed, _) =>
        {
            var tree = sources.LoadTree(context, parsed);
            var printer = context.Printer(parsed);
            if (printer.IsTable)
                context.Print(HoconDocument.Print(tree, origins: true, SettingsListing.IsSecret));
            else
                printer.Document(ToJson(tree));
            return Task.FromResult(ExitCode.Ok);
        }, sources.All);
    }

    static Command Validate(CliContext context)
    {
        var sources = new ConfigOptions();
        return Verb.Plain("validate", "Check the settings and report every problem", (parsed, _) =>
        {
            var tree = sources.LoadTree(context, parsed);
            var settings = SettingsLoader.Read(tree);
            context.Say(parsed, "the settings are valid");
            if (settings.Listing.All(row => row.Origin == SettingsListing.DefaultOrigin))
                context.Say(parsed, "nothing is set: the defaults apply");
            foreach (var key in tree.Keys.Where(key => key != "quil" && !tree.IsReferredTo(key)))
                context.Say(parsed, $"not read: '{key}' in {tree.KeyOrigin(key)}; settings belong under quil");
            return Task.FromResult(ExitCode.Ok);
        }, sources.All);
    }

    static JsonObject Fields(HoconObject fields)
    {
        var json = new JsonObject();
        foreach (var key in fields.Keys)
        {
            if (fields.TryGet(key, out var value))
                json[key] = SettingsListing.IsSecret(key) ? "<redacted>" : ToJson(value);
        }
        return json;
    }

    static JsonNode? ToJson(HoconValue value) => value switch
    {
        HoconObject fields => Fields(fields),
        HoconArray items => new JsonArray([.. items.Select(item => ToJson(item))]),
        HoconScalar { Kind: ScalarKind.Null } => null,
        HoconScalar { Kind: ScalarKind.Text } text => JsonValue.Create(text.Text),
        HoconScalar other => JsonNode.Parse(other.Text),
        _ => throw new System.Diagnostics.UnreachableException(),
    };
}

/// <summary>The repeatable options <c>--config FILE</c> and <c>--set path=value</c>.</summary>
sealed class ConfigOptions
{
    readonly Option<string[]> _files = new("--config")
    {
        Description = "settings file; repeatable, and later files take precedence",
        HelpName = "file",
        DefaultValueFactory = _ => [],
    };

    readonly Option<string[]> _sets = SetOption("override a setting; repeatable");

    public Symbol[] All => [_files, _sets];

    public bool HasFiles(ParseResult parsed) => parsed.GetValue(_files)!.Length > 0;

    public string[] Sets(ParseResult parsed) => parsed.GetValue(_sets)!;

    public static Option<string[]> SetOption(string description) => new("--set")
    { Description = description, HelpName = "path=value", DefaultValueFactory = _ => [] };

    /// <summary>Loads the settings. <paramref name="flags"/> have the form of --set and override everything. Without
    /// --config, reads the chosen node's node.conf in the home folder, if it exists.</summary>
    public HoconObject LoadTree(CliContext context, ParseResult parsed, params string[] flags)
    {
        var files = parsed.GetValue(_files)!;
        if (files.Length == 0 && context.SettingsFile(parsed) is { } own)
        {
            var hasSiteFile = ServerHome.Is(context.HomeOf(parsed)) && File.Exists(ServerHome.SiteFile);
            files = hasSiteFile ? [own, ServerHome.SiteFile] : [own];
        }
        return SettingsLoader.LoadTree(
            [.. files.Select(file => NamedFile.Require(file, "make settings with `quil init`, or leave --config out"))],
            [.. parsed.GetValue(_sets)!, .. flags], context.Environment);
    }
}
