using QuilActors.Protocols.Os.Versions;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Versions;

/// <summary>A view of the versions of one key, newest first. An operation reads only a few pages of the index.
/// </summary>
sealed class KeyHistory
{
    readonly KeyMarks? _marks;
    readonly KeyVersion? _null;
    readonly int _newerThanNull;

    /// <param name="named">The File that the key's name vertex points to.</param>
    /// <param name="marks">Null if no File of the key has a version mark.</param>
    public KeyHistory(Bytes32? named, KeyMarks? marks = null)
    {
        (_marks, Count) = (marks, (marks?.Count ?? 0) + (named is null ? 0 : 1));
        if (named is not { } file)
            return;
        var version = marks?.FindNull(file) ?? new KeyVersion(0, 0, file, false);
        (_null, _newerThanNull) = (version, marks?.CountNewer(version.Order, version.Tie) ?? 0);
    }

    /// <summary>The version <c>null</c>.</summary>
    public Bytes32? Named => _null?.File;

    public int Count { get; }

    /// <summary>The File returned by a read without a version id.</summary>
    public Bytes32? Current => Count > 0 && this[0] is { IsMarker: false } newest ? newest.File : null;

    /// <param name="newer">The number of newer versions.</param>
    public KeyVersion this[int newer] => _null is not { } version || newer < _newerThanNull ? _marks![newer]
        : newer == _newerThanNull ? version : _marks![newer - 1];

    /// <summary>The position that a version has or had. That of a deleted <c>null</c> version is unknown; it counts as
    /// the newest, so that a listing skips nothing.</summary>
    public (int Newer, bool IsThere) Find(string id)
    {
        if (VersionIds.PlaceOf(id) is not var (order, tie))
            return id == VersionIds.Null && _null is not null ? (_newerThanNull, true) : (0, false);
        var isBehindNull = _null is { } other && (other.Order, other.Tie).CompareTo((order, tie)) > 0;
        return ((_marks?.CountNewer(order, tie) ?? 0) + (isBehindNull ? 1 : 0), _marks?.Contains(order, tie) == true);
    }
}
