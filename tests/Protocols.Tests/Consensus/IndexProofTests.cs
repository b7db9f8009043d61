using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Consensus;

public sealed class IndexProofTests
{
    static readonly Protocols.Files.OsSchema Rules = new();
    static readonly ShardName Shard = new(TestChain.Fill(0xbb), 0);

    /// <param name="every">One atom in so many is there, the others were removed.</param>
    static (IndexProof Index, ShardEntry Entry) Of(int count, int every = 1)
    {
        var words = new AtomDictionary();
        var atoms = Enumerable.Range(0, count).Select(i =>
        {
            var atom = AtomHistory.Of(Op.Cover(
                new AddAtom(AtomContent.ChosenVertex(Shard.App, Seed(i), 0, "t:v", new byte[1])), 1, default));
            return i % every == 0 ? atom : atom.With(Op.Cover(new RemoveAtom(atom.Key, 0), 2, default));
        }).ToDictionary(atom => atom.Key, atom => (AtomHistory?)atom);
        var root = Hashes.ContentRoot(Shard, AtomMap.Empty(words).With(atoms).Root(Rules), 0);
        return (new IndexProof(
                Forked(AtomBucket.Of(atoms.Select(atom => PackedAtom.Of(atom.Key, atom.Value, words))), 0),
                words, Rules),
            new ShardEntry(Shard.Address, root, default, 0, 0, default, 0));

        AtomNode Forked(AtomBucket bucket, int bit) => bucket.Count > 8 && bucket.Split(bit, words) is var sides
            ? new AtomBranch(Forked((AtomBucket)sides.Low, bit + 1), Forked((AtomBucket)sides.High, bit + 1), bit)
            : bucket;
    }

    static Bytes32 Seed(int number) => Names.TypeId($"{number}");

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(1_000, 1)]
    [InlineData(1_000, 97)]
    public void Any_index_opens_under_the_content_root(int atoms, int every)
    {
        var (index, entry) = Of(atoms, every);
        for (var steps = 1; steps <= FrameLimits.IndexStepsMax; steps++)
            Assert.True(IndexProof.Opens(index.Open(Shard, Seed(steps), steps), entry, 0, Seed(steps), steps));
    }

    [Fact]
    public void A_proof_serves_one_challenge_and_no_byte_of_it_is_free()
    {
        var (index, entry) = Of(300);
        var proof = index.Open(Shard, default, 4);
        Assert.All(Enumerable.Range(0, 200), i => Assert.False(IndexProof.Opens(proof, entry, 0, Seed(i), 4)));
        Assert.False(IndexProof.Opens(index.Open(Shard, default, 3), entry, 0, default, 4));
        Assert.False(IndexProof.Opens(Of(299).Index.Open(Shard, default, 4), entry, 0, default, 4));
        Assert.False(IndexProof.Opens([.. proof, 0], entry, 0, default, 4));
        Assert.False(IndexProof.Opens(new byte[FrameLimits.WorkBodyBytesMax], entry, 0, default, 4));
        for (var place = 0; place < proof.Length; place++)
        {
            Assert.False(IndexProof.Opens(proof.AsSpan(..place), entry, 0, default, 4));
            proof[place] ^= 1;
            Assert.False(IndexProof.Opens(proof, entry, 0, default, 4));
            proof[place] ^= 1;
        }
    }

    [Fact]
    public void Where_the_genesis_asks_for_it_chunks_count_only_with_the_index()
    {
        var (index, entry) = Of(300);
        var profile = ConsensusProfile.Devnet with { IndexSteps = 4 };
        var chain = new TestChain(profile: profile) { ContentRoot = entry.ContentRoot };
        var (challenge, prover) = (chain.WithEntry(8), chain.Addresses[0]);
        var plain = chain.Prove(challenge, prover);
        Assert.True(Canonical.TryRead<StorageBody>(plain.Body.Span, out var chunks));
        Assert.Equal(WorkReject.Malformed, WorkRules.Check(plain, challenge, profile));
        Assert.Equal(WorkReject.BadIndexProof, WorkRules.Check(With(chain.Addresses[1]), challenge, profile));
        Assert.Equal(WorkReject.None, WorkRules.Check(With(prover), challenge, profile));
        Assert.Single(chain.Extend(challenge, TestChain.Body(work: [With(prover).Summary()])).Accepted);

        WorkProof With(Bytes32 whoseIndex) => WorkRules.Answer(challenge, prover, chunks, index.Open(Shard,
            StorageChallenge.SeedOf(challenge.MasterOutputY, chain.Genesis.Filter, chain.Shard, whoseIndex), 4),
            profile).Signed(chain.SeedOf(prover));
    }
}
