using System.Diagnostics;

namespace QuilActors.Tests.Shared;

/// <summary>Runs an external program to its end.</summary>
static class Tool
{
    public static Task<string> RunAsync(string program, params string[] arguments)
        => RunAsync(new ProcessStartInfo(program, arguments));

    /// <summary>Asserts that it succeeds, and returns its standard output.</summary>
    public static async Task<string> RunAsync(ProcessStartInfo start, TimeSpan? within = null)
    {
        var (exit, output, error) = await CaptureAsync(start, within);
        Assert.True(exit == 0, $"{start.FileName} exited with {exit}: {output}{error}");
        return output;
    }

    public static async Task<(int Exit, string Output, string Error)> CaptureAsync(
        ProcessStartInfo start, TimeSpan? within = null)
    {
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        using var process = Process.Start(start)!;
        using var limit = new CancellationTokenSource(within ?? Hang.Limit);
        using var kill = limit.Token.Register(() => process.Kill(entireProcessTree: true));
        var (output, error) = await process.ReadAllTextAsync();
        await process.WaitForExitAsync();
        return (process.ExitCode, output, error);
    }
}
