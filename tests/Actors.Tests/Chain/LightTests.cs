using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Chain;

/// <summary>Who has only the genesis checks what a node says of somebody's coins.</summary>
public class LightTests
{
    [Fact]
    public void A_balance_is_proved_by_the_genesis_alone()
    {
        using var world = new ChainWorld(3, orderDelay: 2);
        world.Start();
        var (node, owner) = (world.Nodes[0], world.Nodes[0].Identity);
        Assert.True(world.Run(60, () => node.Ask<FinalProof>(GetFinalProof.Instance).Certificate is not null));
        var claim = new Claim(node.Ask<FinalProof>(GetFinalProof.Instance).Certificate!);
        var request = new Request(world.Genesis.Filter, (byte)claim.Kind, 1, claim.ToArray(), default, 0,
            node.Head + 100, owner.PublicKey, default);
        node.Consensus.Tell(new SubmitRequest(request with
        {
            Signature = Ed25519.Sign(owner.Seed.Span, request.RequestHash().ToArray()),
        }), ActorRefs.NoSender);
        Assert.True(world.Run(60, () => Light(node, owner.Address)?.Coins.Count > 0));
        var light = Light(node, owner.Address)!;
        Assert.Equal(node.Ask<CoinList>(new GetCoins(owner.Address)).Items, light.Coins.Select(proved => proved.Coin));
        Assert.True(Canonical.TryRead<LightBalance>(Canonical.ToArray(light), out var read));
        Assert.Null(Fault(read));

        // Whatever a node changes of it shows.
        var (coin, proof) = light.Coins[0];
        Assert.Contains("a coin is not", Fault(light with
        {
            Coins = [new ProvedCoin(coin with { Amount = coin.Amount + 1 }, proof)],
        }), StringComparison.Ordinal);
        Assert.Contains("a coin is not", Fault(light with { Coins = [.. light.Coins, .. light.Coins] }),
            StringComparison.Ordinal);
        Assert.Contains("ledger root does not match", Fault(light with { LedgerRoot = light.ShardsRoot }),
            StringComparison.Ordinal);
        Assert.Contains("header does not match frame", Fault(light with
        {
            Header = light.Header with { Number = light.Header.Number + 1 },
        }), StringComparison.Ordinal);
        Assert.Contains("certificate does not prove", Fault(light with
        {
            Certificate = light.Certificate with { Signatures = [.. light.Certificate.Signatures.Reverse()] },
        }), StringComparison.Ordinal);
        Assert.Contains("VDF proof", light.Fault(
            world.Genesis, SignatureScheme.Ed25519, owner.Address, static _ => false), StringComparison.Ordinal);

        string? Fault(LightBalance balance) => balance.Fault(
            world.Genesis, SignatureScheme.Ed25519, owner.Address, static _ => true);
    }

    [Fact]
    public void A_node_proves_its_final_frame_when_all_others_have_gone_and_their_frames_too()
    {
        using var world = new ChainWorld(3) { ReelFrames = 32, SnapshotFrames = 8 };
        world.Start();
        var node = world.Nodes[0];
        world.Run(5);
        foreach (var other in world.Nodes.Skip(1))
            other.Ask<MembershipStatus>(new SetDesiredMembership(DesiredMembership.Away));
        world.Run(150);
        node.Kill();
        node.Start();
        world.Run(5);
        Assert.Single(node.Status().Members);
        var (light, trail) = node.Ask<LightRead>(
            new GetLight(default, node.Ask<FinalProof>(GetFinalProof.Instance).Certificate!));
        Assert.Equal(2, trail!.Links.Count);
        Assert.Null(light!.Fault(world.Genesis, SignatureScheme.Ed25519, default, static _ => true, trail));
    }

    /// <summary>Null while the newest certificate is of a frame that has not arrived.</summary>
    static LightBalance? Light(ChainNode node, Bytes32 owner) => node.Ask<LightRead>(
        new GetLight(owner, node.Ask<FinalProof>(GetFinalProof.Instance).Certificate!)).Balance;
}
