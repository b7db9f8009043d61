using System.Text.Json;

namespace QuilActors.Cli.Apps;

/// <summary>The package.json of a folder. A file that is missing or invalid is empty, as is a value of the wrong type.
/// </summary>
sealed class PackageJson(SourceFolder folder, string file = NodeToolchain.Manifest)
{
    static readonly string[] Sections = ["dependencies", "devDependencies", "optionalDependencies"];

    readonly JsonElement _root = Parse(folder.Read(file));

    public SourceFolder Folder => folder;

    /// <summary>The names and ranges of the packages that it installs.</summary>
    public IEnumerable<(string Name, string Range)> Dependencies => Sections.SelectMany(Entries);

    public bool Uses(params string[] names) => Dependencies.Any(one => names.Contains(one.Name));

    /// <summary>Whether a script starts this program. Libraries also depend on frameworks, but do not run them.
    /// </summary>
    public bool Runs(params string[] programs)
        => Entries("scripts").Any(script => script.Value.Split(' ', '&', ';', '/').Intersect(programs).Any());

    public string? Script(string name) => Text("scripts", name);

    public string? Text(params string[] path)
        => At(path) is { ValueKind: JsonValueKind.String } value ? value.GetString() : null;

    public IEnumerable<string> Texts(params string[] path) => At(path) is { ValueKind: JsonValueKind.Array } list
        ? list.EnumerateArray().Select(static one => $"{one}") : [];

    static JsonElement Parse(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text is "" ? "{}" : text);
            return document.RootElement.Clone();
        }
        catch (JsonException)
        {
            return default;
        }
    }

    IEnumerable<(string Name, string Value)> Entries(string section)
        => At([section]) is { ValueKind: JsonValueKind.Object } map
            ? map.EnumerateObject().Select(static one => (one.Name, $"{one.Value}")) : [];

    JsonElement At(string[] path) => path.Aggregate(_root, static (parent, key)
        => parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(key, out var child) ? child : default);
}
