using System.Collections.Immutable;
using QuilActors.Protocols.Os.Versions;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Versions;

/// <summary>The versions of one key, newest first. Operations take at most logarithmic time.</summary>
/// <param name="named">The File that the key's name vertex points to.</param>
sealed class KeyHistory(Bytes32? named)
{
    static readonly ImmutableSortedSet<Entry> NoEntries = ImmutableSortedSet.Create<Entry>(Comparer<Entry>.Create(
        static (one, other) => (other.Order, other.Tie).CompareTo((one.Order, one.Tie))));

    ImmutableSortedSet<Entry> _withIds = NoEntries;

    // The null version that the name points to and, temporarily, those that it superseded.
    ImmutableSortedSet<Entry> _nulls = NoEntries;

    /// <summary>The version <c>null</c>.</summary>
    public Bytes32? Named { get; set; } = named;

    /// <summary>No File has a version mark, so the name vertex alone describes the key.</summary>
    public bool IsPlain => _withIds.IsEmpty && _nulls.IsEmpty;

    public int Count => _withIds.Count + (Named is null ? 0 : 1);

    /// <summary>The File returned by a read without a version id.</summary>
    public Bytes32? Current => Count > 0 && this[0] is { IsMarker: false } newest ? newest.File : null;

    Entry? Null => Named is not { } file ? null
        : _nulls.Count > 0 && _nulls.FirstOrDefault(entry => entry.File == file) is var marked && marked.File == file
            ? marked : new Entry(0, 0, file, false);

    /// <param name="newer">The number of newer versions.</param>
    public Entry this[int newer] => Null is not { } entry || newer < Before(entry) ? _withIds[newer]
        : newer == Before(entry) ? entry : _withIds[newer - 1];

    public void Set(Bytes32 file, VersionMark mark, bool isThere)
    {
        var entry = new Entry(mark.Order, file.Prefix, file, mark.IsMarker);
        ref var entries = ref mark.IsNull ? ref _nulls : ref _withIds;
        entries = isThere ? entries.Add(entry) : entries.Remove(entry);
    }

    /// <summary>The position that a version has or had. That of a deleted <c>null</c> version is unknown; it counts as
    /// the newest, so that a listing skips nothing.</summary>
    public (int Newer, bool IsThere) Find(string id)
    {
        if (VersionIds.PlaceOf(id) is not var (order, tie))
            return id == VersionIds.Null && Null is { } entry ? (Before(entry), true) : (0, false);
        var wanted = new Entry(order, tie, default, false);
        var isBehindNull = Null is { } other && NoEntries.KeyComparer.Compare(other, wanted) < 0;
        return (Before(wanted) + (isBehindNull ? 1 : 0), _withIds.Contains(wanted));
    }

    int Before(Entry entry) => _withIds.IndexOf(entry) is var at && at < 0 ? ~at : at;

    public readonly record struct Entry(long Order, ulong Tie, Bytes32 File, bool IsMarker);
}
