using System.Text;
using System.Text.RegularExpressions;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Projects with a requirements.txt or a pyproject.toml, and Django projects.</summary>
sealed partial class PythonToolchain(SourceFolder source) : Toolchain
{
    public const string Venv = ".venv";

    const string Requirements = "requirements.txt", Manage = "manage.py", DjangoFile = "db.sqlite3";
    const string SkipStatic = "DISABLE_COLLECTSTATIC";

    const string DevelopmentServer = "this is the framework's development server; for production, add a Procfile with "
        + "a line such as `web: gunicorn ";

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

    [GeneratedRegex(@"^Requirement already satisfied: (?<name>[\w.-]+)\S* in (?!.*\.venv/)")]
    private static partial Regex SystemPackage();

    [GeneratedRegex(@"\bPORT\b|8080|\bport\s*=\s*[A-Za-z_]")]
    private static partial Regex PortSetting();

    [GeneratedRegex(@"\b(?<name>\w+)\s*(:[ \w.]+)?=\s*(\w+\.)?(?<framework>Flask|FastAPI)\(")]
    private static partial Regex AppObject();

    [GeneratedRegex(@"^\s*STATIC_ROOT\s*=", RegexOptions.Multiline)]
    private static partial Regex StaticRoot();

    public override StartCommand? FindCommand()
    {
        if (IsDjango)
        {
            return new($"python3 {Manage} runserver --noreload --insecure $PORT")
            {
                Migration = $"python3 {Manage} migrate --noinput",
                Note = $"{DevelopmentServer}PROJECT.wsgi`",
            };
        }
        if (Array.Find(["app.py", "main.py"], source.Has) is not { } file)
            return null;
        // Unless the script chooses its port, these frameworks would listen on another one, or not at all.
        var (code, module) = (source.Read(file), Path.GetFileNameWithoutExtension(file));
        if (PythonApps.IsStreamlit(code) && !PortSetting().IsMatch(code))
            return new(PythonApps.Streamlit(file), file);
        var app = PortSetting().IsMatch(code) ? Match.Empty : AppObject().Match(code);
        var (framework, name) = app.Success || PortSetting().IsMatch(code)
            ? (app.Groups["framework"].Value, app.Groups["name"].Value)
            : (PythonApps.FrameworkOf(code, source.Read(UsesProject ? "pyproject.toml" : Requirements)), "app");
        return framework switch
        {
            "Flask" => new($"python3 -m flask --app {module} run --port $PORT", file)
            { Note = $"{DevelopmentServer}{module}:app`" },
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
        const string Python = $"{Venv}/bin/python";
        string[] install = UsesProject ? Project.CommandsInImage(Venv)
            : [$"{Python} -m pip install {(source.Has(Requirements) ? $"-r {Requirements}" : "django")}"];
        var collect = IsDjango && StaticRoot().IsMatch(DjangoSettings())
            ? $"[ -n \"${SkipStatic}\" ] || {Python} {Manage} collectstatic --noinput" : "";
        return new([$"python3 -m venv {Venv}", .. install, collect])
        { Variables = { ["PIP_DISABLE_PIP_VERSION_CHECK"] = "1", ["PIP_NO_CACHE_DIR"] = "1" } };
    }

    public override async Task BuildAsync(BuildShell shell, CancellationToken cancel)
    {
        // Nodes have none of the developer's personal packages.
        (shell.Variables["PYTHONNOUSERSITE"], shell.Variables["PYTHONPATH"]) = ("1", null);
        // With this, compiled modules record the hash of their source instead of its time.
        shell.Variables["SOURCE_DATE_EPOCH"] = "946684800";
        shell.Variables["PYTHONDONTWRITEBYTECODE"] = shell.Variables["PIP_DISABLE_PIP_VERSION_CHECK"] = "1";
        await (UsesProject ? InstallProjectAsync(shell, cancel) : InstallWithPipAsync(shell, project: null, cancel));
        if (IsDjango && !shell.Variables.ContainsKey(SkipStatic) && StaticRoot().IsMatch(DjangoSettings()))
            await CollectStaticAsync(shell, cancel);
    }

    public override void Relocate(string builtAt, bool hasDatabase, Action<string> say, FlagAdvice advice)
    {
        if (new DirectoryInfo(source.PathOf(Venv)) is { Exists: true, LinkTarget: null } venv)
        {
            foreach (var entry in new SourceFolder(venv.FullName).Walk(static _ => false).Where(MayNameFolder))
                ReplacePath(entry.Info.FullName, builtAt);
        }
        if (!source.Has(Requirements) && !UsesProject && source.Has("Pipfile"))
            say($"the standard build ignores the packages in Pipfile; list them in {Requirements}");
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

    async Task InstallProjectAsync(BuildShell shell, CancellationToken cancel)
    {
        try
        {
            if (!await Project.TryInstallLockedAsync(shell, Venv, cancel))
                await InstallWithPipAsync(shell, Project, cancel);
        }
        catch (CliException e) when (e.Code == BuildShell.Failed && shell.MayUseNodesPackages)
        {
            shell.Say("warning: the packages of pyproject.toml could not be installed, so they are not deployed, "
                + "and the nodes must have them");
            // An incomplete environment could hide the nodes' packages, and would need this version of Python.
            if (Directory.Exists(source.PathOf(Venv)))
                Directory.Delete(source.PathOf(Venv), recursive: true);
            _systemPackages.Clear();
            shell.Variables["PYTHONNOUSERSITE"] = "1";
            if (IsDjango)
                await InstallWithPipAsync(shell, project: null, cancel);
        }
    }

    async Task InstallWithPipAsync(BuildShell shell, PyProject? project, CancellationToken cancel)
    {
        await shell.RunAsync($"python3 -m venv --system-site-packages {Venv}", cancel);
        var wanted = source.Has(Requirements) ? $"-r {Requirements}"
            : project is null ? "django"
            : await project.ListForPipAsync(shell, Venv, cancel) + (IsDjango ? " django" : "");
        await shell.RunAsync($"{Venv}/bin/python -m pip install {wanted}", cancel, line =>
        {
            if (SystemPackage().Match(line) is { Success: true } match)
                _systemPackages.Add(match.Groups["name"].Value);
        });
        if (_systemPackages.Count > 0)
        {
            await File.WriteAllTextAsync(source.PathOf("../add_scripts.py"), ScriptWriter, cancel);
            await shell.RunAsync($"{Venv}/bin/python ../add_scripts.py {string.Join(' ', _systemPackages)}", cancel);
        }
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
