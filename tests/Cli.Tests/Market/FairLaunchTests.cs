using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using QuilActors.Cli.Tests.Up;
using QuilActors.Cli.Tests.Wallet;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Market;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Market;

/// <summary>The fair launch of <c>quil up --market</c>, with one member, one holder and one account. The stories run
/// side by side, since each mostly waits for finality.</summary>
[Trait("speed", "slow")]
public sealed class FairLaunchTests : IDisposable
{
    const long Quil = (long)Emission.UnitsPerQuil;

    readonly string _home = Directory.CreateTempSubdirectory("quil-test-").FullName;

    WalletUser Operator => new(_home);

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [Fact]
    public async Task Strangers_without_coins_mine_and_pay()
    {
        var layout = RealNodes.FreeLayout(_home, 1);
        DevnetSetup.Prepare(layout, profile: FairLaunchOption.ProfileFor(layout));
        var market = LocalMarket.Prepare(layout, 1, null, cores: 0);
        market = market with { Accounts = [market.Accounts[0]], Grants = [.. market.Grants.Take(2)] };
        using var devnet = new Devnet(layout, allowWrite: false, [], [.. market.AccountNodes, .. market.Holders]);
        try
        {
            devnet.Start();
            await Task.WhenAll(A_holder_mines_its_bond_and_its_rows_add_up_across_a_restart(devnet, market),
                A_wallet_mines_is_interrupted_goes_on_and_pays());
        }
        finally
        {
            await Task.WhenAll(devnet.Nodes.Concat(devnet.Holders).Select(node => node.KillAsync(default)));
        }
    }

    static long UnitsOf(JsonNode? view, string field = "units")
        => long.Parse($"{view![field]}", CultureInfo.InvariantCulture);

    async Task A_holder_mines_its_bond_and_its_rows_add_up_across_a_restart(Devnet devnet, LocalMarket market)
    {
        await new MarketFunding(devnet, market, _ => { }, default).RunAsync();
        var bonded = await Operator.JsonAsync("earn now --node h1");
        Assert.Equal((1L << 30, 0), (UnitsOf(bonded, "offeredBytes"), UnitsOf(bonded, "fundedUnits")));

        await Operator.InterruptAsync("earn now --watch --node h1 -o jsonl", async printed =>
        {
            await Eventually.ReadAsync(() => Task.FromResult(Views(printed())), static views => views.Count > 0);
            await devnet.Find("h1")!.KillAsync(default);
            var before = Views(printed())[^1];
            devnet.Find("h1")!.Start();
            var views = await Eventually.ReadAsync(() => Task.FromResult(Views(printed())),
                all => UnitsOf(all[^1], "ticketUnits") > UnitsOf(before, "ticketUnits"));
            Assert.All(views, view => Assert.Equal(
                UnitsOf(view, "availableUnits") + UnitsOf(view, "bondUnits") + UnitsOf(view, "claimedUnits"),
                view["earnings"]!.AsArray().Sum(static row => UnitsOf(row))));
        });
        Assert.Matches(@"tickets +\d+ winners +0\.\d+ +\d+\.\d+ +\d+", await Operator.OkAsync("earn now --node h1"));

        static List<JsonNode> Views(string text) => [.. text.Split('\n').SkipLast(1)
            .Where(static line => line.StartsWith('{')).Select(static line => JsonNode.Parse(line)!)];
    }

    async Task A_wallet_mines_is_interrupted_goes_on_and_pays()
    {
        var (miner, shop) = (new WalletUser(Path.Combine(_home, "miner")), new WalletUser(Path.Combine(_home, "shop")));
        foreach (var user in (WalletUser[])[miner, shop])
            await user.OkAsync($"wallet new --market {Path.Combine(_home, MarketFile.Name)}");
        await miner.OkAsync("wallet balance");

        await miner.InterruptAsync("wallet mine --until 1000", static printed => Eventually.ReadAsync(
            () => Task.FromResult(printed()), static text => Regex.IsMatch(text, @"; [1-9]\d* paid.*the rest in")));
        var first = UnitsOf(await miner.JsonAsync("wallet balance"));
        Assert.True(first > 0);
        var goal = (first / Quil) + 3;
        Assert.InRange(UnitsOf(await miner.JsonAsync($"wallet mine --until {goal}")), goal * Quil, (goal + 5) * Quil);

        await miner.OkAsync($"wallet send {await shop.OkAsync("wallet address")} {goal}");
        await Eventually.ReadAsync(() => shop.JsonAsync("wallet balance"), view => UnitsOf(view) == goal * Quil);
    }
}
