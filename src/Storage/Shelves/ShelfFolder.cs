using System.Globalization;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Shelves;

/// <summary>A folder for each shard that has shelves: numbered files, and the list of those that a start goes on from.
/// All of it may be deleted at any time.</summary>
public sealed class ShelfFolder(string root) : IShelfStore
{
    public IShelfFiles Open(uint shard, Action onDamage) => new ShelfFiles(PathOf(shard), onDamage);

    public void Remove(uint shard) => ShelfFiles.Try(() => Directory.Delete(PathOf(shard), recursive: true));

    string PathOf(uint shard) => Path.Combine(root, shard.ToString(CultureInfo.InvariantCulture));
}
