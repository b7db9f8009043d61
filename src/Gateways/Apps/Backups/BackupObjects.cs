using Microsoft.Win32.SafeHandles;
using QuilActors.Actors.Stripes;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Gateways.Apps;

/// <summary>An object of <see cref="AppNames.Bucket"/> in a backup.</summary>
sealed record BackupFile(Bytes32 Address, FileBody Body)
{
    /// <summary>The hashes of its blocks, by their numbers.</summary>
    public Bytes32?[] Blocks { get; } = Body.OnlyBlock is { } only ? [only] : new Bytes32?[Body.BlockCount];
}

/// <summary>Reads one app's objects from a scheduled backup. Their blocks are scattered over its packs, so when it
/// downloads a pack, it keeps all that the app has there in a temporary file. Thread-safe.</summary>
/// <param name="spool">That file. The blocks are encrypted and authenticated.</param>
/// <param name="hasSpace">Whether the file may grow by so many bytes.</param>
sealed class BackupObjects(OpenedBackup backup, SafeFileHandle spool, Func<long, bool> hasSpace)
    : IAppObjects, IDisposable
{
    const int HeadsAtOnce = 8;

    readonly Dictionary<string, BackupFile> _files = [];
    readonly Dictionary<UInt128, PackEntry> _packs = [];
    readonly Dictionary<UInt128, (long Offset, int Bytes)> _spooled = [];
    readonly SemaphoreSlim _turn = new(1);
    long _spooledBytes;

    /// <summary>Why a read has failed; null if none has.</summary>
    public string? Failure { get; private set; }

    /// <summary>Finds the packs with the blocks of these objects. Call it once, before any read.</summary>
    /// <exception cref="RecoveryException">A pack with metadata is damaged, or a pack cannot be read.</exception>
    public async Task LocateAsync(IEnumerable<BackupFile> files, CancellationToken cancel)
    {
        var byAddress = files.ToDictionary(static one => one.Address);
        await backup.ReadRecordsAsync(segment =>
        {
            cancel.ThrowIfCancellationRequested();
            foreach (var atom in segment.Atoms)
            {
                if (atom[0] is AddAtom { Content: { TypeIri: Vocabulary.Block } content }
                    && BlockBody.TryRead(content.Body.Span, out var block)
                    && byAddress.GetValueOrDefault(block.FileParent.Data) is { } file
                    && block.Number < (ulong)file.Blocks.Length)
                    file.Blocks[block.Number] = block.Hash;
            }
        });
        var wanted = new HashSet<UInt128>();
        foreach (var file in byAddress.Values)
        {
            _files[file.Body.Name] = file;
            wanted.UnionWith(file.Blocks.OfType<Bytes32>().Select(RecoverySegment.DigestOf));
        }
        foreach (var some in backup.Manifest.Packs.Where(static one => one.HasBlocks).Chunk(HeadsAtOnce))
        {
            cancel.ThrowIfCancellationRequested();
            // A damaged pack matters only if the app needs one of its blocks.
            foreach (var (pack, contents) in some.Zip(await Task.WhenAll(some.Select(backup.ReadContentsAsync))))
            {
                foreach (var (digest, _) in contents?.Items.Where(one => wanted.Contains(one.Digest)) ?? [])
                    _packs[digest] = pack;
            }
        }
    }

    /// <exception cref="Refusal">The backup lacks a part of it.</exception>
    public async Task CopyAsync(string key, Stream output, CancellationToken cancel)
    {
        var file = _files.GetValueOrDefault(key) ?? throw Fail($"the backup lacks the object {key}");
        var keys = ObjectKeys.Of(backup.Keys, file.Address, file.Body.WrappedKey.Span).ToList();
        foreach (var (index, hash) in file.Blocks.Index())
        {
            var blob = hash is null ? null : await ReadBlockAsync(RecoverySegment.DigestOf(hash.Value), cancel);
            file.Body.TryLocate((uint)index, out var attempt, out var number);
            var plain = keys.Select(one => Open(one, attempt, number, blob)).FirstOrDefault(one => one is not null)
                ?? throw Fail($"a block of {key} is missing or damaged in the backup");
            await output.WriteAsync(plain, cancel);
        }
    }

    public async Task<AppObject?> GetAsync(
        AccessKeyOwner user, string bucket, string key, int bytesMax, CancellationToken cancel,
        Func<int, byte[]>? allocate = null)
    {
        var size = _files.GetValueOrDefault(key)?.Body.Size ?? 0;
        if (size > (ulong)bytesMax)
            throw Fail($"{key} has {size} bytes, over {bytesMax}");
        var content = allocate?.Invoke((int)size) ?? new byte[size];
        await CopyAsync(key, new MemoryStream(content), cancel);
        return new(new(key, "", (long)size), content.AsMemory(0, (int)size));
    }

    public Task<bool> PutAsync(
        AccessKeyOwner user, string bucket, string key, ReadOnlyMemory<byte> content, bool onlyIfAbsent,
        CancellationToken cancel) => throw new NotSupportedException();

    public Task<IReadOnlyList<AppObjectInfo>> ListAsync(
        AccessKeyOwner user, string bucket, string prefix, string? after, CancellationToken cancel)
        => throw new NotSupportedException();

    public Task DeleteAsync(AccessKeyOwner user, string bucket, string key, CancellationToken cancel)
        => throw new NotSupportedException();

    public void Dispose() => _turn.Dispose();

    static byte[]? Open(byte[] key, Attempt attempt, uint number, byte[]? blob)
    {
        using var cipher = new BlockCipher(key, attempt.Id);
        return cipher.TryOpen(number, blob, out var plain) ? plain : null;
    }

    Refusal Fail(string cause) => new(IAppObjects.Unreadable, Failure ??= cause);

    /// <returns>Null if no pack has it.</returns>
    async Task<byte[]?> ReadBlockAsync(UInt128 digest, CancellationToken cancel)
    {
        await _turn.WaitAsync(cancel);
        try
        {
            if (!_spooled.TryGetValue(digest, out var place))
                return _packs.TryGetValue(digest, out var pack) ? await DownloadAsync(pack, digest, cancel) : null;
            var blob = new byte[place.Bytes];
            await RandomAccess.ReadAsync(spool, blob, place.Offset, cancel);
            return blob;
        }
        catch (Exception fault) when (fault is RecoveryException or BackupStoreException or IOException)
        {
            throw Fail(fault.Message);
        }
        finally
        {
            _turn.Release();
        }
    }

    async Task<byte[]> DownloadAsync(PackEntry pack, UInt128 digest, CancellationToken cancel)
    {
        var items = await backup.ReadPackAsync(pack);
        var own = hasSpace(pack.Bytes) ? items.FindAll(one => _packs.ContainsKey(one.Digest)) : [];
        foreach (var (key, data) in own.Where(one => !_spooled.ContainsKey(one.Digest)))
        {
            await RandomAccess.WriteAsync(spool, data, _spooledBytes, cancel);
            _spooled[key] = (_spooledBytes, data.Length);
            _spooledBytes += data.Length;
        }
        return items.Find(one => one.Digest == digest).Data.ToArray();
    }
}
