using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Encryption;

static class Markers
{
    /// <summary>The files that contain the text, relative to the folder. Unlike .NET, grep ignores their locks.
    /// </summary>
    public static async Task<string[]> FilesWithAsync(string folder, string text) => (await Tool.RunAsync(
            "/bin/sh", "-c", """cd "$0" && { LC_ALL=C grep -rlsF -D skip -e "$1" -- * || true; }""", folder, text))
        .Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
