using System.Text.RegularExpressions;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Apps;

/// <summary>Installs the packages of a pyproject.toml: with uv or Poetry if the project uses them, or with pip.
/// </summary>
sealed partial class PyProject(SourceFolder source)
{
    const string FileName = "pyproject.toml", PoetryInstall = "poetry install --no-interaction";

    /// <summary>Most apps are not packages, so <c>pip install .</c> would fail on them.</summary>
    const string RequirementLister = """
        import os
        try:
            import tomllib
        except ImportError:
            from pip._vendor import tomli as tomllib
        with open("pyproject.toml", encoding="utf-8-sig") as file:
            settings = tomllib.loads(file.read())
        project = settings.get("project", {})
        wanted = project.get("dependencies", [])
        is_package = "scripts" in project or ("build-system" in settings and os.path.isdir("src"))
        if is_package or "dependencies" in project.get("dynamic", []):
            wanted.append("-e .")
        with open("../requirements.txt", "w", encoding="utf-8") as file:
            print(*wanted, sep="\n", file=file)
        """;

    static readonly string[] Managers = ["uv", "poetry"];

    /// <summary>False if the file only configures tools such as linters.</summary>
    public bool Exists => ProjectTable().IsMatch(source.Read(FileName));

    public VersionDemand? Demand
        => VersionDemand.Of(FileName, $"{PythonRange().Match(source.Read(FileName)).Groups[2]}");

    public string? Manager => Array.Find(Managers, name => source.Has($"{name}.lock"))
        ?? Array.Find(Managers, name => Mentions($"[tool.{name}"));

    bool HasPackage => (Directory.Exists(source.PathOf("src")) || Mentions(".scripts]"))
        && !NoPackageMode().IsMatch(source.Read(FileName));

    [GeneratedRegex(@"^\s*package-mode\s*=\s*false", RegexOptions.Multiline)]
    private static partial Regex NoPackageMode();

    [GeneratedRegex(@"^\s*\[\s*(project|tool\.poetry)\b", RegexOptions.Multiline)]
    private static partial Regex ProjectTable();

    [GeneratedRegex("""^\s*(requires-)?python\s*=\s*["']([^"'\n]+)""", RegexOptions.Multiline)]
    private static partial Regex PythonRange();

    /// <summary>The commands that fill an existing virtual environment in the official image.</summary>
    public string[] CommandsInImage(string venv)
    {
        const string Own = "/opt/manager";
        var fetch = $"python3 -m venv {Own} && {Own}/bin/python -m pip install {Manager}";
        var poetry = $"VIRTUAL_ENV=$PWD/{venv} {Own}/bin/{PoetryInstall}";
        return Manager switch
        {
            "uv" => [fetch, $"UV_LINK_MODE=copy {Own}/bin/{UvSync(venv)}"],
            "poetry" => [fetch, $"{poetry} --only main --no-root", HasPackage ? $"{poetry} --only-root" : ""],
            _ =>
            [
                $"{venv}/bin/python -c {ShellWord.Quote(RequirementLister)}",
                $"{venv}/bin/python -m pip install -r ../requirements.txt",
            ],
        };
    }

    /// <returns>False if pip has to do it.</returns>
    public async Task<bool> TryInstallLockedAsync(BuildShell shell, string venv, CancellationToken cancel)
    {
        if (Manager is not { } tool)
            return false;
        shell.Require(tool, source.Has($"{tool}.lock") ? $"{tool}.lock" : FileName);
        // Both tools could otherwise choose an interpreter that the nodes do not have.
        await shell.RunAsync($"python3 -m venv --without-pip {venv}", cancel);
        shell.Variables["VIRTUAL_ENV"] = shell.Variables["UV_PROJECT_ENVIRONMENT"] = source.PathOf(venv);
        // Poetry ignores VIRTUAL_ENV in Conda's base environment, and may itself be a personal package.
        shell.Variables["CONDA_DEFAULT_ENV"] = shell.Variables["PYTHONNOUSERSITE"] = null;
        await (tool == "uv" ? RunUvAsync(shell, venv, cancel) : RunPoetryAsync(shell, cancel));
        return true;
    }

    /// <returns>The arguments for <c>pip install</c>.</returns>
    public async Task<string> ListForPipAsync(BuildShell shell, string venv, CancellationToken cancel)
    {
        await File.WriteAllTextAsync(source.PathOf("../list_requirements.py"), RequirementLister, cancel);
        await shell.RunAsync($"{venv}/bin/python ../list_requirements.py", cancel);
        return "-r ../requirements.txt";
    }

    bool Mentions(string text) => source.Read(FileName).Contains(text, StringComparison.Ordinal);

    Task RunUvAsync(BuildShell shell, string venv, CancellationToken cancel)
    {
        // Files are changed afterwards, which a hard link would carry into uv's cache.
        shell.Variables["UV_LINK_MODE"] = "copy";
        return shell.RunAsync(UvSync(venv), cancel);
    }

    string UvSync(string venv) => $"uv sync{(source.Has("uv.lock") ? " --locked" : "")} --no-dev "
        + $"--compile-bytecode --python {venv}/bin/python";

    async Task RunPoetryAsync(BuildShell shell, CancellationToken cancel)
    {
        await shell.RunAsync($"{PoetryInstall} --only main --no-root", cancel);
        if (HasPackage)
            await shell.RunAsync($"{PoetryInstall} --only-root", cancel);
    }
}
