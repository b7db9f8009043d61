using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Journal;
using QuilActors.Storage.Events;

namespace QuilActors.Storage.Plugins;

/// <summary>An Akka.Persistence journal plugin over an <see cref="IJournal"/>. It replies on whichever thread the store
/// completes. Each actor has at most one write in flight.</summary>
sealed class PortJournal : ReceiveActor
{
    const int FilterWindow = 100;
    const int FilterWriters = 10;

    readonly EventStores _stores = Context.System.Events();
    readonly IJournal _journal;
    readonly Dictionary<string, Task> _writes = new(StringComparer.Ordinal);
    readonly IActorRef _self = Context.Self;

    /// <summary>Akka.Persistence looks for a constructor with the plugin's settings.</summary>
    public PortJournal(Config config)
    {
        _ = config;
        _journal = _stores.Journal ?? throw new ConfigurationException("the system has no journal");
        Receive<WriteMessages>(write =>
        {
            foreach (var id in write.Messages.OfType<AtomicWrite>().Select(static w => w.PersistenceId).Distinct())
                _writes[id] = WriteAsync(write, id);
            if (!write.Messages.OfType<AtomicWrite>().Any())
                Answer(write, []);
        });
        Receive<Ended>(ended =>
        {
            if (_writes.TryGetValue(ended.Id, out var write) && write.IsCompleted)
                _writes.Remove(ended.Id);
        });
        Receive<ReplayMessages>(replay => _ = ReplayAsync(
            replay, _writes.GetValueOrDefault(replay.PersistenceId, Task.CompletedTask), Reader(replay)));
        Receive<DeleteMessagesTo>(delete => _ = DeleteAsync(delete));
    }

    static async IAsyncEnumerable<JournalRow> None()
    {
        await Task.CompletedTask;
        yield break;
    }

    IActorRef Reader(ReplayMessages replay) => _stores.IsCopy
        ? replay.PersistentActor
        : Context.ActorOf(ReplayFilter.Props(replay.PersistentActor, ReplayFilterMode.RepairByDiscardOld,
            FilterWindow, FilterWriters, debugEnabled: false));

    async Task WriteAsync(WriteMessages request, string id)
    {
        var guard = _stores.GuardOf(id);
        var outcomes = new List<WriteResult>();
        var batch = new List<StoredWrite>();
        foreach (var write in request.Messages.OfType<AtomicWrite>())
        {
            try
            {
                batch.Add(new StoredWrite(id, [.. Events(write).Select(RowOf)], guard.Shard,
                    guard.Epoch));
                outcomes.Add(WriteResult.Stored);
            }
            catch (Exception e)
            {
                outcomes.Add(WriteResult.Rejected(e.Message));
            }
        }
        try
        {
            var results = batch.Count == 0 ? [] : await _journal.Write(batch);
            for (int i = 0, written = 0; i < outcomes.Count; i++)
            {
                if (outcomes[i].Outcome == WriteOutcome.Stored)
                    outcomes[i] = results[written++];
            }
        }
        catch (Exception e)
        {
            outcomes = [.. outcomes.Select(_ => WriteResult.Failed(e.Message))];
        }
        Answer(request, outcomes);
        _self.Tell(new Ended(id), ActorRefs.NoSender);
    }

    static void Answer(WriteMessages request, List<WriteResult> outcomes)
    {
        var (actor, instance) = (request.PersistentActor, request.ActorInstanceId);
        if (outcomes.Find(static o => o.Outcome is WriteOutcome.Failed or WriteOutcome.Fenced) is { Error: { } error })
            actor.Tell(new WriteMessagesFailed(new JournalFailedException(error), outcomes.Count));
        else
            actor.Tell(WriteMessagesSuccessful.Instance);
        var next = 0;
        foreach (var envelope in request.Messages)
        {
            if (envelope is not AtomicWrite write)
            {
                actor.Tell(new LoopMessageSuccess(envelope.Payload, instance), envelope.Sender);
                continue;
            }
            var outcome = outcomes[next++];
            foreach (var e in Events(write))
            {
                actor.Tell(outcome.Outcome switch
                {
                    WriteOutcome.Stored => new WriteMessageSuccess(e, instance),
                    WriteOutcome.Rejected
                        => new WriteMessageRejected(e, new JournalFailedException(outcome.Error!), instance),
                    _ => new WriteMessageFailure(e, new JournalFailedException(outcome.Error!), instance),
                }, e.Sender);
            }
        }
    }

    async Task ReplayAsync(ReplayMessages request, Task earlier, IActorRef reader)
    {
        var id = request.PersistenceId;
        try
        {
            await earlier;
            var from = request.FromSequenceNr;
            var check = new ReplayCheck(id, from, _stores.GuardOf(id));
            var hasAny = request.Max > 0 && request.ToSequenceNr >= from;
            await foreach (var row in hasAny ? _journal.Replay(id, from, request.ToSequenceNr, request.Max) : None())
            {
                check.On(row.SequenceNumber, row.WriterUuid);
                reader.Tell(new ReplayedMessage(new Persistent(
                    _stores.Decode(row.Identifier, row.Manifest, row.Message), row.SequenceNumber, id, "",
                    isDeleted: false, ActorRefs.NoSender, row.WriterUuid, row.Created)), ActorRefs.NoSender);
            }
            reader.Tell(new RecoverySuccess(await _journal.Highest(id)), ActorRefs.NoSender);
        }
        catch (Exception e)
        {
            reader.Tell(new ReplayMessagesFailure(e), ActorRefs.NoSender);
        }
    }

    async Task DeleteAsync(DeleteMessagesTo request)
    {
        try
        {
            await _journal.DeleteTo(request.PersistenceId, request.ToSequenceNr);
            request.PersistentActor.Tell(new DeleteMessagesSuccess(request.ToSequenceNr), _self);
        }
        catch (Exception e)
        {
            request.PersistentActor.Tell(new DeleteMessagesFailure(e, request.ToSequenceNr), _self);
        }
    }

    static IEnumerable<IPersistentRepresentation> Events(AtomicWrite write)
        => (IEnumerable<IPersistentRepresentation>)write.Payload;

    JournalRow RowOf(IPersistentRepresentation e)
    {
        var codec = _stores.CodecFor(e.Payload);
        return new JournalRow(e.SequenceNr, Context.System.Scheduler.Now.UtcTicks, codec.Encode(e.Payload),
            codec.Identifier, codec.Manifest, e.WriterGuid);
    }

    sealed record Ended(string Id);
}

/// <summary>A journal write or replay failed.</summary>
sealed class JournalFailedException(string message) : Exception(message);
