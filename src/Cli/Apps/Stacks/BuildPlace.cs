namespace QuilActors.Cli.Apps;

/// <summary>Decides whether a deploy from macOS or Windows builds on a member. A build here would install packages and
/// compile programs for the wrong system.</summary>
static class BuildPlace
{
    public const string LocalOption = "--local";

    /// <summary>An image that only needs a pull is the same everywhere, and this computer has the logins.</summary>
    public static bool HasBuild(DeployPlan plan) => plan.Compose is { } compose
        ? compose.Services.Any(static service => service.Image is ImageSource.Build)
        : plan.Image is ImageSource.Build
            || plan.Project is { Flags: { Image: null, SkipsBuild: false }, Recipe.IsSite: false };

    /// <summary>What the project takes from this computer, and a member would lack; null for nothing.</summary>
    public static string? LocalInputOf(DeployPlan plan, ComposeFlags compose)
        => compose.AllowedPaths is [_, ..] || ReadsAbove(plan) ? "files outside its folder"
            : plan.Compose?.Choices.ShellVariables is [_, ..] names ? $"{string.Join(", ", names)} from your shell"
            : null;

    /// <summary>Whether the build reads the workspace around a folder.</summary>
    static bool ReadsAbove(DeployPlan plan) => !plan.IsWholeWorkspace && plan.Project.Source
        .Relative((plan.Image as ImageSource.Build)?.Context ?? plan.Project.Root.Root).Split('/')[0] == "..";
}
