using System.Buffers;
using Akka.Actor;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Quotas;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Indexes;
using QuilActors.Storage.Lsm;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>One shard and its projections without actors, on SQLite files and an LSM file that counts its reads.
/// </summary>
public sealed class StoredIndexTests : IDisposable
{
    static readonly OsSchema Rules = new();
    static readonly OpSigner Signer = new(new byte[32]);
    static readonly ShardPlacement Placement = new(Vocabulary.App, 0);

    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("quil-indexes-");
    readonly CountingFile _lsm = new();
    readonly IndexStore _store;
    readonly List<Batch> _tail = [];
    readonly List<Action> _closers = [];
    (ShardSnapshot Past, AtomMap Atoms)? _manifest;
    ShardReplica _replica = null!;
    BlobHolds _holds = null!;
    int _facts;

    public StoredIndexTests()
    {
        _store = new IndexStore(null, new IndexFolder(_folder.FullName));
        Start(_store);
    }

    public void Dispose()
    {
        _closers.ForEach(static close => close());
        _folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(2000)]
    public void A_start_reads_only_the_atoms_that_changed_since_the_commit(int objects)
    {
        Put(0, objects);
        Describe(_store);
        Flush();
        Put(objects, 1);
        Write([new RemoveAtom(BlockOf(0).Key, 0)]);
        (_facts, _lsm.Bytes) = (0, 0);

        Assert.True(Start(_store));
        var resumed = Describe(_store);

        Assert.Equal(4 * 5, _facts);
        Assert.InRange(_lsm.Bytes, 1, 200_000);
        Assert.False(Start(IndexStore.InMemory));
        Assert.Equal(Describe(IndexStore.InMemory), resumed);
    }

    [Theory]
    [InlineData("rolled back")]
    [InlineData("forked")]
    [InlineData("compacted")]
    public void An_index_whose_mark_the_shard_cannot_confirm_is_rebuilt(string journal)
    {
        Put(0, 3);
        Put(3, 3);
        Describe(_store);
        new ShardIndex(_replica).Commit();
        if (journal != "compacted")
            _tail.RemoveAt(1);
        Start(IndexStore.InMemory);
        if (journal != "rolled back")
            Put(10, 2);
        Flush();
        var expected = Describe(IndexStore.InMemory);

        Assert.False(Start(_store));
        Assert.Equal(expected, Describe(_store));
    }

    [Fact]
    public void The_counts_hold_when_a_restart_undoes_a_purge()
    {
        Put(0, 3);
        Write([new RemoveAtom(EdgeOf(0).Key, 0), new RemoveAtom(BlockOf(0).Key, 0), new RemoveAtom(BlockOf(1).Key, 0),
            new SetValue(NameOf(0).Key, 0, Vocabulary.Current, null), StripedMark.Set(BlockOf(9).Key)]);
        for (var life = 0; life < 2; life++)
        {
            Assert.Equal((9, 8), (_replica.State.AliveCount, _replica.State.VisibleCount));
            foreach (var atom in (AtomContent[])[BlockOf(0), EdgeOf(0), NameOf(0)])
                _replica.State.Forget(atom.Key);
            new ShardIndex(_replica).Commit();
            Assert.True(Start(_store));
        }
    }

    [Fact]
    public void A_shard_that_restarts_with_a_gap_has_its_projection_rebuilt_and_committed()
    {
        var projection = new Projection<StripeCatalog>("stripes", (_, index) => new(index), (to, one) => to.Apply(one));
        var follower = new ProjectionFollower<StripeCatalog>(Placement, _store, projection);
        Put(0, 1);
        Put(1, 2);
        Feed(follower);
        _tail.RemoveAt(1);
        Start(IndexStore.InMemory);
        Feed(follower);

        Assert.Equal(FollowStripes(IndexStore.InMemory).UnstripedBytes, follower.Now.UnstripedBytes);
        _facts = 0;
        FollowStripes(_store);
        Assert.Equal(0, _facts);
    }

    [Fact]
    public void The_trie_of_blobs_continues_from_its_mark_without_listing_the_atoms()
    {
        Put(0, 1000);
        var trie = OpenTrie();
        trie.Apply(trie.StagedAfter(null).ConvertAll(static one
            => new BlobLeaf(one.Change.Key, one.Change.Blob, BlobTrees.Hash(new byte[one.Change.Blob.Size]))));
        trie.Commit();
        Flush();
        Put(1000, 1);
        Start(_store);
        _lsm.Bytes = 0;

        var resumed = OpenTrie();

        Assert.Equal(trie.Current.Root, resumed.Current.Root);
        Assert.Equal(Address(1000), Assert.Single(resumed.StagedAfter(null)).Change.Blob.Hash);
        Assert.InRange(_lsm.Bytes, 0, 50_000);

        BlobTrie OpenTrie()
        {
            var opened = new BlobTrie(_store.Open(new IndexName(BlobTrie.Owner)));
            _closers.Add(opened.Close);
            _replica.ResumeTrie(opened.Ends ?? []);
            opened.Stage(_replica.MoveTrieTo(_replica.Versions), new HashSet<Bytes32>());
            return opened;
        }
    }

    [Theory]
    [InlineData(1000, 0)]
    [InlineData(LsmDirectory.ReclaimedBytesMin, 1)]
    public void A_manifest_that_leaves_much_space_obsolete_has_it_reclaimed(long bytes, int expected)
    {
        var reclaimed = 0;
        using var files = new LsmDirectory(_folder.FullName, () => { }) { Reclaim = () => reclaimed++ };
        var obsolete = files.Create();
        obsolete.Append(new byte[bytes]);
        obsolete.Complete();
        files.Propose(new LsmManifest(default, _replica.Shelve().Past, AtomMap.Empty()));
        files.Confirm();
        GC.KeepAlive(obsolete);
        Assert.Equal(expected, reclaimed);
    }

    [Fact]
    public void A_catalog_of_stripes_that_lacks_a_live_block_is_deleted()
    {
        Put(0, 1);
        var stripes = FollowStripes(_store);
        Assert.True(stripes.ConfirmLive([Address(0)]));
        Assert.Single(_store.List("stripes"));
        Assert.Throws<IndexDamagedException>(() => stripes.ConfirmLive([Address(1)]));
        Assert.Empty(_store.List("stripes"));
    }

    /// <summary>If the hash changes, <see cref="IndexDatabase.Format"/> must too.</summary>
    [Fact]
    public void The_rows_have_the_layout_of_their_format()
    {
        Put(0, 2);
        Write([new RemoveAtom(FileOf(0).Key, 0)]);
        Describe(_store);
        Flush();
        var bytes = new List<byte>();
        foreach (var owner in (string[])["links", "catalog", "garbage", "quotas", "stripes"])
        {
            var index = _store.Open(new IndexName(owner));
            bytes.AddRange(index.Mark!);
            foreach (var table in "linked edges blob_references keys files parts suspects subjects catalog".Split(' '))
                bytes.AddRange(index.Table(table).Scan([]).SelectMany(static row => row.Key.Concat(row.Value)));
            index.Close();
        }
        Assert.Equal("1 42750e404d288e74", $"{IndexDatabase.Format} {JoinedHash.Of(bytes.ToArray()).Prefix:x16}");
    }

    static Bytes32 Address(int number) => JoinedHash.Of(BitConverter.GetBytes(number));

    static AtomContent FileOf(int number) => FileAtoms.File(Address(number), new FileBody(
        $"{number}", 5, "text/plain", "docs", 0, true, 1, new byte[ObjectKey.WrappedBytes], [new Attempt(1, 5)], []));

    static AtomContent BlockOf(int number)
        => FileAtoms.Block(Address(number), 0, 5, new SealedBlock(Address(number), default, 0));

    static AtomContent EdgeOf(int number) => FileAtoms.FileBlocks(Address(number), [BlockOf(number).Id.Data])[0];

    static AtomContent NameOf(int number) => AtomContent.ChosenVertex(Vocabulary.App,
        Vocabulary.ObjectAddress("docs", $"{number}"), 0, Vocabulary.ObjectName,
        new ObjectNameBody("docs", $"{number}").ToArray());

    void Put(int first, int count)
    {
        foreach (var numbers in Enumerable.Range(first, count).Chunk(100))
        {
            Write(numbers.SelectMany(static number => (OpBody[])[new AddAtom(BlockOf(number)),
                new AddAtom(FileOf(number)), new AddAtom(EdgeOf(number)), new AddAtom(NameOf(number)),
                new SetValue(NameOf(number).Key, 0, Vocabulary.Current, Value.OfAtom(FileOf(number).Key))]));
        }
    }

    void Write(IEnumerable<OpBody> ops)
    {
        _tail.Add(_replica.Author(ops, [], Signer, Instant.FromUnixMilliseconds(1)));
        _replica.Apply(_tail[^1]);
        _holds.Apply(_tail[^1].Ops, _replica.Versions);
    }

    void Flush()
    {
        _manifest = (_replica.Shelve().Past, LsmWriter.Write(_replica.State.Atoms, Rules, _lsm));
        _tail.Clear();
        new ShardIndex(_replica).Commit();
    }

    /// <returns>Whether the shard continues from its stored index.</returns>
    bool Start(IndexStore store)
    {
        _replica = new ShardReplica(new ShardName(Vocabulary.App, 0), Rules, static _ => false, store);
        _closers.Add(_replica.State.Index.Close);
        (_replica.State.IsHeard, _replica.State.IsIndexed) = (false, false);
        if (_manifest is var (past, atoms))
            _replica.Begin(past, atoms);
        _tail.ForEach(_replica.Apply);
        return new ShardIndex(_replica).Restore(_holds = new BlobHolds(_replica.State, Rules, isCommitted: false));
    }

    string Describe(IndexStore store)
    {
        var catalog = Follow<ObjectCatalog>(
            store, new("catalog", (known, index) => new(known.Find, index), (one, fact) => one.Apply(fact)));
        var garbage = Follow<FileGarbage>(store, new("garbage",
            (known, index) => new(default, [], default, known.Find, index), (one, fact) => one.Apply(fact, default)));
        var quotas = Follow<QuotaLedger>(
            store, new("quotas", (_, index) => new(index), (one, fact) => one.Apply(fact)));
        return string.Join(' ', _replica.State.AliveCount, _replica.State.VisibleCount, _holds.StandingOf(Address(0)),
            _holds.StandingOf(Address(10)), garbage.Totals(), quotas.UsedBy("docs"),
            FollowStripes(store).UnstripedBytes, string.Concat(catalog.VersionsOf("docs").Select(one => one.Key)));
    }

    StripeCatalog FollowStripes(IndexStore store)
        => Follow<StripeCatalog>(store, new("stripes", (_, index) => new(index), (one, fact) => one.Apply(fact)));

    /// <summary>Starts a projection, and has it commit.</summary>
    T Follow<T>(IndexStore store, Projection<T> projection)
    {
        var follower = new ProjectionFollower<T>(
            Placement, store, projection with { Apply = projection.Apply + ((_, _) => _facts++) });
        return Feed(follower);
    }

    T Feed<T>(ProjectionFollower<T> follower)
    {
        _closers.Add(follower.Close);
        var subscription = follower.Subscription(new Receiver(message => follower.Take(message)));
        var feed = new AtomFeed(0, _replica.State, Placement, Rules, () => [.. _replica.Ends]);
        feed.Subscribe(subscription, subscription.Marks!.TryGetValue(0, out var mark) ? _replica.Since(mark) : null);
        feed.PublishMap();
        return follower.Now;
    }

    sealed class Receiver(Action<AtomsChanged> take) : MinimalActorRef
    {
        public override ActorPath Path => Nobody.Instance.Path;

        public override IActorRefProvider Provider => throw new NotSupportedException();

        protected override void TellInternal(object message, IActorRef sender) => take((AtomsChanged)message);
    }

    sealed class CountingFile : IAtomFile, IAtomOutput
    {
        readonly ArrayBufferWriter<byte> _content = new();

        public long Bytes { get; set; }

        public long Number => 1;

        public long Length => _content.WrittenCount;

        public IAtomFile File => this;

        public long Append(ReadOnlySpan<byte> bytes)
        {
            _content.Write(bytes);
            return Length - bytes.Length;
        }

        public void Complete()
        {
        }

        public void Read(long offset, Span<byte> bytes)
        {
            Bytes += bytes.Length;
            _content.WrittenSpan.Slice((int)offset, bytes.Length).CopyTo(bytes);
        }

        public InvalidDataException Damaged() => new();
    }
}
