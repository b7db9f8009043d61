using QuilActors.Actors.Inspection;
using QuilActors.Actors.Keys;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Backups;
using QuilActors.Protocols.Services.Settings;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Stripes;

/// <summary>Finds the backups in a target with nothing but the 24 words. It never writes there.</summary>
/// <param name="phrase">The owner's secret, or without an owner the cluster key.</param>
sealed class RepositoryReader(IBackupStore store, ReadOnlyMemory<byte> phrase)
{
    readonly OwnerKey _owner = new(phrase.Span);
    readonly List<KeyRing> _rings = [KeyRing.Of(phrase)];

    /// <summary>The last failure to read a file, which may also have had the keys of other backups.</summary>
    string? _readError;

    public async Task<List<ListedBackup>> ListAsync()
    {
        // The keys of a later epoch also open the backups from before the account had this owner.
        foreach (var run in await BackupRepository.RunsInAsync(store, BackupRunId.Claims))
            await ReadWithKeysAsync(run.Claim);
        var listed = new List<ListedBackup>();
        foreach (var run in Enumerable.Reverse(await BackupRepository.RunsInAsync(store, BackupRunId.Manifests)))
            listed.Insert(0, ListedBackup.Of(run, (await TryOpenAsync(run))?.Manifest, _readError));
        return listed;
    }

    /// <inheritdoc cref="BackupSelection.ToRestore"/>
    public async Task<OpenedBackup> OpenAsync(string? id)
    {
        var run = BackupSelection.ToRestore(await ListAsync(), id);
        _readError = null;
        return await TryOpenAsync(run) ?? throw (_readError is { } error
            ? new RecoveryException(RecoveryFault.Unavailable, error, RecoveryException.UnreadHint)
            : new RecoveryException(RecoveryFault.NotFound, $"backup {run} was just deleted", "try again"));
    }

    /// <summary>Prefers the newest keys, so that restoring an old backup does not undo a rotation.</summary>
    async Task<OpenedBackup?> TryOpenAsync(BackupRunId run)
    {
        var file = await ReadWithKeysAsync(run.Manifest);
        foreach (var ring in _rings.OrderByDescending(static ring => (ring.Epoch, ring.History.Changes.Count)))
        {
            if (BackupCipher.DecryptManifest(ring, run, file) is { } manifest)
                return new(store, ring, run, manifest);
        }
        return null;
    }

    async Task<byte[]?> ReadWithKeysAsync(string name)
    {
        var (file, error) = await TargetRead.OfAsync(store, name);
        _readError = error ?? _readError;
        if (SealedKeys.Open(_owner, BackupCipher.KeysIn(file)) is { } ring
            && !_rings.Exists(known => known.History.Hash == ring.History.Hash))
            _rings.Add(ring);
        return file;
    }
}

/// <summary>Verifies or restores one backup, a pack at a time.</summary>
[Secret]
sealed class OpenedBackup(IBackupStore store, KeyRing keys, BackupRunId run, PackManifest manifest)
{
    const int BlocksAtOnce = 512, RecordsAtOnce = 4_096;

    readonly BackupCipher _cipher = new(keys, manifest.Header.KeyEpoch);
    long _skippedBlocks;

    public PackManifest Manifest => manifest;

    public IBackupStore Store => store;

    public KeyRing Keys => keys;

    /// <summary>The account epoch of the restored network.</summary>
    public uint NextEpoch => manifest.Header.Epoch + 1;

    public BlockSkipping Skips { get; set; }

    /// <summary>The servers' shared settings, once the backup is restored; null if it has none.</summary>
    public NetworkSettings? Settings { get; private set; }

    /// <summary>Receives the bytes read so far, and their total.</summary>
    public Action<long, long>? Progress { get; set; }

    public StoredBackupView View => manifest.ToView(run) with { Losses = manifest.Losses + _skippedBlocks };

    /// <exception cref="RecoveryException">A pack is missing or damaged, or cannot be read.</exception>
    public Task VerifyAsync() => ReadAsync(static (_, _) => Task.CompletedTask);

    /// <summary>Fills the empty stores of a member that has never run.</summary>
    /// <returns>Its keys.</returns>
    /// <exception cref="RecoveryException">A pack is missing or damaged, or cannot be read.</exception>
    public async Task<KeyRing> RestoreAsync(
        NodeIdentity member, IJournal journal, IBlobStore blobs, Instant now, Entropy random)
    {
        var account = new Account(manifest.Header.Genesis.FirstFilter, keys.KeyOf(0)) { Keys = new(keys) };
        var import = new RecoveryImport(manifest.Header, account, new OpSigner(member.Seed), now, random);
        var target = new RestoreJournal(journal, import, now);
        await ReadAsync((pack, items) => pack.HasBlocks ? PutBlocksAsync(items, blobs) : WriteAsync(items, target));
        await target.WriteAsync([], [new BackupState { Origin = manifest.Header.Point.Time.UnixMilliseconds }.ToRow()]);
        Settings = target.Settings;
        if (keys.Epoch == 0)
            return keys;
        var admitted = keys.Admit(member.PublicKey, random);
        await KeyJournal.WriteAsync(journal, admitted.History);
        return admitted;
    }

    /// <summary>Passes on all atoms and rows, without reading a block.</summary>
    /// <exception cref="RecoveryException">A pack is missing or damaged, or cannot be read.</exception>
    public async Task ReadRecordsAsync(Action<RecoverySegment> use)
    {
        foreach (var pack in manifest.Packs.Where(static pack => !pack.HasBlocks))
        {
            var items = await ReadPackAsync(pack);
            use(RecoverySegment.OfItems(items.Where((_, position) => pack.Uses(position)).Select(one => one.Data)));
        }
    }

    /// <exception cref="RecoveryException">It is missing or damaged, or cannot be read.</exception>
    public async Task<List<PackItem>> ReadPackAsync(PackEntry pack)
    {
        var (file, error) = await TargetRead.OfAsync(store, pack);
        return _cipher.DecryptPack(pack.Name, file) ?? throw FailureOf(pack, error);
    }

    /// <summary>Reads only the head of a pack.</summary>
    /// <returns>Null if it is missing or damaged.</returns>
    public async Task<PackContents?> ReadContentsAsync(PackEntry pack)
    {
        var (head, error) = await TargetRead.OfAsync(store, pack.Name, BackupCipher.HeadBytesOf(pack));
        return error is null ? _cipher.DecryptContents(pack.Name, head) : throw FailureOf(pack, error);
    }

    static async Task PutBlocksAsync(IEnumerable<ReadOnlyMemory<byte>> blocks, IBlobStore blobs)
    {
        foreach (var some in blocks.Chunk(BlocksAtOnce))
            await Task.WhenAll(some.Select(block => blobs.PutVerifiedAsync(Hashes.Sha256(block.Span), block).AsTask()));
    }

    static async Task WriteAsync(IEnumerable<ReadOnlyMemory<byte>> items, RestoreJournal journal)
    {
        foreach (var segment in items.Chunk(RecordsAtOnce).Select(RecoverySegment.OfItems))
        {
            await journal.WriteAsync(
                segment.Atoms, segment.Rows.ConvertAll(static row => PortableRows.Restored(row, epochs: 1)));
        }
    }

    async Task ReadAsync(Func<PackEntry, IEnumerable<ReadOnlyMemory<byte>>, Task> use)
    {
        var (done, total) = (0L, manifest.Bytes);
        foreach (var pack in manifest.Packs.OrderBy(static pack => pack.HasBlocks))
        {
            var used = Enumerable.Range(0, pack.Count).Where(pack.Uses);
            var (file, error) = await TargetRead.OfAsync(store, pack);
            if (_cipher.DecryptPack(pack.Name, file) is { } items)
                await use(pack, used.Select(position => items[position].Data));
            else if (pack.HasBlocks && Skips >= (error is null ? BlockSkipping.Damaged : BlockSkipping.Unreadable))
                _skippedBlocks += used.Count();
            else
                throw FailureOf(pack, error);
            Progress?.Invoke(done += pack.Bytes, total);
        }
    }

    RecoveryException FailureOf(PackEntry pack, string? readError) => readError is null ? Damaged(pack)
        : new(RecoveryFault.Unavailable, readError, RecoveryException.UnreadHint);

    RecoveryException Damaged(PackEntry pack) => new(RecoveryFault.Damaged,
        $"backup {run} needs {pack.Name}, which is missing or damaged",
        "choose another with --backup" + (pack.HasBlocks ? ", or restore the rest with --skip-damaged-blocks" : ""));
}
