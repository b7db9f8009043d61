using QuilActors.Crypto.Files;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Fs;

enum LocalKind { File, Folder, EmptyFolder, Skipped, Unreadable }

/// <param name="Cause">Why it is skipped or unreadable.</param>
sealed record LocalEntry(TreeEntry File, LocalKind Kind, string Cause = "")
{
    /// <summary>The relative path. That of a folder ends with a slash.</summary>
    public string Key { get; } = File.IsFolder ? $"{File.Path}/" : File.Path;
}

/// <summary>Translates between the entries of a local folder and the keys of objects.</summary>
static class FolderKeys
{
    static readonly char[] InvalidChars = Path.GetInvalidFileNameChars();

    /// <summary>Lists lazily, in the order of a bucket's listing, and follows no link.</summary>
    /// <exception cref="CliException">The folder itself cannot be read.</exception>
    public static IEnumerable<LocalEntry> Walk(string folder) => TryList(folder, "", out var cause) is { } entries
        ? Walk(folder, entries)
        : throw new CliException(ExitCode.Failed, "NoFile", $"cannot read {folder}: {cause}", "check its permissions");

    /// <summary>Whether a file of this name lies in the folder with which it is joined.</summary>
    public static bool IsName(string name) => name is not ("" or "." or "..") && !name.ContainsAny(InvalidChars)
        // Windows drops a final dot or space, and reads some names as devices.
        && (!OperatingSystem.IsWindows() || Path.GetFullPath($@"C:\{name}") == $@"C:\{name}");

    /// <summary>Whether no other key has the same path, and that path stays within the folder.</summary>
    public static bool IsPath(string key) => Array.TrueForAll(WithoutSlash(key).Split('/'), IsName);

    /// <summary>The folders above a key, outermost first, and then the key. None ends with a slash.</summary>
    public static IEnumerable<string> Lineage(string key)
    {
        key = WithoutSlash(key);
        for (var end = key.IndexOf('/'); end >= 0; end = key.IndexOf('/', end + 1))
            yield return key[..end];
        yield return key;
    }

    static string WithoutSlash(string key) => key.EndsWith('/') ? key[..^1] : key;

    static IEnumerable<LocalEntry> Walk(string folder, List<LocalEntry> entries)
    {
        foreach (var entry in entries)
        {
            if (entry.Kind != LocalKind.Folder)
                yield return entry;
            else if (TryList(folder, entry.Key, out var cause) is not { } children)
                yield return entry with { Kind = LocalKind.Unreadable, Cause = cause };
            else
            {
                yield return children.Count == 0 ? entry with { Kind = LocalKind.EmptyFolder } : entry;
                foreach (var below in Walk(folder, children))
                    yield return below;
            }
        }
    }

    static List<LocalEntry>? TryList(string folder, string prefix, out string cause)
    {
        try
        {
            cause = "";
            return [.. Directory.EnumerateFileSystemEntries(Path.Join(folder, prefix))
                .Select(path => Describe(new(prefix + Path.GetFileName(path), path)))
                .OrderBy(static entry => entry.Key, Utf8Order.Instance)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            cause = e.Message;
            return null;
        }
    }

    static LocalEntry Describe(TreeEntry file) => file.Status?.Kind switch
    {
        null => new(file, LocalKind.Unreadable, file.Path.Contains('\uFFFD')
            ? "its name is not valid UTF-8; rename it" : "it has vanished, or its folder cannot be entered"),
        FileKind.File => new(file, LocalKind.File),
        FileKind.Folder => new(file, LocalKind.Folder),
        FileKind.Link => new(file, LocalKind.Skipped, "a link"),
        _ => new(file, LocalKind.Skipped, "a special file"),
    };
}
