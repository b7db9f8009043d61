using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Writes compressed tar archives. They keep modes and links, but neither times nor owners, so equal files
/// give equal bytes.</summary>
static class TarPacker
{
    const UnixFileMode Permissions = (UnixFileMode)0b111_111_111, Executable = (UnixFileMode)0b111_101_101;

    /// <exception cref="CliException">There are more files or bytes than a version may have.</exception>
    public static List<TreeEntry> WithinLimits(IEnumerable<TreeEntry> entries)
    {
        var all = entries.Take((int)IProcessSandbox.FilesMax + 1).ToList();
        Require(static _ => 1, IProcessSandbox.FilesMax, Units.Count(IProcessSandbox.FilesMax, "file"));
        Require(static entry => entry.Length, IProcessSandbox.BytesMax, Units.Bytes(IProcessSandbox.BytesMax));
        return all;

        void Require(Func<TreeEntry, long> measure, long most, string limit)
        {
            if (all.Sum(measure) <= most)
                return;
            var largest = all.GroupBy(static entry => entry.Path.Split('/')[0]).MaxBy(part => part.Sum(measure))!.Key;
            throw new CliException(ExitCode.Usage, "TooLarge",
                $"the app exceeds the limit of {limit}; its largest part is {largest}",
                $"list what it does not need in {IgnoreRules.FileName}, and keep large data in a bucket");
        }
    }

    public static AppFile Pack(
        SourceFolder source, IEnumerable<TreeEntry> entries, string archive, CancellationToken cancel)
        => Compress(archive, output =>
        {
            using var tar = new TarWriter(output, TarEntryFormat.Gnu, leaveOpen: true);
            foreach (var entry in entries)
            {
                cancel.ThrowIfCancellationRequested();
                Write(tar, source, entry);
            }
        });

    /// <summary>Creates a gzip file, and returns its name, hash and size.</summary>
    public static AppFile Compress(string archive, Action<Stream> write)
    {
        using var file = File.Create(archive);
        var level = new ZLibCompressionOptions { CompressionLevel = 2 };
        using (var gzip = new GZipStream(file, level, leaveOpen: true))
            write(gzip);
        file.Position = 0;
        return new(Path.GetFileName(archive), Convert.ToHexStringLower(SHA256.HashData(file)), file.Length);
    }

    static void Write(TarWriter tar, SourceFolder source, TreeEntry entry)
    {
        var type = entry.IsFolder ? TarEntryType.Directory
            : entry.LinkTarget is null ? TarEntryType.RegularFile : TarEntryType.SymbolicLink;
        var header = new GnuTarEntry(type, entry.Path)
        {
            ModificationTime = DateTimeOffset.UnixEpoch,
            Mode = entry.IsShared ? Permissions
                : type != TarEntryType.RegularFile || OperatingSystem.IsWindows() ? Executable
                : entry.Status!.Value.Permissions,
        };
        using var content = entry.Length > 0 ? File.OpenRead(entry.FullName) : null;
        if (content is not null)
            header.DataStream = content;
        if (entry.LinkTarget is { } target)
            header.LinkName = (source.RelativeTarget(entry) ?? target).Replace(Path.DirectorySeparatorChar, '/');
        tar.WriteEntry(header);
    }
}
