using Akka.Actor;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Hypergraph.Resharding;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>A resharding step failed and will be retried.</summary>
sealed class ReshardingException(string message) : Exception(message);

/// <summary>The data migration of resharding: fills a node's new shards from its old ones, page by page; see
/// <see cref="ReshardingRules"/>. Every step is idempotent. Calls must not overlap.</summary>
/// <param name="lastCuts">The cuts of the old shards' last entries; null if the chain no longer has them. Nothing is
/// migrated then: the new shards fetch snapshots from other members, as on a new member.</param>
sealed class ShardMigration(
    IActorRef region, ISchemaRules rules, ShardPlacement from, ShardPlacement to,
    IReadOnlyDictionary<uint, VersionVector>? lastCuts)
{
    readonly Dictionary<uint, VersionVector> _carried = lastCuts?.ToDictionary() ?? [];

    public ShardPlacement From => from;

    public ShardPlacement To => to;

    public Task<ShardLogState> LogStateAsync(uint shard) => AskAsync<ShardLogState>(shard, new GetShardLogState());

    /// <summary>Installs each new shard's base, if the old shards can reconstruct their last entries.</summary>
    public async Task CopyAsync(Instant now)
    {
        foreach (var (parents, heirs) in lastCuts is null ? [] : from.Families(to))
        {
            var lacking = new List<uint>();
            foreach (var heir in heirs)
            {
                if (!ReshardingRules.HasBase((await LogStateAsync(heir)).Versions))
                    lacking.Add(heir);
            }
            var isHere = true;
            foreach (var parent in parents)
            {
                var held = await LogStateAsync(parent);
                isHere &= held.Versions.Covers(lastCuts![parent]) && lastCuts[parent].Covers(held.Past);
            }
            if (isHere && lacking.Count > 0)
                await CopyAsync(parents, lacking, now);
        }
    }

    /// <summary>Migrates the ops that the old shards have received since the previous call.</summary>
    /// <returns>The number of ops.</returns>
    public async Task<long> CarryAsync()
    {
        var ops = 0L;
        foreach (var parent in lastCuts is null ? [] : from.Numbers)
        {
            var held = await LogStateAsync(parent);
            if (!_carried[parent].Covers(held.Past))
                ops += await CarryStateAsync(parent, held.Past);
            foreach (var (author, end) in held.Versions.Entries)
            {
                while (_carried[parent][author] < end)
                    ops += await CarryAsync(parent, author);
            }
        }
        return ops;
    }

    async Task CopyAsync(uint[] parents, List<uint> heirs, Instant begun)
    {
        var (number, hlc) = (0u, 0UL);
        foreach (var parent in parents)
        {
            await foreach (var (page, isLast) in ReadPagesAsync(parent, lastCuts![parent]))
            {
                hlc = Math.Max(hlc, page.Hlc);
                begun = page.Ends.Count > 0 && page.Begun < begun ? page.Begun : begun;
                var ops = page.Ops.ToLookup(op => to.ShardOf(op.Key.Id.Data));
                await Task.WhenAll(heirs.Select(heir => AskAsync<MigrationAck>(heir, new InstallBasePage(number,
                    ReshardingRules.Page(new ShardName(to.App, heir), hlc, begun, ops[heir]),
                    IsLast: isLast && parent == parents[^1]))));
                number++;
            }
        }
    }

    async Task<int> CarryAsync(uint parent, Bytes32 author)
    {
        var done = _carried[parent][author];
        var reply = await ReadAsync<BatchesReply>(
            parent, new GetBatches(parent, author, done + 1, ReplicationLimits.PageBytesMax));
        if (reply.Batches.Count == 0)
            throw new ReshardingException($"shard {parent} no longer has batch {done + 1}");
        var ops = reply.Batches.SelectMany(static bytes => BatchCodec.Read(bytes.Span).Ops).ToList();
        await CarryAsync(ops);
        _carried[parent] = _carried[parent].With(author, done + (ulong)reply.Batches.Count);
        return ops.Count;
    }

    // The repair of a fork has replaced batches after the last entry with a snapshot.
    async Task<long> CarryStateAsync(uint parent, VersionVector cut)
    {
        var count = 0L;
        await foreach (var (page, _) in ReadPagesAsync(parent, cut))
        {
            count += page.Ops.Count;
            await CarryAsync(page.Ops);
        }
        _carried[parent] = _carried[parent].Union(cut);
        return count;
    }

    async Task CarryAsync(IEnumerable<Op> ops)
    {
        foreach (var heir in ops.GroupBy(op => to.ShardOf(op.Key.Id.Data)))
        {
            foreach (var part in ReshardingRules.Parts(heir, rules, BatchPage.BlobsMax))
                await AskAsync<MigrationAck>(
                    heir.Key, new CarryOps(new ShardSnapshot([], 0, default, OpSequence.Of(part))));
        }
    }

    async IAsyncEnumerable<(ShardSnapshot Page, bool IsLast)> ReadPagesAsync(uint parent, VersionVector cut)
    {
        for (var (count, total) = (0u, 1u); count < total;)
        {
            var reply = await ReadAsync<SnapshotPageReply>(parent, new GetSnapshotPage(parent, cut, count));
            if (!ShardSnapshot.TryRead(reply.Page, out var page))
                throw new ReshardingException($"shard {parent} returned no snapshot");
            (count, total) = (count + (uint)page!.Ops.Count, reply.Total);
            yield return (page, count == total);
        }
    }

    // Reads the local shard through the replication protocol.
    async Task<T> ReadAsync<T>(uint shard, HgRequest request)
        where T : HgReply
    {
        var response = await AskAsync<SendResponse>(shard, new RemoteRequest(Bytes32.Zero, request));
        return HgReply.TryRead(response.Payload, out var reply) && reply is T wanted
            ? wanted
            : throw new ReshardingException($"shard {shard} refused: {(reply as HgRefused)?.Reason}");
    }

    async Task<T> AskAsync<T>(uint shard, object question)
        => await region.Ask<object>(new ToShard(shard, question), Deadlines.Files) switch
        {
            T answer => answer,
            var other => throw new ReshardingException($"shard {shard}: {(other as ShardFailed)?.Reason}"),
        };
}
