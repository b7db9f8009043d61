using System.Text;
using System.Text.Json;
using QuilActors.Actors.Contracts;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.Tests.Fakes;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Ledger;

namespace QuilActors.Gateways.Tests.Admin;

[Collection("net")]
public sealed class TokenTests
{
    static readonly string Other = new('a', 64);

    static async Task<(int Status, JsonElement Said)> SendAsync(HttpClient client, string path, string? body = null)
    {
        using var content = new StringContent(body ?? "", Encoding.UTF8, "application/json");
        using var answer = body is null
            ? await client.GetAsync("/api/v1/token" + path) : await client.PostAsync("/api/v1/token" + path, content);
        return ((int)answer.StatusCode, JsonElement.Parse(await answer.Content.ReadAsStringAsync()));
    }

    [Fact]
    public async Task A_balance_is_the_sum_of_the_coins_the_largest_of_which_comes_first()
    {
        await using var server = await AdminServer.StartAsync();
        using var client = server.Client();
        var own = (await SendAsync(client, "")).Said;
        Assert.Equal(("13", 3, "20"), (own.GetProperty("units").GetString(), own.GetProperty("coins").GetInt32(),
            own.GetProperty("circulatingUnits").GetString()));
        // 8,000,000,000 are confirmed, of which 2,000,000,000 were claimed.
        Assert.Equal("6000000000", own.GetProperty("claimableUnits").GetString());
        Assert.False((await SendAsync(client, "?address=" + Other)).Said.TryGetProperty("claimableUnits", out _));
        Assert.Equal(400, (await SendAsync(client, "?address=n2")).Status);
        Assert.Equal(["7", "5", "1"], (await SendAsync(client, "/coins")).Said.GetProperty("items").EnumerateArray()
            .Select(static coin => coin.GetProperty("units").GetString()));
    }

    [Fact]
    public async Task An_address_with_a_checksum_is_shown_and_accepted_unless_it_is_mistyped()
    {
        await using var server = await AdminServer.StartAsync();
        using var client = server.Client();
        var good = (await SendAsync(client, "?address=" + Other)).Said.GetProperty("checksumAddress").GetString()!;
        Assert.Equal(Other, (await SendAsync(client, "?address=" + good)).Said.GetProperty("address").GetString());
        var (status, error) = await SendAsync(client, "/transfer", $$"""{"to":"quil1q{{good[6..]}}","units":"1"}""");
        Assert.Equal(400, status);
        Assert.Contains("checksum", error.GetRawText(), StringComparison.Ordinal);
        await SendAsync(client, "/transfer", $$"""{"to":" {{good}} ","units":"1"}""");
        Assert.Equal(Other, $"{((PayOrder)Assert.Single(server.Node.Orders)).To}");
    }

    [Fact]
    public async Task An_address_of_another_chain_is_neither_paid_nor_looked_up()
    {
        await using var server = await AdminServer.StartAsync();
        using var client = server.Client();
        var own = (await SendAsync(client, "?address=" + Other)).Said.GetProperty("chainAddress").GetString()!;
        var foreign = Protocols.Ledger.CoinAddress.Format(default, new(7));
        Assert.Equal(400, (await SendAsync(client, "?address=" + foreign)).Status);
        Assert.Equal(400, (await SendAsync(client, "/transfer", $$"""{"To":" {{foreign}}","units":"1"}""")).Status);
        await SendAsync(client, "/transfer", $$"""{"to":"{{own}}","units":"1"}""");
        Assert.Equal(Other, $"{((PayOrder)Assert.Single(server.Node.Orders)).To}");
    }

    [Fact]
    public void A_balance_says_when_the_node_is_behind()
    {
        var status = new NodeStatus { Name = "n1", PeerId = "", Version = "", Phase = NodePhase.Following };
        Assert.Null(TokenEndpoints.WhyStale(status));
        Assert.Equal("this node is 407 frames behind", TokenEndpoints.WhyStale(status with { FramesBehind = 407 }));
        Assert.NotNull(TokenEndpoints.WhyStale(status with { Phase = NodePhase.Syncing }));
    }

    [Fact]
    public async Task Orders_go_to_the_wallet_and_what_makes_no_sense_does_not()
    {
        await using var server = await AdminServer.StartAsync();
        using var client = server.Client();
        foreach (var (path, body) in new[]
        {
            ("/transfer", "{}"), ("/transfer", $$"""{"to":"{{Other}}","units":"0"}"""), ("/transfer", "[1"),
            ("/split", $$"""{"coin":"{{Other}}","units":["5"]}"""),
            ("/split", $$"""{"coin":"{{Other}}","units":["5","0"]}"""),
            ("/merge", $$"""{"coins":["{{Other}}"]}"""), ("/merge", $$"""{"coins":["{{Other}}","{{Other}}"]}"""),
        })
            Assert.Equal((400, path), ((await SendAsync(client, path, body)).Status, path));
        Assert.Empty(server.Node.Orders);
        var (status, order) = await SendAsync(client, "/transfer", $$"""{"to":"{{Other}}","units":"12"}""");
        Assert.Equal((200, 1, "Waiting"), (status, order.GetProperty("id").GetInt32(),
            order.GetProperty("phase").GetString()));
        await SendAsync(client, "/claim", "");
        await SendAsync(client, "/merge", "{}");
        Assert.Equal((UInt128)12, ((PayOrder)server.Node.Orders[0]).Units);
        Assert.IsType<ClaimOrder>(server.Node.Orders[1]);
        Assert.Equal(3, ((Merge)((CoinOrder)server.Node.Orders[2]).What).Coins.Count);
        Assert.Equal("Done", (await SendAsync(client, "/orders/3")).Said.GetProperty("phase").GetString());
        Assert.Equal("Unknown", (await SendAsync(client, "/orders/4")).Said.GetProperty("phase").GetString());
        Assert.Equal(400, (await SendAsync(client, "/orders/x")).Status);
    }
}
