using System.Buffers;
using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ledger;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Chain;

/// <summary>filter-&lt;id&gt;/voters: answers light clients and stores the <see cref="VoterTrail"/>, whose frames may
/// have been pruned. Its journal holds only the newest trail, and is empty until the members change.</summary>
sealed class VoterLog : EventSourcedActor, IInspectable, IStateHash
{
    readonly Genesis _genesis;
    readonly VoterWatch _watch;
    VoterTrail _stored = VoterTrail.None;
    FrameNode? _final;

    public VoterLog(ChainSettings settings)
    {
        (_genesis, _watch) = (settings.Genesis, new VoterWatch(settings.Genesis, settings.Signatures));
        Recover<VoterTrail>(trail => _watch.Trail = _stored = trail);
        // The chain's journal may have been ahead of this one.
        Command<ReelReady>(ready => Follow(BranchOf(ready)));
        Command<FollowHead>(head => Follow(head.Change.Applied));
        Command<FrameFinal>(final => _final = final.Node);
        Command<GetLight>(query => Sender.Tell(Answer(query)));
    }

    public override string PersistenceId => $"voters/{_genesis.ShortFilter}";

    protected override bool BeginsAnywhere => true;

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["trail"] = string.Join(' ', _stored.Links.Select(static link => link.Header.Number).Prepend(0UL)),
    };

    public void WriteState(IBufferWriter<byte> to) => _stored.Write(new CanonicalWriter(to));

    static Stack<FrameNode> BranchOf(ReelReady ready)
    {
        var branch = new Stack<FrameNode>();
        for (var node = ready.Head; node is not null; node = ready.Nodes.GetValueOrDefault(node.Header.ParentSelector))
            branch.Push(node);
        return branch;
    }

    void Follow(IEnumerable<FrameNode> nodes)
    {
        foreach (var node in nodes)
            _watch.On(node);
        if (_watch.Trail.Links.SequenceEqual(_stored.Links))
            return;
        Persist(_watch.Trail, trail =>
        {
            _stored = trail;
            DeleteMessages(LastSequenceNr - 1);
        });
    }

    LightRead Answer(GetLight query) => _final is { } final && final.Selector == query.Certificate.Source.Selector
        ? new LightRead(LightBalance.Of(query.Certificate, final, query.Owner),
            _stored.To(new VoterLink(query.Certificate, final.Header, final.State.Ring), _genesis))
        { Final = final }
        : new LightRead(null);
}
