using System.Formats.Tar;
using System.IO.Compression;
using System.Text;

namespace QuilActors.Sandbox;

enum EntryKind
{
    File,
    Directory,
    SymbolicLink,
    HardLink,
    Pipe,
}

/// <summary>An entry of a tar or zip archive.</summary>
/// <param name="Path">Relative and normalized; empty for the root.</param>
/// <param name="Mode">Permissions only, without the set-user-id bits.</param>
sealed record ArchiveEntry(string Path, EntryKind Kind, UnixFileMode Mode, DateTimeOffset Modified)
{
    public const UnixFileMode Executable = (UnixFileMode)0b111_101_101;
    public const UnixFileMode Permissions = (UnixFileMode)0b111_111_111;
    public const UnixFileMode SpecialBits = UnixFileMode.SetUser | UnixFileMode.SetGroup | UnixFileMode.StickyBit;

    const int PathCharsMax = 2_048;

    public string LinkTarget { get; init; } = "";

    public int Uid { get; init; }

    public int Gid { get; init; }

    /// <summary>The set-user-id, set-group-id and sticky bits.</summary>
    public UnixFileMode SpecialMode { get; init; }

    public FileCapabilities? Capabilities { get; init; }

    public long Length { get; init; }

    /// <summary>Can be read until the next entry is.</summary>
    public Stream Content { get; init; } = Stream.Null;

    /// <summary>Detects the format from the first bytes.</summary>
    /// <exception cref="InvalidDataException">The archive is malformed.</exception>
    public static IEnumerable<ArchiveEntry> ReadAll(FileStream archive) => Magic(archive) switch
    {
        [0x50, 0x4B, 3, 4] or [0x50, 0x4B, 5, 6] => ReadZip(archive),
        [0x1F, 0x8B, ..] => ReadGzip(archive),
        _ => ReadTar(archive),
    };

    /// <summary>The first four bytes of a stream that can seek.</summary>
    public static byte[] Magic(Stream stream)
    {
        var magic = new byte[4];
        stream.Position = 0;
        stream.ReadAtLeast(magic, magic.Length, throwOnEndOfStream: false);
        stream.Position = 0;
        return magic;
    }

    /// <summary>Omits devices. If the stream can seek, each content stays readable.</summary>
    public static IEnumerable<ArchiveEntry> ReadTar(Stream archive)
    {
        using var reader = new TarReader(archive, leaveOpen: true);
        while (Next(reader) is { } entry)
        {
            if (KindOf(entry.EntryType) is not { } kind)
                continue;
            if (kind == EntryKind.SymbolicLink)
                RequireText(entry.LinkName);
            yield return new(Normalize(entry.Name), kind, entry.Mode & Permissions, entry.ModificationTime)
            {
                LinkTarget = kind == EntryKind.HardLink ? Normalize(entry.LinkName) : entry.LinkName,
                Uid = entry.Uid,
                Gid = entry.Gid,
                SpecialMode = entry.Mode & SpecialBits,
                Capabilities = FileCapabilities.FromText((entry as PosixTarEntry)?.GroupName),
                Length = entry.Length,
                Content = entry.DataStream ?? Stream.Null,
            };
        }
    }

    public static string Normalize(string path)
    {
        var parts = RequireText(path).Split('/').Where(part => part is not ("" or ".")).ToArray();
        return parts.Contains("..")
            ? throw new InvalidDataException($"the path '{path}' leaves its folder")
            : string.Join('/', parts);
    }

    /// <exception cref="InvalidDataException">The totals are above the limits of an app.</exception>
    public static void RequireWithinLimits(long files, long bytes)
    {
        if (files > IProcessSandbox.FilesMax || bytes is < 0 or > IProcessSandbox.BytesMax)
        {
            throw new InvalidDataException($"it has more than {IProcessSandbox.BytesMax >> 30} GiB or "
                + $"{IProcessSandbox.FilesMax:N0} files; leave out what the app does not need");
        }
    }

    public static string RequireText(string path)
        => path.Length is > 0 and <= PathCharsMax && !path.Contains('\0') ? path
        : throw new InvalidDataException($"a path must have 1 to {PathCharsMax} characters, and no null character");

    static TarEntry? Next(TarReader reader)
    {
        try
        {
            return reader.GetNextEntry();
        }
        catch (Exception fault) when (fault is EndOfStreamException or FormatException or OverflowException
            or NotSupportedException or ArgumentException or InvalidOperationException or InvalidDataException)
        {
            throw new InvalidDataException($"it is no complete tar archive ({fault.Message})", fault);
        }
    }

    static EntryKind? KindOf(TarEntryType type) => type switch
    {
        TarEntryType.RegularFile or TarEntryType.V7RegularFile or TarEntryType.ContiguousFile => EntryKind.File,
        TarEntryType.Directory => EntryKind.Directory,
        TarEntryType.SymbolicLink => EntryKind.SymbolicLink,
        TarEntryType.HardLink => EntryKind.HardLink,
        TarEntryType.Fifo => EntryKind.Pipe,
        _ => null,
    };

    static IEnumerable<ArchiveEntry> ReadGzip(Stream archive)
    {
        using var tar = new BufferedStream(new GZipStream(archive, CompressionMode.Decompress, leaveOpen: true));
        foreach (var entry in ReadTar(tar))
            yield return entry;
    }

    static IEnumerable<ArchiveEntry> ReadZip(Stream archive)
    {
        const int symbolicLink = 0xA;
        using var zip = new ZipArchive(archive, ZipArchiveMode.Read, leaveOpen: true);
        var bytes = 0L;
        foreach (var entry in zip.Entries)
        {
            RequireWithinLimits(0, entry.Length);
            RequireWithinLimits(0, bytes += entry.Length);
            using var content = entry.Open();
            // A zip from Windows may have backslashes. Many tools record no usable modes, so every file may run.
            var name = entry.FullName.Replace('\\', '/');
            var kind = name.EndsWith('/') ? EntryKind.Directory
                : entry.ExternalAttributes >>> 28 == symbolicLink ? EntryKind.SymbolicLink : EntryKind.File;
            yield return new(Normalize(name), kind, Executable, entry.LastWriteTime)
            {
                LinkTarget = kind == EntryKind.SymbolicLink ? ReadTarget(content) : "",
                Length = entry.Length,
                Content = content,
            };
        }
    }

    static string ReadTarget(Stream content)
    {
        var target = new byte[PathCharsMax + 1];
        var length = content.ReadAtLeast(target, target.Length, throwOnEndOfStream: false);
        return RequireText(Encoding.UTF8.GetString(target, 0, length));
    }
}
