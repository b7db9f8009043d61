using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Ledger;
using QuilActors.Actors.Tests.Chain;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Ledger;

public sealed class WalletTests
{
    const ulong Quil = Emission.UnitsPerQuil;

    static T Ask<T>(ChainWorld world, IActorRef wallet, object question)
    {
        var answer = wallet.Ask<T>(question, TimeSpan.FromSeconds(5));
        world.Engine.RunUntil(() => answer.IsCompleted, TimeSpan.FromSeconds(6));
        return answer.GetAwaiter().GetResult();
    }

    static IActorRef WalletOf(ChainWorld world, ChainNode node)
        => node.System!.ActorOf(WalletActor.Props(node.Consensus, world.Genesis, node.Identity), "wallet");

    static OrderState Do(ChainWorld world, IActorRef wallet, WalletOrder order)
    {
        var state = Ask<OrderState>(world, wallet, order);
        for (var i = 0; i < 200 && state.Phase == OrderPhase.Waiting; i++)
        {
            world.Run(1);
            state = Ask<OrderState>(world, wallet, new GetOrder(state.Id));
        }
        return state;
    }

    static OrderState AwaitFinal(ChainWorld world, IActorRef wallet, long id)
    {
        for (var seconds = 0; ; seconds++, world.Run(1))
        {
            var state = Ask<OrderState>(world, wallet, new GetOrder(id));
            if (state.IsFinal)
                return state;
            Assert.True(seconds < 200, $"{state}");
        }
    }

    static UInt128[] CoinsOf(ChainNode node, Bytes32 owner)
        => [.. node.Ask<CoinList>(new GetCoins(owner)).Items.Select(static coin => coin.Amount).Order()];

    [Fact]
    public void One_earns_claims_and_pays_another_and_all_nodes_say_so_also_after_a_crash()
    {
        using var world = new ChainWorld(3);
        world.Start();
        var (payer, payee) = (world.Nodes[0], world.Nodes[1].Identity.Address);
        var wallet = WalletOf(world, payer);
        Assert.Equal(OrderPhase.Failed, Do(world, wallet, new ClaimOrder()).Phase);
        Assert.True(world.Run(60, () => payer.Status().Finality is { Final.Number: >= 16 }));
        Assert.Equal("", Do(world, wallet, new ClaimOrder()).Reason);
        var claimed = CoinsOf(payer, payer.Identity.Address).Single();
        Assert.True(claimed > 3 * Quil);
        // Two at once: the second one gets what the first one leaves.
        var first = Ask<OrderState>(world, wallet, new PayOrder(payee, 3 * Quil / 2));
        Assert.Equal(OrderPhase.Done, Do(world, wallet, new PayOrder(payee, Quil)).Phase);
        Assert.Equal(OrderPhase.Done, Ask<OrderState>(world, wallet, new GetOrder(first.Id)).Phase);
        Assert.Contains("do not cover the amount", Do(world, wallet, new PayOrder(payee, claimed)).Reason);
        world.Run(3);
        foreach (var node in world.Nodes)
            node.Kill();
        world.Start();
        Assert.True(world.Run(30, () => world.Nodes.All(node => node.Head > 0)));
        foreach (var node in world.Nodes)
        {
            Assert.Equal([Quil, 3 * Quil / 2], CoinsOf(node, payee));
            Assert.Equal(claimed - 5 * Quil / 2, CoinsOf(node, payer.Identity.Address).Single());
            Assert.Equal(claimed, node.Ask<CoinList>(new GetCoins(payee)).Circulating);
        }
        Assert.Empty(world.Rejects);
        wallet = WalletOf(world, payer);
        AwaitFinal(world, wallet, first.Id + 1);
        Assert.Equal($"transfer 1.5000 QUIL to {CoinAddress.Format(payee, world.Genesis.Chain)}",
            Ask<OrderState>(world, wallet, new GetOrder(first.Id)).Description);
        Assert.Equal(OrderPhase.Unknown, Ask<OrderState>(world, wallet, new GetOrder(99)).Phase);
    }

    [Fact]
    public void Ten_payments_from_one_coin_share_frames_and_those_that_wait_survive_a_restart()
    {
        using var world = new ChainWorld(1, orderDelay: 2);
        world.Genesis = world.Genesis with { Level = ChainLevel.Integrity };
        world.Start();
        var payer = world.Nodes[0];
        var wallet = WalletOf(world, payer);
        Assert.True(world.Run(60, () => payer.Status().Finality is { Final.Number: >= 32 }));
        // A payment waits for the claim before it.
        Ask<OrderState>(world, wallet, new ClaimOrder());
        AwaitFinal(world, wallet, Do(world, wallet, new PayOrder(payer.Identity.Address, 1)).Id);

        var (first, orders) = (payer.Head, Pay(from: 1));
        Assert.All(orders, order => Assert.InRange(AwaitFinal(world, wallet, order.Id).Frame, first, first + 12));

        orders = Pay(from: 11);
        payer.Kill();
        world.Start();
        wallet = WalletOf(world, payer);
        Assert.All(orders, order => AwaitFinal(world, wallet, order.Id));
        Assert.Equal(Enumerable.Range(1, 20), CoinsOf(payer, Bytes32.Zero).Select(static units => (int)units));
        Assert.Equal(["Claimed", .. Enumerable.Repeat("Sent", 20)],
            Ask<WalletRead>(world, wallet, new GetWallet()).Book.History.Entries.Select(static one => $"{one.Kind}"));

        OrderState[] Pay(int from) => [.. Enumerable.Range(from, 10)
            .Select(units => Ask<OrderState>(world, wallet, new PayOrder(Bytes32.Zero, (uint)units)))];
    }

    [Theory]
    [InlineData(10)]
    [InlineData(100)]
    [Trait("speed", "slow")]
    public void Orders_whose_frames_are_reverted_are_submitted_again_and_paid_once(int seconds)
    {
        using var world = new ChainWorld(7);
        world.Start();
        var (payer, payee) = (world.Nodes[4], Bytes32.Zero);
        var wallet = WalletOf(world, payer);
        Assert.True(world.Run(90, () => payer.Status().Finality is { Final.Number: >= 32 }));
        AwaitFinal(world, wallet, Do(world, wallet, new ClaimOrder()).Id);
        Assert.False(payer.Ask<CoinList>(new GetCoins(payee)).IsKnown);
        world.Partition([0, 1, 2, 5, 6], [3, 4]);
        OrderState[] orders =
            [Do(world, wallet, new PayOrder(payee, Quil)), Do(world, wallet, new PayOrder(payee, 2 * Quil))];
        Assert.All(orders, order => Assert.Equal((OrderPhase.Done, false), (order.Phase, order.IsFinal)));
        world.Run(seconds);
        world.Heal();
        Assert.All(orders, order => Assert.Equal(1, AwaitFinal(world, wallet, order.Id).Reverts));
        Assert.Equal([Quil, 2 * Quil], CoinsOf(world.Nodes[0], payee));
        Assert.True(payer.Ask<CoinList>(new GetCoins(payee)).IsKnown);
    }

    [Fact]
    public void An_amount_is_paid_with_any_coins_in_few_steps()
    {
        var (me, you) = (Bytes32.Zero, new Bytes32([.. Enumerable.Repeat((byte)1, 32)]));
        for (var seed = 0; seed < 100; seed++)
        {
            var random = new Random(seed);
            var coins = Enumerable.Range(0, random.Next(1, 300)).Select(i => Coin.Of(
                me, (uint)i, (UInt128)random.Next(1, 1_000), me, 0)).ToList();
            var sum = coins.Aggregate(UInt128.Zero, static (all, coin) => all + coin.Amount);
            var units = (UInt128)random.NextInt64(1, (long)sum + 1);
            Assert.Null(Payment.Next(coins, sum + 1, you));
            for (var steps = 0; ; steps++)
            {
                Assert.InRange(steps, 0, 6);
                var step = Payment.Next(coins, units, you)?.Body;
                if (step is Transfer transfer)
                {
                    Assert.Equal((units, you), (coins.Single(coin => coin.Id == transfer.Coin).Amount, transfer.To));
                    break;
                }
                Bytes32[] taken = step is Split split ? [split.Coin] : [.. ((Merge)step!).Coins];
                var parts = coins.Where(coin => taken.Contains(coin.Id)).ToList();
                var whole = parts.Aggregate(UInt128.Zero, static (all, coin) => all + coin.Amount);
                coins.RemoveAll(parts.Contains);
                coins.AddRange((step is Split divided ? divided.Amounts : [whole]).Select(
                    (amount, i) => Coin.Of(you, (uint)(1_000 * steps + i), amount, me, 0)));
            }
        }
    }
}
