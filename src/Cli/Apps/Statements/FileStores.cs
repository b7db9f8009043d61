using System.Text.RegularExpressions;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Finds code that stores files. Its paths are usually computed, so all of /app is kept.</summary>
static partial class FileStores
{
    const int FilesMax = 2_000, DepthMax = 6;

    /// <summary>What does not run on the server, or is not the project's own.</summary>
    static readonly string[] Skipped =
    [
        NodeToolchain.Modules, "vendor", "venv", "dist", "build", "docs", "examples", "scripts", "tools", "obj",
        "static", "assets", "migrations",
    ];

    [GeneratedRegex(@"(?<![a-z])(test|spec|e2e|bench|gulpfile|gruntfile|webpack|rollup|esbuild)|(^|/)(build|setup)\.")]
    private static partial Regex Tooling();

    [GeneratedRegex("""\b(writeFile|appendFile|createWriteStream|outputFile|writeJson|outputJson)(Sync)?\(|"""
        + """\bdiskStorage\(|\bmulter\(\s*\{\s*dest\b|"""
        + """(\bfrom|\brequire\()\s*["'](lowdb|json-server|node-json-db|(@seald-io/)?nedb[\w-]*|level)["'/]""")]
    private static partial Regex JavaScript();

    [GeneratedRegex("""\b(file_put_contents|move_uploaded_file)\s*\(|\bfopen\s*\([^;]*,\s*["'][waxc][bt+]*["']|"""
        + """\bnew\s+\\?SQLite3\b|["']sqlite:""")]
    private static partial Regex Php();

    [GeneratedRegex("""\bopen\([^\n]*,\s*(mode\s*=\s*)?["'][wax][bt+]*["']|\.write_(text|bytes)\(|"""
        + """\bsecure_filename\(|\b(shelve\.open|TinyDB)\(""")]
    private static partial Regex Python();

    [GeneratedRegex(@"\bFile\.(Write|Append)All\w+\(|\bFile\.(Create|OpenWrite)\(|\bFileMode\.(Create|Append)")]
    private static partial Regex CSharp();

    [GeneratedRegex(@"\b(os|ioutil)\.WriteFile\(|\bos\.Create\(|\bos\.O_CREATE\b")]
    private static partial Regex Go();

    [GeneratedRegex("""["'](better-sqlite3|(node:|bun:)?sqlite3?)["']|\bsqlite3\.connect\(|\.UseSqlite\(""")]
    private static partial Regex Sqlite();

    public static IEnumerable<Statement> Read(ProjectLayout layout) => Find(layout, static extension => extension switch
    {
        ".js" or ".mjs" or ".cjs" or ".ts" => JavaScript(),
        ".php" => Php(),
        ".py" => Python(),
        ".cs" => CSharp(),
        ".go" => Go(),
        _ => null,
    });

    /// <summary>For a project in which <see cref="SqliteStores"/> has found no path.</summary>
    public static IEnumerable<Statement> ReadSqlite(ProjectLayout layout) => Find(layout,
        static extension => extension is ".js" or ".mjs" or ".cjs" or ".ts" or ".py" or ".cs" ? Sqlite() : null);

    static IEnumerable<Statement> Find(ProjectLayout layout, Func<string, Regex?> patternFor)
    {
        var code =
            from entry in layout.Source.Walk(static one => one.Info.Name[0] == '.' || Skipped.Contains(one.Info.Name)
                || one.Path.Count('/') > DepthMax || Tooling().IsMatch(one.Path.ToLowerInvariant()))
            let pattern = patternFor(Path.GetExtension(entry.Path))
            where pattern is not null && entry is { Info: FileInfo, LinkTarget: null }
            orderby entry.Path.Count('/')
            select (entry.Path, Pattern: pattern);
        return code.Take(FilesMax).Where(one => one.Pattern.IsMatch(layout.Source.Read(one.Path))).Take(1)
            .Select(static one => new Statement.Volume(one.Path, ProcessSpec.AppPath));
    }
}
