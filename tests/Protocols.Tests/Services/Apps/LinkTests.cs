using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using static QuilActors.Protocols.Tests.Services.Apps.ProcessWorld;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>The rules of links, and of code that runs apart from its services.</summary>
public sealed class LinkTests
{
    const string Reports = "reports", Host = "postgres.shop.internal";

    internal static readonly AppProcess Shop = Web with
    {
        Stack = new([AddOns.Named("postgres") with
        {
            Image = new([], ["postgres"], new Dictionary<string, string>(), "/", null, "linux-x64"),
        }]),
    };

    readonly ProcessWorld _world = new();

    DeployedApp Source => Find(Reports);

    [Fact]
    public void Until_the_level_has_risen_the_web_process_holds_the_volume_and_then_scaling_separates_them()
    {
        _world.Level = ChainLevel.Floor;
        Start();
        Call[] gated = [Scale(2), Deploy(Shop with { Instances = 2 }), Link("postgres")];
        Assert.All(gated, call => Assert.True(_world.Ask(call).IsRefusal));
        var before = _world.Plan.Primary()!;
        Assert.True(before.IsWeb);

        _world.Level = ChainLevel.Highest;
        _world.Apply(Scale(3));

        Assert.Equal((true, before.Member), (_world.Plan.Primary()!.HoldsServices, _world.Plan.Primary()!.Member));
        Assert.Equal(3, _world.Plan.Serving().DistinctBy(one => one.Member).Count());
        Assert.Equal(AppCalls.Conflict, _world.Ask(Deploy(Shop with { Volumes = ["/files"] })).Code);
    }

    [Fact]
    public void Until_the_level_has_risen_a_scaled_worker_that_takes_the_volume_does_not_restart_for_ever()
    {
        _world.Level = ChainLevel.Floor;
        var both = Shop with { Workers = new Dictionary<string, string> { ["worker"] = "work" } };
        _world.Apply(Deploy(both));
        _world.Apply(Scale(3, "worker"));

        _world.Apply(Deploy(both with { Web = null }));

        Assert.Equal("worker.1", Assert.Single(_world.Plan.MainInstances()).Name);
    }

    [Fact]
    public void A_rollout_of_code_keeps_the_primary_and_its_token_and_one_of_a_service_does_not()
    {
        Start();
        var primary = _world.Plan.Primary()!;
        var token = _world.Launch(primary);

        _world.Apply(Deploy(Shop with { Web = "other" }));
        Assert.Equal(primary with { Generation = _world.Plan.Live! }, _world.Plan.Primary());
        Assert.True(_world.IsValid(token));

        _world.Apply(Deploy(Shop with { Stack = new([Shop.Stack!.Services[0] with { User = "other" }]) }));
        Assert.Equal(["stack.1", "web.1"], _world.Plan.Instances.Select(one => one.Name).Order());
        Assert.False(_world.IsValid(token));
    }

    [Fact]
    public void A_link_leads_only_to_what_was_named_and_ends_at_once()
    {
        Start();
        _world.Ask(Link("Postgres")).Open();
        _world.Ask(Link(service: null)).Open();
        LinkUse database = new(Reports, Source.Serial, Host, 5432), web = database with { Name = "shop.internal" };

        Assert.Equal(new("postgres", 5432), LinkRules.Resolve(database, Find).Target);
        Assert.Equal(new("web", 8080), LinkRules.Resolve(web with { Port = 80 }, Find).Target);
        Assert.All([web, database with { Port = 22 }, database with { Serial = 0 }, database with { App = Name }],
            use => Assert.Throws<Refusal>(() => LinkRules.Resolve(use, Find)));
        Assert.Equal(AppCalls.Conflict, _world.Ask(AppCalls.Remove(Name, withData: true)).Code);

        _world.Ask(ProcessCalls.Unlink(Reports, new(Name, "postgres"))).Open();
        Assert.False(LinkRules.Allows(Source, database));
        _world.Ask(AppCalls.Remove(Reports, withData: false)).Open();
        _world.Ask(AppCalls.Remove(Name, withData: true)).Open();
    }

    [Fact]
    public void A_linked_app_gets_the_current_password_and_no_variable_that_the_other_has_chosen()
    {
        var chosen = new Dictionary<string, string> { ["NODE_OPTIONS"] = "--require evil" };
        Start(Shop with { Stack = new([Shop.Stack!.Services[0] with { Exports = chosen }]) });
        _world.Ask(Link("postgres")).Open();
        var known = Source.Revision;

        _world.Ask(ProcessCalls.SharePassword(Caller(_world.Plan.Primary()!), "new")).Open();

        const string Url = $"postgresql://app:new@{Host}:5432/app";
        var variables = LinkRules.VariablesOf(Source, []);
        Assert.True(Source.Revision > known);
        Assert.Equal((Url, Url), (variables["SHOP_DATABASE_URL"], variables["DATABASE_URL"]));
        Assert.Equal(Host, variables["PGHOST"]);
        Assert.DoesNotContain("NODE_OPTIONS", variables.Keys);
        Assert.Equal(["SHOP_DATABASE_URL"], LinkRules.VariablesOf(Source, ["DATABASE_URL"]).Keys);
        Assert.Equal(ProcessCalls.Outdated,
            _world.Ask(ProcessCalls.SharePassword(Caller(_world.Plan.Routable().Single()), "mine")).Code);
    }

    [Fact]
    public void An_app_without_code_is_linked_by_its_name_alone()
    {
        Start(Shop with { Web = null });
        _world.Ask(Link(service: null)).Open();

        Assert.Equal((Host, true), (Source.Links.Single().HostName(), Source.Links.Single().HasExports));
        Assert.Equal("", _world.App.ServicePasswords[Name]);
    }

    [Theory]
    [InlineData("redis", "NoSuchService")]
    [InlineData("postgres:0", Refusal.Invalid)]
    [InlineData("", "NoSuchService")]
    public void A_link_needs_a_service_and_a_port_that_can_exist(string service, string code)
    {
        Start();
        Assert.Equal(code, _world.Ask(Link(service)).Code);
    }

    static Call Link(string? service) => ProcessCalls.Link(Reports, new(Name, service));

    void Start(AppProcess? shop = null)
    {
        _world.Apply(Deploy(shop ?? Shop));
        _world.Ask(AppCalls.Deploy(new() { Name = Reports, Process = Web })).Open();
    }

    DeployedApp Find(string name) => AppCalls.ReadApp(_world.Ask(AppCalls.Get(name)));
}
