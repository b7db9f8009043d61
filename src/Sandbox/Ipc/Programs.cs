using System.ComponentModel;
using System.Diagnostics;
using System.Text;

namespace QuilActors.Sandbox;

/// <summary>Finds and runs the machine's programs.</summary>
static class Programs
{
    public const string SystemPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    static readonly TimeSpan QueryTimeMax = TimeSpan.FromMinutes(1), BlockingTimeMax = TimeSpan.FromSeconds(30);
    static readonly string[] Extensions = OperatingSystem.IsWindows() ? [".exe", ".cmd", ".bat"] : [""];

    public static string SearchPath => Environment.GetEnvironmentVariable("PATH") ?? SystemPath;

    public static IEnumerable<string> Folders(string searchPath)
        => searchPath.Split(Path.PathSeparator).Where(Path.IsPathRooted).Distinct();

    /// <summary>Every program of that name, in the order of the search path.</summary>
    public static IEnumerable<string> Find(string name, string searchPath) => Folders(searchPath)
        .SelectMany(_ => Extensions, (folder, extension) => Path.Combine(folder, name + extension)).Where(File.Exists);

    /// <summary>The lines of a program's output; null if it fails.</summary>
    public static Task<string[]?> QueryAsync(string program, string[] arguments, CancellationToken cancel)
        => QueryAsync(program, arguments, "", cancel);

    /// <param name="input">A short text for its standard input.</param>
    public static async Task<string[]?> QueryAsync(
        string program, string[] arguments, string input, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(QueryTimeMax);
        try
        {
            // Version managers choose by the working directory.
            var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = Path.GetPathRoot(program) };
            return await RunAsync(start, limit.Token, input) is (0, var output, _)
                ? output.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries) : null;
        }
        catch (Exception fault) when (fault is Win32Exception or IOException or OperationCanceledException)
        {
            cancel.ThrowIfCancellationRequested();
            return null;
        }
    }

    /// <summary>Runs a program to its end. Unlike <c>Process.RunAndCaptureTextAsync</c>, it gives the program an input,
    /// bounds its output, and kills its children too when it is cancelled.</summary>
    /// <param name="input">A short text. With null, the program shares our standard input and standard error.</param>
    /// <param name="charsMax">The rest of each output is discarded.</param>
    /// <exception cref="Win32Exception">It cannot be started.</exception>
    public static async Task<ProgramResult> RunAsync(
        ProcessStartInfo start, CancellationToken cancel, string? input = "", int charsMax = int.MaxValue)
    {
        start.RedirectStandardOutput = true;
        start.RedirectStandardInput = start.RedirectStandardError = input is not null;
        using var process = Process.Start(start)!;
        try
        {
            if (input is not null)
            {
                await using var writer = process.StandardInput;
                await writer.WriteAsync(input);
            }
            var texts = await Task.WhenAll(
                ReadAsync(process.StandardOutput, charsMax, cancel),
                ReadAsync(input is null ? StreamReader.Null : process.StandardError, charsMax, cancel));
            await process.WaitForExitAsync(cancel);
            return new(process.ExitCode, texts[0], texts[1]);
        }
        catch
        {
            process.Kill(entireProcessTree: true);
            throw;
        }
    }

    /// <summary>For a short question from code that cannot await.</summary>
    /// <returns>Null if the program cannot be started, or does not end in time.</returns>
    public static ProgramResult? TryRun(ProcessStartInfo start)
    {
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        try
        {
            var run = Process.RunAndCaptureText(start, BlockingTimeMax);
            return new(run.ExitStatus.ExitCode, run.StandardOutput, run.StandardError);
        }
        catch (Exception fault) when (fault is Win32Exception or TimeoutException)
        {
            return null;
        }
    }

    static async Task<string> ReadAsync(StreamReader output, int charsMax, CancellationToken cancel)
    {
        var (text, buffer) = (new StringBuilder(), new char[4 << 10]);
        while (await output.ReadAsync(buffer, cancel) is > 0 and var count)
            text.Append(buffer, 0, Math.Min(count, charsMax - text.Length));
        return text.ToString();
    }
}

sealed record ProgramResult(int ExitCode, string Output, string Error);
