using Tomlyn;
using Tomlyn.Model;

namespace QuilActors.Cli.Apps;

/// <summary>Reads the fly.toml of Fly.io.</summary>
sealed class FlyStatements(ProjectLayout layout)
{
    public const string FileName = "fly.toml";

    public List<Statement> Read()
    {
        if (!layout.Source.Has(FileName))
            return [];
        TomlTable? root;
        try
        {
            root = TomlSerializer.Deserialize<TomlTable>(layout.Source.Read(FileName));
        }
        catch (TomlException invalid)
        {
            return [new Statement.Unused(FileName, $"it is not used ({invalid.Message.Split('\n')[0].Trim()}); "
                + $"correct it, or name its mounts with {layout.Advice.Flag("--volume", "PATH")}")];
        }
        var mounts = TablesOf(root, "mounts").Concat(TablesOf(root, "mount"));
        return
        [
            .. mounts.SelectMany(one => layout.Keep(FileName, TextOf(one, "destination") ?? "",
                layout.IsImage ? [] : layout.Stage.Environment.RemoveRange(Entries(root, "env").Keys))),
            .. Entries(root, "env").Select(one
                => new Statement.Variable(FileName, one.Key, layout.Translate(one.Value))),
            .. TablesOf(root, "deploy").Select(static one => TextOf(one, "release_command")).OfType<string>()
                .Select(one => layout.Release(FileName, one)),
            .. OfProcesses(root),
        ];
    }

    static object? At(TomlTable? table, string key) => table?.TryGetValue(key, out var value) == true ? value : null;

    static string? TextOf(TomlTable table, string key) => At(table, key) switch
    {
        bool flag => flag ? "true" : "false",
        (string or long or double) and var value => Convert.ToString(value, CultureInfo.InvariantCulture),
        _ => null,
    };

    /// <summary>A section may be one table, or a list of them.</summary>
    static List<TomlTable> TablesOf(TomlTable? root, string key) => At(root, key) switch
    {
        TomlTable one => [one],
        System.Collections.IEnumerable list => [.. list.OfType<TomlTable>()],
        _ => [],
    };

    static Dictionary<string, string> Entries(TomlTable? root, string section) => At(root, section) is TomlTable table
        ? table.Keys.Where(key => TextOf(table, key) is not null).ToDictionary(key => key, key => TextOf(table, key)!)
        : [];

    IEnumerable<Statement> OfProcesses(TomlTable? root)
    {
        var served = TablesOf(root, "http_service").Concat(TablesOf(root, "services"))
            .SelectMany(static one => (At(one, "processes") as TomlArray)?.OfType<string>() ?? []).ToList();
        var process = layout.Project.Draft.Process;
        foreach (var (type, command) in Entries(root, "processes"))
        {
            // Its web command listens on a port of its own.
            if (served.Contains(type) || type is "app" or "web")
            {
                if (layout.IsImage || layout.Project.IsDetected)
                    yield return Unused(type, $"to use it, set process.web in app.conf, as with `{command}`");
            }
            else if (layout.IsImage)
                yield return Unused(type, "an image has no workers, so deploy it as a service of a Compose file");
            else if (!layout.CanRun(command))
                yield return Unused(type, $"it needs the project's image; add another to a {Procfile.FileName}");
            else if (process.Workers.Count == 0)
                yield return new Statement.Worker(FileName, type, layout.Translate(command));
        }

        static Statement Unused(string type, string remedy)
            => new Statement.Unused(FileName, $"the command of the process {type} does not run; {remedy}");
    }
}
