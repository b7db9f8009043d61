using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Keys;

/// <summary>The acceptor and learner of Paxos, with one instance for each change of the key history. Unlike in Paxos,
/// votes are signed and a learner checks them, so a minority of stolen keys cannot make it adopt anything.</summary>
/// <param name="network">The filter of the genesis.</param>
sealed class KeyAcceptor(
    Bytes32 self, ReadOnlyMemory<byte> seed, Bytes32 network, SignatureScheme signatures, KeyRing ring)
{
    /// <summary>A promise rises by at most this much, so that a thief cannot use up the rounds.</summary>
    const ulong RoundStepMax = 1 << 20;

    public Bytes32 Self => self;

    public KeyRing Ring { get; private set; } = ring;

    /// <summary>Replaced on every change.</summary>
    public KeyState State { get; private set; } = KeyState.Of(ring.History);

    /// <summary>The active members. Excluded ones count as silent until the chain removes them.</summary>
    public IReadOnlyList<Bytes32> Voters { get; set; } = [];

    KeyHistory History => Ring.History;

    /// <exception cref="InvalidDataException">The state belongs to another node or account.</exception>
    public void Restore(KeyState stored)
        => (Ring, State) = (Ring.FollowStored(stored.History, self, seed.Span), stored);

    public bool IsVoter(Bytes32 node) => Voters.Contains(node) && !History.Excludes(node);

    public bool IsMajority(IEnumerable<Bytes32> nodes) => nodes.Distinct().Count(IsVoter) > Voters.Count / 2;

    /// <summary>Why no member should accept the change; null if it is valid and leaves a majority.</summary>
    public string? ObstacleTo(KeyChange change)
    {
        var left = Voters.Count - Voters.Count(History.With(change).Excludes);
        return History.ObstacleTo(change) ?? (left > Voters.Count / 2 ? null
            : $"only {left} of the {Voters.Count} active members would remain, which is no majority; add a member, "
                + "or wait until `quil shard members` shows no revoked one as Active");
    }

    /// <summary>Adopts a longer history that the votes prove, or collects endorsements of the present one.</summary>
    public void Learn(KeyHistory offered, IEnumerable<KeyVote> votes)
    {
        if (offered.Changes.Count > History.Changes.Count && FindProof(offered, votes) is { } proof
            && offered.Continues(History) && Ring.Follow(offered, self, seed.Span) is { } next)
            (Ring, State) = (next, new KeyState(offered, proof));
        if (History.IsEmpty)
            return;
        var added = offered.Hash != History.Hash ? [] : Verified(History,
            votes.Where(vote => vote.IsEndorsement && vote.Voter != self && !HasEndorsed(vote.Voter)));
        if (!HasEndorsed(self))
            added.Add(Sign(History, default));
        if (added.Count == 0)
            return;
        // The votes of former members still convince a node whose chain is behind.
        var all = added.Concat(State.Votes).DistinctBy(static vote => vote.Voter);
        State = State with { Votes = [.. all.Take(2 * KeyHistory.NodesMax)] };
    }

    /// <summary>Promises the ballot, and accepts the change if there is one.</summary>
    public void Consider(Ballot ballot, KeyChange? change)
    {
        if (ballot.Round > State.Promised.Round + RoundStepMax)
            State = State with { Promised = new(State.Promised.Round + RoundStepMax, Bytes32.Zero) };
        else if (ballot.IsAbove(State.Promised))
            State = State with { Promised = ballot };
        if (change is null || ballot != State.Promised || ballot == State.Accepted?.Vote.Ballot
            || ObstacleTo(change) is not null)
            return;
        var next = History.With(change);
        if (Ring.Follow(next, self, seed.Span) is not null)
            State = State with { Accepted = new(change, Sign(next, ballot)) };
    }

    bool HasEndorsed(Bytes32 node) => State.Votes.Any(vote => vote.Voter == node && vote.IsEndorsement);

    /// <summary>The votes of a majority in one ballot. An endorsement counts in every ballot.</summary>
    List<KeyVote>? FindProof(KeyHistory history, IEnumerable<KeyVote> votes)
    {
        var valid = Verified(history, votes);
        return valid.Select(one => valid.FindAll(vote => vote.IsEndorsement || vote.Ballot == one.Ballot))
            .FirstOrDefault(agreeing => IsMajority(agreeing.Select(static vote => vote.Voter)));
    }

    List<KeyVote> Verified(KeyHistory history, IEnumerable<KeyVote> votes)
        => [.. votes.DistinctBy(static vote => vote.Voter).Where(vote => IsVoter(vote.Voter)
            && signatures.Verify(vote.Voter.ToArray(), KeyVote.Digest(network, history, vote.Ballot), vote.Signature))];

    KeyVote Sign(KeyHistory history, Ballot ballot)
        => new(self, ballot, signatures.Sign(seed.Span, KeyVote.Digest(network, history, ballot)));
}
