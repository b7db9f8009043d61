using System.Globalization;
using QuilActors.Storage.Lsm;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Shelves;

/// <summary>The LSM store on disk: one directory per flushed shard, with numbered files and a manifest. All of it is
/// derived from the journal and may be deleted at any time.</summary>
public sealed class ShelfFolder(string root) : IShelfStore
{
    /// <summary>The store in the data folder of a node or machine.</summary>
    public static ShelfFolder In(string data) => new(Path.Combine(data, "index", "shelves"));

    public IShelfFiles Open(uint shard, Action onDamage) => new LsmDirectory(PathOf(shard), onDamage);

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
