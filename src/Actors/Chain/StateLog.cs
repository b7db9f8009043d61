using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Chain;

/// <summary>Stores the records of a snapshot. Answer: its <see cref="IncrementalSnapshot"/>.</summary>
/// <param name="Previous">The last one whose records were stored.</param>
sealed record StoreState(ChainSnapshot Snapshot, IncrementalSnapshot? Previous);

/// <summary>No snapshot needs the events before this one.</summary>
sealed record TrimState(long First);

/// <summary>filter-&lt;id&gt;/chain/state: writes the records of large chain states as a full copy followed by changes,
/// one page at a time. It stops after a failed write, and its successor starts with a full copy unless the journal
/// still ends where the previous snapshot does.</summary>
sealed class StateLog : EventSourcedActor
{
    readonly ChainSettings _settings;
    long _first = 1;

    public StateLog(ChainSettings settings)
    {
        _settings = settings;
        Command<StoreState>(Store);
        Command<TrimState>(trim =>
        {
            if (trim.First > _first)
                DeleteMessages((_first = trim.First) - 1);
        });
    }

    public static CompressedCodec<StatePage> Codec { get; } = new("qa.state.page/1");

    public override string PersistenceId => IdOf(_settings.Genesis.Filter);

    public override Akka.Persistence.Recovery Recovery => Akka.Persistence.Recovery.None;

    public static string IdOf(Bytes32 filter) => $"state/{filter.ToString()[..16]}";

    /// <summary>For the other journals that hold a whole state. If it is too large for one event, its records precede
    /// the event as pages, in the same atomic write.</summary>
    public static object[] EventsOf(ChainStart start, ChainSettings settings, Func<ChainStart, object> eventOf)
    {
        if (!StatePage.IsNeededFor(start.Root.State, settings.PageRecords))
            return [eventOf(start)];
        var rest = start with { Root = StateAssembler.WithoutRecords(start.Root) };
        return [.. StatePage.Between(null, start.Root.State, settings.PageRecords), eventOf(rest)];
    }

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        base.OnPersistRejected(cause, @event, sequenceNr);
        Context.Stop(Self);
    }

    void Store(StoreState store)
    {
        var state = store.Snapshot.Root.State;
        var previous = store.Previous is { } last && last.Pages.Last == LastSequenceNr
            && !last.Pages.NeedsCompaction(state) ? last : null;
        var pages = StatePage.Between(previous?.Snapshot.Root.State, state, _settings.PageRecords);
        var range = previous?.Pages ?? new StatePageRange(LastSequenceNr + 1, LastSequenceNr, 0);
        WriteNext(store.Snapshot, new Queue<StatePage>(pages), range);
    }

    void WriteNext(ChainSnapshot snapshot, Queue<StatePage> pages, StatePageRange written)
    {
        if (!pages.TryDequeue(out var page))
        {
            Context.Parent.Tell(new IncrementalSnapshot(snapshot, written));
            return;
        }
        Persist(page, stored => WriteNext(
            snapshot, pages, written with { Last = LastSequenceNr, Records = written.Records + stored.Records }));
    }
}
