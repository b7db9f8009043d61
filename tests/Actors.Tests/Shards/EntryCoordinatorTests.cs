using Akka.Actor;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit;

namespace QuilActors.Actors.Tests.Shards;

public sealed class EntryCoordinatorTests
{
    readonly ShardReplica _replica = new(new ShardName(Vocabulary.App, 0), new OsSchema(), static _ => false);
    readonly OpSigner _signer = new(new byte[32]);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_cut_is_proposed_unless_it_became_past_while_it_was_hashed(bool isPast)
    {
        var nobody = ActorRefs.Nobody;
        var settings = new ShardSettings
        {
            Signer = _signer,
            Blobs = new MemoryBlobs(),
            Leases = new MemoryPlacement((_, _) => { }),
            Net = nobody,
            Chain = nobody,
            Members = [],
        };
        var work = new EntryCoordinator(
            settings, _replica, new HgClient(nobody, TimeSpan.Zero), nobody, nobody, nobody, nobody);
        work.SetMembers([_signer.PublicKey]);
        var hashed = Write();
        work.OnHead(100, isClosing: false, level: 1);
        var later = Write();
        if (isPast)
            _replica.Fold(later);

        // With a second member the proposal stays open.
        work.Proposer.SetMembers([_signer.PublicKey, Bytes32.Zero]);
        work.OnHashed(new ContentHashed(hashed, new BlobTrees().Build(new ChunkLayout([])), ""), null!);
        Assert.Equal(isPast ? null : hashed, work.Proposer.Open?.Cut);
    }

    VersionVector Write()
    {
        var atom = AtomContent.ChosenVertex(Vocabulary.App, Bytes32.Zero, 0, "t:v", new byte[1]);
        _replica.Apply(_replica.Author([new AddAtom(atom)], [], _signer, Instant.FromUnixMilliseconds(1_000)));
        return _replica.Versions;
    }
}
