using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Storage.Graphs;
using QuilActors.Storage.Tests.Journal;

namespace QuilActors.Storage.Tests.Sparql;

public sealed class WriteOverlayTests
{
    [Fact]
    public void The_index_shows_whole_transactions_whichever_of_their_writes_have_arrived()
    {
        OpBody[][] writes = [Insert(2), Delete(1), Insert(3), Delete(2)];
        var overlay = new WriteOverlay(WriteSet.Of(writes.Select(StatementWrite.Of))!.Parts);
        using var folder = new TemporaryFolder();
        for (var arrived = 0; arrived < 1 << writes.Length; arrived++)
        {
            var shards = new MemoryShards(shardBits: 1);
            shards.Apply(Insert(0).Concat(Insert(1)));
            var before = shards.View;
            shards.Apply(writes.Where((_, at) => (arrived & (1 << at)) != 0).SelectMany(ops => ops));
            using var index = new GraphIndex(folder.Path);
            Assert.Equal("0 3", Values(index, shards.View.With(overlay)));
            Assert.Equal("0 1", Values(index, before));
            Assert.Equal("0 3", Values(index, shards.View.With(overlay)));
            shards.Apply(writes.SelectMany(ops => ops));
            Assert.Equal("0 3", Values(index, shards.View));
        }
    }

    [Fact]
    public void A_large_write_set_is_split_between_statements_and_is_limited()
    {
        var writes = Enumerable.Range(0, 8_000).Select(n => StatementWrite.Of(n % 4 == 0 ? Delete(n) : Insert(n)))
            .ToList();
        var set = WriteSet.Of(writes)!;
        Assert.Equal((true, 6_000L, 2_000L), (set.Parts.Count > 1, set.Inserted, set.Deleted));
        Assert.Equal(writes.Select(write => write.Address),
            set.Parts.SelectMany(WriteSet.Read).Select(write => write.Ops(Vocabulary.App)[0].Key.Id.Data));
        Assert.Null(WriteSet.Of(writes, set.Parts.Sum(part => part.Length) - 1));
    }

    static OpBody[] Insert(int value) => Statements.Insert(
        Statements.ContentOf(Vocabulary.App, new Quad(Term.Iri("urn:s"), Term.Iri("urn:p"), Term.Of(value))));

    static OpBody[] Delete(int value) => [Statements.Delete(Insert(value)[0].Key)];

    static string Values(GraphIndex index, GraphView view)
    {
        index.Follow(view);
        using var snapshot = index.Snapshot();
        return string.Join(' ', snapshot.All().Select(quad => quad.Object.Text).Order(StringComparer.Ordinal));
    }
}
