using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;
using Canonical = QuilActors.Protocols.Frames.Canonical;

namespace QuilActors.Protocols.Tests.Hypergraph;

public sealed class BlobTrieTests
{
    static readonly OsSchema Rules = new();
    static readonly ShardEntry Blank = new(default, default, default, 0, 0, default, 0);
    static readonly Bytes32 Seed = Hashes.Sha256([1]);

    readonly ShardReplica _replica = new(new ShardName(Vocabulary.App, 0), Rules, static _ => false);
    readonly IndexDatabase _database = new();
    readonly BlobTrie _trie;
    int _hashed;

    public BlobTrieTests() => _trie = new BlobTrie(_database);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Cuts_in_any_order_have_the_entry_that_a_new_trie_finds(int seed)
    {
        var random = new Random(seed);
        for (var step = 0; step < 30; step++)
        {
            Write(Some(40).Select(Add).Concat(Some(6).Select(Remove))
                .Concat(Some(2).Select(number => StripedMark.Set(Block(number).Key))), random.Next(2));
            var cut = VersionVector.Of(_replica.Versions.Entries.Select(one
                => (one.Author, (ulong)random.NextInt64((long)_replica.Past[one.Author], (long)one.Sequence + 1))));
            var unheld = Some(random.Next(3)).Select(number => Rules.BlobOf(Block(number))!.Value.Hash).ToHashSet();
            if (random.Next(5) == 0)
                _replica.Fold(cut);
            var (changes, fresh) = (_replica.MoveTrieTo(cut), new IndexDatabase());
            var version = Move(_trie, changes, unheld);
            _trie.FreeBefore(version.Number);

            Assert.Equal(Move(new BlobTrie(fresh), changes, unheld).Describe(Blank), version.Describe(Blank));
            Assert.Equal(_replica.ContentAt(cut).Without(unheld).Bytes, version.Describe(Blank).Bytes);
            Assert.Equal(fresh.Table("nodes").Count, _database.Table("nodes").Count);
        }

        int[] Some(int count) => [.. Enumerable.Range(0, count).Select(_ => random.Next(400))];
    }

    [Fact]
    public void A_change_rewrites_its_paths_and_earlier_versions_stay_provable_until_they_are_freed()
    {
        Write(Enumerable.Range(0, 3000).Select(Add));
        var first = Move();
        Write([Remove(7), Add(3000)]);
        var second = Move();

        Assert.InRange(second.Number - first.Number, 1, 20);
        Assert.Equal(WorkReject.None, Verify(Prove(first), first));
        _trie.FreeBefore(second.Number);
        Assert.Null(first.Locate(0, Seed));
        Assert.Equal(WorkReject.None, Verify(Prove(second), second));

        _replica.Begin(_replica.PastAt(_replica.Versions));
        Assert.Equal((second.Root, 3001), (Move().Root, _hashed));
    }

    [Fact]
    public void A_trie_that_has_lost_a_node_is_rebuilt()
    {
        Write([Add(1), Add(2)]);
        var first = Move();
        _database.Table("nodes").Clear();

        Assert.Null(first.Locate(0, Seed));
        Assert.Equal(WorkReject.None, Verify(Prove(Move()), first));
        Assert.False(first.IsAvailable);
    }

    [Fact]
    public void A_proof_of_other_chunks_or_with_other_counts_is_rejected()
    {
        Write(Enumerable.Range(0, 100).Select(Add));
        var version = Move();
        var body = Prove(version);
        var opening = body.Proof.Blobs[0];
        var (isLow, sum) = opening.Path!.Siblings[0];
        var recounted = new BlobPath([(isLow, sum with { Chunks = sum.Chunks + 1 }), .. opening.Path.Siblings.Skip(1)]);
        var forged = ChunkProof.InTrie([opening with { Path = recounted }, .. body.Proof.Blobs.Skip(1)]);

        Assert.Equal(WorkReject.BadMultiproof, Verify(body with { Proof = forged }, version));
        Assert.Equal(WorkReject.BadMultiproof, Verify(body with { Proof = ChunkProof.InTrie([opening]) }, version));
        Assert.Equal(WorkReject.BadMultiproof, Verify(Prove(version, index => index / 2), version));
    }

    [Fact]
    public void The_hashes_and_the_proof_keep_their_bytes()
    {
        Write([Add(1), Add(2), Add(30)]);
        var version = Move();
        var bytes = JoinedHash.Of(Canonical.ToArray(version.Describe(Blank)), Canonical.ToArray(Prove(version)));
        Assert.Equal("b546cbe4", bytes.ToShortString());
    }

    /// <summary>Each branch has the same subtree twice, so 2^27 full blocks take 23 rows.</summary>
    [Fact]
    public void A_shard_of_140_TB_is_committed_and_proved_to_its_end()
    {
        var (blob, nodes) = (new BlobRef(default, (1 << 20) + 16), new BlobNodes(_database));
        var tree = BlobTrees.Hash(DataOf(blob));
        var top = nodes.Edit(
            default, [.. Enumerable.Range(0, 32).Select(i => new BlobLeaf(Samples.Bytes((byte)i), blob, tree))]);
        while (top.Bytes < 100_000_000_000_000)
            top = nodes.Join(top, top);
        var version = new BlobTrieVersion(_trie, top, nodes.Version);
        var entry = version.Describe(Blank);

        Assert.Equal(((ulong)blob.Size << 27, 1025UL << 27), (entry.Bytes, entry.Trie!.Value.Chunks));
        Assert.True(ShardUpdateRules.IsConsistent(entry, ChainLevel.Resilience));
        Assert.False(ShardUpdateRules.IsConsistent(entry, ChainLevel.Safety));
        Assert.False(ShardUpdateRules.IsConsistent(entry with { LeafCount = 1 }, ChainLevel.Resilience));
        Assert.Equal(WorkReject.None, Verify(Prove(version), version));
        Assert.InRange(top.Sum.Chunks - top.Sum.ChunkAt(entry.LeafCount - 1, Seed), 1UL, 33UL);
    }

    static AtomContent Block(int number) => FileAtoms.Block(Samples.Bytes(1), (ulong)number,
        (uint)(16 + number % 50 * 40), new SealedBlock(Hashes.Sha256(BitConverter.GetBytes(number)), default, 0));

    static OpBody Add(int number) => new AddAtom(Block(number));

    static OpBody Remove(int number) => new RemoveAtom(Block(number).Key, 0);

    static byte[] DataOf(BlobRef blob) => [.. blob.Hash.ToArray(), .. new byte[blob.Size - Bytes32.Length]];

    static StorageBody Prove(BlobTrieVersion version, Func<uint, uint>? instead = null)
    {
        var entry = version.Describe(Blank);
        var (walk, opened) = (new StorageChallenge(Seed, entry.LeafCount, 16), new List<OpenedChunk>());
        while (walk.NextIndex is { } index)
        {
            var at = version.Locate(instead?.Invoke(index) ?? index, Seed)!;
            var run = ChunkLayout.Run(DataOf(at.Blob), at.Run).ToArray();
            opened.Add(new OpenedChunk(index, at, ChunkLayout.LeafHashes(at.Run, run)));
            walk.Give(run.Chunk(ChunkLayout.ChunkBytes).ElementAt(at.Place));
        }
        return walk.ToBody(entry, _ => version.Prove([.. opened.OrderBy(one => one.Index)]));
    }

    static WorkReject Verify(StorageBody body, BlobTrieVersion version)
    {
        Assert.True(Canonical.TryRead<StorageBody>(Canonical.ToArray(body), out var read));
        return StorageProofRules.Verify(read, version.Describe(Blank), Seed, 16);
    }

    void Write(IEnumerable<OpBody> ops, int author = 0)
        => _replica.Apply(_replica.Author(ops, [], Samples.Authors[author], Instant.FromUnixMilliseconds(1_000_000)));

    BlobTrieVersion Move() => Move(_trie, _replica.MoveTrieTo(_replica.Versions), []);

    BlobTrieVersion Move(BlobTrie trie, BlobChanges changes, HashSet<Bytes32> unheld)
    {
        trie.Stage(changes, unheld);
        for (Bytes32? last = null; trie.StagedAfter(last) is [_, ..] staged; last = staged[^1].Change.Key)
        {
            trie.Apply(staged.ConvertAll(one
                => new BlobLeaf(one.Change.Key, one.Change.Blob, one.NeedsTree ? Hash(one.Change.Blob) : null)));
        }
        return trie.Current;
    }

    PrunedTree Hash(BlobRef blob)
    {
        _hashed++;
        return BlobTrees.Hash(DataOf(blob));
    }
}
