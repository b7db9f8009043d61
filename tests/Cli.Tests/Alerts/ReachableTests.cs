using System.Net;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Apps;
using QuilActors.Cli.Tests.Up;
using QuilActors.Protocols.Routes;
using QuilActors.Protocols.Services.AdminTokens;

namespace QuilActors.Cli.Tests.Alerts;

[Collection(nameof(RunningNetwork))]
public sealed class ReachableTests(RunningNetwork network)
{
    [Fact]
    public async Task A_link_from_one_member_opens_once_at_another_and_its_session_works_at_a_third()
    {
        var token = await network.MustAsync("admin-token", "create", "any-member", "--scope", "all");
        using var owner = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", token.Trim()) } };
        using var browser = new HttpClient { DefaultRequestHeaders = { Host = "localhost:8608" } };
        using var created = await owner.PostAsync(UrlOf(0, SessionRoutes.CreateLink), null);
        var link = await created.Content.ReadFromJsonAsync(SessionRoutes.CreateLink.Response);
        Assert.Equal(HttpStatusCode.OK, (await OpenAsync(1)).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await OpenAsync(0)).StatusCode);
        Assert.Contains("token/any-member", await browser.GetStringAsync(UrlOf(2, AdminTokenRoutes.GetCaller)));
        await network.MustAsync("admin-token", "revoke", "any-member");

        Task<HttpResponseMessage> OpenAsync(int node)
            => browser.PostAsJsonAsync(UrlOf(node, SessionRoutes.Open), new(link!.Token), SessionRoutes.Open.Request);
    }

    [Fact]
    public async Task At_any_member_a_browsers_cookie_needs_its_token_or_the_proof_of_that_URL()
    {
        var token = await network.MustAsync("admin-token", "create", "bound", "--scope", "read-only");
        using var browser = new HttpClient { DefaultRequestHeaders = { Host = "localhost:8608" } };
        browser.DefaultRequestHeaders.Add("Sec-Fetch-Site", "same-origin");
        using var opened = await browser.PostAsJsonAsync(
            UrlOf(0, SessionRoutes.Open), new(token), SessionRoutes.Open.Request);
        var csrf = (await opened.Content.ReadFromJsonAsync(SessionRoutes.Open.Response))!.Csrf;
        var proof = AdminToken.HashOf($"{AdminTokenRoutes.GetCaller.Path}?a=1\n{csrf}");

        Assert.Equal((false, false, true),
            (await OpensAsync(""), await OpensAsync($"a=2&proof={proof}"), await OpensAsync($"a=1&proof={proof}")));
        browser.DefaultRequestHeaders.Add("x-quil-csrf", csrf);
        Assert.True(await OpensAsync(""));
        await browser.DeleteAsync(UrlOf(2, SessionRoutes.Close));
        Assert.False(await OpensAsync(""));
        await network.MustAsync("admin-token", "revoke", "bound");

        async Task<bool> OpensAsync(string query)
            => (await browser.GetAsync($"{UrlOf(1, AdminTokenRoutes.GetCaller)}?{query}")).IsSuccessStatusCode;
    }

    [Fact]
    public async Task A_channel_works_at_every_member_and_its_URL_is_never_shown()
    {
        await using var service = new FakeRegistry { Intercept = _ => Task.CompletedTask };
        await service.StartAsync();
        string[] add = ["notify", "add", "cli-ops", "--kind", "slack"];
        Assert.Equal(ExitCode.Ok, (await network.RunAsync($"http://{service.Host}/canary-url\n", add)).Exit);
        Assert.Equal(ExitCode.Conflict, (await network.RunAsync($"http://{service.Host}/other", add)).Exit);
        await network.MustAsync("notify", "test", "cli-ops", "--node", "n2");
        Assert.Contains("POST /canary-url", service.Requests);
        Assert.DoesNotContain("canary-url", await network.MustAsync("notify", "ls", "-o", "json")
            + await network.MustAsync("audit", "-o", "json") + await network.MustAsync("log", "search"));
        await network.MustAsync("notify", "rm", "cli-ops");
        Assert.Equal(ExitCode.NotFound, (await network.RunAsync("", "notify", "test", "cli-ops")).Exit);
    }

    [Theory]
    [InlineData("program", ExitCode.Conflict, "quil.dns.hook")]
    [InlineData("program --name a;b", ExitCode.Usage, "is not a name")]
    [InlineData("rfc2136", ExitCode.Usage, "needs --server")]
    [InlineData("rfc2136 --server / --zone a.test --name ba.test", ExitCode.Usage, "not in the zone")]
    public async Task A_hook_that_cannot_work_is_not_stored(string arguments, int exit, string cause)
    {
        var result = await network.RunAsync("", ["dns", "enable", .. arguments.Split(' ')]);
        Assert.Contains(cause, result.Error);
        Assert.Equal(exit, result.Exit);
        Assert.Contains("none", await network.MustAsync("dns", "status"));
    }

    string UrlOf(int node, AdminRoute route) => network.Layout.Nodes[node].AdminUrl + route.Path;
}
