using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ledger;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>To /user/consensus: the sender's child answers queries from now on.</summary>
sealed record QueriesServed(IActorRef By);

/// <summary>From the chain: this frame is the head, and is in the journal.</summary>
sealed record HeadStored(FrameNode Head);

/// <summary>filter-&lt;id&gt;/queries: answers the queries about coins from the node's <see cref="CoinIndex"/>, and
/// routes those about frames and earnings. They do not pass the coordinator, so they never wait for requests or for a
/// draft.</summary>
sealed class ChainQueryActor : ReceiveActor, IInspectable
{
    /// <summary>A frame is final two checkpoints later, unless votes are late.</summary>
    const int CheckpointsKept = 4;

    readonly ConsensusProfile _profile;
    readonly Queue<(Bytes32 Selector, CoinIndex Coins)> _checkpoints = new();
    CoinIndex _coins = CoinIndex.Empty;
    FrameNode? _head;

    public ChainQueryActor(
        ConsensusProfile profile, IActorRef reel, IActorRef scores, IActorRef finality, IActorRef voters)
    {
        _profile = profile;
        Receive<HeadStored>(stored => Follow(stored.Head));
        Receive<GetCoins>(query => Sender.Tell(CoinsOf(query.Owner)));
        Receive<GetCoinIndex>(_ => Sender.Tell(_coins));
        Receive<GetSuccessions>(query => Sender.Tell(_head is { State: var state } head
            ? new SuccessionsRead(new(state.Successions, head.Number, state.Final), CoinsOf(query.Payer))
            : SuccessionsRead.None));
        Receive<GetLight>(query => voters.Forward(new AnswerLight(query, _checkpoints
            .FirstOrDefault(kept => kept.Selector == query.Certificate.Source.Selector).Coins ?? _coins)));
        Receive<GetFrame>(query => reel.Tell(
            new AnswerFrames(Sender, query.Number, null, 1, false) { WithBody = query.WithBody }));
        Receive<ListFrames>(query => reel.Tell(
            new AnswerFrames(Sender, null, query.Before, Math.Clamp(query.Limit, 1, 256), true)));
        Receive<GetBranch>(query => reel.Forward(query with { Head = _head }));
        Receive<GetRound>(reel.Forward);
        Receive<GetEarnings>(scores.Forward);
        Receive<GetFinalProof>(finality.Forward);
    }

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["head"] = $"{_head?.Number}",
        ["coins"] = $"{_head?.State.Coins.Count}",
    };

    void Follow(FrameNode head)
    {
        (_head, _coins) = (head, _coins.At(head.State.Coins));
        if (head.Number % (ulong)_profile.CheckpointFrames != 0)
            return;
        _checkpoints.Enqueue((head.Selector, _coins));
        if (_checkpoints.Count > CheckpointsKept)
            _checkpoints.Dequeue();
    }

    CoinList CoinsOf(Bytes32 owner)
    {
        if (_head is not { State: var state })
            return CoinList.None;
        var (owned, escrow) = (_coins.Of(owner), state.Market.EscrowAt(owner));
        var hasSigned = state.Scores.ContainsKey(owner) || state.Ring.Find(Bytes32.Zero, owner) is not null
            || escrow.HasOwnerSigned();
        return new CoinList(
            state.ExecutedUpTo, owned.ById, state.Scores.GetValueOrDefault(owner)?.Confirmed ?? 0, _coins.Circulating)
        {
            Owned = owned,
            Fees = _profile.FeesAt(state),
            IsKnown = owned.Count > 0 || escrow.Funded > 0 || hasSigned,
            HasSigned = hasSigned,
            IsCoin = state.Coins.Find(owner) is not null,
        };
    }
}
