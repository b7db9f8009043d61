using QuilActors.Sandbox;

namespace QuilActors.Cli.Shell;

/// <summary>The folders in which commands keep what they could also compute or fetch again.</summary>
static class UserCache
{
    /// <returns>Null if the user has no home.</returns>
    public static string? FolderOf(Func<string, string?> environment, string name)
        => (environment("XDG_CACHE_HOME") ?? environment("LOCALAPPDATA")) is { Length: > 0 } caches
            ? Path.GetFullPath(Path.Join(caches, "quil", name))
            : environment("HOME") is { Length: > 0 } home ? Path.GetFullPath(Path.Join(home, ".cache", "quil", name))
            : null;

    /// <summary>Only the user can open the folder.</summary>
    /// <returns>False if it is read-only, or another user's.</returns>
    public static bool TryCreate(string folder)
    {
        try
        {
            Directory.CreateDirectory(folder);
            if (!OperatingSystem.IsWindows())
                File.SetUnixFileMode(folder, FileTree.OwnerOnly);
            // Backup programs skip a folder with this file.
            File.WriteAllText(Path.Join(folder, "CACHEDIR.TAG"), "Signature: 8a477f597d28d172789f06886806bc55\n");
            return true;
        }
        catch (Exception e) when (FileTree.IsFileError(e))
        {
            return false;
        }
    }
}
