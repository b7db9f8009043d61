using System.Text;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class AppHttpRulesTests
{
    [Theory]
    [InlineData("shop.localhost", "shop")]
    [InlineData("SHOP.Apps.Example.", "shop")]
    [InlineData("blog.example", "blog")]
    [InlineData("a.shop.localhost", null)]
    [InlineData("future.apps.example", null)]
    [InlineData("localhost", null)]
    [InlineData("127.0.0.1", null)]
    [InlineData("[::1]", null)]
    [InlineData("", null)]
    public void An_app_cannot_claim_the_host_of_another_app_or_of_the_dashboard(string host, string? expected)
    {
        var apps = new AppDirectory();
        apps.Set(App("shop"));
        apps.Set(App(
            "blog", "blog.example", "shop.apps.example", "future.apps.example", "localhost", "127.0.0.1", "[::1]"));
        Assert.Equal(expected, new AppHosts("apps.example").Find(apps, host)?.Name);
    }

    [Theory]
    [InlineData("Ann.shop.example.", "shop")]
    [InlineData("blog.shop.example", "blog")]
    [InlineData("shop.example", null)]
    [InlineData(".shop.example", null)]
    [InlineData("a.ann.shop.example", null)]
    [InlineData("apps.shop.example", null)]
    [InlineData("future.apps.shop.example", null)]
    public void A_wildcard_takes_one_label_that_nothing_else_has(string host, string? expected)
    {
        var apps = new AppDirectory();
        apps.Set(App("shop", "*.shop.example", "*.apps.shop.example"));
        apps.Set(App("blog", "blog.shop.example"));
        Assert.Equal(expected, new AppHosts("apps.shop.example").Find(apps, host)?.Name);
    }

    [Fact]
    public void A_wildcard_can_lead_to_a_service_but_is_neither_the_main_host_nor_ordered_from_a_CA()
    {
        var (api, app) = (new ServicePort("api", 80), App("shop", "*.shop.example", "www.shop.example").Manifest);
        var http = app.Http with { Targets = [new("*.shop.example", api)] };
        Assert.Equal((api, null), (http.TargetOf("Ann.shop.example"), http.TargetOf("www.shop.example")));
        Assert.Equal("www.shop.example", app.Http.MainHost());
        Assert.Equal(["www.shop.example"], new AppHosts(null).DnsNamesOf(app, "*.other.example"));
    }

    [Fact]
    public void Addresses_spread_over_the_instances_and_move_only_when_theirs_is_lost()
    {
        var all = Enumerable.Range(1, 3).Select(number => new AppInstance(number, null!, "web", number)).ToList();
        var visitors = Enumerable.Range(0, 90).Select(host => new Affinity(null, $"192.0.2.{host}")).ToList();
        var homes = visitors.ConvertAll(one => one.Choose(all, () => 0)!);

        Assert.All(all, instance => Assert.InRange(homes.Count(one => one == instance), 15, 45));
        Assert.All(visitors.Zip(homes).Where(one => one.Second != all[0]),
            one => Assert.Same(one.Second, one.First.Choose([all[2], all[1]], () => 0)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("Hello")]
    [InlineData("{}")]
    [InlineData("{\"status\":200")]
    [InlineData("{\"status\":101}")]
    [InlineData("{\"status\":\"\\ud800\"}")]
    [InlineData("""{"status":200,"headers":{}}""")]
    [InlineData("""{"status":200,"headers":[["a"]]}""")]
    [InlineData("""{"status":200,"headers":[["a",1]]}""")]
    [InlineData("""{"status":200,"headers":[["a b","c"]]}""")]
    [InlineData("""{"status":200,"headers":[["a","b\r\nc: d"]]}""")]
    [InlineData("""{"status":200,"headers":[["a","\ud800"]]}""")]
    public void A_malformed_response_is_refused(string output)
        => Assert.Throws<Refusal>(() => new GuestResponse(new(Encoding.UTF8.GetBytes(output)), isHead: false));

    [Theory]
    [InlineData("a=1; DOMAIN = localhost; Path=/", true, "a=1; Path=/")]
    [InlineData("domain=1", true, "domain=1")]
    [InlineData("a=1; Domain=shop.example", false, "a=1; Domain=shop.example")]
    [InlineData(" quil_session_8601=x", false, null)]
    [InlineData("=quil_session_8601=x", false, null)]
    public void A_cookie_reaches_neither_other_apps_nor_the_dashboard(string given, bool isShared, string? sent)
        => Assert.Equal(sent, CookieRules.ForClient(given, isShared));

    [Theory]
    [InlineData("/", "index.html", null)]
    [InlineData("/a", "a a/index.html", "a.html")]
    [InlineData("/a/", "a/index.html", "a.html")]
    [InlineData("//a", "", null)]
    [InlineData("/../a", "", null)]
    [InlineData("", "", null)]
    public void A_path_names_a_file_then_an_index_page_then_a_page(string path, string files, string? page)
        => Assert.Equal((files, page),
            (string.Join(' ', SitePaths.Candidates(path).Select(one => one.File)), SitePaths.CleanUrl(path)?.File));

    [Theory]
    [InlineData(true, "assets/cart-3f9a1c7e.js index-Bx_KqWmZ.css chunk-ABCD2345.js a/DxKqwmza.js")]
    [InlineData(true, "static/media/logo.3f9a1c7e.png _next/data/3f9a1c7e/index.json")]
    [InlineData(false, "shop-prod-3f9a1c7e5b2d.json scans/passport-3f9a1c7e.jpg")]
    [InlineData(false, "config.js serviceworker.js a-3f9a1c7e.html a-3f9a1c7e.pdf IMG_20240101.jpg my-Passport.png")]
    public void Only_assets_with_a_hash_outlive_their_version(bool expected, string files)
        => Assert.All(files.Split(' '), file => Assert.Equal(expected, SitePaths.IsFingerprinted(file)));

    [Fact]
    public void An_app_gets_half_of_the_memory_for_bodies_and_unread_responses_count()
    {
        var budget = new BodyBudget(100);
        using BodyBudget.Lease first = budget.Open(1), second = budget.Open(2), third = budget.Open(3);
        Assert.True(first.TryAdd(50));
        Assert.False(first.TryAdd(1));
        second.Add(60);
        Assert.False(third.TryAdd(1));
        second.Dispose();
        Assert.True(third.TryAdd(50));
        third.Dispose();
        first.Add(500);
        Assert.True(third.TryAdd(50));
    }

    static DeployedApp App(string name, params string[] hosts) => new()
    {
        Serial = 1,
        Version = 1,
        Manifest = new() { Name = name, Http = new(true, hosts, []) },
        User = IAppObjects.Root,
    };
}
