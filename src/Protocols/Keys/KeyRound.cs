using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Keys;

/// <summary>The proposer of Paxos, for one ballot.</summary>
sealed class KeyRound(KeyAcceptor own, Ballot ballot, KeyChange goal)
{
    readonly KeyHistory _before = own.Ring.History, _wanted = own.Ring.History.With(goal);
    readonly SortedDictionary<Bytes32, AcceptedChange?> _promises = [];

    public Ballot Ballot => ballot;

    /// <summary>Null until a majority has promised. Then the goal, unless an earlier change may have been chosen.
    /// </summary>
    public KeyChange? Value { get; private set; }

    /// <summary>A change was chosen, or a higher ballot has begun.</summary>
    public bool IsOver => own.Ring.History != _before || own.State.Promised.IsAbove(ballot);

    /// <summary>Those whom the goal excludes are not asked, so it succeeds only with a majority of the rest.</summary>
    public bool Awaits(Bytes32 node) => !IsOver && own.IsVoter(node) && !_wanted.Excludes(node)
        && (!_promises.TryGetValue(node, out var accepted) || (Value is not null && accepted?.Vote.Ballot != ballot));

    public void Begin() => AskSelf();

    public void OnReply(Bytes32 node, KeyState reply)
    {
        if (!Awaits(node) || reply.History.Hash != _before.Hash)
            return;
        if (reply.Promised != ballot)
        {
            own.Consider(reply.Promised, null);
            return;
        }
        _promises[node] = reply.Accepted;
        var accepted = _promises.Values.OfType<AcceptedChange>().ToList();
        if (Value is not null)
            own.Learn(_before.With(Value), accepted.ConvertAll(static one => one.Vote));
        else if (own.IsMajority(_promises.Keys))
        {
            Value = accepted.MaxBy(static one => (one.Vote.Ballot.Round, one.Vote.Ballot.Proposer))?.Change ?? goal;
            AskSelf();
        }
    }

    void AskSelf()
    {
        own.Consider(ballot, Value);
        OnReply(own.Self, own.State);
    }
}
