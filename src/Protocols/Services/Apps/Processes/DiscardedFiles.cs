using System.IO.Enumeration;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Which of the files that end with an instance may be data, and how the user is told of them.</summary>
static class DiscardedFiles
{
    public const int FoldersMax = 8;

    static readonly string[] TemporaryPaths = ["/run", "/var/run", "/var/lock", "/var/log", "/dev", "/proc"];

    static readonly string[] TemporaryFolders =
    [
        "tmp", ".tmp", "temp", "cache", "caches", "*.cache", "*_cache", "*-cache", "__pycache__", ".npm", ".next",
        ".dotnet",
    ];

    /// <summary>The second line has what shells, pagers and editors leave behind after a console.</summary>
    static readonly string[] TemporaryFiles =
    [
        "*.tmp", "*.pid", "*.lock", "*.log", "*.log.?", "*.pyc", "*.cache",
        ".*_history", ".lesshst", ".viminfo", ".wget-hsts",
    ];

    /// <param name="path">In the sandbox.</param>
    public static bool IsTemporary(string path, bool isFolder)
    {
        var name = path[(path.LastIndexOf('/') + 1)..];
        // An image's entry script often edits the list of users, or the time zone.
        return (isFolder ? TemporaryPaths.Contains(path) : path == $"/etc/{name}") || Array.Exists(
            isFolder ? TemporaryFolders : TemporaryFiles, one => FileSystemName.MatchesSimpleExpression(one, name));
    }

    /// <summary>The entry script of an image often edits the settings that it ships.</summary>
    public static bool IsSetting(string path) => path.StartsWith("/etc/", StringComparison.Ordinal);

    /// <param name="next">The settings from now on.</param>
    /// <param name="written">What the running instances have written.</param>
    public static List<string> Warnings(AppProcess next, IEnumerable<WrittenFolder> written)
    {
        var kept = ImageStack.VolumesOf(next).ToList();
        var folders = Outermost(written);
        var declared = (next.Image?.Volumes ?? []).Where(path => !IsTemporary(path, true) && !Covers(kept, path))
            .Where(path => !ServiceRules.IsKernelPath(path)).Take(FoldersMax).ToList();
        var own = folders.FindAll(one => one.Service is null || next.Stack?.Find(one.Service)?.IsApp == true);
        var line = LineFor([.. kept, .. declared.Concat(own.Select(one => one.Path))
            .Select(path => VolumeFor(path, next) ?? ProcessSpec.DataPath)]);
        return
        [
            .. folders.Select(one => $"the files that {one.Service ?? "the app"} has written in {one.Path}, such as "
                + $"{one.Example}, are discarded at a {(one.Service is null ? "crash or " : "")}failover; "
                + (own.Contains(one) ? Remedy(one.Path) : "to keep future ones, mount a volume there")),
            .. declared.Select(path => $"the image declares VOLUME {path}, whose files are discarded at each deploy, "
                + $"restart or failover; {Remedy(path)}"),
        ];

        string Remedy(string path) => VolumeFor(path, next) is not null ? $"to keep them, set `{line}` in app.conf"
            : $"to keep them, write them to {ProcessSpec.DataPath} and set `{line}` in app.conf";
    }

    /// <summary>For the app's log.</summary>
    public static string Report(IEnumerable<WrittenFolder> discarded, string setting = "`volume` in app.conf")
        => $"its files in {string.Join(", ", Outermost(discarded).Select(one => $"{one.Path} ({one.Example})"))} "
            + $"are discarded; {setting} keeps a folder";

    /// <summary>Up to <see cref="FoldersMax"/> for the app's own processes, and for each service.</summary>
    public static List<WrittenFolder> Outermost(IEnumerable<WrittenFolder> written)
    {
        List<WrittenFolder> found = [];
        foreach (var folder in written.OrderBy(one => one.Path, StringComparer.Ordinal))
        {
            var listed = found.Where(one => one.Service == folder.Service).Select(one => one.Path).ToList();
            if (listed.Count < FoldersMax && !listed.Contains(folder.Path) && !Covers(listed, folder.Path))
                found.Add(folder);
        }
        return found;
    }

    /// <summary>The volume that keeps a folder. A smaller one within /app could hide later versions of its code.
    /// </summary>
    /// <returns>Null if none can.</returns>
    public static string? VolumeFor(string path, AppProcess process)
        => VolumeFolders.MayKeepApp(process) && VolumeFolders.Covers([ProcessSpec.AppPath], path) ? ProcessSpec.AppPath
            : IsRoot(path) ? null : path;

    static bool IsRoot(string path) => path is ProcessSpec.AppPath or ProcessSpec.ImageRoot;

    static bool Covers(IEnumerable<string> folders, string path)
        => VolumeFolders.Covers(folders.Where(static folder => !IsRoot(folder)), path);

    static string LineFor(List<string> paths)
    {
        var quoted = paths.Distinct().Where(path => !VolumeFolders.Covers(paths.Except([path]), path))
            .Select(path => $"\"{path}\"").ToList();
        return $"volume = {(quoted is [var only] ? only : $"[{string.Join(", ", quoted)}]")}";
    }
}
