using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Apps;

/// <summary>Folders with one .NET project, or with a solution that has one web project.</summary>
sealed partial class DotnetToolchain(SourceFolder source) : Toolchain
{
    const string RuntimeConfig = ".runtimeconfig.json", Published = "../published", HerokuOutput = "bin/publish";

    const string SdkChoice = "global.json", ToolManifest = "dotnet-tools.json", RestoreTools = "dotnet tool restore";

    readonly List<string> _projects = [.. source.Find("*.?sproj", depth: source.Find("*.sln*").Count > 0 ? 3 : 0)
        .Where(static file => Path.GetExtension(file) is ".csproj" or ".fsproj")];

    public override bool Matches => Project is not null;

    public override string Runtime => InstalledRuntime.Dotnet;

    public override string[] Programs => ["dotnet"];

    public override IEnumerable<string> Leftovers => OutputFolders.Select(static folder => $"/{folder}/");

    // Otherwise redirects and cookies would use the scheme between the node and the app.
    public override Dictionary<string, string> Defaults => new() { ["ASPNETCORE_FORWARDEDHEADERS_ENABLED"] = "true" };

    public override string Title => ".NET";

    public override string Tool => "dotnet";

    public override VersionDemand? Demand => Framework is { } release ? new(Project!, $">={release}") : null;

    public override string Tag => Framework ?? $"{Environment.Version.Major}.0";

    public override string Image => $"mcr.microsoft.com/dotnet/sdk:{Tag}";

    bool HasTools => source.Has(ToolManifest) || source.Has($".config/{ToolManifest}");

    string? Framework => Project is not null && TargetFramework().Match(
        source.Read(Project) + source.Read("Directory.Build.props")) is { Success: true } match
        ? $"{match.Groups[1]}" : null;

    string? Project => _projects is [var only] ? only
        : _projects.FindAll(file => source.Read(file).Contains("Microsoft.NET.Sdk.Web", StringComparison.Ordinal))
            is [var web] ? web : null;

    IEnumerable<string> OutputFolders =>
        from project in _projects
        from name in (string[])["bin", "obj"]
        select project[..(project.LastIndexOf('/') + 1)] + name;

    string? Assembly => AssemblyIn(source);

    /// <summary>Where the published files go. ASP.NET looks for wwwroot and its settings in the working directory.
    /// </summary>
    string Output => Procfile.Read(source).Web?.Contains(HerokuOutput, StringComparison.Ordinal) == true
        ? Path.Combine(Path.GetDirectoryName(Project)!, HerokuOutput) : ".";

    [GeneratedRegex(@"<TargetFramework>\s*net([0-9]{1,2}\.0)")]
    private static partial Regex TargetFramework();

    public override bool IsInstalled(LocalTools tools, bool builds) => tools.PathOf(Tool) is { } program
        && (!builds || !Matches || Directory.Exists(Path.Join(Path.GetDirectoryName(program), "sdk"))
            || tools.VersionOf(Tool) is not null);

    /// <summary>The web command is derived before the build, so a renamed assembly also gets the project's name.
    /// </summary>
    public override ImageSteps StepsInImage()
    {
        var (output, name) = (ShellWord.Quote(Output.Replace('\\', '/')), ShellWord.Quote(Assembly!));
        return new(
            HasTools ? RestoreTools : "",
            $"dotnet publish {ShellWord.Quote(Project!)} -c Release -o {Published} -p:UseAppHost=false",
            $"rm -rf {string.Join(' ', OutputFolders.Select(ShellWord.Quote))}",
            $"mkdir -p {output} && cp -R {Published}/. {output}",
            $"cd {output} && for file in *{RuntimeConfig}; do "
                + $"[ -e {name}.dll ] || ln -s \"$(basename \"$file\" {RuntimeConfig}).dll\" {name}.dll; done")
        {
            Variables = { ["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1" },
            RunsIn = $"mcr.microsoft.com/dotnet/aspnet:{Tag}",
        };
    }

    public override StartCommand FindCommand()
        => new($"dotnet {ShellWord.Quote($"{Assembly}.dll")}", $"{Assembly}.dll");

    public override async Task BuildAsync(BuildShell shell, CancellationToken cancel)
    {
        await AllowInstalledSdkAsync(shell, cancel);
        // Tools such as dotnet-ef run on the project's framework, which this machine may lack.
        shell.Variables.TryAdd("DOTNET_ROLL_FORWARD", "Major");
        if (HasTools)
            await shell.RunAsync(RestoreTools, cancel);
        var publish = $"dotnet publish {ShellWord.Quote(Project!)} -c Release -o {Published} --disable-build-servers";
        await shell.RunAsync(publish, cancel);
        if (shell.Target is { } nodes && RuntimeOf(source.Folder(Published)) is { Packages.Count: > 0 } needed
            && !await nodes.HasAsync(needed) && await nodes.HasAsync(needed with { Packages = [] }))
        {
            // The `dotnet` of any later release starts such an app on the app's own runtime.
            shell.Say($"the node lacks the runtime of .NET {needed.Version}, so the app gets its own copy");
            FileTree.Delete(source.PathOf(Published));
            await shell.RunAsync($"{publish} --self-contained -r {nodes.Platform}", cancel);
        }
        foreach (var folder in OutputFolders.Select(source.PathOf).Where(Directory.Exists))
            Directory.Delete(folder, recursive: true);
        var output = source.Folder(Output).Root;
        Directory.CreateDirectory(output);
        foreach (var entry in new SourceFolder(source.PathOf(Published)).Walk(static _ => false))
        {
            var target = Path.Combine(output, entry.Path);
            if (entry.IsFolder)
                Directory.CreateDirectory(target);
            // Only the launcher, which is not needed, can have the name of a project's folder.
            else if (!Directory.Exists(target))
                File.Move(entry.Info.FullName, target, overwrite: true);
        }
    }

    /// <summary>Assemblies from packages come without symbols.</summary>
    public override bool IsDependency(string name) => Matches && (name == "runtimes" || Path.GetExtension(name) == ".so"
        || Path.GetExtension(name) == ".dll" && !source.Has(Path.ChangeExtension(name, ".pdb")));

    /// <summary>The target frameworks count, not the version of the SDK.</summary>
    public override InstalledRuntime Requirement(InstalledRuntime local)
        => RuntimeOf(source) ?? base.Requirement(local);

    /// <summary>A project can rename its assembly, which only the build reveals.</summary>
    string? AssemblyIn(SourceFolder built)
        => built.Find($"*{RuntimeConfig}") is [var config] ? config[..^RuntimeConfig.Length]
            : Path.GetFileNameWithoutExtension(Project);

    /// <summary>A self-contained app needs no framework, but a <c>dotnet</c> that is not older than itself.</summary>
    InstalledRuntime? RuntimeOf(SourceFolder built)
    {
        var options = built.Read(AssemblyIn(built) + RuntimeConfig) is { Length: > 0 } json
            ? JsonNode.Parse(json)?["runtimeOptions"] : null;
        var frameworks = (options?["frameworks"]?.AsArray() ?? []).Append(options?["framework"]).OfType<JsonNode>()
            .ToList();
        return (frameworks.FirstOrDefault() ?? options?["includedFrameworks"]?[0]) is { } first
            ? new(Runtime, $"{first["version"]}", frameworks.ConvertAll(one => $"{one["name"]}=={one["version"]}"))
            : null;
    }

    /// <summary>A later SDK also builds for earlier frameworks. Only the build's copy of the file changes.</summary>
    async Task AllowInstalledSdkAsync(BuildShell shell, CancellationToken cancel)
    {
        if (!source.Has(SdkChoice) || await shell.SucceedsAsync("dotnet --version", cancel))
            return;
        JsonNode? choice;
        try
        {
            choice = JsonNode.Parse(source.Read(SdkChoice),
                documentOptions: new() { CommentHandling = JsonCommentHandling.Skip });
        }
        catch (JsonException e)
        {
            throw new CliException(ExitCode.Usage, "Settings",
                $"{SdkChoice}:{e.LineNumber + 1}: this is not valid JSON", "correct the file");
        }
        if ((choice as JsonObject)?["sdk"] is not JsonObject sdk)
            return;
        shell.Say($"no installed SDK fits {SdkChoice}, so a later one may build the project for its own framework");
        sdk["rollForward"] = "latestMajor";
        source.Replace(SdkChoice, choice.ToJsonString());
    }
}
