namespace QuilActors.Protocols.Services.Apps;

/// <summary>The folders that <c>volume</c> and <c>--volume</c> name.</summary>
static class VolumeFolders
{
    public const int CountMax = 32;

    public const string DataOnly
        = "a folder with data, such as \"/app/uploads\", because each deploy replaces the code";

    static readonly string[] NodeFolders = ["/proc", "/dev", "/sys", "/run/quil", $"/{ServiceRules.NodeFolder}"];

    /// <summary>Without an image, a sandbox has these from its machine.</summary>
    static readonly string[] MachineFolders = ["/usr", "/etc", "/bin", "/sbin", "/lib", "/lib32", "/lib64"];

    /// <summary>Drops surplus slashes and dots, duplicates, and folders that lie in another one.</summary>
    /// <returns>Null for none.</returns>
    public static IReadOnlyList<string>? Normalize(IEnumerable<string> paths)
    {
        var all = paths.Select(Normalize).Distinct().Order(StringComparer.Ordinal).ToList();
        return all.Count == 0 ? null
            : all.FindAll(path => !IsPlain(path) || !Covers(all.Where(other => other != path), path));
    }

    /// <summary>Whether the path is one of the folders, or lies in one.</summary>
    public static bool Covers(IEnumerable<string>? folders, string path)
        => folders?.Any(folder => $"{path}/".StartsWith($"{folder}/", StringComparison.Ordinal)) == true;

    /// <summary>Whether the volume can have all of /app, whose shipped files then follow the deploys. That needs a
    /// build from source.</summary>
    public static bool MayKeepApp(AppProcess process) => process is { HasOwnCode: true, ImageReference: null };

    /// <returns>What the path must be instead; null if it is valid.</returns>
    public static string? BrokenRule(string path, AppProcess process)
    {
        if (path == "/" || (path == ProcessSpec.AppPath && !MayKeepApp(process)))
            return DataOnly;
        if (!IsPlain(path))
            return "an absolute path as the app sees it, such as \"/data\" or \"/app/uploads\", without .. or a colon";
        // Before the build, it is not known whether there is an image.
        string[] reserved = [.. NodeFolders, .. process is { Image: null, Archives: [_, ..] } ? MachineFolders : []];
        return Array.Find(reserved, folder => Covers([folder], path) || Covers([path], folder)) is { } taken
            ? $"apart from {taken}, which the sandbox provides; use a folder such as \"/data\"" : null;
    }

    static bool IsPlain(string path) => path is ['/', .. var rest] && AppPaths.Normalize(rest) == rest
        && !path.Contains(':', StringComparison.Ordinal);

    static string Normalize(string path) => path.Trim() is ['/', .. var rest]
        && AppPaths.Normalize(rest.TrimStart('/')) is { } plain ? $"/{plain}" : path;
}
