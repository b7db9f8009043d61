using System.Text;
using System.Text.RegularExpressions;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Projects with a requirements.txt or a pyproject.toml, and Django projects.</summary>
sealed partial class PythonToolchain(SourceFolder source) : Toolchain
{
    public const string Venv = ".venv";

    const string Requirements = "requirements.txt", Manage = "manage.py", DjangoFile = "db.sqlite3";
    const string SkipStatic = "DISABLE_COLLECTSTATIC", Python = $"{Venv}/bin/python";

    /// <summary>The environments of uv and Poetry have no pip.</summary>
    const string AddGunicorn = $"{Python} -m ensurepip && {Python} -m pip install gunicorn";
    const string HasGunicorn = $"{Python} -m gunicorn --version";

    /// <summary>A system package's own script, such as gunicorn, would not see the virtual environment.</summary>
    const string ScriptWriter = """
        import importlib.metadata, pathlib, sys
        for package in sys.argv[1:]:
            for entry in importlib.metadata.distribution(package).entry_points:
                script = pathlib.Path(sys.executable).with_name(entry.name)
                if entry.group == "console_scripts" and not script.exists():
                    script.write_text(f"#!{sys.executable}\nimport importlib, sys\nif __name__ == '__main__':\n"
                                      f"    sys.exit(importlib.import_module('{entry.module}').{entry.attr}())\n")
                    script.chmod(0o755)
        """;

    /// <summary>The requirements that the system satisfied.</summary>
    readonly SortedSet<string> _systemPackages = new(StringComparer.Ordinal);

    public override bool Matches => source.Has(Requirements) || IsDjango || UsesProject;

    public override bool MayBeTooling => !source.Has(Requirements) && !IsDjango;

    public override string Runtime => InstalledRuntime.Python;

    public override string[] Programs =>
    [
        "python", "python3", "gunicorn", "uvicorn", "flask", "uv", "poetry", "celery", "daphne", "fastapi", "hypercorn",
        "streamlit",
    ];

    /// <summary>A node's own uv would try to reach the package index.</summary>
    public override Dictionary<string, string> Defaults => UsesProject ? new() { ["UV_NO_SYNC"] = "1" } : [];

    /// <summary>Includes virtual environments of any name.</summary>
    public override IEnumerable<string> Leftovers =>
    [
        Venv, "__pycache__/",
        .. source.Find("pyvenv.cfg", depth: 1).Select(static file => $"/{Path.GetDirectoryName(file)}/"),
    ];

    public override string Title => "Python";

    public override string Tool => "python3";

    public override string? Manager => UsesProject ? Project.Manager : null;

    public override VersionDemand? Demand => VersionDemand.Pinned(".python-version", source.Read(".python-version"), 2)
        ?? VersionDemand.Pinned("runtime.txt", source.Read("runtime.txt"), parts: 2)
        ?? PinnedByTools(source, "python", parts: 2) ?? Project.Demand;

    public override string Tag => VersionDemand.TagFor(Demand, "3.13", "3.12", "3.11", "3.14", "3.10", "3.9", "3.8");

    public override string Image => $"python:{Tag}";

    PyProject Project => new(source);

    bool UsesProject => !source.Has(Requirements) && Project.Exists;

    bool IsDjango => source.Read(Manage).Contains("django", StringComparison.Ordinal);

    /// <summary>Also true if manage.py is in a subfolder.</summary>
    bool UsesDjango => IsDjango || PackageList.Contains("django", StringComparison.OrdinalIgnoreCase);

    string PackageList => source.Read(UsesProject ? "pyproject.toml" : Requirements);

    [GeneratedRegex(@"^Requirement already satisfied: (?<name>[\w.-]+)\S* in (?!.*\.venv/)")]
    private static partial Regex SystemPackage();

    [GeneratedRegex(@"\bPORT\b|8080|\bport\s*=\s*[A-Za-z_]")]
    private static partial Regex PortSetting();

    [GeneratedRegex(@"\b(?<name>\w+)\s*(:[ \w.]+)?=\s*(\w+\.)?(?<framework>Flask|FastAPI)\(")]
    private static partial Regex AppObject();

    [GeneratedRegex(@"^\s*STATIC_ROOT\s*=", RegexOptions.Multiline)]
    private static partial Regex StaticRoot();

    [GeneratedRegex("""^ASGI_APPLICATION\s*=\s*["'](?<module>[\w.]+)\.(?<name>\w+)""", RegexOptions.Multiline)]
    private static partial Regex AsgiApplication();

    public override StartCommand? FindCommand()
    {
        if (IsDjango)
            return new(DjangoServer()) { Migration = $"python3 {Manage} migrate --noinput" };
        if (Array.Find(["app.py", "main.py"], source.Has) is not { } file)
            return null;
        var (code, module) = (source.Read(file), Path.GetFileNameWithoutExtension(file));
        var app = AppObject().Match(code);
        var (framework, name) = app.Success ? (app.Groups["framework"].Value, app.Groups["name"].Value)
            : (PythonApps.FrameworkOf(code, PackageList), "app");
        if (framework == "Flask" && PythonApps.RunsFlask(code, name))
            return new(PythonServer.ForFlaskScript(file), file);
        // Unless the script chooses its port, these frameworks would listen on another one, or not at all.
        if (PortSetting().IsMatch(code))
            return new($"python3 {file}", file);
        return framework switch
        {
            _ when PythonApps.IsStreamlit(code) => new(PythonApps.Streamlit(file), file),
            "Flask" => new(PythonServer.For($"{module}:{PythonApps.FlaskAppIn(code, name)}"), file),
            "FastAPI" => new($"python3 -m uvicorn {module}:{name} --port $PORT", file),
            _ => new($"python3 {file}", file),
        };
    }

    public override ProjectKind? Infer() => PythonApps.Find(source);

    /// <summary>Debian's Python can create a virtual environment only with a further package.</summary>
    public override bool IsInstalled(LocalTools tools, bool builds) => tools.PathOf(Tool) is { } program
        && (!builds || !Matches || (Manager is { } tool && tools.Has(tool))
            || (MayBeTooling && Procfile.Read(source).Web is not null && Manager is null)
            || Path.GetDirectoryName(program) != "/usr/bin"
            || !Directory.Exists($"/usr/lib/{Path.GetFileName(program)}")
            || Directory.Exists($"/usr/lib/{Path.GetFileName(program)}/ensurepip"));

    public override ImageSteps StepsInImage()
    {
        string[] install = UsesProject ? Project.CommandsInImage(Venv)
            : [$"{Python} -m pip install {(source.Has(Requirements) ? $"-r {Requirements}" : "django")}"];
        var collect = IsDjango && StaticRoot().IsMatch(DjangoSettings())
            ? $"[ -n \"${SkipStatic}\" ] || {Python} {Manage} collectstatic --noinput" : "";
        var server = PythonServer.IsUsedBy(Web) ? $"{HasGunicorn} 2>/dev/null || ({AddGunicorn})" : "";
        var settings = UsesDjango && Web is not ProcessProject.Undecided ? DjangoProduction.ActivateInImage : "";
        return new([$"python3 -m venv {Venv}", .. install, server, collect, settings])
        { Variables = { ["PIP_DISABLE_PIP_VERSION_CHECK"] = "1", ["PIP_NO_CACHE_DIR"] = "1" } };
    }

    public override void AddServer(Action<string> say)
    {
        PythonServer.AddLoader(source, Web);
        if (UsesDjango)
            DjangoProduction.Add(source, say);
    }

    /// <exception cref="CliException">The standard steps would leave out the project's packages.</exception>
    public void RefusePipfile()
    {
        if (!source.Has(Requirements) && !UsesProject && source.Has("Pipfile"))
        {
            throw new CliException(ExitCode.Usage, "Settings", "the standard steps cannot install a Pipfile",
                $"run `pipenv requirements > {Requirements}`, or set `build` in app.conf; `build = \"\"` skips them");
        }
    }

    public override async Task BuildAsync(BuildShell shell, CancellationToken cancel)
    {
        // Nodes have none of the developer's personal packages.
        (shell.Variables["PYTHONNOUSERSITE"], shell.Variables["PYTHONPATH"]) = ("1", null);
        // With this, compiled modules record the hash of their source instead of its time.
        shell.Variables["SOURCE_DATE_EPOCH"] = "946684800";
        shell.Variables["PYTHONDONTWRITEBYTECODE"] = shell.Variables["PIP_DISABLE_PIP_VERSION_CHECK"] = "1";
        if (!UsesProject || !await Project.TryInstallLockedAsync(shell, Venv, cancel))
            await InstallWithPipAsync(shell, UsesProject ? Project : null, cancel);
        else if (PythonServer.IsUsedBy(Web) && !await shell.SucceedsAsync(HasGunicorn, cancel))
            await shell.RunAsync(AddGunicorn, cancel);
        if (IsDjango && !shell.Variables.ContainsKey(SkipStatic) && StaticRoot().IsMatch(DjangoSettings()))
            await CollectStaticAsync(shell, cancel);
    }

    public override void Relocate(string builtAt, bool hasDatabase, Action<string> say, FlagAdvice advice)
    {
        if (new DirectoryInfo(source.PathOf(Venv)) is { Exists: true, LinkTarget: null } venv)
        {
            foreach (var entry in new SourceFolder(venv.FullName).Walk(static _ => false).Where(MayNameFolder))
                ReplacePath(entry.Info.FullName, builtAt);
            if (UsesDjango)
                DjangoProduction.Activate(new(venv.FullName));
        }
        if (!IsDjango || !DjangoSettings().Contains(DjangoFile, StringComparison.Ordinal))
            return;
        if (!hasDatabase)
        {
            say($"changes to {DjangoFile} are lost at each restart; to keep them, deploy with "
                + advice.Flag("--database"));
            return;
        }
        say($"{DjangoFile} becomes a link to the app's database"
            + (source.Has(DjangoFile) ? "; to copy your local data there, use `quil app db import`" : ""));
        File.Delete(source.PathOf(DjangoFile));
        File.CreateSymbolicLink(source.PathOf(DjangoFile), $"{ProcessSpec.DataPath}/app.db");
    }

    public override bool IsDependency(string name) => name == Venv;

    public override InstalledRuntime Requirement(InstalledRuntime local)
    {
        if (!Directory.Exists(source.PathOf(Venv)))
            return new(Runtime, Version: "", Packages: []);
        var used = _systemPackages.Select(static name => name.ToLowerInvariant().Replace('_', '-').Replace('.', '-'));
        return local with { Packages = [.. local.Packages.IntersectBy(used, static one => one.Split("==")[0])] };
    }

    /// <summary>With Daphne, Django's own server would have been an ASGI server, which WebSockets need.</summary>
    string DjangoServer()
    {
        var settings = DjangoSettings();
        return AsgiApplication().Match(settings) is { Success: true } asgi
            && (settings + PackageList).Contains("daphne", StringComparison.OrdinalIgnoreCase)
            ? $"python3 -m daphne --port $PORT {asgi.Groups["module"]}:{asgi.Groups["name"]}" : PythonServer.Django;
    }

    async Task InstallWithPipAsync(BuildShell shell, PyProject? project, CancellationToken cancel)
    {
        await shell.RunAsync($"python3 -m venv --system-site-packages {Venv}", cancel);
        var wanted = source.Has(Requirements) ? $"-r {Requirements}"
            : project is null ? "django"
            : await project.ListForPipAsync(shell, Venv, cancel) + (IsDjango ? " django" : "");
        await InstallAsync(wanted);
        // Beside requirements with hashes, pip would refuse one without.
        if (PythonServer.IsUsedBy(Web))
            await InstallAsync("gunicorn");
        if (_systemPackages.Count > 0)
        {
            await File.WriteAllTextAsync(source.PathOf("../add_scripts.py"), ScriptWriter, cancel);
            await shell.RunAsync($"{Venv}/bin/python ../add_scripts.py {string.Join(' ', _systemPackages)}", cancel);
        }

        Task InstallAsync(string packages) => shell.RunAsync($"{Python} -m pip install {packages}", cancel, line =>
        {
            if (SystemPackage().Match(line) is { Success: true } match)
                _systemPackages.Add(match.Groups["name"].Value);
        });
    }

    /// <summary>Scripts, and the pointers to packages that were installed with <c>-e</c>.</summary>
    static bool MayNameFolder(TreeEntry entry) => entry.Length is > 0 and < 1 << 20
        && (entry.Path.Split('/') is ["bin", _] or ["pyvenv.cfg"] || entry.Info.Extension is ".pth" or ".egg-link"
            || entry.Info.Name.StartsWith("__editable__", StringComparison.Ordinal));

    static void ReplacePath(string file, string builtAt)
    {
        // Latin-1 keeps every byte as it is.
        var (text, path) = (Encoding.Latin1.GetString(File.ReadAllBytes(file)),
            Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(builtAt)));
        if (text.Contains(path, StringComparison.Ordinal) && !text.Contains('\0', StringComparison.Ordinal))
            File.WriteAllText(file, text.Replace(path, ProcessSpec.AppPath, StringComparison.Ordinal), Encoding.Latin1);
    }

    /// <summary>Without its static files, a version may well start, and then fail each request.</summary>
    static async Task CollectStaticAsync(BuildShell shell, CancellationToken cancel)
    {
        try
        {
            await shell.RunAsync($"{Venv}/bin/python {Manage} collectstatic --noinput", cancel);
        }
        catch (CliException e)
        {
            throw new CliException(e.ExitCode, e.Code, e.Message, "a build gets no secrets, so export placeholders for "
                + $"those that the settings need, or skip this step with `vars.{SkipStatic} = 1` in app.conf");
        }
    }

    string DjangoSettings() => string.Join('\n', source.Find("*.py", depth: 2)
        .Where(static file => file.Contains("settings", StringComparison.Ordinal)).Select(source.Read));
}
