using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>Confirms on the monotonic clock that a blob which no atom names is not part of a running upload. The age
/// that a store reports comes from a wall clock, so after a jump a new blob looks old.</summary>
/// <param name="period">How long a blob must be observed without being stored again.</param>
sealed class OrphanWatch(TimeSpan period)
{
    /// <summary>Further blobs wait for a later sweep.</summary>
    const int WatchedMax = 1 << 17;

    /// <summary>Allows for the time between reading an age and reporting it.</summary>
    static readonly TimeSpan AgeError = TimeSpan.FromMinutes(1);

    Dictionary<Bytes32, (Instant At, TimeSpan Age)> _earlier = [], _current = [];

    public int Count => _earlier.Count + _current.Count;

    public bool IsEmpty => Count == 0;

    /// <summary>Records that a sweep found the blob unnamed.</summary>
    /// <param name="age">As the store reports it.</param>
    /// <param name="steady">The time of that report, on a clock that is never set.</param>
    /// <returns>Whether it has aged in step with that clock for the whole period.</returns>
    public bool Observe(Bytes32 hash, TimeSpan age, Instant steady)
    {
        if (!(_current.Remove(hash, out var first) || _earlier.Remove(hash, out first))
            || (age - first.Age - (steady - first.At)).Duration() > AgeError)
            first = (steady, age);
        if (_current.Count < WatchedMax)
            _current[hash] = first;
        return steady - first.At >= period;
    }

    /// <summary>Forgets the blobs that a complete sweep has not observed.</summary>
    public void EndSweep() => (_earlier, _current) = (_current, []);
}
