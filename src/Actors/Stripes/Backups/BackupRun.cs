using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Services;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Backups;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Stripes;

/// <summary>One attempt at a scheduled backup: a recovery point whose items and blocks go into packs in the target.
/// It may be abandoned at any step, and the next one then reuses its packs.</summary>
[Secret]
sealed class BackupRun(ActorSystem system, StorageScope scope, BackupMember member)
{
    const int SegmentBytes = 256 << 10, BlocksAtOnce = 16, MissingBlocksMax = 1_000, ReadAttempts = 4;

    /// <summary>With less free space, garbage is collected even if the backup must then start again.</summary>
    const long HoldSpareBytesMin = 256 << 20;

    readonly string _nonce = Convert.ToHexStringLower(scope.Ports.RandomBytes(BackupRunId.NonceBytes));
    readonly TableClient _table = new(scope.Files) { OutwaitsOutages = true };
    readonly AccountReader _account = new(system, scope);
    readonly KeyRing _keys = scope.Ports.Keys.Current;
    readonly Entropy _random = scope.Ports.RandomBytes.Invoke;
    readonly BlobHold _hold = BlobHold.Of(system);

    /// <summary>The atoms whose blocks could not be read.</summary>
    readonly List<AtomKey> _missing = [];
    volatile PackWriter? _packs;
    volatile string? _lostLease;
    BackupResult? _result;
    bool _readsAll, _awaitsBlocks;

    /// <summary>Does nothing unless the table grants the lease.</summary>
    public async Task RunAsync(ILoggingAdapter log)
    {
        if (await _table.AskAsync(BackupCalls.Begin(_nonce, member)) is not { IsRefusal: false } granted)
            return;
        string? error;
        try
        {
            error = await MakeAsync(BackupCalls.Read(granted));
            log.Info("backup {0} is stored and verified; it added {1} bytes", _result!.Id, _result.WrittenBytes);
        }
        catch (Exception e) when (!Background.Stopping.IsCancellationRequested)
        {
            error = e.Message;
            if (e is BackupStoreException or StorageUnavailableException or Refusal or AskTimeoutException)
                log.Warning("a backup failed: {0}", error);
            else
                log.Error(e, "a backup failed");
        }
        await _table.AskAsync(BackupCalls.End(_nonce, _result, error, _readsAll));
    }

    /// <summary>Any thread may call it.</summary>
    public async Task RenewAsync()
    {
        var packs = _packs;
        var answer = await new TableClient(scope.Files).AskAsync(BackupCalls.Renew(_nonce, packs?.WrittenBytes ?? 0));
        // Without packs, the run may not have had the lease yet.
        if (packs is not null && answer.Code == BackupCalls.NoLease)
            _lostLease = answer.Message;
    }

    /// <returns>Why expired backups are left; null if none are.</returns>
    async Task<string?> MakeAsync(BackupPlan plan)
    {
        (_readsAll, _awaitsBlocks) = (plan.ReadsAll, plan.AwaitsBlocks);
        var target = plan.Schedule.Target;
        using var store = scope.Ports.OpenBackups(target, Background.Stopping);
        if (!target.IsBucket && await store.GetAsync(IBackupStore.Marker) is null)
        {
            throw new BackupStoreException($"{target} on {member.Name} lacks {IBackupStore.Marker}; mount its disk, "
                + "or name the folder to `quil backup schedule` again");
        }
        var repository = new BackupRepository(store, _keys, scope.Ports.Genesis.Filter.ToShortString());
        try
        {
            return await WriteAsync(repository, plan);
        }
        catch (BackupStoreException e) when (e.Fault != TargetFault.Failed && _result is null && plan.MayDownload)
        {
            // Not every provider says that it refuses for lack of space.
            await MakeRoomAsync(repository, e);
            _missing.Clear();
            return await WriteAsync(repository, plan);
        }
    }

    /// <exception cref="BackupStoreException">Nothing was deleted.</exception>
    async Task MakeRoomAsync(BackupRepository repository, BackupStoreException refusal)
    {
        var plan = BackupCalls.Read(await _table.AskAsync(BackupCalls.Renew(_nonce, 0)));
        var pruner = new BackupPruner(repository, plan);
        await pruner.MakeRoomAsync();
        if (pruner.HasFreed)
            return;
        throw new BackupStoreException(
            refusal.Message + (pruner.Problem is { } problem ? $"; no older backup was deleted, since {problem}" : ""));
    }

    async Task<string?> WriteAsync(BackupRepository repository, BackupPlan plan)
    {
        // Listed now and deleted last, so that a test of the target that is under way can end.
        var probes = await repository.Store.ListAsync(BackupCommands.ProbeFolder);
        var run = await repository.ClaimAsync(_nonce, repository.Cipher.EncryptClaim(_random));
        var packs = _packs = new PackWriter(repository, run, _random);
        await packs.LoadAsync(_keys.Epoch, Clock.Now(system),
            _readsAll ? TimeSpan.Zero : plan.MayDownload ? plan.Schedule.ReadEvery : null);
        PackManifest manifest;
        try
        {
            _hold.IsHeld = true;
            manifest = await ExportAsync(run, packs, plan.State.Origin);
        }
        finally
        {
            _hold.IsHeld = false;
        }
        var present = (await repository.ManifestsAsync()).Select(static one => one.Nonce);
        var own = BackupCalls.Own(_nonce, gone: [.. (plan.State.Owned ?? []).Except(present)]);
        plan = BackupCalls.Read(await _table.AskAsync(own));
        RequireCurrent();
        var file = repository.Cipher.EncryptManifest(run, manifest, _random);
        await repository.CommitAsync(run, file);
        _result = new($"{run}", manifest.Header.Point.Time.UnixMilliseconds, _keys.Epoch, manifest.Bytes,
            packs.WrittenBytes + file.Length, manifest.Losses, packs.DamagedPacks)
        { ReadError = packs.ReadError };
        if (plan.State.IsRetentionLowered && !_readsAll)
            return null;
        var pruner = new BackupPruner(repository, plan);
        await pruner.PruneAsync(run);
        foreach (var probe in probes.Where(BackupCommands.IsProbe))
            await BackupPruner.TryDeleteAsync(repository.Store, probe.Name);
        return pruner.Problem;
    }

    async Task<PackManifest> ExportAsync(BackupRunId run, PackWriter packs, long origin)
    {
        var time = Clock.Now(system);
        var (table, cut, parts) = await _account.CutAsync();
        await _account.RequireUnprunedAsync(table);
        var export = RecoveryExport.WithoutHolders(cut, parts, table?.Rows ?? Rows.Empty);
        foreach (var segment in export.Begin(SegmentBytes).Concat(export.End(SegmentBytes)))
        {
            RequireCurrent();
            foreach (var item in segment.Items())
            {
                if (RecoverySegment.DigestOf(item) is var digest && !packs.TryReuse(digest, item.Length))
                    await packs.AddAsync(new(digest, item), isBlock: false);
            }
            await AddBlocksAsync(segment, packs);
        }
        var entries = await packs.EndAsync();
        if (_missing.Count > 0 && await _account.ViewAsync() is var now
            && _missing.Exists(atom => now.Find(atom) is not { IsAlive: true }))
            throw new StorageUnavailableException("objects were deleted before they were copied; it will be resumed");
        var metadataBytes = entries.Where(static pack => !pack.HasBlocks).Sum(static pack => (long)pack.UsedBytes);
        var point = new RecoveryPointView(
            run.Number, time, metadataBytes, export.Objects, export.Statements, export.Rows, export.Omitted);
        return new(_account.HeaderOf(point, cut, table), entries, _missing.Count, origin);
    }

    async Task AddBlocksAsync(RecoverySegment segment, PackWriter packs)
    {
        var fresh = segment.Blocks()
            .Where(one => !packs.TryReuse(RecoverySegment.DigestOf(one.Block.Hash), (int)one.Block.Size));
        foreach (var some in fresh.Chunk(BlocksAtOnce))
        {
            RequireCurrent();
            if (scope.Ports.SpareBytes() < HoldSpareBytesMin)
                _hold.IsHeld = false;
            foreach (var (one, read) in some.Zip(await Task.WhenAll(some.Select(one => ReadAsync(one.Block)))))
            {
                if (read is null)
                    _missing.Add(one.Atom);
                else
                    await packs.AddAsync(new(RecoverySegment.DigestOf(read.Hash), read.Data), isBlock: true);
            }
            if (_missing.Count > MissingBlocksMax)
                throw new StorageUnavailableException("too many blocks cannot be read; see `quil fs check`");
        }
    }

    /// <returns>Null if no member or holder has an intact copy, or earlier runs have waited for it.</returns>
    async Task<BlobBytes?> ReadAsync(BlobRef block)
    {
        for (var attempt = 1; ; attempt++)
        {
            var answer = await scope.Shards.TryAsk(new ReadBlob(block.Hash), Deadlines.Shards);
            if (answer is BlobBytes or ShardFailed { Fault: ShardFault.Integrity, IsInDoubt: false })
                return answer as BlobBytes;
            if (attempt == ReadAttempts && !_awaitsBlocks
                && answer is ShardFailed { Fault: ShardFault.Integrity, IsInDoubt: true })
                return null;
            if (attempt == ReadAttempts)
                throw new StorageUnavailableException((answer as ShardFailed)?.Reason ?? "the shards did not answer");
            await system.Delay(TimeSpan.FromSeconds(attempt));
        }
    }

    /// <summary>What was read after a rotation may hold new secrets, which the earlier key must not reveal.</summary>
    void RequireCurrent()
    {
        Background.Stopping.ThrowIfCancellationRequested();
        if (_lostLease is { } reason)
            throw new StorageUnavailableException(reason);
        if (scope.Ports.Keys.Current.Epoch != _keys.Epoch)
            throw new StorageUnavailableException("the key was rotated meanwhile; it will be repeated");
    }
}
