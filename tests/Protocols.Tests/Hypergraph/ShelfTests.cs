using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Hypergraph;

public sealed class ShelfTests
{
    static readonly OsSchema Rules = new();
    static readonly ShardName Name = new(Samples.App, 0);
    static readonly ShardSnapshot NoPast = new([], 0, default, OpSequence.Of([]));

    readonly MemoryAtomFiles _disk = new();

    [Fact]
    public void Few_lookups_of_absent_atoms_read_a_file()
    {
        var atoms = Enumerable.Range(0, 4_000).Select(Said).ToList();
        var map = Shelve(AtomMap.Empty().With(atoms[..2_000].SelectMany(static atom => atom.Ops)));
        Assert.All(atoms[..2_000], atom => Assert.NotNull(map.Find(atom.Key)));
        var reads = 0;
        foreach (var atom in atoms[2_000..])
        {
            var before = _disk.BytesRead;
            Assert.Null(map.Find(atom.Key));
            reads += _disk.BytesRead > before ? 1 : 0;
        }
        Assert.InRange(reads, 0, 80);
    }

    /// <summary>The shard grows until shelves split, and shrinks until they are joined.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_map_on_shelves_is_what_it_is_in_memory_and_so_are_all_earlier_ones(int seed)
    {
        var random = new Random(seed);
        var maps = new List<(AtomMap Plain, AtomMap Shelved)> { (AtomMap.Empty(), AtomMap.Empty()) };
        for (var round = 0; round < 40; round++)
        {
            var (plain, shelved) = maps[^1];
            var edits = Enumerable.Range(0, random.Next(1, 300)).Select(_ => Atom(random.Next(900), random.Next(4)))
                .DistinctBy(static atom => atom.Key).ToDictionary(
                    static atom => atom.Key, atom => random.Next(20) < (round < 15 ? 2 : 19) ? null : atom);
            (plain, shelved) = (plain.With(edits), shelved.With(edits));
            if (random.Next(3) > 0)
                shelved = Shelve(shelved);
            if (random.Next(4) == 0)
                shelved = LsmManifest.Read(List(Shelve(shelved)).ToArray(), _disk.Find)!.Atoms;
            var earlier = maps[random.Next(maps.Count)];
            Assert.Equal(Changes(plain, earlier.Plain), Changes(shelved, earlier.Shelved));
            Assert.All(edits.Keys, key =>
            {
                Assert.Equal(Text(plain.Find(key)), Text(shelved.Find(key)));
                Assert.Equal(edits[key] is null ? 0 : 1, shelved.FindLike(AtomMap.PlaceOf(key).Prefix).Count());
            });
            maps.Add((plain, shelved));
            if (random.Next(2) == 0)
                Same(plain, shelved);
        }
        Assert.All(maps, pair => Same(pair.Plain, pair.Shelved));
    }

    [Fact]
    public void Files_stay_few_and_an_atom_is_written_a_few_times()
    {
        var atoms = AtomMap.Empty();
        for (var round = 0; round < 64; round++)
        {
            atoms = Shelve(atoms.With(Enumerable.Range(100 * round, 100).SelectMany(static i => Said(i).Ops)));
            Assert.InRange(List(atoms).Files.Count, 1, 7);
        }
        var kept = List(atoms).Files.Sum(static file => file.Length);
        Assert.InRange(_disk.Files.Sum(static file => file.Length), kept, 7 * kept);

        var fewer = Shelve(atoms.With(Enumerable.Range(100, 6_300)
            .Select(static i => KeyValuePair.Create(Said(i).Key, (AtomHistory?)null))));
        Assert.InRange(List(fewer).Files.Sum(static file => file.Length), 1, kept / 50);
    }

    [Fact]
    public void Who_wants_no_statements_reads_none_and_a_lookup_reads_little()
    {
        var atoms = Shelve(AtomMap.Empty().With(Enumerable.Range(0, 3_000).SelectMany(static i => Said(i).Ops)));
        Assert.Empty(atoms.All(AtomFilter.NoStatements).Concat(atoms.All(AtomFilter.MayBeGone)));
        Assert.Equal(0, _disk.BytesRead);
        Assert.NotNull(atoms.Find(Said(7).Key));
        Assert.InRange(_disk.BytesRead, 1, 4_096);
    }

    [Fact]
    [Trait("wrong-bit", "Indexes")]
    public void No_changed_byte_of_a_file_or_a_list_is_believed()
    {
        var atoms = Shelve(AtomMap.Empty().With(Enumerable.Range(0, 5).SelectMany(static i => Atom(i, i % 4).Ops)));
        var (file, list) = (_disk.Files.Single().Bytes, List(atoms).ToArray());
        for (var at = 0; at < file.Count; at++)
        {
            file[at] ^= 0x10;
            var read = LsmManifest.Read(list, _disk.Find)!.Atoms;
            Assert.Throws<InvalidDataException>(() => (read.Root(Rules), read.All().Count()));
            file[at] ^= 0x10;
        }
        for (var at = 0; at < list.Length; at++)
        {
            list[at] ^= 0x10;
            Assert.Null(LsmManifest.Read(list, _disk.Find));
            Assert.Null(LsmManifest.Read(list.AsSpan(0, at), _disk.Find));
            list[at] ^= 0x10;
        }
        file.RemoveAt(0);
        Assert.Null(LsmManifest.Read(list, _disk.Find));
    }

    /// <summary>Files of an earlier program would be misread.</summary>
    [Fact]
    public void Whoever_changes_the_form_gives_the_list_another_version()
    {
        var list = List(Shelve(
            AtomMap.Empty().With(Enumerable.Range(0, 8).SelectMany(static i => Atom(i, i % 4).Ops))));
        Assert.Equal("f9ad0be3", Hashes.Sha256([.. list.ToArray(), .. _disk.Files[0].Bytes]).ToShortString());
    }

    [Fact]
    public void Batches_that_left_memory_are_given_to_who_lacks_them_and_make_earlier_cuts()
    {
        var (plain, shelved) = (Replica(), Replica());
        var cuts = new List<VersionVector>();
        for (var i = 0; i < 6; i++)
        {
            var batch = plain.Author(Atom(i / 2, i % 2 + 2).Ops.Select(static op => op.Body), [], Samples.Authors[0],
                Instant.FromUnixMilliseconds(i + 1));
            plain.Apply(batch);
            shelved.Apply(batch);
            cuts.Add(plain.Versions);
            plain.RootAt(plain.Versions);
        }
        var work = shelved.Shelve();
        work.Write(_disk.Create);
        shelved.Adopt(work);
        var author = Samples.Authors[0].PublicKey;
        Assert.Equal(plain.Batches(author, 1, 1 << 20).Select(static batch => batch.Hash),
            shelved.Batches(author, 1, 1 << 20).Select(static batch => batch.Hash));
        Assert.NotEqual(0, _disk.Files[0].BytesRead);
        Assert.All(cuts, cut => Assert.Equal(AtomMap.Empty().With(plain.Batches(author, 1, 1 << 20)
            .Take((int)cut[author]).SelectMany(static batch => batch.Ops)).Root(Rules), shelved.RootAt(cut)));

        static ShardReplica Replica() => new(Name, Rules, static _ => false);
    }

    static void Same(AtomMap plain, AtomMap shelved)
    {
        Assert.Equal((plain.Top.Counts, plain.Root(Rules)), (shelved.Top.Counts, shelved.Root(Rules)));
        Assert.Equal(Proof(plain), Proof(shelved));
        foreach (var filter in Enum.GetValues<AtomFilter>())
        {
            Assert.Equal(plain.Top.Counts[filter], shelved.All(filter).Count());
            Assert.Equal(plain.All(filter).Select(Text).Order(),
                shelved.Parts(50, filter).SelectMany(static part => part).Select(Text).Order());
        }

        static byte[] Proof(AtomMap map) => new IndexProof(map.Top, map.Words, Rules).Open(Name, default, 4);
    }

    // Maps in other words take all atoms for changed.
    static IEnumerable<(string, string)> Changes(AtomMap now, AtomMap earlier)
        => now.Since(earlier).Select(static change => (Text(change.Then), Text(change.Now)))
            .Where(static change => change.Item1 != change.Item2);

    static string Text(AtomHistory? atom)
        => atom is null ? "" : $"{atom.Key.Id.Data.Prefix} {atom.Ops.Count} {atom.Traits}";

    static LsmManifest List(AtomMap atoms) => new(default, NoPast, atoms);

    static AtomHistory Said(int number) => Atom(number, 2);

    /// <param name="form">A vertex, one that was removed, a statement, one that was deleted.</param>
    static AtomHistory Atom(int number, int form)
    {
        var content = form < 2
            ? AtomContent.ChosenVertex(Samples.App, Names.TypeId($"{number}"), 0, "t:v", new byte[number % 50])
            : Statements.ContentOf(
                Samples.App, new Quad(Term.Iri("urn:a"), Term.Iri("urn:p"), Term.Literal($"{number}")));
        OpBody[] bodies = form switch
        {
            0 => [new AddAtom(content)],
            1 => [new AddAtom(content), new RemoveAtom(content.Key, 0)],
            2 => Statements.Insert(content),
            _ => [.. Statements.Insert(content), Statements.Delete(content.Key)],
        };
        return AtomMap.Empty().With(bodies.Select(static (body, i) => Op.Cover(body, (ulong)i, default)))
            .Find(content.Key)!;
    }

    AtomMap Shelve(AtomMap atoms) => LsmWriter.Write(atoms, Rules, _disk.Create());
}
