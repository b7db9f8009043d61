using System.Collections.Immutable;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>A sliding window of the checkpoints on the head's branch and their voters, as long as the reel.</summary>
/// <param name="frames">The checkpoint interval.</param>
/// <param name="first">The genesis voters.</param>
/// <param name="votersOf">Builds a voter set.</param>
sealed class CheckpointWindow(ulong frames, VoterSet first, Func<ImmutableArray<Voter>, VoterSet> votersOf)
{
    readonly SortedList<ulong, (Bytes32 Selector, VoterSet Voters)> _checkpoints = [];

    /// <summary>The checkpoints of all branches that are not older than <see cref="Final"/>.</summary>
    readonly Dictionary<Checkpoint, (Checkpoint Previous, VoterSet Voters)> _tree = [];

    /// <summary>On an open chain, the newest final checkpoint; otherwise 0. Votes from older sources do not count,
    /// because their voters may have nothing left to lose.</summary>
    public ulong Final { get; set => field = Math.Max(field, value); }

    public int ReelFrames { get; set; } = ConsensusLimits.ReelFrames;

    public ulong Head { get; private set; }

    /// <summary>Whether the head's timestamp is close to the current time.</summary>
    public bool IsHeadRecent { get; private set; }

    /// <summary>Number of the first recent head since the start; null until there is one.</summary>
    public ulong? FirstRecentHead { get; private set; }

    public Checkpoint? Newest
        => _checkpoints.Count == 0 ? null : new Checkpoint(_checkpoints.Keys[^1], _checkpoints.Values[^1].Selector);

    public void Follow(
        ulong above, IEnumerable<(Checkpoint At, ImmutableArray<Voter> Voters)> joined, ulong head, bool isNews)
    {
        while (_checkpoints.Count > 0 && _checkpoints.Keys[^1] > above)
            _checkpoints.RemoveAt(_checkpoints.Count - 1);
        foreach (var (at, voters) in joined)
            _checkpoints[at.Number] = (at.Selector, SetOf(voters));
        while (_checkpoints.Count > ReelFrames / (int)frames)
            _checkpoints.RemoveAt(0);
        (Head, IsHeadRecent) = (head, isNews);
        if (isNews)
            FirstRecentHead ??= head;
    }

    /// <summary>Notes a checkpoint of any branch. A quorum can justify a lighter branch, and the others must be able
    /// to verify that certificate, or they would never follow.</summary>
    public void Add(FrameNode checkpoint)
    {
        var previous = checkpoint.State.Checkpoints.LastOrDefault()?.At ?? default;
        _tree[new Checkpoint(checkpoint.Number, checkpoint.Selector)] = (previous, SetOf(checkpoint.State.Voters));
        foreach (var old in _tree.Keys.Where(at => at.Number < Final || at.Number + (ulong)ReelFrames < Head))
            _tree.Remove(old);
    }

    /// <summary>Whether the checkpoint is on the branch. One older than the window is assumed to be, since no reorg is
    /// that deep.</summary>
    public bool Has(Checkpoint checkpoint) => checkpoint.Number == 0
        || (_checkpoints.TryGetValue(checkpoint.Number, out var known) ? known.Selector == checkpoint.Selector
            : _checkpoints.Count > 0 && checkpoint.Number < _checkpoints.Keys[0]);

    /// <summary>The first checkpoint of the branch that is not before this frame.</summary>
    public Checkpoint? FirstAtOrAfter(ulong frame)
        => _checkpoints.Keys.FirstOrDefault(number => number >= frame) is > 0 and var number
            ? new Checkpoint(number, _checkpoints[number].Selector) : null;

    /// <summary>The voters for votes that have this checkpoint as their source.</summary>
    /// <param name="isSure">False if the checkpoint is on an unknown branch, whose members may differ.</param>
    public VoterSet VotersAt(Checkpoint checkpoint, out bool isSure)
    {
        isSure = Has(checkpoint);
        if (checkpoint.Number == 0)
            return first;
        if (!isSure && DescendsFromFinal(checkpoint))
        {
            isSure = true;
            return _tree[checkpoint].Voters;
        }
        var nearest = _checkpoints.Keys.LastOrDefault(number => number <= checkpoint.Number);
        return nearest > 0 ? _checkpoints[nearest].Voters
            : _checkpoints.Count > 0 ? _checkpoints.Values[0].Voters : first;
    }

    bool DescendsFromFinal(Checkpoint checkpoint)
    {
        while (!Has(checkpoint) && _tree.TryGetValue(checkpoint, out var known))
            checkpoint = known.Previous;
        return Has(checkpoint) && checkpoint.Number >= Final;
    }

    VoterSet SetOf(ImmutableArray<Voter> voters)
    {
        var last = _checkpoints.Count == 0 ? first : _checkpoints.Values[^1].Voters;
        return last.Equals(voters) ? last : votersOf(voters);
    }
}
