namespace QuilActors.Cli.Apps;

/// <summary>Runs the build command of a Wasm app or a site in the app's own folder.</summary>
static class AppBuild
{
    /// <param name="say">Receives the command and its output, one line at a time.</param>
    /// <exception cref="CliException">The command failed.</exception>
    public static Task RunAsync(AppProject project, Action<string> say, CancellationToken cancel)
        => string.IsNullOrWhiteSpace(project.Build) ? Task.CompletedTask
            : new BuildShell(project.Folder, say).RunAsync(project.Build, cancel);
}
