using System.Text.RegularExpressions;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Apps;

/// <summary>Finds the app of a Python project that has no app.py, main.py or manage.py at its top.</summary>
static partial class PythonApps
{
    const int FilesMax = 500;

    static readonly string[] Skipped = ["test", "tests", "docs", "examples", "migrations", "venv", "node_modules"];

    [GeneratedRegex(@"^(?<name>\w+)\s*(:[ \w.]+)?=\s*(\w+\.)?(?<framework>Flask|FastAPI|Starlette|create_app)\(",
        RegexOptions.Multiline)]
    private static partial Regex AppObject();

    [GeneratedRegex(@"^def (create|make)_app\(", RegexOptions.Multiline)]
    private static partial Regex Factory();

    [GeneratedRegex(@"^import streamlit\b", RegexOptions.Multiline)]
    private static partial Regex StreamlitImport();

    [GeneratedRegex(@"^(\w+/)*\w+\.py$")]
    private static partial Regex ModulePath();

    /// <summary>An app object from another module, in a script that starts no server but Flask's own.</summary>
    [GeneratedRegex(@"\A(?![\s\S]*((?<!\bapp)\.run|\bserve|\bmain)\w*\()[\s\S]*?"
        + @"^(app\s*=\s*create_app\(|from \S+ import app\s*$)", RegexOptions.Multiline)]
    private static partial Regex ForeignApp();

    /// <summary>The framework of a script that only creates or imports <c>app</c>; empty for any other.</summary>
    /// <param name="requirements">The text that lists the project's packages.</param>
    public static string FrameworkOf(string code, string requirements) => !ForeignApp().IsMatch(code) ? ""
        : Array.Find(["FastAPI", "Flask"], one => requirements.Contains(one, StringComparison.OrdinalIgnoreCase)) ?? "";

    public static bool IsStreamlit(string code) => StreamlitImport().IsMatch(code);

    public static string Streamlit(string file) => $"python3 -m streamlit run {ShellWord.Quote(file)} "
        + "--server.port $PORT --server.headless true --browser.gatherUsageStats false";

    /// <returns>Null if there is none.</returns>
    public static ProjectKind? Find(SourceFolder source)
    {
        var modules = source.Find("*.py", depth: 2)
            .Where(static file => ModulePath().IsMatch(file) && !file.Split('/').Intersect(Skipped).Any())
            .OrderBy(static file => file.Count('/')).Take(FilesMax)
            .Select(file => (File: file, Code: source.Read(file))).ToList();
        var usesFlask = modules.Exists(static one => one.Code.Contains("Flask(", StringComparison.Ordinal));
        foreach (var (file, code) in modules)
        {
            if (AppObject().Match(code) is not { Success: true } app)
                continue;
            var isFlask = app.Groups["framework"].Value is "Flask" or "create_app" && usesFlask;
            return isFlask ? Flask(file, $":{app.Groups["name"]}")
                : Server("an ASGI", file, "uvicorn {0}:" + app.Groups["name"]);
        }
        if (usesFlask && modules.Find(static one => Factory().IsMatch(one.Code)).File is { } factory)
            return Flask(factory, "");
        if (modules.Find(static one => IsStreamlit(one.Code)).File is { } script)
            return new("a Streamlit app") { Web = Streamlit(script) };
        return source.Has("mkdocs.yml")
            ? new("an MkDocs site") { Generator = ".venv/bin/python -m mkdocs build" } : null;
    }

    static ProjectKind Flask(string file, string name) => Server("a Flask", file, $"flask --app {{0}}{name} run");

    /// <param name="command">With <c>{0}</c> for the module.</param>
    static ProjectKind Server(string title, string file, string command)
    {
        // By convention, src is not a package, but holds them.
        var isBelow = file.StartsWith("src/", StringComparison.Ordinal);
        var module = string.Join('.', file[..^3].Split('/').Skip(isBelow && file.Count('/') > 1 ? 1 : 0)
            .Where(static part => part != "__init__"));
        var line = command.Replace("{0}", module, StringComparison.Ordinal);
        return new($"{title} app in {file}")
        { Web = $"{(isBelow ? "PYTHONPATH=src " : "")}python3 -m {line} --port $PORT" };
    }
}
