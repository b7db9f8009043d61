using System.Globalization;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Storage.Encryption;

namespace QuilActors.Storage.Indexes;

/// <summary>A folder of SQLite files named <c>OWNER-NUMBER.db</c>. It may be deleted at any time.</summary>
/// <param name="root">Created with the first file.</param>
/// <param name="key">Null if the files need not be secret.</param>
sealed class IndexFolder(string root, StorageKey? key = null) : IIndexFolder
{
    /// <summary>SQLite has no checksums, so a file without secrets is encrypted too, for its pages' tags.</summary>
    static readonly StorageKey PublicKey = new(new byte[32]);

    readonly Lock _gate = new();
    readonly Dictionary<IndexName, SqliteIndexFile> _opened = [];

    /// <summary>The bytes that a write may take. It may use half of the journal's reserve, so that it has room when
    /// uploads stop.</summary>
    public Func<DriveInfo, long> SpareBytes { get; init; }
        = static drive => DiskPolicy.SpareBytes(DiskUse.Metadata, (drive.AvailableFreeSpace, drive.TotalSize));

    public IReadOnlyList<IndexName> List()
    {
        try
        {
            return Directory.Exists(root)
                ? [.. Directory.GetFiles(root, "*.db").Select(NameOf).OfType<IndexName>()]
                : [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <summary>A file has one user: opening it closes it for an actor that has not finished stopping.</summary>
    public IIndexFile Open(IndexName name)
    {
        var path = Path.GetFullPath(Path.Combine(root, $"{name.Owner}-{name.Number}.db"));
        lock (_gate)
        {
            _opened.GetValueOrDefault(name)?.Close();
            return _opened[name] = new SqliteIndexFile(path, key ?? PublicKey, SpareBytes);
        }
    }

    static IndexName? NameOf(string path) => Path.GetFileNameWithoutExtension(path).Split('-') is [var owner, var text]
        && uint.TryParse(text, CultureInfo.InvariantCulture, out var number) ? new IndexName(owner, number) : null;
}
