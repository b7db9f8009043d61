using System.Net;
using Akka.Event;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Reference;
using QuilActors.Gateways;
using QuilActors.Gateways.Tests.Fakes;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Routes;
using QuilActors.Protocols.Services.AdminTokens;
using QuilActors.Tests.Shared;
using static QuilActors.Cli.Tests.Reference.AdminRouteTests;

namespace QuilActors.Cli.Tests.Remote;

/// <summary>Admin tokens at the real admin pipeline.</summary>
public sealed class AdminTokenTests : IAsyncLifetime
{
    HttpClient _admin = null!;

    ServedRoutes Served { get; set; } = new(allowWrite: true);

    public async Task InitializeAsync()
    {
        Served.Running.AddRange(AdminTokenRoutes.Create, AdminTokenRoutes.Revoke);
        _admin = await Served.StartAsync();
    }

    public async Task DisposeAsync()
    {
        _admin.Dispose();
        await Served.DisposeAsync();
    }

    [Fact]
    public async Task A_read_only_token_changes_nothing_and_reads_no_contents()
    {
        var open = await OpenToAsync("read-only");
        Assert.Contains(NodeRoutes.ListPalettes, open);
        Assert.DoesNotContain(CommandJobRoutes.Get, open);
        Assert.All(open, route => Assert.Equal("GET", route.Method));
        // That route lists only public keys.
        Assert.All(open.Except([AccountRoutes.GetKeys]), route => Assert.DoesNotMatch(
            "/(object$|objects/|sparql|graphs|hypergraph|chat|keys|ipc|journal/|inspect|trace|state)", route.Path));
    }

    [Theory]
    [InlineData("^POST /api/v1/token/")]
    [InlineData("/v1/(chat|keys)")]
    [InlineData("/v1/(actors/(?!list)|journal/(?!verify))")]
    public async Task No_token_of_the_network_reaches_what_belongs_to_one_node(string routes)
        => Assert.All(await OpenToAsync("all"), route => Assert.DoesNotMatch(routes, $"{route}"));

    [Theory]
    [InlineData("all", ServedRoutes.Admitted)]
    [InlineData("read-only", HttpStatusCode.Forbidden)]
    public async Task A_node_can_trust_the_tokens_with_the_scope_all(string scope, HttpStatusCode expected)
    {
        await DisposeAsync();
        Served = new(allowWrite: true, trustsNetworkTokens: true);
        await InitializeAsync();
        using var client = ClientWith(await CreateAsync(scope));
        Assert.Equal(expected, await StatusAsync(client, KeyRoutes.Export));
    }

    [Fact]
    public async Task A_token_sees_no_log_entry_of_a_chat()
    {
        Served.Running.Add(LogRoutes.ReadLog);
        Served.Log.Warning("/user/comms/sessions/partner-mix failed");
        await Eventually.ReadAsync(() => _admin.GetStringAsync(LogRoutes.ReadLog.Path), log => log.Contains("partner"));
        using var client = ClientWith(await CreateAsync("all"));
        Assert.DoesNotContain("partner", await client.GetStringAsync(LogRoutes.ReadLog.Path));
    }

    [Theory]
    [InlineData("sqs/DescribeQueues", ServedRoutes.Admitted)]
    [InlineData("sqs/ReceiveMessage", HttpStatusCode.Forbidden)]
    [InlineData("iam/CreateAccessKey", HttpStatusCode.Forbidden)]
    [InlineData("sts/GetSessionToken", HttpStatusCode.Forbidden)]
    public async Task A_read_only_token_only_lists_the_services(string operation, HttpStatusCode expected)
    {
        using var client = ClientWith(await CreateAsync("read-only"));
        Assert.Equal(expected, (await client.PostAsync($"/api/v1/os/{operation}", null)).StatusCode);
    }

    [Fact]
    public async Task Outside_its_app_a_deploy_token_reaches_only_routes_that_check_the_manifest()
    {
        Assert.Equal(
            [AdminTokenRoutes.GetCaller, AppRoutes.Deploy, AppProcessRoutes.Check, AppProcessRoutes.Deploy],
            await OpenToAsync("deploy:other"));
        await RevokeAsync();
        var own = await OpenToAsync("deploy:1");
        Assert.Contains(AppRoutes.Rollback, own);
        Assert.Empty(own.Intersect([AppRoutes.Delete, AppRoutes.Enable, AppJobRoutes.Start]));
        Assert.DoesNotContain(AppProcessRoutes.Forward, own);
    }

    [Fact]
    public async Task The_scope_app_manages_its_apps_and_reaches_nothing_beyond_them()
    {
        Assert.Equal([AdminTokenRoutes.GetCaller, AppRoutes.List, AppRoutes.Deploy, AppProcessRoutes.Check,
            AppProcessRoutes.Deploy], await OpenToAsync("app:other"));
        await RevokeAsync();
        var own = await OpenToAsync("app:1");
        Assert.Empty(((AdminRoute[])[AppProcessRoutes.Run, AppProcessRoutes.Forward, AppProcessRoutes.Scale,
            AppVariableRoutes.Change, AppVolumeRoutes.Export, AppRoutes.Delete, AppRoutes.Rollback]).Except(own));
        Assert.Empty(own.Intersect([AppProcessRoutes.Move, AppBuildRoutes.AddDomain, AppBuildRoutes.ChangeSource,
            AppBuildRoutes.Unseal, AppJobRoutes.Start]));
        Assert.DoesNotContain(own, route => route.Path.Contains("link") && route.Method != "GET");
    }

    [Fact]
    public async Task A_token_ends_at_its_expiry_even_while_cached_and_frees_its_name()
    {
        using var client = ClientWith(await CreateAsync("all"));
        Assert.Equal(ServedRoutes.Admitted, await StatusAsync(client, UpgradeRoutes.Finish));
        Assert.Equal(HttpStatusCode.Conflict, (await PostAsync(new("ci", "all", 60))).StatusCode);
        Served.Table.Skip(TimeSpan.FromSeconds(3_599));
        await StatusAsync(client, UpgradeRoutes.Get);
        Served.Table.Skip(TimeSpan.FromSeconds(1));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(client, UpgradeRoutes.Get));
        await CreateAsync("all");
    }

    [Fact]
    public async Task Commands_and_the_health_announce_the_end_of_a_token_with_a_remedy_that_needs_no_login()
    {
        Served.Running.Add(AdminTokenRoutes.List);
        var token = (await RunAsync(AdminServer.Token, "admin-token create owner --scope all --expires 90d")).Output;
        Served.Table.Skip(TimeSpan.FromDays(75));
        Assert.Equal("", (await RunAsync(token, "admin-token ls")).Error);
        Assert.Null(NextEnd());

        Served.Table.Skip(TimeSpan.FromDays(2));
        var warning = (await RunAsync(token, "admin-token ls --quiet")).Error;
        Assert.StartsWith("warning: the token 'owner' expires on", warning);
        Assert.NotNull(NextEnd());
        var next = (await RunAsync(AdminServer.Token, warning.Split('`')[1]["quil ".Length..])).Output;

        Served.Table.Skip(TimeSpan.FromDays(14));
        Assert.Contains("on a server, as root", (await RunAsync(token, "admin-token ls")).Error);
        Assert.Equal("", (await RunAsync(next, "admin-token ls")).Error);
        Assert.Null(NextEnd());

        DateTimeOffset? NextEnd() => TokenExpiry.Next(
            TokenExpiry.LongLivedIn(Served.Table.Rows), Served.Table.GetUtcNow().ToUnixTimeMilliseconds());
    }

    [Fact]
    public async Task Without_a_majority_a_token_is_not_trusted_and_a_mistyped_one_needs_no_lookup()
    {
        var token = await CreateAsync("all");
        using HttpClient client = ClientWith(token), typo = ClientWith(token[..^1] + (token[^1] == '0' ? '1' : '0'));
        Served.Table.IsDown = true;
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await StatusAsync(client, UpgradeRoutes.Get));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(typo, UpgradeRoutes.Get));
        Assert.Equal(ServedRoutes.Admitted, await StatusAsync(_admin, UpgradeRoutes.Get));
    }

    [Fact]
    public async Task A_session_ends_with_its_token_as_do_open_streams()
    {
        Served.Running.AddRange(SessionRoutes.CreateLink, SessionRoutes.Open, LogRoutes.FollowEvents);
        using HttpClient client = ClientWith(await CreateAsync("all")), browser = ClientWith(null);
        using var created = await client.PostAsync(SessionRoutes.CreateLink.Path, null);
        var link = await created.Content.ReadFromJsonAsync(SessionRoutes.CreateLink.Response);
        await browser.PostAsJsonAsync(SessionRoutes.Open.Path, new(link!.Token), SessionRoutes.Open.Request);
        Assert.Equal(ServedRoutes.Admitted, await StatusAsync(browser, GraphRoutes.Export));
        Assert.Equal(HttpStatusCode.Forbidden, await StatusAsync(browser, ChatRoutes.List));
        await using var events = await browser.GetStreamAsync(LogRoutes.FollowEvents.Path);

        await RevokeAsync();
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(client, UpgradeRoutes.Get));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(browser, UpgradeRoutes.Get));
        Served.Running.Add(SessionRoutes.Get);
        Assert.Empty((await browser.GetFromJsonAsync(SessionRoutes.Get.Path, SessionRoutes.Get.Response))!.Csrf);
        await Assert.ThrowsAnyAsync<IOException>(() => events.CopyToAsync(Stream.Null).WaitAsync(Hang.Limit));
    }

    [Theory]
    [InlineData("..", "all", 60)]
    [InlineData("a/b", "all", 60)]
    [InlineData("ci", "deploy:", 60)]
    [InlineData("ci", "admin", 60)]
    [InlineData("ci", null, 60)]
    [InlineData("ci", "all", long.MaxValue)]
    public async Task A_malformed_request_creates_no_token(string name, string? scope, long seconds)
        => Assert.Equal(HttpStatusCode.BadRequest, (await PostAsync(new(name, scope, seconds))).StatusCode);

    async Task<(string Output, string Error)> RunAsync(string token, string command)
    {
        using StringWriter output = new(), error = new();
        var context = new CliContext(output, error, name => name == CliContext.TokenVariable ? token : null);
        await CommandTree.RunAsync(context, [.. command.Split(' '), "--endpoint", $"{_admin.BaseAddress}"]);
        return (output.ToString(), error.ToString());
    }

    async Task<List<AdminRoute>> OpenToAsync(string scope)
    {
        using var client = ClientWith(await CreateAsync(scope));
        var open = new List<AdminRoute>();
        foreach (var route in Served.AtMember.Select(one => one.Route).Where(route => !route.Right.IsAnonymous))
        {
            if (await StatusAsync(client, route) != HttpStatusCode.Forbidden)
                open.Add(route);
        }
        return open;
    }

    Task<HttpResponseMessage> PostAsync(CreateAdminTokenRequest request)
        => _admin.PostAsJsonAsync(AdminTokenRoutes.Create.Path, request, AdminTokenRoutes.Create.Request);

    async Task<string> CreateAsync(string scope)
    {
        using var response = (await PostAsync(new("ci", scope, 3_600))).EnsureSuccessStatusCode();
        return (await response.Content.ReadFromJsonAsync(AdminTokenRoutes.Create.Response))!.Token!;
    }

    async Task RevokeAsync()
    {
        await _admin.DeleteAsync(AdminTokenRoutes.Revoke.With(AdminTokenRoutes.Name, "ci").Target());
        Served.Table.Skip(ServicesClient.SignerKept);
    }

    HttpClient ClientWith(string? token) => new()
    {
        BaseAddress = _admin.BaseAddress,
        DefaultRequestHeaders = { Authorization = token is null ? null : new("Bearer", token) },
    };
}
