using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Spread;

/// <summary>The result of one rebalancing pass.</summary>
/// <param name="Copied">Missing copies that were created.</param>
/// <param name="Removed">Surplus copies that were deleted.</param>
/// <param name="Left">Blobs deferred because they are too new or a machine did not answer.</param>
readonly record struct SpreadResult(long Copied, long Removed, long Left);

/// <summary>Rebalances blobs across a node's machines after one joins, leaves or returns. This is background work, so
/// it moves one blob at a time.</summary>
static class BlobSpreader
{
    /// <summary>Runs one pass over all blobs on all machines.</summary>
    /// <param name="disks">Machines that can be reached now, this one first.</param>
    /// <param name="copies">The replication factor.</param>
    /// <param name="ageMin">Newer blobs are skipped, because their copies may still be in flight.</param>
    /// <param name="cancel">Ends it between two blobs.</param>
    /// <exception cref="OperationCanceledException">It was cancelled.</exception>
    public static async Task<SpreadResult> RunAsync(
        IReadOnlyList<MachineDisk> disks, int copies, TimeSpan ageMin, CancellationToken cancel)
    {
        var result = default(SpreadResult);
        for (var first = 0; first <= byte.MaxValue; first++)
        {
            var holders = new Dictionary<Bytes32, List<MachineDisk>>();
            var young = new HashSet<Bytes32>();
            foreach (var disk in disks)
            {
                cancel.ThrowIfCancellationRequested();
                IReadOnlyList<StoredBlob> stored;
                try
                {
                    stored = await disk.Store.ListAsync((byte)first);
                }
                catch (BlobStoreException)
                {
                    // This machine's contents are unknown, so skip the whole hash prefix.
                    result = result with { Left = result.Left + 1 };
                    holders.Clear();
                    break;
                }
                foreach (var blob in stored)
                {
                    if (!holders.TryGetValue(blob.Hash, out var has))
                        holders.Add(blob.Hash, has = new List<MachineDisk>(copies));
                    has.Add(disk);
                    if (blob.Age < ageMin)
                        young.Add(blob.Hash);
                }
            }
            foreach (var (hash, has) in holders)
            {
                cancel.ThrowIfCancellationRequested();
                var wanted = MachineDisk.OrderFor(hash, disks).Take(copies).ToList();
                if (has.Count == wanted.Count && wanted.TrueForAll(has.Contains))
                    continue;
                try
                {
                    result = Add(result, young.Contains(hash)
                        ? new SpreadResult(0, 0, 1)
                        : await MoveAsync(hash, has, wanted));
                }
                catch (BlobStoreException)
                {
                    result = result with { Left = result.Left + 1 };
                }
            }
        }
        return result;
    }

    // Copy before deleting, so that moving a blob never reduces its redundancy.
    static async Task<SpreadResult> MoveAsync(Bytes32 hash, List<MachineDisk> has, List<MachineDisk> wanted)
    {
        var (copied, removed) = (0, 0);
        foreach (var disk in wanted.Except(has).ToList())
        {
            if (await AnyAsync(hash, has) is not { } data)
                // Deleted meanwhile.
                return default;
            await disk.Store.PutAsync(hash, data);
            copied++;
        }
        // A listing does not show that a copy is intact. Reading a damaged one throws.
        foreach (var disk in has.Except(wanted).Any() ? wanted.Intersect(has) : [])
        {
            if (await disk.Store.GetAsync(hash) is null)
                return new SpreadResult(copied, 0, 1);
        }
        foreach (var disk in has.Except(wanted))
        {
            await disk.Store.DeleteAsync(hash);
            removed++;
        }
        return new SpreadResult(copied, removed, 0);
    }

    static async Task<byte[]?> AnyAsync(Bytes32 hash, List<MachineDisk> has)
    {
        BlobStoreException? fault = null;
        foreach (var disk in has)
        {
            try
            {
                if (await disk.Store.GetAsync(hash) is { } data)
                    return data;
            }
            catch (BlobStoreException e)
            {
                fault = e;
            }
        }
        return fault is null ? null : throw fault;
    }

    static SpreadResult Add(SpreadResult a, SpreadResult b)
        => new(a.Copied + b.Copied, a.Removed + b.Removed, a.Left + b.Left);
}
