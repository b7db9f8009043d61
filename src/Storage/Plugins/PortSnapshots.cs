using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using QuilActors.Storage.Events;

namespace QuilActors.Storage.Plugins;

/// <summary>An Akka.Persistence snapshot plugin over an <see cref="ISnapshots"/>. If a snapshot cannot be decoded, it
/// logs a warning and tries the previous one.</summary>
sealed class PortSnapshots : ReceiveActor
{
    readonly EventStores _stores = Context.System.Events();
    readonly ILoggingAdapter _log = Context.GetLogger();
    readonly IActorRef _self = Context.Self;

    /// <summary>Akka.Persistence looks for a constructor with the plugin's settings.</summary>
    public PortSnapshots(Config config)
    {
        _ = config;
        Receive<LoadSnapshot>(load => _ = LoadAsync(load, Sender));
        Receive<SaveSnapshot>(save => _ = AnswerAsync(Sender, () => Port.Save(RowOf(save)),
            new SaveSnapshotSuccess(save.Metadata), e => new SaveSnapshotFailure(save.Metadata, e)));
        Receive<DeleteSnapshot>(delete => _ = AnswerAsync(Sender,
            () => Port.Delete(delete.Metadata.PersistenceId, new SnapshotSelectionCriteria(
                delete.Metadata.SequenceNr, DateTime.MaxValue, delete.Metadata.SequenceNr)),
            new DeleteSnapshotSuccess(delete.Metadata), e => new DeleteSnapshotFailure(delete.Metadata, e)));
        Receive<DeleteSnapshots>(delete => _ = AnswerAsync(Sender,
            () => Port.Delete(delete.PersistenceId, delete.Criteria),
            new DeleteSnapshotsSuccess(delete.Criteria), e => new DeleteSnapshotsFailure(delete.Criteria, e)));
    }

    ISnapshots Port => _stores.Snapshots ?? throw new ConfigurationException("the system keeps no snapshots");

    async Task LoadAsync(LoadSnapshot request, IActorRef replyTo)
    {
        try
        {
            replyTo.Tell(new LoadSnapshotResult(
                await NewestAsync(request.PersistenceId, request.Criteria, request.ToSequenceNr),
                request.ToSequenceNr), _self);
        }
        catch (Exception e)
        {
            replyTo.Tell(new LoadSnapshotFailed(e), _self);
        }
    }

    async Task<SelectedSnapshot?> NewestAsync(string id, SnapshotSelectionCriteria criteria, long upTo)
    {
        for (upTo = Math.Min(upTo, criteria.MaxSequenceNr); upTo > 0 && _stores.Snapshots is { } port;)
        {
            if (await port.Load(id, new SnapshotSelectionCriteria(
                upTo, criteria.MaxTimeStamp, criteria.MinSequenceNr, criteria.MinTimestamp)) is not { } row)
                break;
            try
            {
                var snapshot = _stores.Decode(row.Identifier, row.Manifest, row.Snapshot);
                return new SelectedSnapshot(
                    new SnapshotMetadata(id, row.SequenceNumber, new DateTime(row.Created, DateTimeKind.Utc)),
                    snapshot is IIncrementalSnapshot part ? await part.CompleteAsync(_stores.Journal!) : snapshot);
            }
            catch (Exception e)
            {
                _log.Warning(e, "snapshot {0} of {1} cannot be read, trying an older one", row.SequenceNumber, id);
                upTo = row.SequenceNumber - 1;
            }
        }
        return null;
    }

    async Task AnswerAsync(IActorRef to, Func<ValueTask> call, object success, Func<Exception, object> failure)
    {
        object answer;
        try
        {
            await call();
            answer = success;
        }
        catch (Exception e)
        {
            answer = failure(e);
        }
        to.Tell(answer, _self);
    }

    SnapshotRow RowOf(SaveSnapshot save)
    {
        var codec = _stores.CodecFor(save.Snapshot);
        return new SnapshotRow(save.Metadata.PersistenceId, save.Metadata.SequenceNr, save.Metadata.Timestamp.Ticks,
            codec.Encode(save.Snapshot), codec.Identifier, codec.Manifest);
    }
}
