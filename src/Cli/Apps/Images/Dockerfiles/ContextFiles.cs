using QuilActors.Sandbox;

namespace QuilActors.Cli.Apps;

/// <summary>Looks for the sources of a <c>COPY</c> in a build's context.</summary>
/// <param name="ignoreFile">Null if there is none.</param>
sealed class ContextFiles(string context, string? ignoreFile)
{
    /// <summary>False only if it is certain that a pattern matches nothing.</summary>
    public bool MayMatch(string pattern)
    {
        try
        {
            IEnumerable<FileSystemInfo> found = [new DirectoryInfo(context)];
            var parts = new StageState().Resolve(pattern).Split('/', StringSplitOptions.RemoveEmptyEntries);
            foreach (var part in parts)
            {
                var glob = new PathPatterns([$"/{part}"]);
                found = found.OfType<DirectoryInfo>().SelectMany(static one => one.EnumerateFileSystemInfos())
                    .Where(one => glob.Omits(one.Name, isFolder: false));
            }
            // For a file at the top, an ignore file means what it would mean to Git.
            var ignored = new PathPatterns(parts is [_] && ignoreFile is not null ? File.ReadLines(ignoreFile) : []);
            return found.Any(one => one is DirectoryInfo || !ignored.Omits(one.Name, isFolder: true));
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }
}
