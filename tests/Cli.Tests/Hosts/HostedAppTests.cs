using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Apps;
using QuilActors.Cli.Tests.Up;
using QuilActors.Host.Setup;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Hosts;

[Trait("speed", "slow")]
[Collection(nameof(RunningNetwork))]
public sealed class HostedAppTests(RunningNetwork network)
{
    const string Curl = "curl -s -o /dev/null -w %{http_code} --noproxy '*'";
    const string Signed = $"{Curl} --aws-sigv4 aws:amz:us-east-1:s3 -H x-amz-content-sha256:UNSIGNED-PAYLOAD --user";
    const string OwnKey = "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY", Object = "hosted-bucket/note";

    [ProcessFact(NotesApp.Needs, "curl")]
    public async Task An_app_works_on_a_host_as_on_a_member_until_the_host_is_removed()
    {
        await using var hosts = new TestHosts(network, "single");
        var token = await hosts.InviteAsync();
        var host = await hosts.JoinAsync(token);
        await using var app = await NotesApp.DeployAsync(network, "hosted", "print('it starts', flush=True)",
            $"bindings.B {{ bucket = hosted-bucket, write = true }}\noutbound = [\"{network.OutboundUrl}\"]", "single");

        Assert.Equal(("a", "a b"), (await app.GetAsync("/a"), await app.GetAsync("/b", node: 1)));
        Assert.Equal((host, "a b"), (await PrimaryOfAsync(app), await NotesApp.ReadAsync(app)));
        await app.WaitForLogAsync("it starts");
        Assert.Matches($"GET /b status=200 .* server={host} id=", await app.WaitForLogAsync("[request] GET /b "));
        Assert.Matches("(?s)ready.*single.*hosted", await network.MustAsync("status", "--home", hosts.HomeOf(host)));
        await AssertReachesListedAddressAsync(app);

        var root = AccessKey.Read(network.Layout.AccessKeyFile);
        var key = await RunAsync(app, $"echo {OwnKey}");
        Assert.Equal("200 403 403", await RunAsync(app, string.Join("; printf ' '; ",
            new[] { $"{Signed} {OwnKey} -X PUT -d text", $"{Signed} {root.AccessKeyId}:{root.SecretAccessKey}", Curl }
                .Select(static call => $"{call} $AWS_ENDPOINT_URL/{Object}"))));
        Assert.Equal("200", await GetAtGatewayAsync(key));

        await network.MustAsync("host", "rm", host);

        await Eventually.ReadAsync(() => GetAtGatewayAsync(key), static status => status == "403");
        await Eventually.ReadAsync(() => network.MustAsync("status", "--home", hosts.HomeOf(host), "-o", "json"),
            static status => JsonNode.Parse(status)!["isRemoved"]!.GetValue<bool>());
        Assert.True(await hosts.StopAsync(host));
        await AssertRefusedAsync(ExitCode.Denied, token, Path.Combine(hosts.HomeOf(host), "other"));
        var next = await hosts.JoinAsync(await hosts.InviteAsync(), hosts.HomeOf(host));
        Assert.Equal(("a b", next), (await FilesApp.ReadWhenUpAsync(app), await PrimaryOfAsync(app)));
    }

    [ProcessFact("python3", FilesApp.Needs)]
    public async Task A_volume_survives_the_loss_of_its_host()
    {
        await using var hosts = new TestHosts(network, "pair");
        string[] names =
            [await hosts.JoinAsync(await hosts.InviteAsync()), await hosts.JoinAsync(await hosts.InviteAsync())];
        await using var app = await FilesApp.DeployAsync(network, "hosted-files", "pair");
        Assert.Equal("shipped a", await app.GetAsync("/a"));
        var primary = await PrimaryOfAsync(app);

        await hosts.KillAsync(primary);

        Assert.Equal("shipped a", await FilesApp.ReadWhenUpAsync(app));
        Assert.Equal(names.Single(one => one != primary), await PrimaryOfAsync(app));
        Assert.Equal("shipped a b", await app.GetAsync("/b", node: 2));
    }

    [Fact]
    public async Task A_join_needs_the_token_of_a_host_and_a_home_without_keys()
    {
        await using var hosts = new TestHosts(network, "unused");
        var (token, home) = (await hosts.InviteAsync(), Path.Combine(network.Home, "no-host"));

        await AssertRefusedAsync(ExitCode.Usage, token[..^1], home);
        await AssertRefusedAsync(
            ExitCode.Usage, token.Replace("quilhost1_", "quiljoin1_", StringComparison.Ordinal), home);
        await AssertRefusedAsync(ExitCode.Conflict, token, network.Home);
        await network.MustAsync("host", "invite", "revoke", token);
        await AssertRefusedAsync(ExitCode.Denied, token, home);

        Assert.False(Directory.Exists(home));
    }

    static async Task<string> PrimaryOfAsync(TestApp app) => (await app.CommandAsync("ps"))["items"]!.AsArray()
        .Where(static one => $"{one!["name"]}" == "web.1" && $"{one["state"]}" == "ready")
        .Select(static one => $"{one!["node"]}").Single();

    async Task AssertRefusedAsync(int expected, string token, string home)
    {
        var (exit, _, error) = await network.RunAsync("", "host", "join", token, "--foreground", "--home", home);
        Assert.True(exit == expected, $"{exit}: {error}");
    }

    /// <summary>The host's own settings have no list.</summary>
    async Task AssertReachesListedAddressAsync(TestApp app)
    {
        using var server = new TcpListener(IPAddress.Loopback, new Uri(network.OutboundUrl).Port);
        server.Start();
        var status = RunAsync(app, $"{Curl} {network.OutboundUrl}");
        using var client = await server.AcceptSocketAsync().WaitAsync(Hang.Limit);
        await client.SendAsync("HTTP/1.1 204 No Content\r\n\r\n"u8.ToArray());
        Assert.Equal("204", await status);
    }

    async Task<string> RunAsync(TestApp app, string line)
        => (await network.MustAsync("app", "run", app.Name, line)).Trim();

    async Task<string> GetAtGatewayAsync(string key)
        => (await Tool.RunAsync("sh", "-c", $"{Signed} {key} {network.Layout.Nodes[1].GatewayUrl}/{Object}")).Trim();
}
