using System.Formats.Tar;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Moves SQLite files from among an app's code into its volume, and leaves links. SQLite follows a link, and
/// keeps its journal beside the target.</summary>
static class LinkedFiles
{
    public const string Folder = $"{ProcessSpec.AppPath}/{Name}";

    const string Name = ".sqlite";
    const UnixFileMode FolderMode = (UnixFileMode)0b111_101_101, FileMode = (UnixFileMode)0b110_100_100;

    /// <summary>Adds an archive over the others. A new volume starts with the files that the build has.</summary>
    /// <param name="paths">Relative to /app.</param>
    public static AppProcess AddTo(AppProcess process, IReadOnlyList<string> paths, BuildFolder folder)
    {
        if (paths is [])
            return process;
        var top = process.Image is null ? "" : $"{ProcessSpec.AppPath[1..]}/";
        var archive = TarPacker.Compress(folder.PathOf("links.tar.gz"), output =>
        {
            using var tar = new TarWriter(output, TarEntryFormat.Gnu, leaveOpen: true);
            var folders = paths.SelectMany(path => new[] { top + path, $"{top}{Name}/{path}" })
                .SelectMany(FoldersAbove);
            foreach (var one in folders.Distinct())
                tar.WriteEntry(Entry(TarEntryType.Directory, one, FolderMode));
            foreach (var path in paths)
            {
                var link = Entry(TarEntryType.SymbolicLink, top + path, FolderMode);
                link.LinkName = $"{Folder}/{path}";
                tar.WriteEntry(link);
                if (new FileInfo(folder.Copy.PathOf(path)) is not { Exists: true, LinkTarget: null, Length: > 0 } file)
                    continue;
                using var content = file.OpenRead();
                var copy = Entry(TarEntryType.RegularFile, $"{top}{Name}/{path}", FileMode);
                copy.DataStream = content;
                tar.WriteEntry(copy);
            }
        });
        return process with { Archives = [.. process.Archives, archive] };
    }

    static IEnumerable<string> FoldersAbove(string path)
        => Enumerable.Range(0, path.Length).Where(at => path[at] == '/').Select(at => path[..at]);

    static GnuTarEntry Entry(TarEntryType type, string path, UnixFileMode mode)
        => new(type, path) { ModificationTime = DateTimeOffset.UnixEpoch, Mode = mode };
}
