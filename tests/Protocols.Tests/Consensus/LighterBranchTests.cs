using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Tests.Consensus;

public sealed class LighterBranchTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_on_a_heavier_branch_takes_the_certificate_of_one_whose_frames_it_has_seen(bool hasSeen)
    {
        var chain = new TestChain(4);
        var own = chain.Run(chain.First, 30);
        FrameNode[] heavier = [.. chain.Made];
        var target = chain.Run(chain.Extend(chain.First, position: 1), 15);
        var source = chain.Made[^9];
        var finality = new Finality(
            chain.Genesis, SignatureScheme.Ed25519, chain.Addresses[0], chain.SeedOf(chain.Addresses[0]));
        finality.Follow(0, heavier, own, isNews: false);
        foreach (var node in chain.Made.Where(_ => hasSeen))
            finality.OnFrame(node);
        Vote[] votes = [.. chain.Addresses.Skip(1).Select(voter => new Vote(chain.Genesis.Filter,
            new(source.Number, source.Selector), new(target.Number, target.Selector), voter, default)
            .Signed(chain.SeedOf(voter), SignatureScheme.Ed25519))];
        var certificate = new VoterSet(chain.Genesis, SignatureScheme.Ed25519, source.State.Voters).Certify(votes)!;

        finality.TryLearn(certificate);

        Assert.Equal(hasSeen ? certificate : null, finality.Next());
    }
}
