using System.Globalization;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Shelves;

/// <summary>A folder for each shard that has shelves: numbered files, and the list of those that a start goes on from.
/// All of it may be deleted at any time.</summary>
public sealed class ShelfFolder(string root) : IShelfStore
{
    /// <summary>Of a node, or of one of its machines.</summary>
    public static ShelfFolder In(string data) => new(Path.Combine(data, "index", "shelves"));

    public IShelfFiles Open(uint shard, Action onDamage) => new ShelfFiles(PathOf(shard), onDamage);

    public void Remove(uint shard) => ShelfFiles.Try(() => Directory.Delete(PathOf(shard), recursive: true));

    public void RemoveBefore(uint shard) => ShelfFiles.Try(() =>
    {
        foreach (var folder in Directory.Exists(root) ? Directory.GetDirectories(root) : [])
        {
            if (uint.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var number) && number < shard)
                Remove(number);
        }
    });

    string PathOf(uint shard) => Path.Combine(root, shard.ToString(CultureInfo.InvariantCulture));
}
