using Akka.Actor;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>What is wrong with the local copy of a blob.</summary>
enum BlobDamage
{
    None,
    Missing,
    Corrupt,
    Unreadable,
}

/// <summary>Access to this node's copies of blobs, for the blob manager's tasks.</summary>
sealed class LocalBlobs(ShardSettings settings, IActorRef region, IActorRef keeper)
{
    const int VerifiedBytesMax = 16 << 20;

    BlobDamage NotFound => settings.Blobs.HasUnreadFiles ? BlobDamage.Unreadable : BlobDamage.Missing;

    /// <param name="isCatchUp">A batch waits for the blob, and so do the deletions after it. It may use the reserve.
    /// </param>
    public async Task KeepAsync(Bytes32 hash, ReadOnlyMemory<byte> data, bool isCatchUp = false)
    {
        using var write = settings.Writes.Begin(hash);
        try
        {
            await settings.Blobs.PutAsync(hash, data);
        }
        catch (BlobStoreException e) when (isCatchUp && e.Fault == BlobFault.DiskFull)
        {
            if (!await settings.Blobs.TryPutInReserveAsync(hash, data))
                throw;
        }
        settings.Fresh.Add(hash, data);
    }

    /// <summary>Stores a blob that a member sent, verified by its chunk root if the request has one.</summary>
    public async Task KeepAsync(PutBlob put)
    {
        if (put.ChunkRoot is not { } root)
        {
            await KeepAsync(put.Hash, put.Data);
            return;
        }
        var tree = BlobTrees.Hash(put.Data);
        if (tree.Root != root)
            throw new BlobStoreException(BlobFault.Integrity, $"blob {put.Hash} does not match its chunk root");
        using var write = settings.Writes.Begin(put.Hash);
        await settings.Blobs.PutVerifiedAsync(put.Hash, put.Data);
        settings.Fresh.Add(put.Hash, put.Data, tree);
    }

    public async Task<(ReadOnlyMemory<byte> Data, BlobDamage Damage)> ReadAsync(
        Bytes32 hash, Memory<byte>? into = null, bool skipsHash = false)
    {
        try
        {
            if (skipsHash && into is { } whole && await settings.Blobs.ReadAsync(hash, 0, whole) is var read
                && (read < 0 || read == whole.Length))
                return (whole, read < 0 ? NotFound : BlobDamage.None);
            if (into is { } memory)
                return (memory, await settings.Blobs.GetAsync(hash, memory) ? BlobDamage.None : NotFound);
            var data = await settings.Blobs.GetAsync(hash);
            return (data, data is null ? NotFound : BlobDamage.None);
        }
        catch (BlobStoreException e)
        {
            return (default, e.Fault == BlobFault.Integrity ? BlobDamage.Corrupt : BlobDamage.Unreadable);
        }
    }

    public async Task<List<Bytes32>> FindMissingAsync(IEnumerable<Bytes32> hashes)
    {
        var missing = new List<Bytes32>();
        foreach (var hash in hashes)
        {
            if (!await settings.Blobs.ContainsAsync(hash))
                missing.Add(hash);
        }
        return missing;
    }

    /// <summary>Whether the shards need these; null while not all shards answer.</summary>
    public async Task<IReadOnlyList<BlobStanding>?> StandingsAsync(IReadOnlyList<Bytes32> hashes)
    {
        try
        {
            return hashes.Count == 0 ? []
                : (await region.Ask<object>(new FindStandings(hashes), settings.RequestDeadline / 2) as BlobStandings)
                    ?.Items;
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    /// <summary>Answers a replica, and reports any damage that this finds to the blob manager.</summary>
    /// <param name="knownBad">Blobs that may have a file, but are known to be damaged.</param>
    public async Task<BlobsReply> AnswerAsync(GetBlobs get, IReadOnlySet<Bytes32> knownBad)
    {
        var copies = new List<BlobCopy>();
        var room = get.Detail == BlobDetail.Data ? ReplicationLimits.PageBytesMax : VerifiedBytesMax;
        foreach (var hash in get.Hashes.TakeWhile(_ => room > 0))
        {
            if (get.Detail == BlobDetail.Presence)
            {
                var isHere = !knownBad.Contains(hash) && await settings.Blobs.ContainsAsync(hash);
                copies.Add(new BlobCopy(isHere ? CopyState.Intact : CopyState.Absent));
                continue;
            }
            var (data, damage) = await ReadAsync(hash);
            room -= data.Length;
            copies.Add(damage == BlobDamage.None
                ? new BlobCopy(CopyState.Intact, get.Detail == BlobDetail.Data ? data : default)
                : new BlobCopy(damage == BlobDamage.Unreadable ? CopyState.Unknown : CopyState.Absent));
        }
        int[] bad = [.. Enumerable.Range(0, copies.Count).Where(i => copies[i].State != CopyState.Intact)];
        var standings = await StandingsAsync([.. bad.Select(i => get.Hashes[i])]);
        var needed = new List<Bytes32>();
        foreach (var (n, i) in bad.Index())
        {
            if (standings is null) copies[i] = new BlobCopy(CopyState.Unknown);
            else if (standings[n] == BlobStanding.Gone) copies[i] = new BlobCopy(CopyState.Removed);
            else if (standings[n].IsStriped()) copies[i] = new BlobCopy(CopyState.Striped);
            else if (standings[n] == BlobStanding.Held) needed.Add(get.Hashes[i]);
        }
        if (needed.Count > 0)
            keeper.Tell(new BlobsSuspected(needed), keeper);
        return new BlobsReply(copies);
    }
}
