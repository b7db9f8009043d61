namespace QuilActors.Cli.Apps;

/// <summary>Runs the build command of a Wasm app or a site in the app's own folder.</summary>
static class AppBuild
{
    /// <param name="say">Receives the command and its output, one line at a time.</param>
    /// <returns>The project, which knows the files that the build has written.</returns>
    /// <exception cref="CliException">The command failed.</exception>
    public static async Task<AppProject> RunAsync(AppProject project, Action<string> say, CancellationToken cancel)
    {
        if (string.IsNullOrWhiteSpace(project.Build))
            return project;
        var times = AppPacker.TimesOf(project);
        await new BuildShell(project.Folder, say).RunAsync(project.Build, cancel);
        return project with { TimesBeforeBuild = times };
    }
}
