using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Hypergraph.Replication;

public sealed class ForkMergeTests
{
    static readonly OsSchema Rules = new();
    static readonly ShardName Name = new(Samples.App, 0);

    /// <summary>Every replica writes under every key, so all logs fork in all directions. Replicas that have merged
    /// take snapshots from each other; an observer takes only batches, and must come to the same state.</summary>
    [Fact]
    public void Forked_logs_converge_to_the_merge_of_all_branches()
    {
        for (var seed = 0; seed < 100; seed++)
        {
            var random = new Random(seed);
            ShardReplica[] replicas = [Replica(), Replica(), Replica()];
            var (written, batches) = (new List<Op>(), new Dictionary<Bytes32, Batch>());
            foreach (var op in Samples.Random(random, 16))
            {
                var replica = replicas[random.Next(3)];
                var batch = replica.Author([op.Body], [], Samples.Authors[random.Next(3)], default);
                replica.Apply(batches[batch.Hash] = batch);
                written.AddRange(batch.Ops);
            }
            for (var step = 0; replicas.Any(one => !one.Ends.SequenceEqual(replicas[0].Ends)); step++)
            {
                Assert.True(step < 500, $"seed {seed} does not converge");
                var to = random.Next(3);
                foreach (var batch in Pull(replicas[to], replicas[random.Next(3)], Samples.Authors[to]))
                    batches[batch.Hash] = batch;
            }
            var logged = new List<Op>();
            foreach (var end in replicas[0].Ends)
            {
                for (var hash = end.Hash; !hash.IsZero; hash = batches[hash].Previous)
                    logged.AddRange(batches[hash].Ops);
            }
            var expected = AtomMap.Empty().With(written).Root(Rules);
            Assert.All(replicas, one => Assert.Equal((seed, expected), (seed, one.RootAt(one.Versions))));
            Assert.Equal((seed, expected), (seed, AtomMap.Empty().With(logged).Root(Rules)));
        }
    }

    [Fact]
    public void Branches_that_both_sides_have_compacted_are_merged_too()
    {
        ShardReplica[] replicas = [Replica(), Replica()];
        foreach (var (index, replica) in replicas.Index())
        {
            replica.Apply(replica.Author([new AddAtom(Samples.Vertex((byte)index))], [], Samples.Authors[2], default));
            replica.Fold(replica.Versions);
        }
        for (var step = 0; step < 3; step++)
            Pull(replicas[step % 2], replicas[1 - (step % 2)], Samples.Authors[step % 2]);
        Assert.Equal(replicas[0].Ends, replicas[1].Ends);
        Assert.All(replicas, static replica => Assert.Equal(2, replica.State.AliveCount));
    }

    static ShardReplica Replica()
        => new(Name, Rules, static _ => false) { Writers = [.. Samples.Authors.Select(static one => one.PublicKey)] };

    /// <returns>The batches that a merge wrote.</returns>
    static IReadOnlyList<Batch> Pull(ShardReplica to, ShardReplica from, IOpSigner signer)
    {
        foreach (var batch in from.Ends.ToList()
            .SelectMany(end => from.Batches(end.Author, to.Versions[end.Author] + 1, int.MaxValue)))
        {
            Assert.True(Batch.TryRead(batch.Bytes.Span, out var read, out _));
            Assert.Equal(OpRefusal.None, StaticChecks.Check(read!, new ShardPlacement(Samples.App, 0), Rules));
            if (to.Judge(read!) == BatchStanding.Next)
                to.Apply(read!);
        }
        var past = from.PastAt(from.Versions);
        var atoms = AtomMap.Empty().With(past.Ops);
        if (ForkMerge.Plan(to, past, atoms, from.Compacted, signer, Rules, 64) is not { } merge)
            return [];
        to.Merge(merge.Snapshot, atoms);
        foreach (var batch in merge.Salvage)
            to.Apply(batch);
        return merge.Salvage;
    }
}
