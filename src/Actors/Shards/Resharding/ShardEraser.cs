using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Persistence;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Shards;

/// <summary>The generation with this first shard number has been erased.</summary>
sealed record Erased(uint First);

/// <summary>Deletes the stored data of a shard that resharding has retired, in steps and without recovering
/// it.</summary>
sealed class ShardEraser : EventSourcedActor
{
    /// <summary>Events deleted at once, so that others are journalled in between.</summary>
    const int StepEvents = 256;

    readonly ShardName _shard;
    IActorRef _asker = ActorRefs.Nobody;

    ShardEraser(ShardName shard)
    {
        _shard = shard;
        Command<DeleteUpTo>(step =>
        {
            _asker = Sender;
            if (step.Number is { } number) DeleteMessages(Math.Min(number, LastSequenceNr));
            else DeleteSnapshots(SnapshotSelectionCriteria.Latest);
        });
        Command<DeleteMessagesSuccess>(done => _asker.Tell(done.ToSequenceNr >= LastSequenceNr));
        Command<DeleteSnapshotsSuccess>(_ => _asker.Tell(true));
    }

    public override string PersistenceId => _shard.JournalId;

    public override Recovery Recovery => Recovery.None;

    protected override bool BeginsAnywhere => true;

    /// <summary>Erases a generation, after a quorum read has confirmed that the serving shards are up to
    /// date.</summary>
    /// <param name="context">The context of a child of the region.</param>
    public static async Task<Erased> EraseAsync(IActorContext context, ShardSettings settings, ShardPlacement old)
    {
        var (system, region, owner) = (context.System, context.Parent, context.Self);
        if (await region.Ask<object>(new SyncShards(), Deadlines.Shards) is ShardFailed failed)
            throw new ReshardingException(failed.Reason);
        foreach (var shard in old.Numbers.Select(number => new ShardName(old.App, number)))
        {
            var eraser = await owner.Ask<IActorRef>(NodeProps.Of(() => new ShardEraser(shard)), Deadlines.Shards);
            try
            {
                var first = await JournalRows.FirstAsync(system.Events(), shard.JournalId);
                for (var end = first?.SequenceNumber + StepEvents; end is not null; end += StepEvents)
                    end = await eraser.Ask<bool>(new DeleteUpTo(end), Deadlines.Shards) ? null : end;
                await eraser.Ask<bool>(new DeleteUpTo(null), Deadlines.Shards);
                settings.Shelves?.Remove(shard.Number);
                settings.Indexes.Remove(ShardIndex.Owner, number => number == shard.Number);
                settings.Indexes.Remove(BlobTrie.Owner, number => number == shard.Number);
                await ContentHasher.ForgetAsync(settings, shard.Number);
            }
            finally
            {
                eraser.Tell(PoisonPill.Instance);
            }
        }
        return new Erased(old.First);
    }

    /// <param name="Number">The last event to delete; null to delete the snapshots.</param>
    sealed record DeleteUpTo(long? Number);
}
