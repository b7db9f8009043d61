using FsCheck;
using FsCheck.Fluent;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Hypergraph.Replication;

public sealed class LogCompactorTests
{
    static readonly ShardName Name = new(Samples.App, 0);
    static readonly Bytes32 Meaning = Names.PropertyId("means");

    /// <summary>Three members write, hear from each other late, fold and forget at any moment. One that keeps all
    /// batches for ever must see the same, and so must one that joins with a past.</summary>
    [Fact]
    public void Who_forgets_sees_what_others_see_who_keep_everything()
    {
        var forgotten = 0;
        Prop.ForAll(ArbMap.Default.ArbFor<int>(), seed =>
        {
            var world = new World(new Random(seed));
            for (var i = 0; i < 1000; i++)
                world.Step();
            forgotten += world.Forgotten;
            world.Settle();
            world.Check();
        }).Check(Config.QuickThrowOnFailure.WithMaxTest(40));
        Assert.InRange(forgotten, 1000, int.MaxValue);
    }

    [Fact]
    public void When_all_was_removed_and_nobody_writes_nothing_is_left()
    {
        var world = new World(new Random(1));
        for (var i = 0; i < 200; i++)
            world.Step();
        world.Settle();
        world.RemoveAll();
        world.Settle();
        Assert.All(world.Members, member =>
        {
            Assert.Equal(0, member.PastAtoms);
            Assert.Equal(member.Versions, member.Past);
            Assert.Equal(0, member.State.Atoms.Count);
            Assert.Empty(member.State.Keys());
        });
    }

    [Fact]
    public void While_a_member_is_away_all_batches_are_kept()
    {
        var one = World.Replica();
        var keeper = new LogCompactor(one);
        one.Apply(one.Author([new AddAtom(Samples.Vertex(1))], [], Samples.Authors[0], default));
        keeper.OnCommitted(World.EntryOf(one, one.Versions, 5), 5);
        IReadOnlyList<(Bytes32, VersionVector)> Heard(VersionVector other)
            => [(Samples.Authors[0].PublicKey, one.Versions), (Samples.Authors[1].PublicKey, other)];
        keeper.OnHead(100, Heard(VersionVector.Empty), canForget: true);
        Assert.True(one.Past.IsEmpty);
        keeper.OnHead(101, Heard(one.Versions), canForget: true);
        Assert.Equal(one.Versions, one.Past);
        Assert.Empty(one.Batches(Samples.Authors[0].PublicKey, 1, 1000));
    }

    [Fact]
    public void An_op_that_was_on_its_way_does_not_bring_back_what_was_forgotten()
    {
        var (one, two) = (World.Replica(), World.Replica());
        var (first, second) = (Samples.Authors[0], Samples.Authors[1]);
        var name = World.NameOf(1);
        OpBody[] Meaning(byte file) => [new AddAtom(name), new SetValue(name.Key, 0, LogCompactorTests.Meaning,
            Value.OfAtom(Samples.V(file)))];
        var late = two.Author(Meaning(1), [], second, Instant.FromUnixMilliseconds(1));
        two.Apply(late);
        foreach (var body in (OpBody[][])[Meaning(2), [new SetValue(name.Key, 0, LogCompactorTests.Meaning, null)]])
        {
            var batch = one.Author(body, [], first, Instant.FromUnixMilliseconds(5));
            one.Apply(batch);
            two.Apply(batch);
        }
        var keeper = new LogCompactor(one);
        keeper.OnCommitted(World.EntryOf(one, one.Versions, 5), 5);
        IReadOnlyList<(Bytes32, VersionVector)> heard =
            [(first.PublicKey, one.Versions), (second.PublicKey, two.Versions)];
        Assert.Empty(keeper.OnHead(20, heard, canForget: true));
        Assert.Equal(one.Versions, one.Past);
        one.Apply(late);
        Assert.Null(one.State.Get(name.Key, LogCompactorTests.Meaning));
        Assert.Null(two.State.Get(name.Key, LogCompactorTests.Meaning));
        Assert.Equal(two.RootAt(two.Versions), one.RootAt(one.Versions));
    }

    [Fact]
    public void An_entry_of_other_atoms_is_never_folded()
    {
        var one = World.Replica();
        var keeper = new LogCompactor(one);
        one.Apply(one.Author([new AddAtom(Samples.Vertex(1))], [], Samples.Authors[0], default));
        var entry = World.EntryOf(one, one.Versions, 5);
        keeper.OnCommitted(entry with { Entry = entry.Entry with { ContentRoot = Samples.Bytes(3) } }, 5);
        keeper.OnHead(100, [(Samples.Authors[0].PublicKey, one.Versions)], canForget: true);
        Assert.True(one.Past.IsEmpty);
    }

    /// <summary>Names mean one of many files, which are made once each.</summary>
    sealed class Rules : ISchemaRules
    {
        public bool IsWellFormed(AtomContent content) => true;

        public BlobRef? BlobOf(AtomKind kind, string typeIri, ReadOnlySpan<byte> body) => null;

        public Bytes32? RegisterOf(string typeIri) => typeIri == "t:name" ? Meaning : null;

        public bool IsUsedOnce(string typeIri) => typeIri == "t:file";
    }

    sealed class World(Random random)
    {
        readonly MemoryAtomFiles _disk = new();
        readonly LsmFlush?[] _shelving = new LsmFlush?[3];
        readonly List<Batch> _batches = [];
        readonly LogCompactor[] _keepers = new LogCompactor[3];
        readonly VersionVector[,] _heard = new VersionVector[3, 3];
        readonly ShardReplica _reference = Replica();
        VersionVector _committed = VersionVector.Empty;
        ulong _frame = 10;
        int _silent = 3;
        ulong _files;

        public ShardReplica[] Members { get; } = [Replica(), Replica(), Replica()];

        public int Forgotten { get; private set; }

        public static ShardReplica Replica() => new(Name, new Rules(), static _ => false)
        {
            Writers = [.. Samples.Authors.Select(author => author.PublicKey)],
        };

        public static EntryProposal EntryOf(ShardReplica replica, VersionVector cut, ulong frame)
            => new(new ShardEntry(Name.Address, Hashes.ContentRoot(Name, replica.RootAt(cut), frame), default, 0, 0,
                default, 0), cut, frame);

        public void Step()
        {
            var member = random.Next(3);
            // For some time nobody gets what one of them writes.
            if (random.Next(40) == 0)
                _silent = random.Next(4);
            switch (random.Next(22))
            {
                case 0:
                    Write(member, Put(member));
                    break;
                case 1:
                    Write(member, Delete(member, NameOf(random.Next(6))));
                    break;
                case 2:
                    Shelve(member);
                    break;
                case < 12:
                    Deliver(member);
                    break;
                case < 17:
                    Hear(member, random.Next(3));
                    break;
                case < 19:
                    Commit(member);
                    break;
                default:
                    Head(member);
                    break;
            }
        }

        public void RemoveAll()
        {
            for (var name = 0; name < 6; name++)
                Write(0, Delete(0, NameOf(name)));
            // Files that no name means: two members gave one name a meaning at once.
            Write(0, [.. Members[0].State.Keys().Where(key => Members[0].State.IsAlive(key)
                && ((AddAtom)Members[0].State.CurrentRecord(key)!.Body).Content.TypeIri == "t:file")
                .Select(key => new RemoveAtom(key, 0))]);
        }

        /// <summary>All hear of all, and the chain goes on.</summary>
        public void Settle()
        {
            _silent = 3;
            for (var round = 0; round < 12; round++)
            {
                for (var member = 0; member < 3; member++)
                {
                    while (Deliver(member))
                    {
                    }
                }
                Commit(0);
                for (var member = 0; member < 3; member++)
                {
                    for (var other = 0; other < 3; other++)
                        Hear(member, other);
                    Head(member);
                }
            }
        }

        public void Check()
        {
            var late = Replica();
            late.Begin(Members[0].PastAt(_committed));
            foreach (var batch in _batches.Where(batch => late.Judge(batch) == BatchStanding.Next))
                late.Apply(batch);
            Assert.True(ShardSnapshot.TryRead(Members[0].PastAt(_committed).ToArray(), out var read));
            Assert.Equal(late.Versions, read!.Versions);
            foreach (var replica in Members.Append(late))
            {
                Assert.Equal(_reference.Versions, replica.Versions);
                Assert.Equal(_reference.RootAt(_reference.Versions), replica.RootAt(replica.Versions));
                Assert.Equal(View(_reference), View(replica));
            }
        }

        // Only what a reader finds: names that mean something, and files.
        static string View(ShardReplica replica) => string.Join('\n', replica.State.Keys()
            .Where(replica.State.IsVisible)
            .Select(key => (key, Type: ((AddAtom)replica.State.CurrentRecord(key)!.Body).Content.TypeIri,
                Value: replica.State.Get(key, Meaning)))
            .Where(atom => atom.Type == "t:file" || atom.Value is not null)
            .Select(atom => $"{atom.key} {atom.Value?.AsAtom()}"));

        // What is written is taken a while later, when the member has gone on.
        void Shelve(int member)
        {
            if (_shelving[member] is { } written)
                Members[member].Adopt(written);
            (_shelving[member] = Members[member].Shelve()).Write(_disk.Create);
        }

        OpBody[] Put(int member)
        {
            var file = AtomContent.ChosenVertex(Samples.App, Names.TypeId($"{_files++}"), 0, "t:file", new byte[1]);
            var name = NameOf(random.Next(6));
            return [new AddAtom(file), new AddAtom(name), new SetValue(name.Key, 0, Meaning, Value.OfAtom(file.Key)),
                .. Old(member, name)];
        }

        OpBody[] Delete(int member, AtomContent name)
            => [new SetValue(name.Key, 0, Meaning, null), .. Old(member, name)];

        IEnumerable<OpBody> Old(int member, AtomContent name)
            => Members[member].State.Get(name.Key, Meaning) is { } old ? [new RemoveAtom(old.AsAtom(), 0)] : [];

        void Write(int member, OpBody[] ops)
        {
            if (ops.Length == 0)
                return;
            var now = Instant.FromUnixMilliseconds(1000 + random.Next(50));
            var batch = Members[member].Author(ops, [], Samples.Authors[member], now);
            Members[member].Apply(batch);
            _reference.Apply(batch);
            _batches.Add(batch);
        }

        bool Deliver(int member)
        {
            Batch[] next = [.. _batches.Where(batch => Members[member].Judge(batch) == BatchStanding.Next
                && (_silent == 3 || batch.Author != Samples.Authors[_silent].PublicKey))];
            if (next.Length > 0)
                Members[member].Apply(next[random.Next(next.Length)]);
            return next.Length > 0;
        }

        void Hear(int member, int other) => _heard[member, other] = Members[other].Versions;

        void Commit(int member)
        {
            if (!Members[member].Versions.Covers(_committed))
                return;
            _committed = Members[member].Versions;
            var entry = EntryOf(_reference, _committed, ++_frame);
            for (var i = 0; i < 3; i++)
            {
                (_keepers[i] ??= new LogCompactor(Members[i])).OnCommitted(entry, _frame);
                if (Members[i].Has(_committed))
                    Assert.Equal(_reference.RootAt(_committed), Members[i].RootAt(_committed));
            }
        }

        void Head(int member)
        {
            _heard[member, member] = Members[member].Versions;
            Forgotten += (_keepers[member] ??= new LogCompactor(Members[member])).OnHead(_frame += 2,
                [.. Enumerable.Range(0, 3).Select(other
                    => (Samples.Authors[other].PublicKey, _heard[member, other] ?? VersionVector.Empty))],
                canForget: true).Count;
        }

        public static AtomContent NameOf(int name)
            => AtomContent.ChosenVertex(Samples.App, Names.TypeId($"name {name}"), 0, "t:name", new byte[2]);
    }
}
