using System.Runtime.Versioning;
using System.Text;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>Fills a new folder. It writes only into directories that it has created itself, so no link can lead it
/// elsewhere. The links' targets are not restricted, because only a sandbox resolves them.</summary>
[SupportedOSPlatform("linux")]
sealed class TreeWriter
{
    readonly Dictionary<string, EntryKind> _written = [];
    readonly Dictionary<string, DateTime> _directoryTimes = [];
    readonly string _root;
    readonly int? _owner;
    long _entries;

    /// <param name="owner">The user and group of all files; null for this process's.</param>
    public TreeWriter(string root, int? owner)
    {
        (_root, _owner) = (root, owner);
        AddDirectory("");
    }

    /// <summary>Only the files of a container include named pipes, on which the node's readers would block, and
    /// <see cref="EscapedNames"/>.</summary>
    public bool IsContainer { get; init; }

    /// <summary>Gets the checksums of what is written.</summary>
    public TreeSums? Sums { get; init; }

    /// <exception cref="InvalidDataException">It conflicts with an earlier entry, or exceeds a limit.</exception>
    public void Add(ArchiveEntry entry)
    {
        if (entry.Kind == EntryKind.Pipe && !IsContainer)
            return;
        var path = Path.Join(_root, entry.Path);
        if (entry.Kind == EntryKind.Directory)
        {
            AddDirectory(entry.Path);
            File.SetUnixFileMode(path, entry.Mode | FileTree.OwnerOnly);
            if (IsContainer && entry.Modified > DateTimeOffset.UnixEpoch)
                _directoryTimes[path] = entry.Modified.UtcDateTime;
            return;
        }
        ArchiveEntry.RequireWithinLimits(++_entries, 0);
        AddDirectory(Path.GetDirectoryName(entry.Path) ?? "");
        if (_written.Remove(entry.Path, out var earlier))
            File.Delete(earlier == EntryKind.Directory ? throw Conflict(entry.Path) : path);
        List<uint>? sums = null;
        if (entry.Kind == EntryKind.File)
            sums = WriteFile(path, entry);
        else if (entry.Kind == EntryKind.Pipe)
            Inodes.CreatePipe(path);
        else if (entry.Kind == EntryKind.SymbolicLink && IsContainer)
            Inodes.CreateSymbolicLink(path, EscapedNames.ToBytes(entry.LinkTarget));
        else if (entry.Kind == EntryKind.SymbolicLink)
            File.CreateSymbolicLink(path, entry.LinkTarget);
        else if (_written.TryGetValue(entry.LinkTarget, out var kind) && kind is EntryKind.File or EntryKind.HardLink)
            Inodes.CreateHardLink(path, Path.Join(_root, entry.LinkTarget));
        else
            throw new InvalidDataException($"the hard link '{entry.Path}' names no earlier file of the archive");
        Record(entry.Path, entry.Kind);
        Sums?.Add(entry, sums);
    }

    /// <summary>Call this after the last entry. Caches in images, such as fontconfig's, rely on these times.</summary>
    public void DateDirectories()
    {
        foreach (var (path, time) in _directoryTimes)
            Directory.SetLastWriteTimeUtc(path, time);
    }

    public void AddFile(string path, string text) => AddFile(path, Encoding.UTF8.GetBytes(text));

    public void AddFile(string path, byte[] content)
        => Add(Entry(path, EntryKind.File) with { Length = content.Length, Content = new MemoryStream(content) });

    public void AddLink(string path, string target)
        => Add(Entry(path, EntryKind.SymbolicLink) with { LinkTarget = target });

    /// <param name="path">Relative and normalized.</param>
    public void AddDirectory(string path)
    {
        if (_written.TryGetValue(path, out var kind) && kind == EntryKind.Directory)
            return;
        if (Path.GetDirectoryName(path) is { } parent)
            AddDirectory(parent);
        // The file system is asked, because it may ignore the case of names.
        if (Path.Exists(Path.Join(_root, path)))
            throw Conflict(path);
        ArchiveEntry.RequireWithinLimits(_entries++, 0);
        Directory.CreateDirectory(Path.Join(_root, path));
        Record(path, EntryKind.Directory);
    }

    static ArchiveEntry Entry(string path, EntryKind kind)
        => new(ArchiveEntry.Normalize(path), kind, ArchiveEntry.Executable, DateTimeOffset.UtcNow);

    static InvalidDataException Conflict(string path) => new($"'{path}' is both a directory and a file or link");

    static List<uint> WriteFile(string path, ArchiveEntry entry)
    {
        using var file = new FileStream(path, FileMode.CreateNew, FileAccess.Write, FileShare.Read, bufferSize: 0);
        var sums = TreeSums.Copy(entry.Content, file);
        if (file.Position != entry.Length)
            throw new InvalidDataException($"'{entry.Path}' does not have its stated length");
        File.SetUnixFileMode(file.SafeFileHandle, entry.Mode | UnixFileMode.UserRead);
        // Reproducible archives have no times. Servers derive ETags from them, so those must differ between versions.
        if (entry.Modified > DateTimeOffset.UnixEpoch)
            File.SetLastWriteTimeUtc(file.SafeFileHandle, entry.Modified.UtcDateTime);
        return sums;
    }

    void Record(string path, EntryKind kind)
    {
        _written[path] = kind;
        if (_owner is { } owner)
            Inodes.SetOwner(Path.Join(_root, path), owner);
    }
}
