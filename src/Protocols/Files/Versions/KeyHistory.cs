using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Versions;

/// <summary>A version with its position; see <see cref="VersionRow"/>.</summary>
readonly record struct ListedVersion(Bytes32 File, int Newer, long ReplacedMs, bool IsOnly);

/// <summary>A view of the versions of one key, newest first. An operation reads only a few pages of the index.
/// </summary>
/// <param name="named">The File that the key's name vertex points to.</param>
/// <param name="marks">Null if no File of the key has a version mark.</param>
sealed class KeyHistory(Bytes32? named, KeyMarks? marks = null)
{
    /// <summary>Newer versions are counted up to here. A lifecycle rule keeps at most 100.</summary>
    const int NewerMax = 1000;

    static readonly (long, ulong) HighestRank = (long.MaxValue, ulong.MaxValue);

    readonly KeyVersion? _null
        = named is { } file ? marks?.FindNull(file) ?? new KeyVersion(0, 0, file, IsMarker: false) : null;

    /// <summary>The version <c>null</c>.</summary>
    public Bytes32? Named => _null?.File;

    public KeyVersion? Newest => marks is null ? _null : UpTo(HighestRank).Cast<KeyVersion?>().FirstOrDefault();

    /// <summary>The File returned by a read without a version id.</summary>
    public Bytes32? Current => Newest is { IsMarker: false } newest ? newest.File : null;

    public bool Contains(string id) => VersionIds.PlaceOf(id) is var (order, tie)
        ? marks?.Contains(order, tie) == true
        : id == VersionIds.Null && _null is not null;

    /// <summary>The versions from the position that one has or had. That of a deleted <c>null</c> version is unknown;
    /// it counts as the newest, so that a listing skips nothing.</summary>
    /// <param name="id">Null for all versions.</param>
    public IEnumerable<ListedVersion> From(string? id)
    {
        var rank = id is null ? null : id == VersionIds.Null ? _null?.Rank : VersionIds.PlaceOf(id);
        var (newer, replacedMs) = rank is { } start ? Above(start) : default;
        using var versions = UpTo(rank ?? HighestRank).GetEnumerator();
        for (var hasNext = versions.MoveNext(); hasNext; newer++)
        {
            var version = versions.Current;
            hasNext = versions.MoveNext();
            yield return new ListedVersion(version.File, newer, replacedMs, IsOnly: newer == 0 && !hasNext);
            replacedMs = version.Order;
        }
    }

    (int Count, long OldestOrder) Above((long Order, ulong Tie) rank)
    {
        var newer = marks?.Above(rank.Order, rank.Tie).Take(NewerMax).ToList() ?? [];
        if (_null is { } version && version.Rank.CompareTo(rank) > 0)
            newer.Add(version);
        return (newer.Count, newer.Count == 0 ? 0 : newer.Min(static one => one.Order));
    }

    IEnumerable<KeyVersion> UpTo((long Order, ulong Tie) rank)
    {
        var unlisted = _null?.Rank.CompareTo(rank) <= 0 ? _null : null;
        foreach (var version in marks?.UpTo(rank.Order, rank.Tie) ?? [])
        {
            if (unlisted is { } next && next.Rank.CompareTo(version.Rank) >= 0)
            {
                yield return next;
                unlisted = null;
            }
            yield return version;
        }
        if (unlisted is { } last)
            yield return last;
    }
}
