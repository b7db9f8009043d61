using System.Buffers;
using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Persistence;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Ledger;

/// <summary>An event-sourced projection of the head's branch, with one event for each frame that joins or leaves
/// it.</summary>
abstract class HeadFollower : CompactingActor, IInspectable, ISnapshotting, IStateHash
{
    Bytes32? _told;

    protected HeadFollower(ChainSettings settings)
    {
        Settings = settings;
        Last = settings.Genesis.FirstSelector();
        if (!settings.Keep.IsAll)
            Release();
        Recover<SnapshotOffer>(offer =>
        {
            OnOffer(offer);
            Apply(offer.Snapshot);
        });
        Command<ReelReady>(Begin);
        Command<FollowHead>(head => Follow(head.Change));
        Command<AwaitStored>(wait => DeferAsync(wait, all => all.ReplyTo.Tell(new AllStored(all.Number))));
    }

    protected ChainSettings Settings { get; }

    /// <summary>Selector of the last frame applied to the state.</summary>
    protected Bytes32 Last { get; set; }

    public abstract IReadOnlyDictionary<string, object?> Inspect();

    public abstract object TakeSnapshot();

    public abstract void WriteState(IBufferWriter<byte> to);

    /// <summary>The event to store when the chain has installed a snapshot.</summary>
    protected abstract object Begun(ChainBegun begun);

    protected abstract object Joined(FrameNode node);

    /// <param name="node">The frame.</param>
    /// <param name="head">Selector of the new head.</param>
    protected abstract object Left(FrameNode node, Bytes32 head);

    /// <summary>Applies an event or a snapshot.</summary>
    protected abstract void Apply(object stored);

    void Begin(ReelReady ready)
    {
        var last = Last;
        if (ready.Begun is { } begun && !ready.Nodes.ContainsKey(last))
        {
            PersistAllAsync([Begun(begun)], Apply);
            _told = last = begun.Start.Root.Selector;
        }
        var known = ready.Nodes.TryGetValue(last, out var from);
        Invariant.Require(known, $"the journal {PersistenceId} ends with a frame that the chain knows");
        var change = HeadChange.Between(from!, ready.Head, ready.Nodes);
        Invariant.Require(change is not null, $"the journal {PersistenceId} leads to the chain's head");
        Follow(change);
    }

    void Follow(HeadChange change)
    {
        Invariant.Require(change.From.Selector == (_told ?? Last), $"{PersistenceId} follows every change of the head");
        _told = change.To.Selector;
        Store([.. change.Undone.Select(node => Left(node, change.To.Selector)), .. change.Applied.Select(Joined)]);
    }

    /// <summary>Persists without stashing commands, so that events are batched.</summary>
    protected void Store(IEnumerable<object> events) => PersistAllAsync(events, stored =>
    {
        Apply(stored);
        if (LastSequenceNr % Settings.SnapshotEvents == 0)
            SaveSnapshot(TakeSnapshot());
        Trim();
    });
}
