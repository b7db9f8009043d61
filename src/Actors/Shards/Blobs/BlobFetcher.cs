using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Scoring;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

enum SearchOutcome
{
    /// <summary>Not every source was asked before the time ran out.</summary>
    Open,
    Stored,

    /// <summary>A source supplied it, and the local disk refused it.</summary>
    NotStored,
    Removed,
    Striped,
    NotFound,
}

/// <summary>The search for one blob at other nodes. One task fills it in, then passes it to the blob manager.</summary>
/// <param name="damage">None for a blob that this node never had.</param>
sealed class BlobSearch(Bytes32 hash, BlobDamage damage)
{
    public Bytes32 Hash => hash;

    public BlobDamage Damage => damage;

    /// <summary>A reader waits for the bytes.</summary>
    public bool WantsData { get; init; }

    public ReadOnlyMemory<byte> Data { get; set; }

    public SearchOutcome Outcome { get; set; }

    public BlobStoreException? Fault { get; set; }

    /// <summary>In order; the last one supplied the blob, if any did.</summary>
    public List<Bytes32> Answered { get; } = [];

    public List<Bytes32> Denied { get; } = [];
}

/// <summary>Copies blobs from other nodes, many in each request.</summary>
sealed class BlobFetcher(HgClient client, LocalBlobs local, IScheduler clock, EventStream events)
{
    const int RequestsMax = 4;

    /// <summary>Requests are sent in parallel only while replies come this fast, so a slow link is not overloaded.
    /// </summary>
    static readonly TimeSpan FastReply = TimeSpan.FromSeconds(2);

    /// <summary>Asks each source in turn for what the ones before it did not supply.</summary>
    /// <param name="deadline">Of one request.</param>
    /// <param name="budget">After this time it stops as soon as it has stored something.</param>
    public async Task FetchAsync(
        IReadOnlyList<BlobSearch> searches, IReadOnlyList<Bytes32> sources, TimeSpan deadline, TimeSpan budget)
    {
        var end = clock.MonotonicClock + budget;
        foreach (var source in sources)
        {
            var requests = 1;
            while (searches.Where(one => one.Outcome == SearchOutcome.Open && !one.Answered.Contains(source)).ToList()
                is [_, ..] open)
            {
                var began = clock.MonotonicClock;
                if (searches.Any(one => one.Fault is not null || (began >= end && one.Outcome == SearchOutcome.Stored)))
                    return;
                var pages = open.Chunk(Math.Min(BlobsRequest.HashesMax, (open.Count + requests - 1) / requests));
                var answered = await Task.WhenAll(
                    pages.Take(requests).Select(page => AskAsync(source, page, deadline)));
                if (!answered.Contains(true))
                    break;
                requests = clock.MonotonicClock - began < FastReply ? Math.Min(2 * requests, RequestsMax) : 1;
            }
        }
        foreach (var search in searches.Where(static one => one.Outcome == SearchOutcome.Open))
            search.Outcome = SearchOutcome.NotFound;
    }

    async Task<bool> AskAsync(Bytes32 source, BlobSearch[] page, TimeSpan deadline)
    {
        var request = new GetBlobs([.. page.Select(static one => one.Hash)], BlobDetail.Data);
        if (await client.AskAsync(source, request, deadline) is not BlobsReply { Copies.Count: > 0 } reply)
            return false;
        // Stored together, small blobs share one disk sync.
        await Task.WhenAll(page.Zip(reply.Copies, (search, copy) => TakeAsync(search, source, copy)));
        return true;
    }

    async Task TakeAsync(BlobSearch search, Bytes32 source, BlobCopy copy)
    {
        search.Answered.Add(source);
        if (copy.State == CopyState.Absent)
            search.Denied.Add(source);
        if (copy.State == CopyState.Removed)
            search.Outcome = SearchOutcome.Removed;
        if (copy.State == CopyState.Striped)
            search.Outcome = SearchOutcome.Striped;
        if (copy.State != CopyState.Intact)
            return;
        try
        {
            await local.KeepAsync(search.Hash, copy.Data, isCatchUp: search.Damage == BlobDamage.None);
            search.Outcome = SearchOutcome.Stored;
        }
        catch (BlobStoreException e) when (e.Fault == BlobFault.Integrity)
        {
            // A source verifies what it reads, so a damaged disk is no excuse.
            events.Publish(new WorkVerified(PeerId.FromEd25519(source.ToArray()), WorkFinding.WrongBlock));
            return;
        }
        catch (BlobStoreException e)
        {
            (search.Outcome, search.Fault) = (SearchOutcome.NotStored, e);
        }
        if (search.WantsData)
            search.Data = copy.Data;
    }
}
