using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>Wildcards, redirects, maintenance mode and pages in the registry.</summary>
public sealed class VisitorSettingsTests : RegistryTest
{
    [Theory]
    [InlineData("*")]
    [InlineData("*.example")]
    [InlineData("*.*.shop.example")]
    [InlineData("a*.shop.example")]
    [InlineData("a.*.shop.example")]
    [InlineData("*.shop.localhost")]
    public void A_wildcard_needs_one_star_before_a_full_name(string domain)
    {
        Deploy(Shop);
        Assert.Contains(domain, Refused(Refusal.Invalid, AppCalls.AddDomain("shop", domain)));
    }

    [Fact]
    public void A_wildcard_belongs_to_one_app_and_its_certificate_is_explained()
    {
        Deploy(Shop);
        Deploy(Shop with { Name = "blog" });
        Assert.Contains("certificate", Assert.Single(Change(AppCalls.AddDomain("shop", "*.shop.example")).Notes));
        Refused(AppCalls.Conflict, AppCalls.AddDomain("blog", "*.shop.example"));
    }

    [Theory]
    [InlineData("Shop.example/", "http://shop.example:81/a?b")]
    [InlineData("HTTPS://New.example/", "https://new.example/a?b")]
    [InlineData("https://new.example:444/Old Shop/", "https://new.example:444/Old%20Shop/a?b")]
    [InlineData("shop.example/blog", null)]
    [InlineData("shop", null)]
    [InlineData("https://new.example/?a", null)]
    [InlineData("https://user@new.example", null)]
    [InlineData("javascript://a.example", null)]
    [InlineData("www.shop.example", null)]
    public void A_redirect_leads_to_a_host_or_a_URL(string typed, string? location)
    {
        Deploy(Shop);
        var call = AppCalls.RedirectDomain("shop", "www.shop.example", HostRedirects.TargetOf(typed));
        if (location is null)
            Refused(Refusal.Invalid, call);
        else
            Change(call);
        Assert.Equal(location, HostRedirects.Find(Live(), "WWW.shop.example.") is { } target
            ? HostRedirects.LocationOf(target, isSecure: false, 81, "/a?b") : null);
    }

    [Fact]
    public void A_redirected_wildcard_leaves_out_its_target_and_the_names_that_are_listed()
    {
        Deploy(Shop with { Http = new(true, ["api.shop.example"], []) });
        Change(AppCalls.RedirectDomain("shop", "*.shop.example", "www.shop.example"));
        string[] labels = ["ann", "api", "www"];
        Assert.Equal(["www.shop.example", null, null],
            labels.Select(label => HostRedirects.Find(Live(), $"{label}.shop.example")));
    }

    [Fact]
    public void A_deploy_cannot_close_a_loop_and_adding_the_domain_again_ends_its_redirect()
    {
        Deploy(Shop);
        Change(AppCalls.RedirectDomain("shop", "www.shop.example", "shop.example"));
        var back = Redirecting("shop.example", "https://www.shop.example");
        Assert.Contains("loop", Refused(Refusal.Invalid, AppCalls.Deploy(back)));

        Assert.Null(Change(AppCalls.AddDomain("shop", "www.shop.example")).App.Redirects);
        Deploy(back);
        Assert.Equal("https://www.shop.example", HostRedirects.Find(Live(), "shop.example"));
    }

    [Fact]
    public void Maintenance_mode_and_pages_outlast_a_deploy_but_not_their_app()
    {
        Deploy(Shop);
        Change(AppCalls.SetMaintenance("shop", true));
        Change(AppCalls.SetPage("shop", AppPages.Error, "<p>sorry"));
        Change(AppCalls.SetPage("shop", AppPages.Maintenance, "<p>soon"));
        Change(AppCalls.SetPage("shop", AppPages.Error, null));
        Refused(Refusal.Invalid, AppCalls.SetPage("shop", AppPages.Error, new('é', (AppPages.BytesMax / 2) + 1)));
        Refused(Refusal.Invalid, AppCalls.SetPage("shop", "../secrets", null));

        Assert.Contains("maintenance off", Assert.Single(Deploy(Shop).Notes));
        Assert.True(Live().IsInMaintenance);
        Assert.Equal(new(AppPages.Maintenance, "<p>soon"), Assert.Single(Live().Pages!));

        Change(AppCalls.Remove("shop", withData: false));
        Deploy(Shop);
        Assert.Equal((false, null), (Live().IsInMaintenance, Live().Pages));
    }

    [Fact]
    public void An_app_that_is_restored_from_a_backup_has_them_again()
    {
        var world = new ProcessWorld();
        world.Apply(ProcessWorld.Deploy(ProcessWorld.Web));
        world.Apply(AppCalls.RedirectDomain("shop", "www.shop.example", "shop.example"));
        world.Apply(AppCalls.SetMaintenance("shop", true));
        world.Apply(AppCalls.SetPage("shop", AppPages.Error, "<p>sorry"));
        world.Apply(AppCalls.SetPage("shop", AppPages.Maintenance, "<p>soon"));
        var rows = Rows.Empty.With(PortableRows.Of(world.Rows).Where(AppBackup.Needs));
        world.Ask(AppCalls.Remove("shop", withData: false)).Open();

        var backup = new TableTransaction(rows, world.Account, world.Now, static _ => [], RowJson.Of);
        var (manifest, options) = AppBackup.Of(backup, "shop", copy: null, hasApp: false).Deploy!.Value;
        world.Apply(AppCalls.Deploy(manifest, options: options));

        var app = world.App;
        Assert.Equal(("shop.example", true), (HostRedirects.Find(app, "www.shop.example"), app.IsInMaintenance));
        Assert.Equal(("<p>sorry", "<p>soon"), (app.Pages![AppPages.Error], app.Pages[AppPages.Maintenance]));
    }

    [Fact]
    public void What_the_previous_release_would_ignore_waits_for_the_upgrade()
    {
        World.Level = ChainLevel.Floor;
        Deploy(Shop);
        Call[] calls =
        [
            AppCalls.AddDomain("shop", "*.shop.example"), AppCalls.RedirectDomain("shop", "a.example", "b.example"),
            AppCalls.SetMaintenance("shop", true), AppCalls.SetPage("shop", AppPages.Error, "<p>"),
            AppCalls.Deploy(Redirecting("a.example", "b.example")),
            AppCalls.Deploy(Shop with { Http = new(true, ["*.shop.example"], []) }),
            AppCalls.Deploy(Shop with { Http = Shop.Http with { IsUncompressed = true } }),
            AppCalls.Deploy(new()
            {
                Name = "web",
                Process = new() { Web = "serve" },
                Http = Shop.Http with { Affinity = AffinityKind.Cookie },
            }),
        ];
        Assert.All(calls, call => Assert.Contains("quil upgrade finish", Refused(Refusal.Invalid, call)));
    }

    static AppManifest Redirecting(string host, string target) => Shop with
    {
        Http = new(true, [host], []) { Redirects = new Dictionary<string, string> { [host] = target } },
    };
}
