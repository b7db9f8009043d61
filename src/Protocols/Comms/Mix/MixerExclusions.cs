using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Mix;

/// <summary>The members that a leader excludes from mixing if it can spare them. They still send and receive.</summary>
sealed class MixerExclusions
{
    public const int BlamedRounds = 1_800;
    public const int SuspectRounds = 32;

    /// <summary>Consecutive aborts after which a member is suspected.</summary>
    const int AbortsMin = 2;

    readonly SortedDictionary<Bytes32, long> _blamedUntil = [];
    IReadOnlyList<Bytes32> _suspects = [];
    long _suspectsUntil;
    int _aborts;

    public void On(MemberBlamed blamed) => _blamedUntil[blamed.Key] = blamed.Batch + BlamedRounds;

    /// <summary>Members whose exclusion ended a run of aborts stay excluded for a while.</summary>
    public void On(BatchEnded batch, MixEpoch epoch)
    {
        if (batch.Abort is null)
        {
            if (_aborts >= AbortsMin)
                Suspect(epoch.Committee.Select(member => epoch.Keys[member]).Except(batch.Mixers));
            _aborts = 0;
        }
        else if (batch.Mixers.Count > 0 && ++_aborts == AbortsMin)
            Suspect(batch.Missing);

        void Suspect(IEnumerable<Bytes32> keys)
            => (_suspects, _suspectsUntil) = ([.. keys], batch.Batch + SuspectRounds);
    }

    /// <summary>A member, or a broken connection between two, can abort batches without leaving evidence. While aborts
    /// continue, each member but the leader is excluded in turn, by batch number so that all leaders agree.</summary>
    public IEnumerable<int> At(long batch, MixEpoch epoch)
    {
        foreach (var (key, _) in _blamedUntil.Where(one => one.Value < batch).ToList())
            _blamedUntil.Remove(key);
        var turns = epoch.Turns(batch);
        return _blamedUntil.Keys.Select(epoch.IndexOf).Union(
            _aborts > AbortsMin ? [turns[1 + batch / turns.Length % (turns.Length - 1)]]
            : batch <= _suspectsUntil ? _suspects.Select(epoch.IndexOf)
            : []);
    }
}
