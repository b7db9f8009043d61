using System.Collections.Immutable;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>A checkpoint as recorded in the state of later frames.</summary>
/// <param name="At">Its number and selector.</param>
/// <param name="Earned">Total earnings up to it, by prover. They can be claimed once it is final.</param>
/// <param name="Voters">The voters for votes that have it as their source.</param>
/// <param name="Voted">Indices of the voters whose vote for the next checkpoint is included in the branch.</param>
sealed record RecordedCheckpoint(
    Checkpoint At, ImmutableSortedDictionary<Bytes32, UInt128> Earned, ImmutableArray<Voter> Voters,
    ImmutableSortedSet<int> Voted)
{
    /// <summary>More than two thirds voted from here to the next checkpoint. Honest members vote only from a justified
    /// checkpoint, so this one is justified, and therefore final.</summary>
    public bool IsFinal => Voter.AreQuorum(Voters, Voted);
}

/// <summary>On-chain finality: counts the votes included in a branch's frames, so that all nodes with the branch agree
/// on the result, whatever gossip they received. Only votes between consecutive checkpoints count.</summary>
sealed class BranchVotes(Genesis genesis, SignatureScheme signatures)
{
    readonly ulong _frames = (ulong)genesis.Profile.CheckpointFrames;

    /// <summary>Selects the votes that a child of the parent includes.</summary>
    /// <param name="known">Votes that have been verified.</param>
    public IReadOnlyList<Vote> Cut(FrameNode parent, IEnumerable<Vote> known)
    {
        var state = parent.StateForChild(genesis.Profile);
        return [.. known.Where(vote => Find(state, vote) is not null).OrderBy(vote => vote.Source.Number)
            .ThenBy(vote => vote.Voter).DistinctBy(vote => (vote.Source.Number, vote.Voter))
            .Take(FrameLimits.VotesMax)];
    }

    /// <summary>Counts the votes of a frame; null when one is not valid.</summary>
    /// <param name="state">The state after the frame's parent.</param>
    internal ChainState? Count(ChainState state, IReadOnlyList<Vote> votes)
    {
        if (votes.Count == 0)
            return state;
        var checkpoints = state.Checkpoints.ToDictionary(past => past.At.Number);
        for (var i = 0; i < votes.Count; i++)
        {
            var vote = votes[i];
            if (Find(state, vote) is not var (past, place) || !signatures.Verify(
                past.Voters[place].PublicKey.ToArray(), vote.SignedHash().ToArray(), vote.Signature.Span)
                || (i > 0 && (votes[i - 1].Source.Number, votes[i - 1].Voter).CompareTo(
                    (vote.Source.Number, vote.Voter)) >= 0))
                return null;
            past = checkpoints[vote.Source.Number];
            checkpoints[vote.Source.Number] = past with { Voted = past.Voted.Add(place) };
        }
        return state.WithVotes([.. state.Checkpoints.Select(past => checkpoints[past.At.Number])]);
    }

    (RecordedCheckpoint Past, int Place)? Find(ChainState state, Vote vote)
    {
        if (vote.Filter != genesis.Filter || vote.Target.Number != vote.Source.Number + _frames)
            return null;
        var source = state.Checkpoints.FirstOrDefault(past => past.At == vote.Source);
        if (source is null || !state.Checkpoints.Any(past => past.At == vote.Target))
            return null;
        var place = Voter.IndexOf(source.Voters, vote.Voter);
        return place < 0 || source.Voted.Contains(place) ? null : (source, place);
    }
}
