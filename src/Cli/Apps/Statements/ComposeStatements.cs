using System.Text.RegularExpressions;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>What a Compose file says about the folder's own app, when it is not deployed itself. Such a file is often
/// meant for development, so its mounts of code, and its other settings, do not count.</summary>
sealed partial class ComposeStatements(ProjectLayout layout, AppFacts facts, string file)
{
    static readonly string[] AppServices = ["app", "web", "server", "api", "backend"];

    [GeneratedRegex(@"(^|[/_.-])(data|uploads?|storage|media|files|attachments|instance|backups?|db|database)/?$")]
    private static partial Regex DataFolder();

    [GeneratedRegex(@"(^|/)((?<postgres>postgres(ql)?|postgis|pgvector)|(?<mysql>mysql|mariadb)|(?<redis>redis|valkey)"
        + "|mongo|nginx|caddy|traefik|httpd)([:@]|$)")]
    private static partial Regex Infrastructure();

    public static List<Statement> Read(ProjectLayout layout, AppFacts facts)
        => Path.GetFileName(ComposeReader.FindIn(layout.Source.Root)) is { } file
            ? new ComposeStatements(layout, facts, file).Read() : [];

    static string? TextOf(YamlValue? value) => (value as YamlScalar)?.Text;

    static IEnumerable<(string Key, YamlValue Value)> PairsOf(YamlValue? value) => (value as YamlMap)?.Pairs() ?? [];

    static IEnumerable<YamlValue> ItemsOf(YamlValue? value) => (value as YamlList)?.Items ?? [];

    static string CommandOf(YamlValue service) => StartScripts.LineOf(TextOf(service["command"]) is { } line
        ? line.Split(' ', 3) is [var shell, "-c", var quoted] ? [shell, "-c", quoted.Trim().Trim('"', '\'')] : [line]
        : ItemsOf(service["command"]).Select(TextOf).OfType<string>());

    /// <summary>The writable ones. The source of a volume is empty.</summary>
    static IEnumerable<(string Source, string Target)> MountsOf(YamlValue service) =>
        from item in ItemsOf(service["volumes"])
        let parts = TextOf(item)?.Split(':') ?? [TextOf(item["source"]) ?? "", TextOf(item["target"]) ?? ""]
        let target = parts[Math.Min(1, parts.Length - 1)]
        where target is ['/', ..] && TextOf(item["read_only"]) != "true" && TextOf(item["type"]) != "tmpfs"
            && !parts.Skip(2).Any(static options => options.Split(',').Contains("ro"))
        select (parts is [['.' or '/' or '~', ..] source, _, ..] ? source : "", target);

    List<Statement> Read()
    {
        try
        {
            var report = new Diagnostics();
            var services = new YamlReader(report).Read(layout.Source.Read(file), new(file, layout.Source.Root))
                .Select(one => new Interpolator(report).Expand(one, static name => name == "PWD" ? "." : null))
                .SelectMany(static one => PairsOf(one["services"]))
                .Select(static one => (Name: one.Key, Keys: ComposeMerge.Normalize(one.Value)))
                .Where(static one => one.Keys["profiles"] is null).ToList();
            var own = services.FindAll(one => IsBuiltHere(one.Keys)) is [_, ..] built ? built
                : services.FindAll(one => LooksLikeApp(one.Name, one.Keys));
            return
            [
                .. own.SelectMany(one => OfOwn(one.Keys)),
                .. own.Skip(1).SelectMany(one => OfWorker(one.Name, CommandOf(one.Keys))),
                .. services.Except(own).SelectMany(one => OfOther(one.Name, one.Keys, mayBeApp: own is [])),
            ];
        }
        catch (CliException invalid)
        {
            return [new Statement.Unused(file, $"its volumes are unknown ({invalid.Message}); correct it, or name "
                + $"them with {layout.Advice.Flag("--volume", "PATH")}")];
        }
    }

    bool IsProject(string path) => path is ['.', ..] && layout.Source.Folder(path.Replace('\0', '?')) == layout.Source;

    bool IsBuiltHere(YamlValue service) => service["build"] is { } build && IsProject(TextOf(build["context"]) ?? ".");

    bool LooksLikeApp(string name, YamlValue service)
    {
        var image = TextOf(service["image"]) ?? "";
        string?[] names = [.. AppServices, layout.Project.Draft.Name, new PackageJson(layout.Source).Text("name")];
        return service["build"] is null && !Infrastructure().IsMatch(image)
            && (names.Contains(name) || names.Contains(image.Split('/')[^1].Split(':')[0])
                || MountsOf(service).Any(one => IsProject(one.Source)));
    }

    IEnumerable<Statement> OfOwn(YamlValue service)
    {
        var mounts = MountsOf(service).ToLookup(one => IsProject(one.Source));
        var roots = mounts[true].Select(static one => one.Target).Append(TextOf(service["working_dir"]) ?? "")
            .Select(static one => ProjectLayout.Resolve(one, "")).OfType<string>();
        var seen = layout with { ImageFolders = [.. roots, .. layout.ImageFolders] };
        var variables = PairsOf(service["environment"])
            .Select(static one => KeyValuePair.Create(one.Key, TextOf(one.Value) ?? ""))
            .UnionBy(layout.IsImage ? [] : layout.Stage.Environment, static one => one.Key).ToList();
        return mounts[false].SelectMany(one => OfMount(seen, one.Source, one.Target, variables))
            .Concat(DockerfileStatements.MigrationOf(seen, file, CommandOf(service)));
    }

    IEnumerable<Statement> OfMount(
        ProjectLayout seen, string source, string target, List<KeyValuePair<string, string>> variables)
    {
        if (source != "" && DatabaseFiles.HasName(target))
            return [seen.KeepFile(file, seen.InProject(target) ?? target)];
        var isFile = Path.GetExtension(target.Split('/')[^1].TrimStart('.')) != "" || target.EndsWith(
            "/.env", StringComparison.Ordinal) || (source is ['.', ..] && layout.Source.Has(source));
        // The project's own files in a bind are settings or code, unless its name says otherwise.
        var isData = DataFolder().IsMatch(source) || DataFolder().IsMatch(target)
            || (source is ['.', ..] ? layout.HasOnlyData(source) : !VolumeFolders.Covers(["/etc", "/usr"], source));
        return source == "" || (isData && !isFile) ? seen.Keep(file, target, variables) : [];
    }

    IEnumerable<Statement> OfWorker(string name, string command)
        => command == "" || StartScripts.IsMigration(command) || layout.Project.Manifest.Process!.Workers.Count > 0
            ? [] : [new Statement.Unused(file, $"the service {name} does not run; deploy the file with {FileFlag()}"
                + (layout.IsImage ? "" : $", or add `{name}: {command}` to a {Procfile.FileName}"))];

    IEnumerable<Statement> OfOther(string name, YamlValue service, bool mayBeApp)
    {
        var known = Infrastructure().Match(TextOf(service["image"]) ?? "");
        if (Array.Find(["postgres", "mysql", "redis"], one => known.Groups[one].Success) is { } addOn)
        {
            // The app may expect other variables than those of the add-on.
            return facts.Services.Contains(addOn) || (addOn != "redis" && facts.HasSqlServer) ? []
                : [new Statement.Unused(file, $"the service {name} does not run; add such a database with "
                    + $"{layout.Advice.Flag("--with", addOn)}, or deploy the file with {FileFlag()}")];
        }
        return MountsOf(service).Where(_ => mayBeApp && !known.Success)
            .SelectMany(one => OfMount(layout, one.Source, one.Target, [])).OfType<Statement.Volume>()
            .Select(one => new Statement.Unused(file, $"{one.Path} of the service {name} is not kept; if that is "
                + $"this app, keep it with {layout.Advice.Flag("--volume", one.Path)}"));
    }

    string FileFlag() => layout.Advice.Flag(BuildFlags.File, file);
}
