namespace QuilActors.Cli.Apps;

/// <summary>The build of a Dockerfile has failed for lack of a tool or of its base image, so the project is not at
/// fault.</summary>
sealed class NoBaseImageException(int exitCode, string message, string? hint = null)
    : CliException(exitCode, BuildShell.Failed, message, hint);
