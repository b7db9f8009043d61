using System.Text.RegularExpressions;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Apps;

/// <summary>Go modules with a program at their root or below cmd.</summary>
sealed partial class GoToolchain(SourceFolder source) : Toolchain
{
    const string Root = ".";

    public override bool Matches => source.Has("go.mod");

    public override string Title => "Go";

    public override string Tool => "go";

    public override VersionDemand? Demand
        => VersionDemand.Of("go.mod", $">={Release().Match(source.Read("go.mod")).Groups[1]}");

    /// <summary>The version in go.mod is a minimum, and only the latest releases get security fixes.</summary>
    public override string Tag => "1";

    public override string Image => $"golang:{Tag}";

    [GeneratedRegex(@"^go\s+([\d.]+)", RegexOptions.Multiline)]
    private static partial Regex Release();

    /// <summary>The last element of the module's path, without a major version.</summary>
    [GeneratedRegex("""^\s*module\s+"?(\S*?/)??(?<name>[^\s/"]+)(/v\d+)?"?(\s|$)""", RegexOptions.Multiline)]
    private static partial Regex Module();

    [GeneratedRegex(@"^package main\b", RegexOptions.Multiline)]
    private static partial Regex MainPackage();

    public override StartCommand? FindCommand()
    {
        var packages = FindPackages();
        if ((packages is [var only] ? only : packages.Find(static one => one == Root)) is not { } package)
            return null;
        var name = NameOf(package);
        return new(ShellWord.Quote(source.Has($"bin/{name}") ? $"bin/{name}" : $"./{name}"), name);
    }

    public override async Task BuildAsync(BuildShell shell, CancellationToken cancel)
    {
        var packages = FindPackages();
        shell.Variables["GOOS"] = "linux";
        await shell.RunAsync(BuildCommand(packages), cancel);
        // Procfiles name the program as bin/NAME or as ./NAME, where a stale one may lie.
        foreach (var name in packages.Select(NameOf).Where(name => !Directory.Exists(source.PathOf(name))))
        {
            File.Delete(source.PathOf(name));
            File.CreateSymbolicLink(source.PathOf(name), $"bin/{name}");
        }
    }

    public override ImageSteps StepsInImage() => new(
    [
        BuildCommand(FindPackages()),
        .. FindPackages().Select(NameOf).Where(name => !Directory.Exists(source.PathOf(name)))
            .Select(ShellWord.Quote).Select(static name => $"ln -sf bin/{name} {name}"),
    ])
    {
        // The member's copy of the image may be older than the project.
        Variables = { ["GOTOOLCHAIN"] = "auto" },
    };

    static string BuildCommand(List<string> packages)
        => $"go build -trimpath -o bin/ {string.Join(' ', packages.Select(ShellWord.Quote).DefaultIfEmpty("./..."))}";

    List<string> FindPackages() =>
    [
        .. source.Find("*.go", depth: 2)
            .Where(file => file.Split('/') is [_] or ["cmd", ..] && IsProgram(source.Read(file)))
            .Select(static file => file.LastIndexOf('/') is > 0 and var end ? $"./{file[..end]}" : Root).Distinct(),
    ];

    static bool IsProgram(string code) => MainPackage().IsMatch(code)
        && code.Contains("func main(", StringComparison.Ordinal)
        && !code.Contains("//go:build ignore", StringComparison.Ordinal);

    string NameOf(string package)
        => package == Root ? Module().Match(source.Read("go.mod")).Groups["name"].Value : Path.GetFileName(package);
}
