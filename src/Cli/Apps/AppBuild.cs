using System.Diagnostics;

namespace QuilActors.Cli.Apps;

/// <summary>Runs the build command of an app.conf in the app's folder.</summary>
static class AppBuild
{
    /// <summary>The exit code of a POSIX shell for a missing program.</summary>
    const int CommandNotFound = 127;

    /// <param name="say">Receives the command and its output, one line at a time.</param>
    /// <exception cref="CliException">The command failed.</exception>
    public static async Task RunAsync(AppProject project, Action<string> say, CancellationToken cancel)
    {
        if (string.IsNullOrWhiteSpace(project.Build))
            return;
        say($"$ {project.Build}");
        using var process = Process.Start(Shell(project.Build, project.Folder))!;
        process.StandardInput.Close();
        try
        {
            while (await process.StandardOutput.ReadLineAsync(cancel) is { } line)
                say(line);
            await process.WaitForExitAsync(cancel);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }
        if (process.ExitCode != 0)
            throw new CliException(ExitCode.Failed, "BuildFailed",
                $"the build command failed with exit code {process.ExitCode}; nothing was deployed",
                process.ExitCode == CommandNotFound ? $"install the programs that `{project.Build}` needs" : null);
    }

    static ProcessStartInfo Shell(string command, string folder)
    {
        // Both streams share one pipe, which keeps their lines in order.
        var start = OperatingSystem.IsWindows()
            ? new ProcessStartInfo("cmd.exe", $"/d /s /c \"({command}) 2>&1\"")
            : new ProcessStartInfo("/bin/sh", ["-c", "exec /bin/sh -c \"$0\" 2>&1", command]);
        start.WorkingDirectory = folder;
        start.RedirectStandardInput = start.RedirectStandardOutput = true;
        start.Environment["NO_COLOR"] = "1";
        return start;
    }
}
