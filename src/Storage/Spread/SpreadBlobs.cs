using System.Runtime.ExceptionServices;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Spread;

/// <summary>A blob store replicated across a node's machines, so that losing one needs no help from other nodes. Reads
/// try this machine, then the blob's owners, then the rest.</summary>
/// <param name="disks">Machines that can be reached now, this one first.</param>
/// <param name="copies">The replication factor, capped by the number of machines.</param>
sealed class SpreadBlobs(Func<IReadOnlyList<MachineDisk>> disks, int copies) : IBlobStore
{
    public ValueTask PutAsync(Bytes32 hash, ReadOnlyMemory<byte> data)
        => PutAsync(hash, store => store.PutAsync(hash, data));

    public ValueTask PutOwnAsync(Bytes32 hash, ReadOnlyMemory<byte> data)
        => PutAsync(hash, store => store.PutOwnAsync(hash, data));

    public async ValueTask<bool> ContainsAsync(Bytes32 hash)
        => await FindAsync(hash, static async (store, hash) => await store.ContainsAsync(hash), static found => found,
            ignoresFailures: true);

    public async ValueTask<byte[]?> GetAsync(Bytes32 hash)
        => await FindAsync(hash, static async (store, hash) => await store.GetAsync(hash),
            static data => data is not null);

    public async ValueTask<bool> GetAsync(Bytes32 hash, Memory<byte> destination)
        => await FindAsync(hash, async (store, hash) => await store.GetAsync(hash, destination), static read => read);

    public async ValueTask<int> ReadAsync(Bytes32 hash, long offset, Memory<byte> destination)
        => await FindAsync(hash, async (store, hash) => await store.ReadAsync(hash, offset, destination) + 1,
            static read => read > 0) - 1;

    /// <summary>Unreachable machines keep their copies until a later sweep finds them.</summary>
    public async ValueTask DeleteAsync(Bytes32 hash)
        => await AllAsync(async store =>
        {
            await store.DeleteAsync(hash);
            return true;
        });

    public async ValueTask<IReadOnlyList<StoredBlob>> ListAsync(byte first)
        => [.. (await AllAsync(store => store.ListAsync(first))).SelectMany(static blobs => blobs)
            .GroupBy(static blob => blob.Hash)
            .Select(static same => same.MinBy(static blob => blob.Age))];

    /// <summary>Logical usage and capacity: the totals divided by the replication factor.</summary>
    public async ValueTask<DiskSpace> SpaceAsync()
    {
        var told = await AllAsync(static store => store.SpaceAsync());
        var each = Math.Min(copies, told.Count);
        return new DiskSpace(told.Sum(disk => disk.Free) / each, told.Sum(disk => disk.Total) / each,
            told.Sum(disk => disk.Blobs) / each, told.Sum(disk => disk.BlobBytes) / each);
    }

    /// <summary>Writes to all machines, since any of them may need the note next.</summary>
    public async ValueTask KeepNoteAsync(string name, ReadOnlyMemory<byte> note)
        => await AllAsync(async store =>
        {
            await store.KeepNoteAsync(name, note);
            return true;
        });

    public ValueTask<byte[]?> NoteAsync(string name) => disks()[0].Store.NoteAsync(name);

    async ValueTask PutAsync(Bytes32 hash, Func<IBlobStore, ValueTask> put)
    {
        var order = MachineDisk.OrderFor(hash, disks());
        var next = -1;
        var faults = await Task.WhenAll(Enumerable.Range(0, Math.Min(copies, order.Length)).Select(_ => OneAsync()));
        // A full or unreachable machine is replaced by the next in rank. One stored copy counts as success.
        if (Array.TrueForAll(faults, fault => fault is not null))
            ExceptionDispatchInfo.Throw(faults[0]!);

        async Task<BlobStoreException?> OneAsync()
        {
            BlobStoreException? fault = null;
            while (Interlocked.Increment(ref next) is var at && at < order.Length)
            {
                try
                {
                    await put(order[at].Store);
                    return null;
                }
                catch (BlobStoreException e) when (e.Fault != BlobFault.Integrity)
                {
                    fault = e;
                }
            }
            return fault ?? new BlobStoreException(BlobFault.Io, "no other machine can store the blob");
        }
    }

    async ValueTask<T> FindAsync<T>(
        Bytes32 hash, Func<IBlobStore, Bytes32, ValueTask<T>> ask, Func<T, bool> isFound, bool ignoresFailures = false)
    {
        var all = disks();
        BlobStoreException? fault = null;
        foreach (var disk in MachineDisk.OrderFor(hash, all).Prepend(all[0]).Distinct())
        {
            try
            {
                if (await ask(disk.Store, hash) is var answer && isFound(answer))
                    return answer;
            }
            catch (BlobStoreException e)
            {
                // A machine that fails may have an intact copy, so its error outranks damage on another.
                if (e.Fault == BlobFault.Integrity)
                    fault ??= e;
                else if (!ignoresFailures)
                    fault = e;
            }
        }
        if (fault is not null)
            ExceptionDispatchInfo.Throw(fault);
        return default!;
    }

    /// <returns>The results of the machines that answered.</returns>
    /// <exception cref="BlobStoreException">All machines failed.</exception>
    async Task<List<T>> AllAsync<T>(Func<IBlobStore, ValueTask<T>> ask)
    {
        var asked = disks().Select(async disk =>
        {
            try
            {
                return (Answer: await ask(disk.Store), Fault: (BlobStoreException?)null);
            }
            catch (BlobStoreException e)
            {
                return (Answer: default(T)!, Fault: e);
            }
        });
        var told = await Task.WhenAll(asked);
        if (Array.TrueForAll(told, static one => one.Fault is not null))
            ExceptionDispatchInfo.Throw(told[0].Fault!);
        return [.. told.Where(static one => one.Fault is null).Select(static one => one.Answer)];
    }
}
