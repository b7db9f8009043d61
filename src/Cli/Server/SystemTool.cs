using System.ComponentModel;
using System.Diagnostics;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Server;

/// <summary>Runs a program of the operating system to its end.</summary>
static class SystemTool
{
    /// <summary>After <c>su</c> without a login shell, root's own path lacks the <c>sbin</c> folders.</summary>
    public const string SearchPath = Programs.SystemPath;

    /// <returns>Its standard output.</returns>
    /// <exception cref="CliException">It failed.</exception>
    public static async Task<string> RunAsync(string[] words, CancellationToken cancel)
    {
        try
        {
            var start = new ProcessStartInfo(words[0], words[1..])
            { WorkingDirectory = "/", Environment = { ["PATH"] = SearchPath } };
            var run = await Programs.RunAsync(start, cancel);
            return run.ExitCode == 0 ? run.Output.Trim()
                : throw Failed(words, $"exit code {run.ExitCode}\n{run.Error.Trim()}");
        }
        catch (Win32Exception e)
        {
            throw Failed(words, e.Message);
        }
    }

    static CliException Failed(string[] words, string cause) => new(ExitCode.Failed, "ToolFailed",
        $"`{string.Join(' ', words)}` failed: {cause}", "correct that, and repeat this command");
}
