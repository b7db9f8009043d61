using System.Collections.Concurrent;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Spaces;

namespace QuilActors.Actors.Spaces;

/// <param name="Condition">Holds while the stored head is this one.</param>
sealed record HeadVersion(SpaceHead Head, ObjectCondition Condition);

/// <summary>The heads that this node has just read. A device reads before it appends, so the append can try its
/// conditional write at once. Such a head may be outdated, and therefore never decides an answer.</summary>
sealed class RecentHeads
{
    const int CountMax = 256;

    readonly ConcurrentDictionary<(string Bucket, string Space), HeadVersion> _heads = [];

    public void Add(string bucket, string space, HeadVersion version)
    {
        if (_heads.Count >= CountMax)
            _heads.Clear();
        _heads[(bucket, space)] = version;
    }

    public HeadVersion? Take(string bucket, string space)
        => _heads.TryRemove((bucket, space), out var version) ? version : null;
}
