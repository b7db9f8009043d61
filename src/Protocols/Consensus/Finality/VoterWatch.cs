using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Consensus;

/// <summary>Extends a <see cref="VoterTrail"/> as the chain grows. It uses the votes in frames rather than gossip, so a
/// node that is catching up also sees every change.</summary>
sealed class VoterWatch(Genesis genesis, SignatureScheme signatures)
{
    /// <summary>Checkpoints that are not final yet and whose voters differ from the trail's.</summary>
    readonly List<Awaited> _awaited = [];

    public VoterTrail Trail { get; set; } = VoterTrail.None;

    internal SeatTrail Seats { get; set; } = SeatTrail.None;

    /// <summary>A frame joined the head's branch.</summary>
    public void On(FrameNode node)
    {
        // Drop checkpoints that a reorg has undone, or that are too old for frames to include their votes.
        var frames = (ulong)genesis.Profile.CheckpointFrames;
        _awaited.RemoveAll(one => one.Header.Number >= node.Number
            || one.Header.Number + ChainState.CheckpointsMax * frames < node.Number);
        foreach (var vote in node.Frame.Body.Votes)
            Count(vote);
        if (node.Number % frames == 0 && IsNew(node.Number, node.State))
            _awaited.Add(new Awaited(new Checkpoint(node.Number, node.Selector), node.Header, node.State, []));
    }

    bool IsNew(ulong frame, ChainState state) => state.Validators.IsOpen
        ? Seats.Needs(frame, state.Validators.Committee)
        : (Trail.Links is [] || frame > Trail.Links[^1].Header.Number)
            && !state.Voters.SequenceEqual(Trail.Voters(genesis));

    void Count(Vote vote)
    {
        if (_awaited.Find(one => one.At == vote.Source) is not var (at, header, state, votes))
            return;
        votes.RemoveAll(known => known.Voter == vote.Voter || known.Target != vote.Target);
        votes.Add(vote);
        if (new VoterSet(genesis, signatures, state.Voters).Certify(votes) is not { } certificate)
            return;
        if (state.Validators.IsOpen)
            Seats = Seats.With(new SeatLink(certificate, header, SeatProof.Of(state)), genesis.Profile);
        else if (Trail.To(new VoterLink(certificate, header, state.Ring), genesis) is { } next)
            Trail = next;
        else
            return;
        _awaited.RemoveAll(one => one.At.Number <= at.Number || !IsNew(one.At.Number, one.State));
    }

    sealed record Awaited(Checkpoint At, FrameHeader Header, ChainState State, List<Vote> Votes);
}
