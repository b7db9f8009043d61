using System.Globalization;
using System.Text.Json.Nodes;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Up;

/// <summary>An open market of the third release. See tests/Samples/ThirdRelease.</summary>
[Trait("speed", "slow")]
public sealed class ReleasedMarketTests : IDisposable
{
    readonly ReleasedHome _home = ReleasedHome.Third("market");

    public void Dispose() => _home.Dispose();

    [Fact]
    public async Task It_upgrades_and_opens_consensus_with_its_balances_and_deals()
    {
        var layout = RealNodes.FreeLayout(_home.Folder, 1);
        DevnetSetup.Prepare(layout);
        var market = LocalMarket.Prepare(layout, null, null);
        market = market with { Accounts = [market.Accounts[0]] };
        using var devnet = new Devnet(layout, allowWrite: false, [], [.. market.AccountNodes, .. market.Holders]);
        try
        {
            devnet.Start();
            await new MarketFunding(devnet, market, _ => { }, default).RunAsync();
            await ReadAsync("upgrade finish");
            await ReadAsync("market open-consensus --target 1");
            var seats = await Eventually.ReadAsync(
                () => ReadAsync("market seats"), view => $"{view["state"]}" == SeatsView.Open);

            await CheckLedgerAsync();
            foreach (var holder in market.Holders)
                await CheckHolderAsync(holder.Name, (ulong)seats["frame"]!);
            await RealNodes.Quil(_home.PathOf("a1"), "storage", "check", "--read-all", "--timeout", "180");
            await RealNodes.Quil(_home.PathOf("a1"), "fs", "cp", "fs://kept/numbers", _home.PathOf("numbers"));
            Assert.Equal(Enumerable.Range(0, 20_000).Select(i => $"{i}"), File.ReadLines(_home.PathOf("numbers")));
        }
        finally
        {
            await Task.WhenAll(devnet.Nodes.Concat(devnet.Holders).Select(node => node.KillAsync(default)));
        }
    }

    async Task CheckLedgerAsync()
    {
        var (before, after) = (_home.Expected["market"]!, await ReadAsync("market status"));
        Assert.Equal(Offers(before), Offers(after));
        Assert.Superset(Deals(before), Deals(after));
        JsonAssert.Contains(_home.Expected["coins"]!["items"], (await ReadAsync("token coins"))["items"], "coins");

        static HashSet<string> Offers(JsonNode view) => [.. view["offers"]!.AsArray()
            .Select(offer => Fields(offer!, "holder", "sizeBytes", "priceUnits", "bondUnits"))];

        static HashSet<string> Deals(JsonNode view)
            => [.. view["deals"]!.AsArray().Select(deal => Fields(deal!, "account", "holder", "state"))];
    }

    /// <summary>A soak run also waits for the pay of a period that ended after the opening.</summary>
    async Task CheckHolderAsync(string name, ulong opened)
    {
        var before = _home.Expected["holders"]![name]!;
        var after = await Eventually.ReadAsync(() => ReadAsync($"earn now --node {name}"), view
            => (ulong)view["frame"]! >= opened && (!Tier.IsSoak || view["deals"]!.AsArray().Any(IsPaid)));
        string[] constant = ["fundedUnits", "bondUnits", "feeUnits", "claimedUnits"];
        Assert.Equal(Fields(before, constant), Fields(after, constant));
        Assert.All(["rentUnits", "emissionUnits", "availableUnits"],
            field => Assert.InRange(Units(before[field]), UInt128.One, Units(after[field])));

        bool IsPaid(JsonNode? deal)
            => deal!["lastPeriod"] is { } period && (bool)period["isProved"]! && (ulong)period["frame"]! > opened;

        static UInt128 Units(JsonNode? value) => UInt128.Parse($"{value}", CultureInfo.InvariantCulture);
    }

    static string Fields(JsonNode view, params string[] names)
        => string.Join(' ', names.Select(name => view[name]!.ToJsonString()));

    async Task<JsonNode> ReadAsync(string command)
    {
        using StringWriter output = new(), error = new();
        var exit = await CommandTree.RunAsync(new CliContext(output, error, _ => null),
            [.. command.Split(' '), "--home", _home.Folder, "--timeout", "180", "-o", "json"]).WaitAsync(Hang.Limit);
        Assert.True(exit == ExitCode.Ok, $"{command}: {error}");
        return JsonNode.Parse(output.ToString())!;
    }
}
