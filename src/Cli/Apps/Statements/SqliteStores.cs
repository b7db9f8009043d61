using System.Text.RegularExpressions;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Finds the SQLite files that a project names in a Prisma schema, a connection string or its code.</summary>
static partial class SqliteStores
{
    const int FilesMax = 500;
    const string FileName = @"(?<path>[\w./-]+\.(db|sqlite3?))";

    static readonly string[] CodeFiles = [".js", ".mjs", ".cjs", ".ts", ".py", ".go", ".rb"];

    static readonly string[] Skipped =
        [NodeToolchain.Modules, "vendor", "venv", "dist", "build", "docs", "examples", "scripts", "bin", "obj"];

    [GeneratedRegex(@"^\s*(//|#).*", RegexOptions.Multiline)]
    private static partial Regex Comment();

    [GeneratedRegex("""\bdatasource\s+\w+\s*\{[^}]*\bprovider\s*=\s*"sqlite"[^}]*""")]
    private static partial Regex PrismaSource();

    [GeneratedRegex("""\burl\s*=\s*("file:(?<path>[\w./-]+)|env\("(?<name>\w+))""")]
    private static partial Regex PrismaUrl();

    [GeneratedRegex("""("[\w ]+"\s*:\s*"|UseSqlite\(")(?i:Data ?Source|Filename)=""" + FileName + """[;"]""")]
    private static partial Regex ConnectionString();

    [GeneratedRegex("""((\bDatabase(Sync|\.new)?|\bsqlite3?\.connect)\(\s*["']|Open\("sqlite3?",\s*"|"""
        + """(?<url>["']sqlite(\+\w+)?:///))""" + FileName + """["'?]""")]
    private static partial Regex OpenedFile();

    [GeneratedRegex(@"\binsert\s+(or\s+\w+\s+)?into\b|\.commit\(\)|\.insert\(", RegexOptions.IgnoreCase)]
    private static partial Regex Write();

    [GeneratedRegex(@"(?<![a-z])(test|spec)")]
    private static partial Regex Test();

    public static IEnumerable<Statement> Read(ProjectLayout layout, AppFacts? facts = null)
    {
        var source = layout.Source;
        var files = source.Find("*", depth: 2).Where(static file => !Test().IsMatch(file.ToLowerInvariant())
            && !file.Split('/').Intersect(Skipped).Any()).OrderBy(static file => file.Count('/')).ToList();
        var hasServer = facts?.HasSqlServer == true;
        var settings =
            from file in files
            where Path.GetFileName(file) is "appsettings.json" or "appsettings.Production.json" or "Program.cs"
            from found in ConnectionString().Matches(Comment().Replace(source.Read(file), ""))
            select layout.KeepFile(file, found.Groups["path"].Value);
        return files.Where(static file => Path.GetExtension(file) == ".prisma")
            .SelectMany(file => OfPrisma(layout, file, hasServer)).Concat(settings)
            .Concat(source.Has("manage.py") ? [] : OfCode(layout, files, hasServer));
    }

    static IEnumerable<Statement> OfPrisma(ProjectLayout layout, string schema, bool hasServer)
    {
        if (PrismaSource().Match(Comment().Replace(layout.Source.Read(schema), "")) is not { Success: true } block)
            return [];
        var (url, folder) = (PrismaUrl().Match(block.Value), schema[..(schema.LastIndexOf('/') + 1)]);
        var migrates = !layout.IsImage && new PackageJson(layout.Source).Uses("prisma")
            && !new StartScripts(layout.Source).Migrates(layout.Project.Manifest.Process!.Web ?? "");
        var verb = Directory.Exists(layout.Source.PathOf($"{folder}migrations")) ? "migrate deploy" : "db push";
        Statement[] release = migrates ? [new Statement.Release(schema, $"npx prisma {verb} --schema {schema}")] : [];
        if (url.Groups["path"].Value is [var first, ..] path)
            return [layout.KeepFile(schema, first == '/' ? path : folder + path) with { Dependents = release }];
        var name = url.Groups["name"].Success ? url.Groups["name"].Value : AddOns.DatabaseVariable;
        // A build from source sets the usual variable itself.
        Statement[] variable = name == AddOns.DatabaseVariable && !layout.IsImage ? []
            : [new Statement.Variable(schema, name, $"file:{FrameworkStores.DatabasePath}")];
        return hasServer ? [] : [new Statement.Database(schema) { Dependents = [.. variable, .. release] }];
    }

    static IEnumerable<Statement> OfCode(ProjectLayout layout, List<string> files, bool hasServer)
    {
        var code = files.Where(static file => CodeFiles.Contains(Path.GetExtension(file))).Take(FilesMax)
            .Select(file => (File: file, Text: Comment().Replace(layout.Source.Read(file), ""))).ToList();
        // A file that the app only reads must change with each deploy.
        if (!code.Exists(static one => Write().IsMatch(one.Text)))
            yield break;
        var hasInstance = code.Exists(static one => one.Text.Contains("flask_sqlalchemy", StringComparison.Ordinal));
        foreach (var (file, text) in code)
        {
            foreach (var found in OpenedFile().Matches(text).AsEnumerable())
            {
                var (path, isUrl) = (found.Groups["path"].Value, found.Groups["url"].Success);
                if (VolumeFolders.Covers(["/tmp"], path) || path == FrameworkStores.DatabasePath)
                    continue;
                var folder = isUrl && hasInstance && path[0] != '/' ? "instance/" : "";
                if (!isUrl || !text.Contains(AddOns.DatabaseVariable, StringComparison.Ordinal))
                    yield return layout.KeepFile(file, folder + path);
                else if (!hasServer)
                    yield return new Statement.Database(file);
            }
        }
    }
}
