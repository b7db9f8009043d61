using QuilActors.Hocon;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Apps;

/// <summary>Decides which of the user's files a Compose file may use: those in its own folder, and those that the
/// command line allows. A path counts as the place to which its links lead.</summary>
/// <param name="root">An absolute path.</param>
sealed class ComposeFolder(string root, IEnumerable<string> allowed, Diagnostics report)
{
    public const int FileBytesMax = 1 << 20;

    const int BytesMax = 16 << 20;

    readonly string[] _allowed = [.. allowed.Append(root).Select(static path => Real(Resolve(path, ".")))];
    long _bytes;

    public string Root => root;

    /// <inheritdoc cref="ComposeFlags.Contents"/>
    public Dictionary<string, byte[]> Contents { get; init; } = [];

    /// <summary>The names of the database files that writable binds have left out.</summary>
    public SortedSet<string> Databases { get; } = new(StringComparer.Ordinal);

    /// <summary>Makes a path absolute, without following links.</summary>
    public static string Resolve(string path, string folder) => Path.TrimEndingDirectorySeparator(
        Path.GetFullPath(HomePath.Expand(path.Replace('\0', '?'), folder), Path.GetFullPath(folder)));

    public static string Real(string path) => RealPath.Of(path) ?? path;

    public static bool IsWithin(string path, string folder) => Path.GetRelativePath(folder, path) is var relative
        && !Path.IsPathRooted(relative) && relative.Split(Path.DirectorySeparatorChar)[0] != "..";

    /// <summary>The path from the project's folder, with forward slashes.</summary>
    public string Relative(string path) => Path.GetRelativePath(root, path).Replace(Path.DirectorySeparatorChar, '/');

    /// <summary>How messages name a path.</summary>
    public string NameOf(string path) => IsWithin(path, root) ? Relative(path) : path;

    public bool Allows(string path) => Array.Exists(_allowed, folder => IsWithin(Real(path), folder));

    /// <summary>How a path outside the folder can become a part of the app.</summary>
    public string RemedyFor(string path, string what) => report.Advice.IsOnMember
        ? "a member builds only with the files in the folder of the Compose file, so put them there"
        : $"to upload {what}, add --allow-path {ShellWord.Quote(path)}";

    /// <summary>Like <see cref="Allows"/>, but reports a refusal.</summary>
    public bool Require(string path, SourceLine at)
    {
        if (Allows(path))
            return true;
        report.Refuse(at, $"{NameOf(path)} {(IsWithin(path, root) ? "leads through a link out of" : "lies outside")} "
            + $"the project's folder; {RemedyFor(Real(path), "it")}");
        return false;
    }

    /// <returns>Null after a refusal.</returns>
    public byte[]? Read(string path, SourceLine at)
    {
        if (!File.Exists(path))
        {
            report.Refuse(at, Directory.Exists(path) ? $"{NameOf(path)} is a folder, not a file"
                : $"there is no file {NameOf(path)}{ExampleOf(path)}");
            return null;
        }
        try
        {
            return Require(path, at) ? ReadBounded(path, at) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            report.Refuse(at, $"{NameOf(path)} cannot be read: {e.Message}");
            return null;
        }
    }

    /// <summary>Lines end with LF.</summary>
    /// <returns>Null after a refusal.</returns>
    public string? ReadText(string path, SourceLine at)
    {
        if (Read(path, at) is not { } bytes)
            return null;
        var text = TextFile.Read(bytes).Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
        if (!text.Contains('\0', StringComparison.Ordinal))
            return text;
        report.Refuse(at, $"{NameOf(path)} is not text; save it as UTF-8");
        return null;
    }

    string ExampleOf(string path) => Array.Find([$"{path}.example", $"{path}.sample"], File.Exists) is { } example
        ? $"; create it from {NameOf(example)}" : "";

    byte[] ReadBounded(string path, SourceLine at)
    {
        if (!Contents.TryGetValue(path, out var bytes))
        {
            using var reader = new BinaryReader(File.OpenRead(path));
            Contents[path] = bytes = reader.ReadBytes(FileBytesMax + 1);
        }
        if (bytes.Length > FileBytesMax)
            throw report.Fatal(at, $"{NameOf(path)} is larger than {Shell.Units.Bytes(FileBytesMax)}");
        return (_bytes += Math.Max(bytes.Length, 4_096)) <= BytesMax ? bytes
            : throw report.Fatal(at, $"the files with the project's settings exceed {Shell.Units.Bytes(BytesMax)}");
    }
}
