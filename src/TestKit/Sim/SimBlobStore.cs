using System.Security.Cryptography;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim;

/// <summary>A blob store on a <see cref="SimDisk"/>. A blob becomes visible after it is written and synced. A
/// staged one survives a power loss only together with a later transaction of the journal.</summary>
sealed class SimBlobStore : IBlobStore
{
    const long DiskBytes = 1L << 40;

    readonly SimDisk _disk;
    readonly SimJournal? _journal;
    readonly SortedDictionary<Bytes32, string> _named = [];
    readonly Dictionary<Bytes32, TimeSpan> _given = [];
    readonly Dictionary<string, byte[]> _notes = [];

    /// <summary>The journal's newest transaction when each blob was staged.</summary>
    readonly Dictionary<Bytes32, long> _staged = [];

    /// <summary>How many are stored.</summary>
    public int Count => _named.Count;

    bool IBlobStore.CanStage => _journal is not null;

    internal SimBlobStore(SimDisk disk, SimJournal? journal = null)
    {
        (_disk, _journal) = (disk, journal);
        disk.OnWipe += _named.Clear;
        disk.OnWipe += _notes.Clear;
    }

    /// <inheritdoc />
    public ValueTask PutAsync(Bytes32 hash, ReadOnlyMemory<byte> data) => new(WriteAsync(hash, data));

    async ValueTask IBlobStore.StageAsync(IReadOnlyList<SmallBlob> blobs, bool usesReserve)
        => await Task.WhenAll(blobs.Select(one => WriteAsync(one.Hash, one.Data, _journal is not null, usesReserve)));

    async ValueTask<bool> IBlobStore.TryPutInReserveAsync(Bytes32 hash, ReadOnlyMemory<byte> data)
    {
        if (data.Length > CatchUpBytes || CatchUpBytes == 0)
            return false;
        CatchUpBytes -= data.Length;
        await WriteAsync(hash, data, usesReserve: true);
        return true;
    }

    async Task WriteAsync(Bytes32 hash, ReadOnlyMemory<byte> data, bool isStaged = false, bool usesReserve = false)
    {
        _given[hash] = _disk.Now;
        if (IsIntact(hash) && (isStaged || !_staged.ContainsKey(hash)))
            return;
        if (IsAtReserve && !usesReserve && !((IBlobStore)this).LendsReserve)
            throw new BlobStoreException(BlobFault.DiskFull, "the disk is full");
        if (WriteDelay > TimeSpan.Zero)
            await _disk.DelayAsync(WriteDelay);
        if (!SHA256.HashData(data.Span).AsSpan().SequenceEqual(hash.ToArray()))
            throw new BlobStoreException(BlobFault.Integrity, $"the data of blob {hash} does not match its hash");
        var file = $"blobs/{hash}";
        try
        {
            await _disk.WriteAsync(file, 0, data);
            if (isStaged) _disk.Replace(file, data.ToArray());
            else await _disk.SyncAsync(file);
        }
        catch (IOException e)
        {
            throw new BlobStoreException(
                _disk.Has(DiskFaultKind.Full) ? BlobFault.DiskFull : BlobFault.Io, e.Message, e);
        }
        if (!isStaged) _staged.Remove(hash);
        else if (!_named.ContainsKey(hash)) _staged[hash] = _journal!.Written;
        _named[hash] = file;
    }

    /// <inheritdoc />
    public async ValueTask<bool> ContainsAsync(Bytes32 hash)
    {
        await _disk.DelayAsync(_disk.Latency());
        return _named.ContainsKey(hash);
    }

    /// <inheritdoc />
    public async ValueTask<byte[]?> GetAsync(Bytes32 hash)
    {
        if (!_named.TryGetValue(hash, out var file) || _disk.LengthOf(file) is not { } length)
            return null;
        var bytes = new byte[length];
        await ReadAsync(file, 0, bytes);
        Verify(hash, bytes);
        return bytes;
    }

    /// <inheritdoc />
    public async ValueTask<bool> GetAsync(Bytes32 hash, Memory<byte> destination)
    {
        if (!_named.TryGetValue(hash, out var file) || _disk.LengthOf(file) is not { } length)
            return false;
        if (length != destination.Length)
            throw new BlobStoreException(BlobFault.Integrity, $"blob {hash} has an unexpected length");
        await ReadAsync(file, 0, destination);
        Verify(hash, destination.Span);
        return true;
    }

    /// <inheritdoc />
    public async ValueTask<int> ReadAsync(Bytes32 hash, long offset, Memory<byte> destination)
        => _named.TryGetValue(hash, out var file) ? await ReadAsync(file, offset, destination) : -1;

    /// <inheritdoc />
    public async ValueTask DeleteAsync(Bytes32 hash)
    {
        await _disk.DelayAsync(_disk.Latency());
        if (!_named.Remove(hash, out var file))
            return;
        _disk.Delete(file);
        Deleted.Add(hash);
    }

    /// <inheritdoc />
    public async ValueTask<IReadOnlyList<StoredBlob>> ListAsync(byte first)
    {
        await _disk.DelayAsync(_disk.Latency());
        return [.. _named.Where(blob => blob.Key.ToArray()[0] == first).Select(blob => new StoredBlob(
            blob.Key, _disk.LengthOf(blob.Value) ?? 0, _disk.Now - _given[blob.Key]))];
    }

    /// <inheritdoc />
    public ValueTask<DiskSpace> SpaceAsync()
    {
        var used = _named.Values.Sum(file => _disk.LengthOf(file) ?? 0);
        return new ValueTask<DiskSpace>(new DiskSpace(DiskBytes - used, DiskBytes, _named.Count, used));
    }

    /// <inheritdoc />
    public ValueTask KeepNoteAsync(string name, ReadOnlyMemory<byte> note)
    {
        _notes[name] = note.ToArray();
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc />
    public ValueTask<byte[]?> NoteAsync(string name) => new(_notes.GetValueOrDefault(name));

    /// <summary>Only the space that is kept for the journal is left.</summary>
    internal bool IsAtReserve { get; set; }

    /// <summary>What is left of the part of the reserve that a lagging replica may use.</summary>
    internal long CatchUpBytes { get; set; }

    bool IBlobStore.LendsReserve { get; set; }

    /// <summary>The bytes of the disk, as the health check sees them.</summary>
    internal (long Free, long Total) Room => (IsAtReserve ? 128 << 20 : DiskBytes, DiskBytes);

    /// <summary>Additional time that storing a blob takes.</summary>
    internal TimeSpan WriteDelay { get; set; }

    /// <summary>The blobs that the node itself has ever deleted, as opposed to those that faults took.</summary>
    internal HashSet<Bytes32> Deleted { get; } = [];

    internal IEnumerable<Bytes32> Hashes => _named.Keys;

    internal bool IsIntact(Bytes32 hash)
        => _named.TryGetValue(hash, out var file) && new Bytes32(SHA256.HashData(_disk.Peek(file))) == hash;

    /// <summary>Call it after the journal has crashed.</summary>
    internal void Crash(CrashMode mode)
    {
        foreach (var (hash, after) in _staged)
        {
            if (mode == CrashMode.LoseUnsynced && _journal!.Durable <= after && _named.Remove(hash, out var file))
                _disk.Delete(file);
        }
        _staged.Clear();
    }

    internal void FlipBit(Bytes32 hash, SimRandom random)
        => _disk.Rot(_named[hash], random.Below(_disk.Peek(_named[hash]).Length));

    /// <summary>Flips a bit of a blob, truncates it or deletes it.</summary>
    internal void Damage(Bytes32 hash, SimRandom random)
    {
        var file = _named[hash];
        var bytes = _disk.Peek(file);
        switch (random.Below(3))
        {
            case 0:
                _disk.Rot(file, random.Below(bytes.Length));
                break;
            case 1:
                _disk.Replace(file, bytes[..random.Below(bytes.Length)]);
                break;
            default:
                _named.Remove(hash);
                _disk.Delete(file);
                break;
        }
    }

    /// <returns>Puts the current blobs and notes on the wiped disk.</returns>
    internal Action<SimNode> Backup()
    {
        var blobs = _named.Select(blob => (blob.Key, blob.Value, _disk.Peek(blob.Value))).ToArray();
        var notes = _notes.ToArray();
        return node =>
        {
            foreach (var (hash, file, bytes) in blobs)
            {
                node.Disk.Replace(node.Blobs._named[hash] = file, bytes);
                node.Blobs._given.TryAdd(hash, _given[hash]);
            }
            foreach (var (name, note) in notes)
                node.Blobs._notes[name] = note;
        };
    }

    async Task<int> ReadAsync(string file, long offset, Memory<byte> destination)
    {
        try
        {
            return await _disk.ReadAsync(file, offset, destination);
        }
        catch (IOException e)
        {
            throw new BlobStoreException(BlobFault.Io, e.Message, e);
        }
    }

    static void Verify(Bytes32 hash, ReadOnlySpan<byte> bytes)
    {
        if (!SHA256.HashData(bytes).AsSpan().SequenceEqual(hash.ToArray()))
            throw new BlobStoreException(BlobFault.Integrity, $"blob {hash} no longer matches its hash");
    }
}
