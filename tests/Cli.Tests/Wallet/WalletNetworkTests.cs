using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json.Nodes;
using QuilActors.Cli.Accounts;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Cli.Up;
using QuilActors.Cli.Wallet;
using QuilActors.Host.Setup;
using QuilActors.Host.Wallets;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Wallet;

/// <summary>Strangers on a market of one real node. Their stories run side by side, since each mostly waits for
/// finality.</summary>
[Trait("speed", "slow")]
public sealed class WalletNetworkTests : IAsyncLifetime
{
    const long Quil = (long)Emission.UnitsPerQuil;

    readonly string _root = Directory.CreateTempSubdirectory("quil-test-").FullName;
    readonly ConcurrentBag<ChildNode> _nodes = [];

    WalletUser Member => User("member");

    string Market => Path.Combine(_root, MarketFile.Name);

    public async Task InitializeAsync()
    {
        var layout = RealNodes.FreeLayout(Member.Home, 1);
        DevnetSetup.Prepare(layout);
        Start(layout.Nodes[0]);
        await Member.OkAsync("market open --bond 409600/TiB");
        await File.WriteAllTextAsync(Market, await Member.OkAsync("market file"));
        await Member.OkAsync("token claim");
    }

    public async Task DisposeAsync()
    {
        foreach (var node in _nodes)
        {
            await node.KillAsync(CancellationToken.None);
            node.Dispose();
        }
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public Task Words_reach_their_money_without_a_node() => Task.WhenAll(
        A_wallet_receives_while_it_is_off_pays_once_and_is_restored(),
        A_holder_sends_all_but_its_bond_to_a_wallet(),
        An_account_without_deals_gets_its_money_back());

    static long UnitsOf(JsonNode view, string field = "units")
        => long.Parse($"{view[field]}", CultureInfo.InvariantCulture);

    static (string, long) KindAndUnits(JsonNode? entry) => ($"{entry!["kind"]}", UnitsOf(entry));

    static async Task<JsonArray> HistoryAsync(WalletUser user)
        => (await user.JsonAsync("wallet history"))["items"]!.AsArray();

    static Task<JsonNode> UntilAsync(WalletUser user, string command, Func<JsonNode, bool> fits)
        => Eventually.ReadAsync(() => user.JsonAsync(command), fits);

    async Task A_wallet_receives_while_it_is_off_pays_once_and_is_restored()
    {
        var (user, heir, hex) = (User("stranger"), User("heir"), new Bytes32([.. Enumerable.Repeat((byte)7, 32)]));
        var words = await user.OkAsync($"wallet new --market {Market}");
        var received = await Member.JsonAsync($"token transfer {await user.OkAsync("wallet address")} 5 --wait");
        // The wallet's own file names a node that is gone, so it must read the published one again.
        var wallet = WalletFolder.Of(user.Home, WalletFolder.DefaultName);
        var (file, payee) = (wallet.ReadMarket(), CoinAddress.Format(hex, wallet.Chain));
        wallet.Renew(file with { Nodes = [file.Nodes[0] with { Port = 1 }] }, Market);
        await UntilAsync(user, "wallet balance", static view => UnitsOf(view) == 5 * Quil);

        Assert.Equal(409_600 * Quil, UnitsOf(await user.JsonAsync("market status"), "bondUnits"));
        var restoreHolder = $"holder init --market {Market} --size 1GiB --price 3 --restore -o json";
        Assert.Contains("\"OtherWords\"", (await heir.RunAsync(restoreHolder, words)).Error);
        Assert.Contains("\"UnknownPayee\"", (await user.RunAsync($"wallet send {hex} 1 -o json")).Error);
        Assert.Contains("id of a payment", (await user.RunAsync($"wallet send {received["coin"]} 1 --yes")).Error);
        foreach (var flag in (string[])["--yes", "--dry-run"])
        {
            Assert.Contains(
                "id of a payment", (await Member.RunAsync($"token transfer {received["coin"]} 1 {flag}")).Error);
        }
        Assert.Equal(ExitCode.Conflict, (await user.RunAsync($"wallet send {payee} 6")).Exit);
        await PlaceAndQuitAsync(wallet, OrderGoal.Pay(hex, (ulong)Quil));
        // Only a payment that was never placed may be reported as such while the market is out of reach.
        wallet.Renew(file with { Nodes = [file.Nodes[0] with { Port = 1 }] }, Path.Combine(user.Home, "missing"));
        Assert.Equal(ExitCode.Timeout, (await user.RunAsync($"wallet send {payee} 1")).Exit);
        Assert.Equal(ExitCode.Unavailable, (await user.RunAsync($"wallet send {payee} 2")).Exit);
        wallet.Renew(file, Market);
        var marks = new InterruptedOrders(wallet);
        using (marks.TryTake(1))
        {
            marks.SetContinued(1);
            Assert.Equal(ExitCode.Timeout, (await user.RunAsync($"wallet send {payee} 1")).Exit);
        }
        Assert.True((bool)(await user.JsonAsync($"wallet send {payee} 1"))["wasInterrupted"]!);
        Assert.Equal(Quil, UnitsOf(await Member.JsonAsync($"token balance {payee}")));
        var history = await HistoryAsync(user);
        Assert.Equal([("sent", Quil), ("received", 5 * Quil)], history.Select(KindAndUnits));
        Assert.Equal($"{received["coin"]}", $"{history[1]!["coin"]}");

        await heir.OkAsync($"wallet restore --market {Market}", words);
        Assert.Equal([("change", 4 * Quil)], (await HistoryAsync(heir)).Select(KindAndUnits));
        await Task.WhenAll(heir.OkAsync($"wallet send {payee} 2"), heir.OkAsync($"wallet send {payee} 2"));
        await UntilAsync(heir, $"token verify {payee} --market {Market}", static view => UnitsOf(view) == 5 * Quil);
    }

    async Task A_holder_sends_all_but_its_bond_to_a_wallet()
    {
        var user = User("holder");
        await user.OkAsync($"wallet new --market {Market}");
        var (port, wallet) = (RealNodes.FreeLayout(user.Home, 1).BasePort, await user.OkAsync("wallet address"));
        await user.OkAsync(
            $"holder init --market {Market} --size 256MiB --price 3 --listen 127.0.0.1:{port} --pay-to {wallet}");
        Start(new NodeLayout("h1", Path.Combine(user.Home, "h1"), 0, 0, 0));
        var status = await UntilAsync(user, "holder status", static view => ReasonIn(view) == "unfunded");
        await Member.OkAsync($"token transfer {status["market"]!["chainAddress"]} 103");
        await UntilAsync(user, "holder status", static view => ReasonIn(view) == NoDeals.NoAccounts);
        await UntilAsync(user, "wallet balance", static view => UnitsOf(view) == 3 * Quil);
        Assert.Equal(ExitCode.Usage, (await user.RunAsync($"wallet send {status["key"]} 1 --yes")).Exit);
        var key = new Bytes32(Convert.FromHexString($"{status["key"]}"));
        foreach (var typed in (string[])[$"{key}", CoinAddress.Format(key, CoinAddress.ChainOf(wallet)!.Value)])
            Assert.Contains("public key", (await Member.RunAsync($"token transfer {typed} 1 --yes")).Error);
        await user.OkAsync($"wallet restore --market {Market} --name holder", await user.OkAsync("holder phrase"));
        await UntilAsync(user, "wallet balance --name holder",
            static view => (UnitsOf(view), UnitsOf(view, "lockedUnits")) == (0, 100 * Quil));
        Assert.Empty((await user.JsonAsync("earn history"))["items"]!.AsArray());

        static string ReasonIn(JsonNode view) => $"{view["market"]?["noDeals"]?["reason"]}";
    }

    async Task An_account_without_deals_gets_its_money_back()
    {
        var (user, key) = (User("account"), new SeededBytes(1).Next(32));
        var (words, restore) = (RecoveryPhrase.Table(key), $"account restore --market {Market}");
        Assert.Equal(ExitCode.NotFound, (await user.RunAsync(restore, words)).Exit);
        var address = ChainHashes.AddressOf(new AccountKey(key).PublicKey);
        await Member.OkAsync($"token transfer {address} 6 --yes");
        await UntilAsync(user, $"token verify {address} --market {Market}", static view => UnitsOf(view) > 0);
        await user.OkAsync(restore, words);
        var layout = RealNodes.FreeLayout(user.Home, 1);
        DevnetSetup.Prepare(layout);
        Start(layout.Nodes[0]);
        Assert.Equal(6 * Quil, UnitsOf(await user.JsonAsync("token balance --market"), "coinUnits"));
        await user.OkAsync($"wallet restore --market {Market}", words);
        Assert.Equal(6 * Quil, UnitsOf(await user.JsonAsync($"wallet send {new string('8', 64)} --all --yes")));
        await user.OkAsync("account join --budget 1");
        Assert.Contains("\"TooFewOffers\"", (await user.RunAsync("storage code 10/30 -o json")).Error);
        Assert.Equal(0, UnitsOf(await user.JsonAsync("account leave"), "budgetUnits"));
    }

    /// <summary>What a <c>send</c> leaves behind that is killed after it has submitted its payment.</summary>
    static Task<int> PlaceAndQuitAsync(WalletFolder wallet, OrderGoal goal)
    {
        var context = new CliContext(TextWriter.Null, TextWriter.Null, static _ => null);
        var parsed = CommandTree.Build(context).Parse(["wallet", "balance", "--timeout", "600"]);
        return WalletSession.RunAsync(context, parsed, wallet, async session
            => (await new InterruptedSends(session).PlaceAsync(goal, CancellationToken.None)).Dispose(),
            CancellationToken.None);
    }

    WalletUser User(string name) => new(Path.Combine(_root, name));

    void Start(NodeLayout layout)
    {
        var node = new ChildNode(layout, false, []);
        _nodes.Add(node);
        node.Start();
    }
}
