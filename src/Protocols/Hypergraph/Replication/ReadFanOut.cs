using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Replication;

/// <summary>Chooses whom a quorum read asks. Under sustained load it asks only the members that formed the last quorum,
/// and hedges by asking the rest if those fail or are slow. Any majority is a quorum, so this affects only speed.
/// </summary>
sealed class ReadFanOut
{
    /// <summary>The longest wait before the rest is asked, and the longest gap between sustained reads.</summary>
    public static readonly TimeSpan HedgeAfter = TimeSpan.FromMilliseconds(40);

    /// <summary>So many reads in quick succession are sustained load.</summary>
    public const int SustainedReads = 32;

    readonly HashSet<Bytes32> _awaited = [], _answered = [];
    Bytes32[] _rest = [];
    Instant _begun;
    int _streak;
    bool _isReached;

    public bool CanHedge => _rest.Length > 0;

    /// <summary>Begins a read.</summary>
    /// <returns>The members to ask now.</returns>
    public Bytes32[] Begin(IReadOnlyList<Bytes32> others, Instant now)
    {
        _streak = _isReached && now - _begun < HedgeAfter ? Math.Min(_streak + 1, SustainedReads) : 0;
        var isNarrow = _streak == SustainedReads && others.Any(_answered.Contains);
        Bytes32[] first = [.. isNarrow ? others.Where(_answered.Contains) : others];
        (_rest, _begun, _isReached) = ([.. others.Except(first)], now, false);
        _answered.Clear();
        _awaited.Clear();
        _awaited.UnionWith(first);
        return first;
    }

    /// <param name="isReached">Whether the read has its quorum now.</param>
    /// <returns>Further members to ask.</returns>
    public Bytes32[] OnAnswer(Bytes32 member, bool isReached)
    {
        if (_isReached)
            return [];
        _answered.Add(member);
        _awaited.Remove(member);
        if (isReached)
            (_isReached, _rest) = (true, []);
        return _awaited.Count == 0 ? Hedge() : [];
    }

    /// <returns>The members that the read has not asked yet, unless it has its quorum.</returns>
    public Bytes32[] Hedge()
    {
        var rest = _rest;
        _rest = [];
        return rest;
    }
}
