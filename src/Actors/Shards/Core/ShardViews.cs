using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>Builds the descriptions of a shard for inspection and the admin API.</summary>
static class ShardViews
{
    /// <summary>A shard that does not run at this node now.</summary>
    public static ShardInfo NotHere(ShardName name)
        => new(name.Number, name.Address, 0, 0, 0, 0, default, default, 0, [], [], 0);

    public static ShardInfo InfoOf(
        ShardReplica replica, EntryProposer desk, PullPlan plan, IReadOnlyList<Bytes32> members, Bytes32 self,
        long epoch)
    {
        var entry = desk.Committed;
        return new ShardInfo(replica.Shard.Number, replica.Shard.Address, replica.State.AliveCount,
            replica.State.VisibleCount, entry?.Bytes ?? 0, entry?.LeafCount ?? 0, entry?.ContentRoot ?? default,
            entry?.ChunkRoot ?? default, desk.CommittedFrame,
            [.. replica.Versions.Entries.Select(version => new AuthorVersion(version.Author, version.Sequence))],
            [.. members.Where(member => (member == self ? replica.Versions : plan.VersionsOf(member))
                .Covers(desk.CommittedCut)).Select(ChainHashes.AddressOf)], epoch)
        {
            Log = (replica.LogBytes, replica.LogBegun),
        };
    }

    /// <summary>The state shown when the shard actor is inspected.</summary>
    public static IReadOnlyDictionary<string, object?> StateOf(
        ShardReplica replica, EntryProposer desk, PullPlan plan, IReadOnlyList<Bytes32> members, Bytes32 self,
        int writers, int readers, bool awaitsSweeper) => new Dictionary<string, object?>
        {
            ["atoms"] = $"{replica.State.AliveCount}, visible {replica.State.VisibleCount}",
            ["batches"] = replica.Versions.Entries.Select(version
                => $"{version.Author.ToShortString()}: {version.Sequence}"),
            ["members"] = members.Select(member => member == self
                ? $"{member.ToShortString()}: this node"
                : $"{member.ToShortString()}: {plan.VersionsOf(member).Entries.Sum(v => (long)v.Sequence)} batches"),
            ["committed"] = desk.Committed is { } entry
                ? $"frame {desk.CommittedFrame}, {entry.Bytes} bytes in {entry.LeafCount} chunks"
                : "nothing yet",
            ["writes waiting"] = writers,
            ["reads waiting"] = readers,
            ["purges waiting"] = awaitsSweeper,
        };

    /// <summary>Where each author's log ends; its last hash covers all before it. What is visible depends on other
    /// shards too.</summary>
    public static void WriteLogs(ShardReplica replica, CanonicalWriter writer)
    {
        foreach (var end in replica.Ends)
            writer.B32(end.Hash);
    }

    /// <summary>Members known to hold an atom's current record.</summary>
    public static IReadOnlyList<Bytes32> HoldersOf(
        ShardReplica replica, PullPlan plan, AppendLinks links, IReadOnlyList<Bytes32> members, Bytes32 self,
        AtomKey key)
    {
        if (replica.State.CurrentRecord(key) is not { } record)
            return [];
        var (author, sequence) = (record.Author, replica.SequenceOf(record));
        // A migrated op is not in any batch of its author.
        if (sequence == 0)
        {
            return [.. members.Where(member => member == self || (!replica.Past.IsEmpty
                && plan.VersionsOf(member).Covers(replica.Past))).Select(ChainHashes.AddressOf)];
        }
        return [.. members.Where(member => member == self
            || plan.VersionsOf(member)[author] >= sequence
            || (author == self && links.HeldBy(member) >= sequence)).Select(ChainHashes.AddressOf)];
    }

    public static AtomList AtomsOf(ShardReplica replica, GetAtoms query)
    {
        var found = AtomListing.Take(replica.State.Atoms, query.TypePrefix, "", query.Limit + 1);
        return new AtomList(Describe(replica, found.Take(query.Limit)), found.Count > query.Limit);
    }

    public static AtomList AtomsOf(ShardReplica replica, DescribeAtoms query)
    {
        var found = query.Keys.Select(replica.State.Find).OfType<AtomHistory>().Where(static atom => atom.IsAlive);
        return new AtomList(Describe(replica, found), IsTruncated: false);
    }

    static AtomInfo[] Describe(ShardReplica replica, IEnumerable<AtomHistory> atoms)
        => [.. atoms.Select(atom => new AtomInfo(replica.Shard.Number,
            atom.Key.Kind == AtomKind.Vertex ? "vertex" : "hyperedge", atom.Key.Id.Data, atom.Content!.TypeIri,
            atom.Content.Incarnation, replica.State.IsVisible(atom.Key), atom.Content.Members.Count,
            OsSchema.Describe(atom.Content, atom.Get)))];
}
