using Akka.Event;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>The findings of one verification or repair task.</summary>
sealed record RepairReport(IReadOnlyList<BlobSearch> Searches)
{
    /// <summary>Local copies that were verified.</summary>
    public IReadOnlyList<Bytes32> Intact { get; init; } = [];

    /// <summary>Blocks that were not searched for, because they may be striped.</summary>
    public IReadOnlyList<Bytes32> Striped { get; init; } = [];

    /// <summary>Whether the shards need the blobs, as far as that is known.</summary>
    public IReadOnlyList<(Bytes32 Hash, BlobStanding Standing)> Standings { get; init; } = [];
}

/// <summary>On the event stream: no member or holder can supply some further blocks intact.</summary>
sealed record BlocksLost;

/// <summary>Records, logs and counts repairs and losses. Only the blob manager's message handlers use it.</summary>
sealed class BlobRepairs(ILoggingAdapter log, DiskFaults? faults)
{
    public MissingBlocks Missing { get; } = new();

    public long Repaired { get; private set; }

    public void Take(RepairReport report, TimeSpan now)
    {
        foreach (var hash in report.Intact)
            Missing.Remove(hash);
        foreach (var (hash, standing) in report.Standings)
            Missing.OnStanding(hash, standing, now);
        var unneeded = report.Standings.Where(static one => one.Standing != BlobStanding.Held)
            .Select(static one => one.Hash).ToHashSet();
        foreach (var search in report.Searches.Where(one => Missing.Contains(one.Hash) || !unneeded.Contains(one.Hash)))
            Take(search, now);
    }

    /// <summary>The result of a report that was taken.</summary>
    public BlobsChecked ResultOf(RepairReport report)
    {
        var bad = report.Searches.Select(static one => one.Hash).Where(Missing.Contains).ToLookup(Missing.IsLost);
        var repaired = report.Searches.Where(static one => one.Outcome == SearchOutcome.Stored);
        return new BlobsChecked([.. repaired.Select(static one => one.Hash)], [.. bad[false]], [.. bad[true]])
        {
            Striped = report.Striped,
        };
    }

    void Take(BlobSearch search, TimeSpan now)
    {
        var (hash, wasHere) = (search.Hash, search.Damage != BlobDamage.None);
        var damage = search.Damage switch
        {
            BlobDamage.Corrupt => "corrupt",
            BlobDamage.Unreadable => "unreadable",
            _ => "missing",
        };
        if (search.Damage == BlobDamage.Corrupt && !Missing.Contains(hash))
            faults?.Note("a stored block");
        if (search.Outcome is SearchOutcome.Stored or SearchOutcome.Removed or SearchOutcome.Striped)
        {
            if ((Missing.Remove(hash) || wasHere) && search.Outcome == SearchOutcome.Stored)
            {
                Repaired++;
                log.Warning("block {0} was {1} on this node and was repaired from member {2}; if this recurs, check "
                    + "the disk", hash, damage, ChainHashes.AddressOf(search.Answered[^1]).ToShortString());
            }
            return;
        }
        var isNew = !Missing.Contains(hash);
        if (isNew)
            Missing.Add(hash, wasHere, now);
        if (search.Outcome == SearchOutcome.NotStored)
            Missing.OnNotStored(hash);
        if (search.Outcome == SearchOutcome.NotFound
            && Missing.OnNotFound(hash, search.Answered, search.Denied, search.Damage == BlobDamage.Unreadable))
        {
            log.Warning("block {0} is lost: it is {1} on this node and no other member has an intact copy; "
                + "`quil fs check` names the object", hash, damage);
        }
        else if (isNew && search.Outcome != SearchOutcome.Open)
        {
            log.Warning("block {0} is {1} on this node and cannot be repaired yet: {2}", hash, damage,
                search.Fault?.Message ?? "no member that answers has it");
        }
    }
}
