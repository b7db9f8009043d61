using QuilActors.Crypto.Files;

namespace QuilActors.Cli.Shell;

/// <summary>A file, link or folder, as it was when the entry was made.</summary>
/// <param name="Path">Relative, with forward slashes.</param>
sealed record TreeEntry(string Path, string FullName)
{
    public TreeEntry(string path, FileSystemInfo info)
        : this(path, info.FullName)
    {
    }

    /// <summary>Null if it is gone, or if its name is not UTF-8.</summary>
    public FileStatus? Status { get; private set; } = FileStatus.Of(FullName);

    public FileSystemInfo Info => field ??= IsFolder ? new DirectoryInfo(FullName) : new FileInfo(FullName);

    public string? LinkTarget => Status?.Kind == FileKind.Link ? field ??= Info.LinkTarget : null;

    /// <summary>Whether it is a folder that is packed as writable by every user.</summary>
    public bool IsShared { get; init; }

    public bool IsFolder => Status?.Kind == FileKind.Folder;

    /// <summary>Also 0 for named pipes and sockets, which must not be opened.</summary>
    public long Length => Status is not { } status ? throw new FileNotFoundException($"cannot find {FullName}")
        : status.Kind == FileKind.File ? status.Bytes : 0;

    /// <summary>An unbuffered stream, which lets others write to the file.</summary>
    public Stream Open() => Length == 0 ? Stream.Null
        : new FileStream(FullName, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);

    /// <summary>Call this after changing the file.</summary>
    public void Refresh() => Status = FileStatus.Of(FullName);
}
