using System.ComponentModel;
using System.Diagnostics;

namespace QuilActors.Sandbox;

/// <summary>Finds and queries the machine's programs.</summary>
static class Programs
{
    public const string SystemPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    static readonly TimeSpan QueryTimeMax = TimeSpan.FromMinutes(1);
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
        try
        {
            using var process = Process.Start(new ProcessStartInfo(program, arguments)
            {
                // Version managers choose by the working directory.
                WorkingDirectory = Path.GetPathRoot(program),
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            using var kill = limit.Token.Register(() => process.Kill(entireProcessTree: true));
            limit.CancelAfter(QueryTimeMax);
            await using (var writer = process.StandardInput)
                await writer.WriteAsync(input);
            var (output, _) = await process.ReadAllTextAsync(CancellationToken.None);
            await process.WaitForExitAsync(CancellationToken.None);
            cancel.ThrowIfCancellationRequested();
            return process.ExitCode == 0 ? output.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries) : null;
        }
        catch (Exception fault) when (fault is Win32Exception or IOException)
        {
            return null;
        }
    }
}
