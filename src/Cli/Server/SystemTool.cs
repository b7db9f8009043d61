using System.ComponentModel;
using System.Diagnostics;

namespace QuilActors.Cli.Server;

/// <summary>Runs a program of the operating system to its end.</summary>
static class SystemTool
{
    /// <summary>After <c>su</c> without a login shell, root's own path lacks the <c>sbin</c> folders.</summary>
    public const string SearchPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /// <returns>Its standard output.</returns>
    /// <exception cref="CliException">It failed.</exception>
    public static async Task<string> RunAsync(string[] words, CancellationToken cancel)
    {
        try
        {
            using var nothing = File.OpenNullHandle();
            var run = await Process.RunAndCaptureTextAsync(new ProcessStartInfo(words[0], words[1..])
            {
                StandardInputHandle = nothing,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                WorkingDirectory = "/",
                Environment = { ["PATH"] = SearchPath },
            }, cancel);
            return run.ExitStatus.ExitCode == 0 ? run.StandardOutput.Trim()
                : throw Failed(words, $"exit code {run.ExitStatus.ExitCode}\n{run.StandardError.Trim()}");
        }
        catch (Win32Exception e)
        {
            throw Failed(words, e.Message);
        }
    }

    static CliException Failed(string[] words, string cause) => new(ExitCode.Failed, "ToolFailed",
        $"`{string.Join(' ', words)}` failed: {cause}", "correct that, and repeat this command");
}
