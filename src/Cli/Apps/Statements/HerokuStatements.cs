using System.Text.Json;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Reads the app.json of Heroku and Dokku. Other tools use that name too, with other keys.</summary>
sealed class HerokuStatements(ProjectLayout layout, AppFacts facts)
{
    public const string FileName = "app.json";

    static readonly JsonDocumentOptions Lenient
        = new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    string App => layout.Project.Draft.Name;

    public List<Statement> Read()
    {
        if (!layout.Source.Has(FileName))
            return [];
        try
        {
            using var json = JsonDocument.Parse(layout.Source.Read(FileName), Lenient);
            var root = json.RootElement;
            var addOns = At(root, "addons") is { ValueKind: JsonValueKind.Array } list ? list.EnumerateArray() : [];
            return
            [
                .. addOns.Select(OfAddOn), .. OfVariables(At(root, "env")), .. OfScripts(At(root, "scripts")),
                .. OfFormation(At(root, "formation")),
            ];
        }
        catch (JsonException invalid)
        {
            return [Unused($"it is not used, because line {invalid.LineNumber + 1} is not JSON; correct it")];
        }
    }

    static Statement.Unused Unused(string text) => new(FileName, text);

    static JsonElement At(JsonElement parent, string key)
        => parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(key, out var child) ? child : default;

    static List<JsonProperty> Entries(JsonElement map)
        => map.ValueKind == JsonValueKind.Object ? [.. map.EnumerateObject()] : [];

    /// <summary>A plain value, or that of a key if it has the long form.</summary>
    static string? TextOf(JsonElement value, string key) => value.ValueKind switch
    {
        JsonValueKind.Object => At(value, key) is { ValueKind: not JsonValueKind.Object } inner
            ? TextOf(inner, key) : null,
        JsonValueKind.String => value.GetString(),
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
        _ => null,
    };

    Statement OfAddOn(JsonElement entry)
    {
        var plan = (TextOf(entry, "plan") ?? "").Split(':')[0];
        var name = Array.Find(["postgres", "redis", "mysql"], one => plan.Contains(one, StringComparison.Ordinal))
            ?? (plan.Split('-')[0] is "jawsdb" or "cleardb" ? "mysql" : null);
        if (name is null)
            return Unused($"the add-on {plan} does not exist here; set its variables with `quil app secret set`");
        // Only these have the variables of ours.
        var hasUsualName = TextOf(At(entry, "as"), "") is null or "DATABASE" or "REDIS";
        return plan is "heroku-postgresql" or "heroku-redis" or "postgresql" or "redis" && hasUsualName
            ? new Statement.AddOn(FileName, name)
            : Unused($"the add-on {plan} is not added; {layout.Advice.Flag("--with", name)} provides one in "
                + AddOns.Named(name).Exports.Keys.First());
    }

    IEnumerable<Statement> OfVariables(JsonElement section)
    {
        var required = new List<string>();
        foreach (var entry in Entries(section).Where(one => !facts.Variables.Contains(one.Name)))
        {
            if (TextOf(At(entry.Value, "generator"), "") == "secret")
                yield return new Statement.Secret(FileName, entry.Name);
            else if (TextOf(entry.Value, "value") is [_, ..] value)
                yield return new Statement.Variable(FileName, entry.Name, value);
            else if (entry.Value.ValueKind == JsonValueKind.Object
                && At(entry.Value, "required").ValueKind != JsonValueKind.False)
                required.Add(entry.Name);
        }
        if (required is [var first, ..])
            yield return Unused($"set {string.Join(", ", required)}, as with `quil app secret set {App} {first}`");
    }

    IEnumerable<Statement> OfScripts(JsonElement scripts)
    {
        if (TextOf(At(At(scripts, "dokku"), "predeploy"), "command") is [_, ..] before)
            yield return layout.Release(FileName, before);
        var after = TextOf(At(scripts, "postdeploy"), "command") ?? TextOf(At(At(scripts, "dokku"), "postdeploy"), "");
        if (after is not [_, ..])
            yield break;
        // It is meant to run only once, and may load sample data or reset the schema.
        yield return StartScripts.IsMigration(after) && !layout.Project.NamesRelease ? layout.Release(FileName, after)
            : Unused("the script postdeploy does not run; after the first deploy, run it once with "
                + $"`quil app run {App} -- {ShellWord.Quote(after)}`");
    }

    IEnumerable<Statement> OfFormation(JsonElement formation) =>
        from entry in Entries(formation)
        let count = TextOf(At(entry.Value, "quantity"), "")
        where count is not (null or "1") && layout.Project.Manifest.Process!.Types().Contains(entry.Name)
        select Unused($"the formation is not applied; use `quil app scale {App} {entry.Name}={count}`");
}
