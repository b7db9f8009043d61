using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;

namespace QuilActors.Sandbox.Tests;

/// <summary>An archive in memory, and the store that serves it.</summary>
sealed class TestArchive(byte[] bytes) : IAppArchives
{
    public byte[] Bytes => bytes;

    public string Hash { get; } = Convert.ToHexStringLower(SHA256.HashData(bytes));

    public AppFile File => new("app.tar", Hash, bytes.Length);

    public int Reads { get; private set; }

    /// <param name="entries">Each is <c>folder/</c>, <c>file=text</c>, <c>link -> target</c> or, for a hard link,
    /// <c>link => target</c>.</param>
    public static TestArchive Tar(params string[] entries)
    {
        var tar = new MemoryStream();
        using (var writer = new TarWriter(tar))
        {
            foreach (var entry in entries.Select(Parse))
            {
                entry.Mode = ArchiveEntry.Executable | UnixFileMode.SetUser;
                entry.ModificationTime = DateTimeOffset.UnixEpoch;
                writer.WriteEntry(entry);
            }
        }
        return new(tar.ToArray());
    }

    /// <summary>The entries, written as for <see cref="Tar"/>.</summary>
    public string[] List() => [.. ArchiveEntry.ReadTar(new MemoryStream(bytes)).Select(entry => entry.Kind switch
    {
        EntryKind.Directory => $"{entry.Path}/",
        EntryKind.SymbolicLink => $"{entry.Path} -> {entry.LinkTarget}",
        EntryKind.HardLink => $"{entry.Path} => {entry.LinkTarget}",
        _ => $"{entry.Path}={new StreamReader(entry.Content).ReadToEnd()}",
    })];

    public TestArchive Gzip()
    {
        var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest))
            gzip.Write(bytes);
        return new(packed.ToArray());
    }

    public Task ReadAsync(AppFile file, Func<Stream, Task> read, CancellationToken cancel)
    {
        Reads++;
        return read(new MemoryStream(bytes));
    }

    static GnuTarEntry Parse(string entry) => (entry.Split(' '), entry.Split('=', 2)) switch
    {
        ([var path, "->", var target], _) => new(TarEntryType.SymbolicLink, path) { LinkName = target },
        ([var path, "=>", var target], _) => new(TarEntryType.HardLink, path) { LinkName = target },
        (_, [var path, var text])
            => new(TarEntryType.RegularFile, path) { DataStream = new MemoryStream(Encoding.UTF8.GetBytes(text)) },
        _ => new(TarEntryType.Directory, entry),
    };
}
