using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests;

/// <summary>Two members of an open market, and a newcomer that has their cluster key.</summary>
public sealed class OpenMarketMembersTests : IDisposable
{
    const int NextLevel = ChainLevel.Market + 1;

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(45);

    readonly World _world = World.Create(1);
    readonly HouseNetwork _network;
    readonly HashSet<MemberRequestKind> _included = [];

    public OpenMarketMembersTests()
    {
        var settings = HouseSettings.Devnet with { Level = ChainLevel.Market, SupportedLevel = _ => NextLevel };
        _network = HouseNetwork.Build(_world, 3, settings with { Newcomers = 1 });
        var isOpen = false;
        _world.On<AppendFrame>((_, append) =>
        {
            isOpen = append.Node.State.Market.IsOpen;
            _included.UnionWith(append.Node.Frame.Body.Members.Select(op => op.Wish));
        });
        _world.Run(TimeSpan.FromSeconds(12));
        foreach (var member in _network.Identities.Take(2))
        {
            Tell(0, new SubmitRequest(new PricedRequest(new MarketVote(1))
                .ToRequest(_network.Genesis.Filter, 0, 100, member.PublicKey).Signed(member.Seed)));
        }
        Assert.True(_world.RunUntil(() => isOpen, Patience));
        _world.Run(TimeSpan.FromSeconds(2));
    }

    public void Dispose() => _world.Dispose();

    [Fact]
    public void An_invitation_admits_nobody_until_an_operator_does()
    {
        Tell(2, new SetDesiredMembership(DesiredMembership.Member));
        Assert.False(IsIncluded(MemberRequestKind.Admit));
        Tell(0, new AdmitMember(_network.Identities[2].PublicKey));
        Assert.True(IsIncluded(MemberRequestKind.Admit));
    }

    [Fact]
    public void A_vote_for_a_level_waits_for_the_other_operator()
    {
        Tell(0, new VoteForLevel(NextLevel));
        Assert.False(IsIncluded(MemberRequestKind.Level));
        Tell(1, new VoteForLevel(NextLevel));
        Assert.True(IsIncluded(MemberRequestKind.Level));
    }

    bool IsIncluded(MemberRequestKind wish) => _world.RunUntil(() => _included.Contains(wish), Patience);

    void Tell(int node, object message) => _world.At(
        _world.Now, () => ((HouseView)_world.Nodes[node].View!).Actors.Consensus.Tell(message, ActorRefs.NoSender));
}
