using System.Runtime.InteropServices;

namespace QuilActors.Cli;

static class Program
{
    static async Task<int> Main(string[] arguments)
    {
        if (!LacksOpenSsl())
            return await CommandTree.RunAsync(CliContext.ForConsole(), arguments);
        await Console.Error.WriteLineAsync("quil: OpenSSL is not installed\nhint: on Debian, run: apt install libssl3");
        return (int)ExitCode.Failed;
    }

    /// <summary>.NET would abort at the first hash. An installed runtime depends on OpenSSL, but a release's own does
    /// not.</summary>
    static bool LacksOpenSsl() => OperatingSystem.IsLinux()
        && RuntimeEnvironment.GetRuntimeDirectory() == AppContext.BaseDirectory
        && !Array.Exists(["4", "3", "1.1"], static version => NativeLibrary.TryLoad($"libssl.so.{version}", out _));
}
