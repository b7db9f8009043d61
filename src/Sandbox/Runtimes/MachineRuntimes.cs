using System.Runtime.InteropServices;

namespace QuilActors.Sandbox;

/// <summary>Where a language's runtime is installed.</summary>
/// <param name="Program">Its real program, not a version manager's shim.</param>
/// <param name="PackageFolders">Installing a package changes one of these.</param>
sealed record RuntimeLocation(InstalledRuntime Runtime, string Program, IReadOnlyList<string> PackageFolders);

/// <summary>The runtimes on a search path. Each is asked where it is, which sees through pyenv, nvm and asdf.</summary>
sealed class MachineRuntimes
{
    // In a virtual environment, this first changes to the interpreter from which that was made.
    const string PythonQuery = """
        import os, re, sys
        program = os.path.realpath(getattr(sys, "_base_executable", sys.executable))
        if sys.prefix != sys.base_prefix and len(sys.argv) > 1:
            os.execv(program, [program, "-Ic", sys.argv[1]])
        print(program, "%d.%d.%d" % sys.version_info[:3], os.pathsep.join(sys.path), sep="\n")
        from importlib.metadata import distributions
        for package in (found.metadata for found in distributions()):
            if package and package.get("Name"):
                print("%s==%s" % (re.sub("[-_.]+", "-", package["Name"]).lower(), package.get("Version")))
        """;

    readonly (string Folder, DateTime Changed)[] _folders;

    MachineRuntimes(RuntimeLocation[] locations, string searchPath)
    {
        Locations = locations;
        Installed = [.. locations.Select(location => location.Runtime)];
        _folders = [.. Programs.Folders(searchPath).Concat(locations.SelectMany(location => location.PackageFolders))
            .Select(folder => (folder, ChangeTimeOf(folder)))];
    }

    /// <summary>Such as <c>linux-x64</c>.</summary>
    public static string Platform => (OperatingSystem.IsLinux() ? "linux" : OperatingSystem.IsMacOS() ? "osx" : "win")
        + "-" + RuntimeInformation.OSArchitecture.ToString().ToLowerInvariant();

    public IReadOnlyList<RuntimeLocation> Locations { get; }

    public IReadOnlyList<InstalledRuntime> Installed { get; }

    /// <summary>False once a program or package has been installed or removed.</summary>
    public bool IsCurrent => _folders.All(one => ChangeTimeOf(one.Folder) == one.Changed);

    /// <param name="isWanted">Chooses runtimes by their names; null for all.</param>
    public static async Task<MachineRuntimes> FindAsync(
        string searchPath, CancellationToken cancel, Predicate<string>? isWanted = null)
    {
        var found = await Task.WhenAll(
            FirstAsync(InstalledRuntime.Node, ["-p", @"process.execPath + '\n' + process.versions.node"], ParseNode),
            FirstAsync(InstalledRuntime.Python, ["-Ic", PythonQuery, PythonQuery], ParsePython),
            FirstAsync(InstalledRuntime.Dotnet, ["--list-runtimes"], ParseDotnet));
        return new([.. found.OfType<RuntimeLocation>()], searchPath);

        async Task<RuntimeLocation?> FirstAsync(string name, string[] query, Func<string[], RuntimeLocation?> parse)
        {
            foreach (var program in isWanted?.Invoke(name) == false ? [] : Programs.Find(name, searchPath))
            {
                if (await Programs.QueryAsync(program, query, cancel) is { } lines && parse(lines) is { } location)
                    return location;
            }
            return null;
        }
    }

    public RuntimeLocation? Find(string name) => Locations.FirstOrDefault(location => location.Runtime.Name == name);

    /// <summary>After <c>su</c>, the search path can name folders that this user cannot reach.</summary>
    static DateTime ChangeTimeOf(string folder)
        => new DirectoryInfo(folder) is { Exists: true } found ? found.LastWriteTimeUtc : default;

    static RuntimeLocation? ParseNode(string[] lines)
        => lines is [.., var program, var version] ? new(new(InstalledRuntime.Node, version, []), program, []) : null;

    static RuntimeLocation? ParsePython(string[] lines) => lines is [var program, var version, var path, .. var found]
        ? new(new(InstalledRuntime.Python, version, [.. found.Distinct()]), program, [.. Programs.Folders(path)])
        : null;

    /// <summary>Each line is <c>NAME VERSION [ROOT/shared/NAME]</c>, and versions rise.</summary>
    static RuntimeLocation? ParseDotnet(string[] lines)
    {
        var frameworks = lines.Select(line => line.Split(' ', 3)).Where(words => words.Length == 3)
            .Select(words => (Name: words[0], Version: words[1], Folder: words[2].Trim('[', ']'))).ToList();
        if (frameworks.FindLast(one => one.Name == "Microsoft.NETCore.App") is not { Name: not null } newest)
            return null;
        return new(
            new(InstalledRuntime.Dotnet, newest.Version, [.. frameworks.Select(one => $"{one.Name}=={one.Version}")]),
            Path.GetFullPath("../../dotnet", newest.Folder),
            [Path.GetFullPath("..", newest.Folder), .. frameworks.Select(one => one.Folder)]);
    }
}
