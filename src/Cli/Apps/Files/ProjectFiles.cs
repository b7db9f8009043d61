using QuilActors.Host.Setup;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Lists the files of an app's folder that may leave the developer's machine. It omits node_modules, hidden
/// entries such as .git and .env, and links to any of those or to anything outside the folder.</summary>
/// <param name="manifest">Its paths may lead through hidden folders such as .output. Null if it is unknown.</param>
/// <param name="onSkippedLink">Receives the relative path of each link that is omitted.</param>
sealed class ProjectFiles(string folder, AppManifest? manifest, Action<string>? onSkippedLink = null)
{
    readonly string _root = RealPath.Of(folder) ?? folder;

    /// <summary>Relative paths with forward slashes, in a stable order, and the files that they resolve to.</summary>
    /// <param name="enters">Decides by its relative path whether a subfolder is listed.</param>
    public IEnumerable<(string Path, FileInfo File)> List(Func<string, bool>? enters = null)
        => Walk("", [_root], enters ?? (static _ => true));

    /// <summary>Whether a relative path is <paramref name="parent"/> or lies below it.</summary>
    public static bool IsWithin(string? path, string? parent) => path is not null && parent is not null
        && (parent is "" or "." || $"{path}/".StartsWith($"{parent}/", StringComparison.Ordinal));

    IEnumerable<(string Path, FileInfo File)> Walk(string prefix, string[] ancestors, Func<string, bool> enters)
    {
        var entries = new DirectoryInfo(ancestors[^1]).GetFileSystemInfos()
            .Where(entry => !IsExcluded(prefix + entry.Name)).OrderBy(entry => entry.Name, StringComparer.Ordinal);
        foreach (var entry in entries)
        {
            var path = prefix + entry.Name;
            var target = entry.LinkTarget is null ? entry.FullName : AllowedTarget(entry.FullName);
            if (target is null || ancestors.Contains(target))
                onSkippedLink?.Invoke(path);
            else if (!Directory.Exists(target))
                yield return (path, new FileInfo(target));
            else if (enters(path))
            {
                foreach (var file in Walk($"{path}/", [.. ancestors, target], enters))
                    yield return file;
            }
        }
    }

    string? AllowedTarget(string link)
    {
        if (RealPath.Of(link) is not { } target || !Path.Exists(target))
            return null;
        var relative = Path.GetRelativePath(_root, target);
        var parts = relative.Split(Path.DirectorySeparatorChar);
        var isExcluded = Enumerable.Range(1, parts.Length).Any(count => IsExcluded(string.Join('/', parts[..count])));
        return isExcluded || Path.IsPathRooted(relative) ? null : target;
    }

    bool IsExcluded(string path) => Path.GetFileName(path).ToLowerInvariant() switch
    {
        "." or ".." or ".git" or ".env" or "node_modules" => true,
        ".well-known" => false,
        ['.', ..] => !IsWithin(manifest?.Main, path) && !IsWithin(manifest?.Site?.Folder, path),
        _ => false,
    };
}
