using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>Reads the files of Composer. One that is missing or invalid is empty.</summary>
sealed partial class ComposerProject(SourceFolder source)
{
    public const string Manifest = "composer.json", Packages = "vendor";

    const string Lock = "composer.lock", InstalledList = $"{Packages}/composer/installed.";

    /// <summary>Those that the project and its locked packages require, unless a polyfill provides them.</summary>
    public IReadOnlyList<string> Extensions
    {
        get
        {
            List<JsonNode?> all = [Read(Manifest), .. PackagesIn(Lock)];
            var provided = all.SelectMany(static one => Keys(one, "provide").Concat(Keys(one, "replace")));
            return
            [
                .. all.SelectMany(static one => Keys(one, "require")).Except(provided)
                    .Select(static name => Extension().Match(name)).Where(static one => one.Success)
                    .Select(static one => one.Groups["name"].Value).Distinct().Order(StringComparer.Ordinal),
            ];
        }
    }

    /// <summary>False if there is nothing to install, or if the project brings exactly its locked packages.</summary>
    public bool NeedsComposer => source.Has(Manifest) && (source.Has($"{Packages}/autoload.php")
        ? !source.Has(Lock) || !Versions(Lock).SetEquals(Installed)
        : Read(Manifest) is not { } own || own.ContainsKey("autoload") || own.ContainsKey("scripts")
            || Keys(own, "require").Any(static name => name.Contains('/')));

    /// <summary>Some projects commit only the list that PHP reads.</summary>
    IEnumerable<string> Installed => source.Has(InstalledList + "json") ? Versions(InstalledList + "json")
        : InstalledPackage().Matches(source.Read(InstalledList + "php"))
            .Select(static one => $"{one.Groups["name"]} {one.Groups["version"]}")
            .Where(one => !one.StartsWith($"{Read(Manifest)?["name"]} ", StringComparison.Ordinal));

    [GeneratedRegex(@"'(?<name>[\w.-]+/[\w.-]+)'\s*=>\s*array\s*\(\s*'pretty_version'\s*=>\s*'(?<version>[^']*)'")]
    private static partial Regex InstalledPackage();

    [GeneratedRegex("^ext-(zend-)?(?<name>[a-z0-9_]+)$")]
    private static partial Regex Extension();

    static IEnumerable<string> Keys(JsonNode? package, string section)
        => (package as JsonObject)?[section] is JsonObject map
            ? map.Select(static one => one.Key.ToLowerInvariant()) : [];

    HashSet<string> Versions(string file)
        => [.. PackagesIn(file).Select(static one => $"{one["name"]} {one["version"]}")];

    IEnumerable<JsonObject> PackagesIn(string file)
        => Read(file)?["packages"] is JsonArray list ? list.OfType<JsonObject>() : [];

    JsonObject? Read(string file)
    {
        try
        {
            return JsonNode.Parse(source.Read(file), null, new() { AllowDuplicateProperties = false }) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
