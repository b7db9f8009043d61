using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>Recognizes the files of embedded databases, such as SQLite's, and those of Redis.</summary>
static partial class DatabaseFiles
{
    /// <summary>Their usual names, as ignore patterns.</summary>
    public static readonly string[] Patterns =
        ["*.db", "*.sqlite", "*.sqlite3", "*.rdb", "*.aof", "*.aof.manifest", "*.db-*", "*.sqlite-*", "*.sqlite3-*"];

    const int PageBytesMin = 512;

    [GeneratedRegex(@"\.((db|sqlite3?)(-wal|-shm|-journal)?|rdb|aof(\.manifest)?)$")]
    private static partial Regex Name();

    public static bool HasName(string path) => Name().IsMatch(path);

    /// <summary>SQLite's files may have any name. Text in a .db file is a setting, such as a DNS zone.</summary>
    public static bool Is(TreeEntry entry)
    {
        if (entry.Info is not FileInfo || entry.LinkTarget is not null)
            return false;
        if (entry.Info.FullName is [.. var main, '-', 'w', 'a', 'l'] && File.Exists(main))
            return Is(new(main, new FileInfo(main)));
        return entry.Info.Extension == ".db" ? entry.Length == 0 || HeadOf(entry).Contains((byte)0)
            : HasName(entry.Info.Name) || (entry.Length > 0 && entry.Length % PageBytesMin == 0
                && HeadOf(entry).AsSpan().StartsWith("SQLite format 3\0"u8));
    }

    static byte[] HeadOf(TreeEntry entry)
    {
        using var reader = new BinaryReader(new FileStream(
            entry.Info.FullName, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return reader.ReadBytes(PageBytesMin);
    }
}
