using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Keys;

/// <summary>One node's part in agreeing on the key history. It needs a majority of the active members, but neither
/// finality nor the service table, whose leader may be the stolen node.</summary>
/// <remarks>After each input the caller stores the acceptor's state if that was replaced. Only then may it reply, send
/// the requests of <see cref="RequestFor"/> or use the ring.</remarks>
sealed class KeyAgreement(KeyAcceptor own)
{
    KeyChange? _goal;
    KeyRound? _round;

    /// <summary>The promise at the previous tick. While it keeps rising, another proposer is at work.</summary>
    Ballot _ticked;

    public KeyAcceptor Own => own;

    public KeyPeers Peers { get; } = new(own);

    /// <summary>Whether a change that was proposed here may still be chosen.</summary>
    public bool IsUndecided => own.State.Accepted is not null;

    /// <summary>Whether <see cref="OnTick"/> and repeated requests are needed.</summary>
    public bool HasWork => _goal is not null || IsUndecided || Peers.Connected.Any(Peers.NeedsComparing);

    KeyHistory History => own.Ring.History;

    /// <summary>Why this node cannot propose the change; null if it can, or if the change is made.</summary>
    public string? ObstacleTo(KeyChange change)
    {
        if (change.IsIn(History))
            return null;
        if (!Peers.AreChangesAllowed)
            return "the chain's level is too low for a change of keys; run `quil upgrade finish` first";
        if (!own.IsVoter(own.Self) || Peers.Review().IsExcluded)
            return "this node is not an active member; ask one with --node";
        return own.ObstacleTo(change) ?? (History.With(change).Excludes(own.Self)
            ? "a node cannot exclude itself; ask another member with --node" : null);
    }

    public void Propose(KeyChange change)
    {
        (_goal, _round) = (change, null);
        BeginRound(change);
    }

    /// <summary>Stops proposing. A change that this node has accepted is still completed.</summary>
    public void Withdraw() => (_goal, _round) = (null, null);

    /// <summary>Whether a majority has adopted the change, so that every returning member learns of it.</summary>
    public bool IsSettled(KeyChange change) => change.IsIn(History)
        && own.IsMajority(own.Voters.Where(voter => Peers.HistoryOf(voter) is { } known && change.IsIn(known)));

    /// <summary>Retries a proposal that lost, or completes that of a proposer that has stopped. Call it at random
    /// intervals, so that two proposers do not keep overtaking each other.</summary>
    public void OnTick()
    {
        (var isQuiet, _ticked) = (_ticked == own.State.Promised, own.State.Promised);
        if (isQuiet && _round is not { IsOver: false } && (_goal ?? own.State.Accepted?.Change) is { } change)
            BeginRound(change);
    }

    /// <returns>Null if there is nothing to ask or tell this peer.</returns>
    public KeyRequest? RequestFor(Bytes32 peer)
        => _round is { } round && round.Awaits(peer) ? new(History, own.State.Votes, round.Ballot, round.Value)
            : Peers.NeedsComparing(peer) ? new(History, own.State.Votes) : null;

    /// <returns>Null for an excluded peer, whose key may open earlier epochs of the history.</returns>
    public KeyState? Answer(Bytes32 peer, KeyRequest request)
    {
        own.Learn(request.History, request.Votes);
        if (History.Excludes(peer))
            return null;
        Peers.OnHeard(peer, request.History);
        if (request.Ballot.Proposer == peer && request.History.Hash == History.Hash && own.IsVoter(peer)
            && Peers.AreChangesAllowed && Peers.Review().Clears(peer))
            own.Consider(request.Ballot, request.Change);
        return own.State;
    }

    public void OnReply(Bytes32 peer, KeyState? reply)
    {
        if (reply is not null)
        {
            own.Learn(reply.History, reply.Votes);
            _round?.OnReply(peer, reply);
        }
        Peers.OnHeard(peer, reply?.History);
    }

    void BeginRound(KeyChange change)
    {
        if (change.IsIn(History) || own.ObstacleTo(change) is not null || !own.IsVoter(own.Self))
            return;
        _round = new KeyRound(own, new Ballot(own.State.Promised.Round + 1, own.Self), change);
        _round.Begin();
    }
}
