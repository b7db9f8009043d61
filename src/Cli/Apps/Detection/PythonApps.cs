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

    [GeneratedRegex(@"^def (?<name>(create|make)_app)\(", RegexOptions.Multiline)]
    private static partial Regex Factory();

    [GeneratedRegex(@"^[^#\n]*?\b(?<name>\w+(\(\))?)\.run\(", RegexOptions.Multiline)]
    private static partial Regex RunCall();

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

    /// <summary>Whether a script starts Flask's own server.</summary>
    public static bool RunsFlask(string code, string name) => RunCall().Matches(code)
        .Any(call => call.Groups["name"].Value is var called && (called == name || called is "app" or "create_app()"));

    /// <summary>The app of a module, as Gunicorn names it.</summary>
    /// <param name="name">The variable that gets the app, which may be within a factory.</param>
    public static string FlaskAppIn(string code, string name)
        => AppObject().Match(code) is { Success: true } app ? app.Groups["name"].Value
            : Factory().Match(code) is { Success: true } factory ? $"{factory.Groups["name"]}()" : name;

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
            return isFlask ? Flask(file, code)
                : Server("an ASGI", file, module => $"python3 -m uvicorn {module}:{app.Groups["name"]} --port $PORT");
        }
        if (usesFlask && modules.Find(static one => Factory().IsMatch(one.Code)) is { File: not null } factory)
            return Flask(factory.File, factory.Code);
        if (modules.Find(static one => IsStreamlit(one.Code)).File is { } script)
            return new("a Streamlit app") { Web = Streamlit(script) };
        return source.Has("mkdocs.yml")
            ? new("an MkDocs site") { Generator = ".venv/bin/python -m mkdocs build" } : null;
    }

    static ProjectKind Flask(string file, string code)
        => Server("a Flask", file, module => PythonServer.For($"{module}:{FlaskAppIn(code, "app")}"));

    /// <param name="command">Gets the name of the module.</param>
    static ProjectKind Server(string title, string file, Func<string, string> command)
    {
        // By convention, src is not a package, but holds them.
        var isBelow = file.StartsWith("src/", StringComparison.Ordinal);
        var module = string.Join('.', file[..^3].Split('/').Skip(isBelow && file.Count('/') > 1 ? 1 : 0)
            .Where(static part => part != "__init__"));
        return new($"{title} app in {file}") { Web = $"{(isBelow ? "PYTHONPATH=src " : "")}{command(module)}" };
    }
}
