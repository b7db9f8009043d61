using System.Collections.Concurrent;
using System.Security.Cryptography;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>A blob store that lives as long as its object, with a switch for a full disk and one for damage.</summary>
sealed class MemoryBlobs : IBlobStore
{
    readonly ConcurrentDictionary<Bytes32, byte[]> _blobs = new();
    readonly ConcurrentDictionary<string, byte[]> _notes = new();

    TaskCompletionSource _changed = NewChange();
    int _reads;

    public bool IsFull { get; set; }

    /// <summary>Whether small blobs travel with their batch, as on a node of one machine.</summary>
    public bool Stages { get; set; }

    bool IBlobStore.CanStage => Stages;

    /// <summary>Every read of a whole blob fails with an I/O error.</summary>
    public bool IsUnreadable { get; set; }

    /// <summary>Takes blobs and has none of them.</summary>
    public bool IsForgetful { get; set; }

    /// <summary>Since all of them were stored, as they tell it.</summary>
    public TimeSpan Age { get; set; }

    /// <summary>Says that it has found its files as it left them.</summary>
    public bool IsUnchanged { get; set; }

    public int Lookups { get; private set; }

    public int Reads => _reads;

    public int Count => _blobs.Count;

    public IEnumerable<Bytes32> Hashes => _blobs.Keys.Order();

    /// <summary>Ends when there are that many.</summary>
    public async Task WaitForCountAsync(int count, TimeSpan max)
    {
        while (true)
        {
            var changed = Volatile.Read(ref _changed).Task;
            if (Count == count)
                return;
            await changed.WaitAsync(max);
        }
    }

    public void Damage(Bytes32 hash) => _blobs[hash] = [.. _blobs[hash].Select(b => (byte)(b ^ 1))];

    public void Lose(Bytes32 hash) => _blobs.TryRemove(hash, out _);

    public ValueTask PutAsync(Bytes32 hash, ReadOnlyMemory<byte> data)
    {
        if (!HasHash(hash, data.Span))
            throw new BlobStoreException(BlobFault.Integrity, "another hash");
        if (IsFull)
            throw new BlobStoreException(BlobFault.DiskFull, "the disk is full");
        if (!IsForgetful)
            _blobs[hash] = data.ToArray();
        TellChange();
        return ValueTask.CompletedTask;
    }

    public ValueTask<bool> ContainsAsync(Bytes32 hash)
    {
        Lookups++;
        return new(_blobs.ContainsKey(hash));
    }

    ValueTask<bool> IBlobStore.MayHaveLostBlobsAsync() => new(!IsUnchanged);

    public ValueTask<byte[]?> GetAsync(Bytes32 hash)
    {
        Interlocked.Increment(ref _reads);
        if (IsUnreadable)
            throw new BlobStoreException(BlobFault.Io, "input/output error");
        if (!_blobs.TryGetValue(hash, out var data))
            return new ValueTask<byte[]?>((byte[]?)null);
        return HasHash(hash, data)
            ? new ValueTask<byte[]?>(data.ToArray())
            : throw new BlobStoreException(BlobFault.Integrity, "damaged");
    }

    public async ValueTask<bool> GetAsync(Bytes32 hash, Memory<byte> destination)
    {
        if (await GetAsync(hash) is not { } data)
            return false;
        data.CopyTo(destination);
        return true;
    }

    public ValueTask<int> ReadAsync(Bytes32 hash, long offset, Memory<byte> destination)
    {
        if (!_blobs.TryGetValue(hash, out var data))
            return new ValueTask<int>(-1);
        var count = Math.Clamp(data.Length - (int)offset, 0, destination.Length);
        data.AsSpan((int)offset, count).CopyTo(destination.Span);
        return new ValueTask<int>(count);
    }

    public ValueTask DeleteAsync(Bytes32 hash)
    {
        _blobs.TryRemove(hash, out _);
        TellChange();
        return ValueTask.CompletedTask;
    }

    public ValueTask<IReadOnlyList<StoredBlob>> ListAsync(byte first)
        => new((IReadOnlyList<StoredBlob>)[.. _blobs.Where(blob => blob.Key.ToArray()[0] == first)
            .Select(blob => new StoredBlob(blob.Key, blob.Value.Length, Age))]);

    public ValueTask<DiskSpace> SpaceAsync() => new(new DiskSpace(
        1 << 30, 1 << 30, _blobs.Count, _blobs.Values.Sum(blob => (long)blob.Length)));

    public ValueTask KeepNoteAsync(string name, ReadOnlyMemory<byte> note)
    {
        _notes[name] = note.ToArray();
        return ValueTask.CompletedTask;
    }

    public ValueTask<byte[]?> NoteAsync(string name) => new(_notes.GetValueOrDefault(name));

    void TellChange() => Interlocked.Exchange(ref _changed, NewChange()).SetResult();

    static TaskCompletionSource NewChange() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    static bool HasHash(Bytes32 hash, ReadOnlySpan<byte> data) => new Bytes32(SHA256.HashData(data)) == hash;
}
