using System.Globalization;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Lsm;

/// <summary>The LSM store on disk: one directory per flushed shard, with numbered files and a manifest. All of it is
/// derived from the journal and may be deleted at any time.</summary>
sealed class LsmFolder(string root) : ILsmStore
{
    StorageKey? Key { get; init; }

    /// <summary>The store in the data folder of a node or machine.</summary>
    public static LsmFolder In(string data) => In(data, null);

    /// <param name="key">Null if the files are not encrypted. Those with another key are rebuilt.</param>
    internal static LsmFolder In(string data, StorageKey? key)
        => new(Path.Combine(data, "index", "shelves")) { Key = key };

    public ILsmFiles Open(uint shard, Action onDamage) => new LsmDirectory(PathOf(shard), onDamage, Key);

    public void Remove(uint shard) => LsmDirectory.Try(() => Directory.Delete(PathOf(shard), recursive: true));

    public void RemoveBefore(uint shard) => LsmDirectory.Try(() =>
    {
        foreach (var folder in Directory.Exists(root) ? Directory.GetDirectories(root) : [])
        {
            if (uint.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var number) && number < shard)
                Remove(number);
        }
    });

    string PathOf(uint shard) => Path.Combine(root, shard.ToString(CultureInfo.InvariantCulture));
}
