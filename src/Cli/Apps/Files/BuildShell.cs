using System.Diagnostics;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Apps;

/// <summary>Runs the commands of a build in one folder.</summary>
/// <param name="say">Receives each command and its output, one line at a time.</param>
sealed class BuildShell(string folder, Action<string> say)
{
    /// <summary>The error code of a command that failed.</summary>
    public const string Failed = "BuildFailed";

    /// <summary>The error code if the machine lacks what the app itself needs.</summary>
    public const string NoTool = "NoTool";

    /// <summary>The exit code of a POSIX shell for a missing program.</summary>
    const int CommandNotFound = 127;

    /// <summary>A command may leave a compiler server behind, which keeps the pipe open.</summary>
    static readonly TimeSpan LastOutputWait = TimeSpan.FromSeconds(5);

    /// <summary>Changes to the developer's environment. Null removes a variable.</summary>
    public Dictionary<string, string?> Variables { get; } = new() { ["NO_COLOR"] = "1" };

    /// <summary>Whether the commands are the standard steps of an app, which its app.conf can replace.</summary>
    public bool RunsStandardSteps { get; init; }

    /// <summary>Is called between the steps of a <see cref="NodeBuild"/>, and may end it with an exception.</summary>
    public Action? OnInstalled { get; init; }

    /// <summary>Null if the build cannot ask where the app will run.</summary>
    public BuildTarget? Target { get; init; }

    public string SearchPath => Variables.GetValueOrDefault("PATH") ?? Programs.SearchPath;

    string Outcome => "nothing was deployed"
        + (RunsStandardSteps ? " (`build` in app.conf replaces the steps, and `build = \"\"` skips them)" : "");

    public void Say(string line) => say(line);

    /// <summary>On Windows, a tool may be a script instead of an .exe file.</summary>
    public bool Has(string tool) => Programs.Find(tool, SearchPath).Any()
        || Programs.Folders(SearchPath).Any(one => File.Exists(Path.Combine(one, tool)));

    /// <param name="file">The project's file that only this tool reads.</param>
    /// <exception cref="CliException">The tool is missing.</exception>
    public void Require(string tool, string file)
    {
        if (!Has(tool))
        {
            throw new CliException(ExitCode.Failed, Failed,
                $"the packages of {file} need {tool}, which is not on the PATH; {Outcome}", $"install {tool}");
        }
    }

    /// <summary>Runs a command that is only a question, and so stays out of the log.</summary>
    /// <returns>Its output; null if it has failed.</returns>
    public async Task<string?> AskAsync(string command, CancellationToken cancel)
        => await Programs.RunAsync(StartInfo(command), cancel) is (0, var output, _) ? output : null;

    public async Task<bool> SucceedsAsync(string command, CancellationToken cancel)
        => await AskAsync(command, cancel) is not null;

    /// <param name="onLine">Also receives the output.</param>
    /// <exception cref="CliException">The command failed.</exception>
    public async Task RunAsync(string command, CancellationToken cancel, Action<string>? onLine = null)
    {
        say($"$ {command}");
        using var process = Process.Start(StartInfo(command))!;
        process.StandardInput.Close();
        using var reading = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var output = ReadAsync(process.StandardOutput, say + onLine, reading.Token);
        try
        {
            await process.WaitForExitAsync(cancel);
            reading.CancelAfter(LastOutputWait);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync(CancellationToken.None);
            throw;
        }
        finally
        {
            await output.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        cancel.ThrowIfCancellationRequested();
        if (process.ExitCode != 0)
            throw new CliException(ExitCode.Failed, Failed,
                $"{(RunsStandardSteps ? $"the step `{command}`" : "the build command")} failed with exit code "
                    + $"{process.ExitCode}; {Outcome}",
                process.ExitCode == CommandNotFound ? $"install the programs that `{command}` needs" : null);
    }

    static async Task ReadAsync(StreamReader output, Action<string> onLine, CancellationToken cancel)
    {
        while (await output.ReadLineAsync(cancel) is { } line)
            onLine(ColorCodes.Remove(line));
    }

    ProcessStartInfo StartInfo(string command)
    {
        // Both streams share one pipe, which keeps their lines in order.
        var start = OperatingSystem.IsWindows()
            ? new ProcessStartInfo("cmd.exe", $"/d /s /c \"({command}) 2>&1\"")
            : new ProcessStartInfo("/bin/sh", ["-c", "exec /bin/sh -c \"$0\" 2>&1", command]);
        start.WorkingDirectory = folder;
        start.RedirectStandardInput = start.RedirectStandardOutput = true;
        foreach (var (name, value) in Variables)
            start.Environment[name] = value;
        return start;
    }
}
