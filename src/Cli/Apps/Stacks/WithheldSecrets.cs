using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>Finds the secrets that a build on a member refers to, but does not get.</summary>
static partial class WithheldSecrets
{
    /// <summary>What package managers and bundlers read.</summary>
    static readonly string[] BuildFiles =
    [
        ".npmrc", ".yarnrc.yml", ".netrc", "nuget.config", "NuGet.Config", "requirements.txt", "pyproject.toml",
        "Gemfile",
    ];

    static readonly string[] BuildScripts =
        ["preinstall", "postinstall", "prebuild", "build", "postbuild", "heroku-prebuild", "heroku-postbuild"];

    /// <summary>The names that frameworks copy into pages, and those that package managers read by themselves.
    /// </summary>
    [GeneratedRegex("^((VITE|NEXT_PUBLIC|REACT_APP|VUE_APP|GATSBY|EXPO_PUBLIC|NPM_CONFIG)_"
        + "|COMPOSER_AUTH$|PIP_(EXTRA_)?INDEX_URL$|BUNDLE_.*__)")]
    private static partial Regex BuildName();

    [GeneratedRegex(@"\w+")]
    private static partial Regex Word();

    public static IEnumerable<string> Warnings(DeployPlan plan)
    {
        var (project, withheld) = (plan.Project, plan.Project.Flags.Stored.Withheld);
        if (withheld.Count == 0)
            return [];
        var images = plan.Compose?.Services.Select(static one => one.Image) ?? [plan.Image!];
        var names = plan.Compose is null && project.Flags.Image is null ? OfSteps(project, withheld.Keys)
            : images.OfType<ImageSource.Build>().SelectMany(one => OfDockerfile(one, withheld.Keys));
        return names.Distinct().Order(StringComparer.Ordinal).Select(name
            => $"the build refers to the secret {name}, but does not get it; to allow that, set it with "
                + $"`quil app secret set {project.Draft.Name} {name} --build`");
    }

    static IEnumerable<string> OfSteps(ProcessProject project, IEnumerable<string> names)
    {
        if (project.Flags.SkipsBuild)
            return [];
        var (source, package) = (project.Source, new PackageJson(project.Source));
        var texts = BuildFiles.Select(project.Root.Read).Concat(source.Find("*.config.*").Select(source.Read))
            .Concat(BuildScripts.Select(package.Script)).Append(project.Build);
        var words = Word().Matches(string.Join('\n', texts)).Select(static word => word.Value).ToHashSet();
        return names.Where(name => words.Contains(name) || BuildName().IsMatch(name));
    }

    static IEnumerable<string> OfDockerfile(ImageSource.Build build, IEnumerable<string> names)
    {
        var file = build.Dockerfile ?? ImageSource.DockerfileIn(build.Context) ?? "";
        // Each name is its own value, so the result tells which ones the Dockerfile asks for.
        var asked = DockerfileVariables.AddTo(new(build.Context),
            build.Inline ?? new SourceFolder(build.Context).Read(file), names.ToDictionary(static name => name));
        return asked.Args.ExceptBy(build.Args.Keys, static one => one.Key)
            .Concat(asked.Secrets.ExceptBy(build.Secrets.Keys, static one => one.Key)).Select(static one => one.Value);
    }
}
