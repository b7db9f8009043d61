using FsCheck;
using FsCheck.Fluent;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Files;

public sealed class FileGarbageTests
{
    static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);
    static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    static readonly Instant Start = Instant.FromUnixMilliseconds(1_000_000);
    static readonly Bytes32[] Nodes = [Address(1), Address(2), Address(3)];

    /// <summary>Uploads that end in every way, overwrites and deletions at three nodes that hear of each other late and
    /// in any order, and each collects whenever it likes.</summary>
    [Fact]
    public void Nothing_that_is_or_will_be_readable_is_taken_and_all_garbage_in_the_end()
        => Prop.ForAll(ArbMap.Default.ArbFor<int>(), seed =>
        {
            var world = new GarbageWorld(new Random(seed), Grace);
            for (var i = 0; i < 150; i++)
                world.Step();
            world.Finish();
            Assert.Equal(world.Readable().Order(), world.Alive().Order());
        }).QuickCheckThrowOnFailure();

    [Fact]
    public void Blocks_of_a_removed_file_go_after_the_grace_time_at_the_node_that_made_it()
    {
        var garbage = Garbage(Nodes[0]);
        var (file, block) = (File(9), Block(9, 1));
        garbage.Apply(Fact(block, Nodes[0]), Start);
        garbage.Apply(Fact(file, Nodes[0], alive: false), Start);
        Assert.Empty(garbage.Take(Start + Grace - TimeSpan.FromTicks(1), new HashSet<Bytes32>(), 10));
        Assert.True(garbage.IsDue(Start + Grace));
        Assert.Equal([new GarbageAtom(block.Key, 5)], garbage.Take(Start + Grace, new HashSet<Bytes32>(), 10));
        garbage.Apply(Fact(block, Nodes[0], alive: false), Start);
        Assert.Empty(garbage.Take(Start + Grace, new HashSet<Bytes32>(), 10));
        Assert.Equal(0, garbage.SuspectCount);
    }

    /// <summary>If the maker is away, the next member takes its turn, then the one after it.</summary>
    [Fact]
    public void Each_next_member_waits_one_turn_longer()
    {
        for (var i = 0; i < 3; i++)
        {
            var garbage = Garbage(Nodes[i]);
            garbage.Apply(Fact(Block(9, 1), Nodes[1]), Start);
            garbage.Apply(Fact(File(9), Nodes[1], alive: false), Start);
            var turn = Start + Grace + FileGarbage.Turn * ((i + 2) % 3);
            Assert.False(garbage.IsDue(turn - TimeSpan.FromTicks(1)));
            Assert.Single(garbage.Take(turn, new HashSet<Bytes32>(), 10));
        }
    }

    [Fact]
    public void What_an_upload_left_is_taken_only_by_its_node_and_long_after_it_was_seen_to_be_over()
    {
        var (own, other) = (Garbage(Nodes[0]), Garbage(Nodes[1]));
        own.Apply(Fact(Block(9, 1), Nodes[0]), Start);
        other.Apply(Fact(Block(9, 1), Nodes[0]), Start);
        HashSet<Bytes32> open = [Address(9)];
        var now = Start;
        for (; now < Start + 20 * Minute; now += Minute)
            Assert.Empty(own.Take(now, open, 10, atOnce: true));
        // It ended the moment after it was last looked for.
        for (var closed = now; now < closed + FileGarbage.LateOps; now += Minute)
            Assert.Empty(own.Take(now, new HashSet<Bytes32>(), 10, atOnce: true));
        Assert.Single(own.Take(now, new HashSet<Bytes32>(), 10));
        Assert.Empty(other.Take(now + TimeSpan.FromDays(9), new HashSet<Bytes32>(), 10, atOnce: true));
    }

    [Fact]
    public void One_who_asks_gets_the_blocks_of_removed_files_without_grace()
    {
        var garbage = Garbage(Nodes[2]);
        garbage.Apply(Fact(Block(9, 1), Nodes[0]), Start);
        garbage.Apply(Fact(File(9), Nodes[0], alive: false), Start);
        Assert.Single(garbage.Take(Start, new HashSet<Bytes32>(), 10, atOnce: true));
    }

    [Fact]
    public void Totals_tell_live_blocks_from_others()
    {
        var garbage = Garbage(Nodes[0]);
        garbage.Apply(Fact(Block(8, 1), Nodes[0]), Start);
        garbage.Apply(Fact(Block(9, 1), Nodes[0]), Start);
        garbage.Apply(Fact(Block(9, 2), Nodes[0]), Start);
        garbage.Apply(Fact(File(9), Nodes[0]), Start);
        garbage.Apply(NameFact("k", Address(9)), Start);
        Assert.Equal(new BlockTotals(2, 10, 1, 5), garbage.Totals());
    }

    [Fact]
    public void A_file_that_names_its_block_goes_with_it()
    {
        var garbage = Garbage(Nodes[0]);
        garbage.Apply(Fact(FileWithBlock(9), Nodes[0]), Start);
        Assert.Equal(new BlockTotals(0, 0, 1, 7), garbage.Totals());
        garbage.Apply(NameFact("k", Address(9)), Start);
        Assert.Equal(new BlockTotals(1, 7, 0, 0), garbage.Totals());
        garbage.Apply(NameFact("k", null), Start);
        var now = Start;
        for (; now < Start + FileGarbage.LateOps; now += Minute)
            Assert.Empty(garbage.Take(now, new HashSet<Bytes32>(), 10, atOnce: true));
        Assert.Equal([new GarbageAtom(AtomKey.Vertex(Vocabulary.App, Address(9)), 7)],
            garbage.Take(now, new HashSet<Bytes32>(), 10));
        garbage.Apply(Fact(FileWithBlock(9), Nodes[0], alive: false), now);
        Assert.Empty(garbage.Take(now + TimeSpan.FromDays(1), new HashSet<Bytes32>(), 10, atOnce: true));
        Assert.Equal(default, garbage.Totals());
    }

    /// <summary>A collector that restarts may get a shard's atoms from its old mailbox before the facts.</summary>
    [Fact]
    public void A_named_file_stays_when_the_known_atoms_are_ahead_of_the_facts()
    {
        AtomFact[] facts = [Fact(File(9), Nodes[0]), Fact(Block(9, 0), Nodes[0]), NameFact("k", Address(9))];
        var garbage = new FileGarbage(Nodes[0], Nodes, Grace, key => Array.Find(facts, one => one.Content.Key == key));
        foreach (var fact in facts.Concat(facts))
            garbage.Apply(fact, Start);
        garbage.Settle();
        Assert.False(garbage.IsDue(Start + TimeSpan.FromDays(1)));
        Assert.Equal(new BlockTotals(1, 5, 0, 0), garbage.Totals());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void An_index_that_has_missed_an_atom_removes_nothing_of_an_object(int missed)
    {
        AtomFact[] facts = [Fact(File(9), Nodes[0]), Fact(Block(9, 0), Nodes[0]), NameFact("k", Address(9))];
        var garbage = new FileGarbage(Nodes[0], Nodes, Grace, key => Array.Find(facts, one => one.Content.Key == key));
        foreach (var fact in facts.Where((_, position) => position != missed))
            garbage.Apply(fact, Start);
        Assert.Equal(1, garbage.SuspectCount);
        for (var day = 1; day <= 3; day++)
            Assert.Empty(garbage.Take(Start + TimeSpan.FromDays(day), new HashSet<Bytes32>(), 10));
    }

    [Theory]
    [InlineData(-10)]
    [InlineData(10)]
    public void The_grace_period_begins_again_on_the_clock_of_a_new_process(int minutes)
    {
        var (index, now) = (new IndexDatabase(), Start + Minute * minutes);
        var before = new FileGarbage(Nodes[0], Nodes, Grace, static _ => null, index);
        before.Apply(Fact(Block(9, 0), Nodes[0]), Start);
        before.Apply(Fact(File(9), Nodes[0], alive: false), Start);
        var after = new FileGarbage(Nodes[0], Nodes, Grace, static _ => null, index);
        Assert.Equal((false, true), (after.IsDue(now), after.IsDue(now + Grace)));
    }

    static KnownGarbage Garbage(Bytes32 self) => new(self, Nodes, Grace);

    static AtomFact Fact(AtomContent content, Bytes32 author, bool alive = true)
        => new(0, content, alive, null) { Author = author };

    static Bytes32 Address(byte name) => new([.. Enumerable.Repeat(name, 32)]);

    internal static AtomContent File(byte name, uint blocks = 1)
        => FileAtoms.File(Address(name), new FileBody("k", blocks, "text/plain", "docs", 0, true, 1,
            new byte[ObjectKey.WrappedBytes], [.. Enumerable.Range(0, (int)blocks).Select(i
                => new Attempt((UInt128)i, 1))], []));

    internal static AtomContent FileWithBlock(byte name)
        => FileAtoms.File(Address(name), new FileBody("k", 7, "text/plain", "docs", 0, false, 1,
            new byte[ObjectKey.WrappedBytes], [new Attempt(1, 7)], [])
        { OnlyBlock = Address(name) });

    internal static AtomContent Block(byte file, uint number)
        => FileAtoms.Block(Address(file), number, 5, new SealedBlock(Address(file), default, number));

    internal static AtomFact NameFact(string key, Bytes32? file)
        => new(0, AtomContent.ChosenVertex(Vocabulary.App, Vocabulary.ObjectAddress("docs", key), 0,
            Vocabulary.ObjectName, new ObjectNameBody("docs", key).ToArray()), true,
            file is { } address ? Value.OfAtom(AtomKey.Vertex(Vocabulary.App, address)) : null);
}
