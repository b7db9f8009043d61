using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Os;

namespace QuilActors.Actors.Shards;

/// <summary>Routes ops to their shards and follows redirects after resharding. Thread-safe.</summary>
sealed class ShardRoutes(ShardPlacement first)
{
    static readonly OsSchema Rules = new();

    volatile ShardPlacement _placement = first;

    /// <summary>The last known placement.</summary>
    public ShardPlacement Placement => _placement;

    /// <returns>Whether the answer is a redirect.</returns>
    public bool Learn(object answer)
    {
        if (answer is ShardRedirect now)
            _placement = now.Placement;
        return answer is ShardRedirect;
    }

    /// <summary>Writes one batch per shard, all in parallel.</summary>
    /// <param name="ask">Asks the region.</param>
    /// <returns>An answer that is not <see cref="Written"/>; null when there was none.</returns>
    public async Task<object?> WriteAsync(
        IEnumerable<OpBody> ops, Func<object, Task<object>> ask, ulong after = 0, ulong limit = ulong.MaxValue)
    {
        var placement = Placement;
        var failures = await Task.WhenAll(ops.GroupBy(op => placement.ShardOf(op.Key.Id.Data))
            .OrderBy(static shard => shard.Key)
            .Select(async shard => await ask(Write(shard.Key, [.. shard]) with { After = after, Limit = limit }) switch
            {
                Written => null,
                var answer => Learn(answer) ? await WriteAsync(shard, ask, after, limit) : answer,
            }));
        return failures.FirstOrDefault(static failure => failure is not null);
    }

    /// <summary>Writes ops that were planned as one batch. If their shard has been split, each part is written only
    /// after a majority holds the previous one.</summary>
    /// <inheritdoc cref="WriteAsync"/>
    public async Task<object?> WriteInOrderAsync(IReadOnlyList<OpBody> ops, Func<object, Task<object>> ask,
        ulong after = 0, ulong limit = ulong.MaxValue, TimeSpan? expires = null)
    {
        for (var done = 0; done < ops.Count;)
        {
            var placement = Placement;
            var shard = placement.ShardOf(ops[done].Key.Id.Data);
            OpBody[] run = [.. ops.Skip(done).TakeWhile(op => placement.ShardOf(op.Key.Id.Data) == shard)];
            var answer = await ask(Write(shard, run) with { After = after, Limit = limit, Expires = expires });
            if (answer is Written)
                done += run.Length;
            else if (!Learn(answer))
                return answer;
        }
        return null;
    }

    static WriteOps Write(uint shard, OpBody[] ops) => new(shard, ops,
        [.. ops.OfType<AddAtom>().Select(static add => Rules.BlobOf(add.Content)).OfType<BlobRef>()]);
}
