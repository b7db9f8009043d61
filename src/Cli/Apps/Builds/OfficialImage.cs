using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>What a toolchain does in its official image.</summary>
/// <param name="Commands">Each runs in the app's folder.</param>
sealed record ImageSteps(params IReadOnlyList<string> Commands)
{
    /// <summary>For the build only.</summary>
    public Dictionary<string, string> Variables { get; init; } = [];

    /// <summary>For the build and the app.</summary>
    public Dictionary<string, string> Lasting { get; init; } = [];

    /// <summary>An instruction that adds a tool to the build; null for none.</summary>
    public string? Preparation { get; init; }

    /// <summary>A script that changes the image, for the build and the app; null for none.</summary>
    public string? Setup { get; init; }

    /// <summary>Whether the app gets the package manager in <see cref="OfficialImage.Tools"/>.</summary>
    public bool KeepsTools { get; init; }

    /// <summary>The image that runs the app, if that is not the one that builds it.</summary>
    public string? RunsIn { get; init; }
}

/// <summary>Writes the Dockerfile that builds a project in its runtime's official image. The last stage lacks
/// the caches and the variables of the build.</summary>
static class OfficialImage
{
    /// <summary>Gets package managers that the image lacks.</summary>
    public const string Tools = "/opt/tools";

    const string App = ProcessSpec.AppPath;

    /// <summary>These can hold a registry's token, or are caches.</summary>
    const string RemovePrivate = "find . -name node_modules -prune -o -type f \\( -name .npmrc -o -name .yarnrc.yml "
        + "-o -name .netrc -o -iname nuget.config \\) -exec rm -f {} + && rm -rf .next/cache node_modules/.cache";

    const string RemovePackages = "rm -rf .venv vendor/bundle && find . -name node_modules -prune -exec rm -rf {} +";

    /// <summary>Returns the toolchains whose images are used. The first is the base, to which Node.js can be added.
    /// </summary>
    /// <exception cref="CliException">No official image can run the project.</exception>
    public static List<Toolchain> Check(ProcessProject project, List<Toolchain> toolchains)
    {
        var others = toolchains.FindAll(static one => one is not NodeToolchain);
        var problem = toolchains is [] ? "it uses no runtime that has one"
            : others is [var first, var second, ..] ? $"it needs both {first.Title} and {second.Title}" : null;
        return problem is null ? [.. others, .. toolchains.Except(others)] : throw new CliException(
            ExitCode.Usage, "Usage", $"the project cannot be built in an official image, because {problem}",
            $"install what it needs on each member, and use {project.Flags.Advice.Flag("--build", "installed")}");
    }

    /// <param name="toolchains">From <see cref="Check"/>.</param>
    /// <param name="arguments">The names of the build's variables.</param>
    public static string Dockerfile(ProcessProject project, List<Toolchain> toolchains, IReadOnlyList<string> arguments)
    {
        // Assets are built before the other language collects them.
        var steps = toolchains.AsEnumerable().Reverse().Where(static one => one.Matches)
            .Select(static one => one.StepsInImage()).ToList();
        var commands = project.Build is { } own ? [project.InOwnFolder(own)]
            : steps.SelectMany(static one => one.Commands).Append(project.Recipe.Kind?.Generator).OfType<string>();
        var (isSite, text) = (project.Recipe.IsSite, new StringBuilder());
        var runtime = FullName(toolchains[0].Image);
        if (steps.Select(static one => one.Setup).OfType<string>().FirstOrDefault() is { } setup)
        {
            Add($"FROM {runtime} AS runtime");
            Run(setup);
            runtime = "runtime";
        }
        Begin($"{runtime} AS build");
        foreach (var line in steps.Select(static one => one.Preparation).OfType<string>())
            Add(line);
        Set(steps.SelectMany(static one => one.Variables).ExceptBy(arguments, static one => one.Key));
        Add("COPY . .");
        foreach (var name in arguments.Where(ManifestRules.IsIdentifier))
            Add($"ARG {name}");
        // Each further instruction would store the installed packages once more.
        var script = commands.Where(static one => !string.IsNullOrWhiteSpace(one))
            .Select(static one => one.Contains('#') || one.Contains('\n') ? $"({one}\n)" : $"({one})")
            .Append(isSite ? RemovePackages : RemovePrivate)
            .Concat(new CommittedEnvFiles(project).OnlyForBuild()
                .Select(one => $"rm -f {ShellWord.Quote($"./{one}")}"));
        Run(string.Join(" && ", script));
        if (isSite)
            Add("FROM scratch");
        else
            Begin(steps.LastOrDefault()?.RunsIn is { } other ? FullName(other) : runtime);
        if (!isSite && steps.Exists(static one => one.KeepsTools))
            Add($"COPY --from=build {Tools} {Tools}");
        Add($"COPY --from=build {App} {App}");
        Add("CMD [\"/bin/sh\"]");
        return $"{text}";

        void Add(string line) => text.Append(line).Append('\n');

        void Run(string code) => Add($"RUN [\"/bin/sh\", \"-c\", {Quote(code)}]");

        void Begin(string image)
        {
            Add($"FROM {image}");
            foreach (var added in toolchains.Skip(1))
                Add($"COPY --from={FullName(added.Image)} /usr/local /usr/local");
            Add($"WORKDIR {App}");
            Add($"ENV PATH={Tools}/bin:{App}/.venv/bin:{App}/node_modules/.bin:$PATH:{App}/bin");
            Set(steps.SelectMany(static one => one.Lasting).ExceptBy(arguments, static one => one.Key));
        }

        void Set(IEnumerable<KeyValuePair<string, string>> variables)
        {
            if (variables.Select(static one => $"{one.Key}={Quote(one.Value)}").ToList() is [_, ..] pairs)
                Add($"ENV {string.Join(' ', pairs)}");
        }
    }

    /// <summary>Podman would ask which registry a short name means.</summary>
    public static string FullName(string image) => image.Contains('/') ? image : $"docker.io/library/{image}";

    static string Quote(string text)
        => $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";
}
