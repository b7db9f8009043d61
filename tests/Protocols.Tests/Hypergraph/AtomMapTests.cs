using FsCheck;
using FsCheck.Fluent;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Hypergraph;

public sealed class AtomMapTests
{
    static readonly OsSchema Rules = new();

    [Fact]
    public void The_empty_map_is_zero()
    {
        var empty = AtomMap.Empty(new AtomDictionary());
        Assert.Equal(Bytes32.Zero, empty.Root(Rules));
        Assert.Same(empty, empty.With(KeyOf(1), null));
        Assert.Null(empty.Find(KeyOf(1)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(25)]
    [InlineData(1000)]
    public void The_root_is_the_map_root_of_the_chain(int count)
    {
        var map = Of(Enumerable.Range(0, count));
        Assert.Equal(MapRoot.Of(Enumerable.Range(0, count)
            .Select(static i => (AtomMap.PlaceOf(KeyOf(i)), Atom(i).ViewHash(Rules)!.Value))), map.Root(Rules));
        Assert.Equal(count, map.Count);
        Assert.Equal(count, map.Atoms.Count());
    }

    [Fact]
    public void Any_way_to_the_same_atoms_gives_the_same_bytes()
        => Prop.ForAll(ArbMap.Default.ArbFor<int>(), seed =>
        {
            int[] keys = [.. Enumerable.Range(0, 120)];
            new Random(seed).Shuffle(keys);
            var (kept, gone) = (keys[..60], keys[60..]);
            var words = new AtomDictionary();
            var all = Of(keys, words);
            var less = gone.Aggregate(all, static (map, i) => map.With(KeyOf(i), null));
            var direct = Of(kept.Order(), words);
            Assert.Equal(direct.Root(Rules), less.Root(Rules));
            Assert.Equal(direct.Atoms.Select(static atom => (atom.Key, Convert.ToHexString(atom.Ops.Span))),
                less.Atoms.Select(static atom => (atom.Key, Convert.ToHexString(atom.Ops.Span))));
            Assert.Equal(120, all.Count);
            Assert.All(kept, i => Assert.Equal(Atom(i).Record!.Hash, less.Find(KeyOf(i))!.Record!.Hash));
            Assert.All(gone, i => Assert.Null(less.Find(KeyOf(i))));
        }).QuickCheckThrowOnFailure();

    [Fact]
    public void Ops_come_back_from_their_bytes_as_they_were()
        => Prop.ForAll(ArbMap.Default.ArbFor<int>(), seed =>
        {
            var words = new AtomDictionary();
            foreach (var atom in Samples.Random(new Random(seed), 40).GroupBy(static op => op.Key))
            {
                var history = atom.Skip(1).Aggregate(AtomHistory.Of(atom.First()), static (all, op) => all.With(op));
                var map = AtomMap.Empty(words).With(atom.Key, history);
                Assert.Equal(history.Ops.Select(static op => (op.Hash, op.Stamp)),
                    map.Find(atom.Key)!.Ops.Select(static op => (op.Hash, op.Stamp)));
            }
        }).QuickCheckThrowOnFailure();

    /// <summary>There may be more types, authors and properties than have numbers.</summary>
    [Fact]
    public void Words_beyond_the_numbered_ones_are_written_out()
    {
        var words = new AtomDictionary();
        var map = AtomMap.Empty(words);
        AtomHistory[] atoms = [.. Enumerable.Range(0, 600).Select(static i => AtomHistory.Of(Op.Cover(new AddAtom(
            AtomContent.ChosenVertex(Names.TypeId($"app {i}"), Names.TypeId($"{i}"), 0, $"t:{i}", new byte[] { 1 })),
            1, Names.TypeId($"author {i}"))))];
        map = map.With(atoms.Select(static atom => KeyValuePair.Create(atom.Key, (AtomHistory?)atom)));
        Assert.All(atoms, atom => Assert.Equal(
            atom.Record!.Hash, map.Find(atom.Key)!.Record!.Hash));
    }

    static AtomMap Of(IEnumerable<int> atoms, AtomDictionary? words = null)
        => atoms.Aggregate(AtomMap.Empty(words ?? new AtomDictionary()), static (map, i)
            => map.With(KeyOf(i), Atom(i)));

    static AtomHistory Atom(int i) => AtomHistory.Of(Op.Cover(new AddAtom(AtomContent.ChosenVertex(
        Samples.App, Names.TypeId($"{i}"), 0, "t:v", new byte[i % 50])), (ulong)i, Samples.Authors[i % 3].PublicKey));

    static AtomKey KeyOf(int i) => AtomKey.Vertex(Samples.App, Names.TypeId($"{i}"));
}
