using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Proving;

/// <summary>Stores the checkpoints of a long VDF run: small events in the journal, and the stride forms as blobs. The
/// prover does not wait for these writes, and continues in memory if they fail.</summary>
/// <remarks>An event is written before its blob, so a crash leaves no orphaned blob. A missing or damaged blob makes
/// its checkpoint and all later ones unusable.</remarks>
sealed class VdfCheckpoints : EventSourcedActor, IInspectable
{
    readonly IBlobStore _blobs;
    readonly List<VdfCheckpointed> _kept = [];
    VdfRunStarted? _run;

    VdfCheckpoints(string persistenceId, IBlobStore blobs)
    {
        PersistenceId = persistenceId;
        _blobs = blobs;
        CheckpointCodecs.Register(Context.System);
        Recover<VdfRunStarted>(OnStarted);
        Recover<VdfCheckpointed>(kept => Keep(kept));
        Recover<VdfRunEnded>(_ => OnEnded());
        Command<OpenRun>(OnOpen);
        Command<StoreCheckpoint>(OnStore);
        Command<LoadForms>(OnLoad);
        Command<EndRun>(_ => End());
    }

    public override string PersistenceId { get; }

    protected override bool BeginsAnywhere => true;

    public static Props Props(string persistenceId, IBlobStore blobs)
        => NodeProps.Of(() => new VdfCheckpoints(persistenceId, blobs));

    public IReadOnlyDictionary<string, object?> Inspect() => new SortedDictionary<string, object?>
    {
        ["run"] = _run is { } run ? $"{run.Profile}, T = {run.Difficulty}" : "none",
        ["checkpoint"] = _kept.Count == 0 ? "none" : $"{_kept[^1].Position}",
    };

    void OnOpen(OpenRun open)
    {
        var sender = Sender;
        if (_run is { } run && run.IsOf(open.Start))
        {
            sender.Tell(new RunOpened(open.Start.RunId, run.Width, _kept.Count == 0 ? 0 : _kept[^1].BlockTo));
            return;
        }
        End();
        var started = new VdfRunStarted(
            open.Start.Profile.Name, open.Start.Challenge, open.Start.Difficulty, open.Width);
        PersistAsync(started, _ =>
        {
            OnStarted(started);
            sender.Tell(new RunOpened(open.Start.RunId, started.Width, 0));
        });
    }

    void OnStore(StoreCheckpoint store)
    {
        var sender = Sender;
        var strides = store.Checkpoint.Strides;
        var hash = new Bytes32(SHA256.HashData(strides.Span));
        var kept = new VdfCheckpointed(store.Checkpoint.Position, store.Checkpoint.BlockFrom,
            store.Checkpoint.BlockTo, store.Checkpoint.Form, hash);
        PersistAsync(kept, stored =>
        {
            var replaced = Keep(stored);
            Background.Pipe(() => PutAsync(_blobs, hash, strides, replaced), sender,
                success: fault => new CheckpointStored(store.RunId, store.Checkpoint, fault));
        });
    }

    void OnLoad(LoadForms load)
    {
        var sender = Sender;
        if (_kept.Find(one => one.BlockFrom <= load.Block && load.Block < one.BlockTo) is { } kept)
            Background.Pipe(() => LoadAsync(_blobs, kept), sender,
                success: checkpoint => new FormsLoaded(load.RunId, load.Block, checkpoint));
        else
            sender.Tell(new FormsLoaded(load.RunId, load.Block, null));
    }

    void End()
    {
        if (_run is null)
            return;
        PersistAsync(new VdfRunEnded(), ended =>
        {
            Background.Run(() => DeleteAsync(_blobs, [.. _kept.Select(one => one.StridesHash)]));
            OnEnded();
            DeleteMessages(LastSequenceNr);
        });
    }

    void OnStarted(VdfRunStarted started)
    {
        _run = started;
        _kept.Clear();
    }

    void OnEnded()
    {
        _run = null;
        _kept.Clear();
    }

    /// <summary>Adds a checkpoint to the chain; those it replaces are returned.</summary>
    Bytes32[] Keep(VdfCheckpointed kept)
    {
        var from = _kept.FindIndex(one => one.BlockTo > kept.BlockFrom);
        Bytes32[] replaced = from < 0 ? [] : [.. _kept[from..].Select(one => one.StridesHash)];
        if (from >= 0)
            _kept.RemoveRange(from, _kept.Count - from);
        _kept.Add(kept);
        return replaced;
    }

    /// <returns>Null if the blob is missing or damaged.</returns>
    static async Task<ProverCheckpoint?> LoadAsync(IBlobStore blobs, VdfCheckpointed kept)
    {
        try
        {
            return await blobs.GetAsync(kept.StridesHash) is { } strides ? kept.With(strides) : null;
        }
        catch (BlobStoreException)
        {
            return null;
        }
    }

    /// <returns>Why it is not stored; null if it is.</returns>
    static async Task<string?> PutAsync(
        IBlobStore blobs, Bytes32 hash, ReadOnlyMemory<byte> strides, Bytes32[] replaced)
    {
        try
        {
            await DeleteAsync(blobs, replaced);
            await blobs.PutAsync(hash, strides);
            return null;
        }
        catch (BlobStoreException e)
        {
            return e.Message;
        }
    }

    static async Task DeleteAsync(IBlobStore blobs, Bytes32[] hashes)
    {
        foreach (var hash in hashes)
            try
            {
                await blobs.DeleteAsync(hash);
            }
            catch (BlobStoreException)
            {
                // A blob that cannot be deleted only wastes space.
            }
    }

    /// <param name="Start">The run.</param>
    /// <param name="Width">Its stride, if it is new.</param>
    internal sealed record OpenRun(StartVdf Start, int Width);

    /// <param name="RunId">As asked.</param>
    /// <param name="Width">The stride the run has.</param>
    /// <param name="BlockTo">The end of the last checkpoint; 0 for a new run.</param>
    internal sealed record RunOpened(ulong RunId, int Width, int BlockTo);

    internal sealed record StoreCheckpoint(ulong RunId, ProverCheckpoint Checkpoint);

    /// <param name="RunId">Of the checkpoint.</param>
    /// <param name="Checkpoint">As it was sent.</param>
    /// <param name="Fault">Why it is not stored; null if it is.</param>
    internal sealed record CheckpointStored(ulong RunId, ProverCheckpoint Checkpoint, string? Fault);

    /// <summary>Asks for the checkpoint whose stride forms have a block. Answer: <see cref="FormsLoaded"/>.</summary>
    internal sealed record LoadForms(ulong RunId, int Block);

    /// <param name="RunId">As asked.</param>
    /// <param name="Block">As asked.</param>
    /// <param name="Checkpoint">Null if it is lost.</param>
    internal sealed record FormsLoaded(ulong RunId, int Block, ProverCheckpoint? Checkpoint);

    /// <summary>The run is over and nothing of it is needed.</summary>
    internal sealed record EndRun;
}
