using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Tests.Hypergraph;

public sealed class BulkApplyTests
{
    [Theory]
    [InlineData(8), InlineData(100), InlineData(1_000)]
    public void A_batch_has_the_effect_of_its_ops_one_by_one(int statements)
    {
        var (random, rules, time) = (new Random(statements), new OsSchema(), 0UL);
        ShardState single = new(), bulk = new();
        for (var round = 0; round < 20; round++)
        {
            Op[] ops = [.. Enumerable.Range(0, 60).SelectMany(_ => Change(random, statements))
                .Select(body => Op.Cover(body, ++time, default))];
            Array.ForEach(ops, single.Apply);
            bulk.ApplyAll(ops);
            Assert.Equal((single.Atoms.Root(rules), single.Atoms.Top.Counts, single.AliveCount, single.VisibleCount),
                (bulk.Atoms.Root(rules), bulk.Atoms.Top.Counts, bulk.AliveCount, bulk.VisibleCount));
            Assert.Equal(single.Dangling(), bulk.Dangling());
            Assert.Equal(Touched(single), Touched(bulk));
        }
    }

    static OpBody[] Change(Random random, int statements)
    {
        var statement = Statements.ContentOf(
            Samples.App, new Quad(Term.Iri("urn:a"), Term.Iri("urn:p"), Term.Of(random.Next(statements))));
        return random.Next(20) switch
        {
            0 => [Statements.Delete(statement.Key)],
            1 => [new RemoveAtom(statement.Key, 0)],
            2 => [new AddAtom(Samples.Edge((byte)random.Next(256), 0, statement.Key))],
            _ => Statements.Insert(statement),
        };
    }

    static SortedSet<AtomKey> Touched(ShardState state)
    {
        var keys = new SortedSet<AtomKey>();
        while (state.TryTakeTouched(out var key))
            keys.Add(key);
        return keys;
    }
}
