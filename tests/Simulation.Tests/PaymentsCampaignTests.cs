using QuilActors.Actors.Market;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.Tests.Shared;

namespace QuilActors.Simulation.Tests;

/// <summary>Runs hocon/sim/payments.conf.</summary>
[Trait("speed", "slow")]
public sealed class PaymentsCampaignTests
{
    const string Guessing = "guessing";

    readonly ControlCatalog _catalog = new();

    Scenario Shipped => ScenarioReader.File(Path.Combine(AppContext.BaseDirectory, "sim", "payments.conf"), _catalog);

    [Theory]
    [InlineData(ChainLevel.Highest)]
    [InlineData(ChainLevel.Longevity)]
    public void Success_is_reported_exactly_for_the_payments_that_were_made(int level)
    {
        var scenario = Shipped with { Level = level, UpgradeShare = 0 };

        var result = new Campaign(scenario, _catalog) { Double = 0 }
            .Run(1, (ulong)Tier.Count(fast: 1, all: 2, soak: 50));

        Assert.All(result.Runs, run => Assert.True(run.Failure is null, run.Failure?.Report));
        // About one seed in three reverts no payment.
        Assert.DoesNotContain(result.NeverHit, name => (Tier.IsSoak || name != WalletPayments.Reverted)
            && (level == ChainLevel.Highest || name != WalletPayments.Combined));
    }

    [Fact]
    public void A_wallet_that_takes_the_loss_of_its_coin_for_success_fails()
    {
        var scenario = Shipped with { UpgradeShare = 0, Always = [.. Shipped.Always, Guessing] };

        var failure = ScenarioRun.Execute(scenario, _catalog).Failure;

        Assert.Equal(WalletPayments.Check, failure?.Invariant);
        Assert.StartsWith("a payment was reported that was not made", failure!.What, StringComparison.Ordinal);
    }

    sealed class ControlCatalog : SimCatalog
    {
        public ControlCatalog() => AddAlways(Guessing, static run
            => WalletPayments.Of(run).Command = (_, wallet, goal) => GuessAsync(run, wallet, goal));

        static async Task GuessAsync(ScenarioRun run, MarketWallet wallet, OrderGoal goal)
        {
            if (goal.Kind != GoalKind.Pay || (await wallet.Client.CoinsAsync(wallet.Address)).Value is not { } coins
                || wallet.FundsOf(coins).Next(goal.To, goal.Units) is not { } step)
                return;
            await wallet.Client.SubmitAsync(
                step.Body, coins.Head, wallet.Key, request => wallet.Sign(request, coins.Escrow)!);
            for (var polls = 0; polls < 30; polls++)
            {
                await Cluster.Of(run).SleepAsync(3);
                if ((await wallet.Client.CoinsAsync(wallet.Address)).Value?.Coins.Any(
                    coin => coin.Id == CoinEffect.SpentBy(step.Body)[0]) != false)
                    continue;
                WalletPayments.Of(run).Reports.Add(new(wallet.Address, goal.To, goal.Units, OrderStatus.Final, ""));
                return;
            }
        }
    }
}
