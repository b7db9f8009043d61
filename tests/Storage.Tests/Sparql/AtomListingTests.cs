using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Storage.Tests.Sparql;

public sealed class AtomListingTests
{
    static readonly AtomMap Atoms = AtomMap.Empty().With(Enumerable.Range(0, 21_000)
        .Select(static i => Statements.ContentOf(Vocabulary.App, new Quad(RdfNames.Nil, RdfNames.First, Term.Of(i))))
        .SelectMany(static content => Statements.Insert(content))
        .Select(static (op, i) => Op.Cover(op, (ulong)i + 1, default)));

    [Theory]
    [InlineData(2), InlineData(3), InlineData(64)]
    public void An_address_prefix_finds_every_match_in_a_large_shard(int digits)
    {
        string[] addresses = [.. Atoms.Atoms.Select(static atom => atom.Key.Id.Data.ToString())];
        var prefix = addresses[^1][..digits];
        Assert.Equal(
            addresses.Where(one => one.StartsWith(prefix, StringComparison.Ordinal)).Order(StringComparer.Ordinal),
            AtomListing.Take(Atoms, "", prefix, 1000).Select(static atom => atom.Key.Id.Data.ToString()));
        Assert.Empty(AtomListing.Take(Atoms, Vocabulary.File, prefix, 1000));
    }

    [Fact]
    public void A_short_listing_decodes_few_atoms()
    {
        Assert.Equal(21_000, Atoms.Count);
        var before = GC.GetAllocatedBytesForCurrentThread();
        var listed = AtomListing.Take(Atoms, "", "", 2);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 200_000);
        Assert.Equal(2, listed.Count);
    }
}
