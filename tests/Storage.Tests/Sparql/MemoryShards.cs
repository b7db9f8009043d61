using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Tests.Sparql;

/// <summary>The states of shards, without journal and network.</summary>
sealed class MemoryShards(int shardBits = 2, uint generation = 0) : IShardAtoms
{
    readonly ShardPlacement _placement = new(Vocabulary.App, shardBits, generation);
    readonly ShardState[] _states =
        [.. Enumerable.Range(0, 1 << shardBits).Select(_ => new ShardState { IsHeard = false })];
    ulong _stamp;

    /// <summary>So many more writes find a majority.</summary>
    public int WritesLeft { get; set; } = int.MaxValue;

    public GraphView View => new(_placement, [.. _states.Select(state => state.Atoms)]);

    public Task SyncAsync() => Task.CompletedTask;

    public Task<GraphView> ViewAsync() => Task.FromResult(View);

    public Task WriteAsync(IReadOnlyList<OpBody> ops)
    {
        if (ops.Count > 0 && WritesLeft-- <= 0)
            throw new GraphException(GraphFault.Unavailable, "no majority");
        Apply(ops);
        return Task.CompletedTask;
    }

    public void Apply(params IEnumerable<OpBody> ops)
    {
        foreach (var op in ops)
        {
            var shard = _placement.ShardOf(op.Key.Id.Data);
            Assert.Equal(OpRefusal.None, StaticChecks.Check(op, _placement, shard, new OsSchema()));
            _states[_placement.IndexOf(shard)].Apply(Op.Cover(op, ++_stamp, default));
        }
    }

    public void Forget(AtomKey key) => _states[_placement.IndexOf(_placement.ShardOf(key.Id.Data))].Forget(key);
}
