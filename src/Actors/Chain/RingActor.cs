using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>filter-&lt;id&gt;/ring: computes this node's turn to lead at each head. It needs only the head's state, so
/// it has no journal.</summary>
sealed class RingActor : ReceiveActor, IInspectable
{
    readonly ChainSettings _settings;
    FrameNode? _head;
    int? _position;

    public RingActor(ChainSettings settings)
    {
        _settings = settings;
        Receive<ReelReady>(ready => OnHead(ready.Head));
        Receive<FollowHead>(head => OnHead(head.Change.To));
    }

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["active"] = $"{_head?.State.Ring.Active(Bytes32.Zero).Count ?? 0}",
        ["position"] = _position is { } position ? $"{position}" : "none",
    };

    void OnHead(FrameNode head)
    {
        var turn = LeaderTurn.Of(head, _settings.Identity.Address, _settings.Genesis.Profile);
        (_head, _position) = (head, turn.Opens is null ? null : turn.Position);
        Context.Parent.Tell(turn);
    }
}
