using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class PromotionTests : BuildTest
{
    static readonly ImageConfig Image = new([], ["run"], new Dictionary<string, string>(), "/", null, "linux-x64");
    static readonly AppTrigger Reset = new(TriggerKind.Schedule, "0 3 * * *") { Command = "reset" };

    static readonly AppManifest Staging = new()
    {
        Name = "staging",
        Process = new() { Web = "serve 2", Release = "migrate", Archives = [new("app", new('2', 64), 1)] },
        Vars = new Dictionary<string, string> { ["API"] = "test" },
        Triggers = [Reset],
        Bindings = [new("JOBS", BindingKind.Queue, "test-jobs")],
        Outbound = ["*"],
    };

    static readonly AppManifest Production = new()
    {
        Name = "shop",
        Process = ProcessWorld.Web,
        Http = new(true, ["shop.test"], []),
        Vars = new Dictionary<string, string> { ["API"] = "live" },
    };

    [Fact]
    public void The_target_rolls_out_the_code_and_keeps_all_else()
    {
        DeployBoth();
        World.Apply(AppCalls.SetSecret("shop", "KEY", "own"));

        var update = AppCalls.ReadUpdate(Promote());
        Assert.True(World.Plan.Rollout!.RunsRelease);
        Assert.Equal("serve", Live().Manifest.Process!.Web);
        World.Settle();

        var live = Live().Manifest;
        Assert.Equal(Staging.Process!.Archives, live.Process!.Archives);
        Assert.Equal(("serve 2", "live", "own"), (live.Process.Web, live.Vars["API"], Live().Secrets["KEY"]));
        Assert.True(live is { Http: (true, ["shop.test"], _), Triggers: [], Bindings: [], Outbound: [] });
        Assert.Matches("vars.API, the schedule.*bindings.JOBS", string.Join(' ', update.Notes));
        Assert.Equal("staging:1",
            AppCalls.ReadDescription(World.Ask(AppCalls.Describe("shop"))).Versions[^1].PromotedFrom);
        World.Apply(AppCalls.Rollback("shop"));
        Assert.Equal("serve", Live().Manifest.Process!.Web);
    }

    [Fact]
    public void Settings_follow_only_on_request_and_a_token_needs_no_further_right()
    {
        DeployBoth();
        Promote(takesSettings: true, AccessKeyOwner.Deployer("shop,staging")).Open();
        World.Settle();
        Assert.Equal(("test", Reset), (Live().Manifest.Vars["API"], Assert.Single(Live().Manifest.Triggers)));
    }

    [Fact]
    public void A_version_that_has_not_run_or_a_target_that_has_changed_is_refused()
    {
        World.Apply(AppCalls.Deploy(Production));
        World.Ask(AppCalls.Deploy(Staging)).Open();
        Assert.Equal(AppCalls.Conflict, Promote().Code);

        SettleStaging();
        var stale = Promotion.Promote(Live("staging"), Live(), false, AccessKeyOwner.Deployer(null));
        World.Apply(AppCalls.Deploy(Production));
        Assert.Equal(AppCalls.RevisionChanged, World.Ask(stale).Code);
    }

    [Fact]
    public void A_Compose_project_takes_only_the_images_of_the_same_services()
    {
        var next = PromotionRules.Apply(Compose("shop:2", "test"), Compose("shop:1", "live"), takesSettings: false);

        var service = Assert.Single(next.Process!.Stack!.Services);
        Assert.Equal(("shop:2", "live"), (service.Reference, service.Environment["PASSWORD"]));
        Assert.Throws<Refusal>(() => PromotionRules.Apply(Compose("shop:2", "", "other"), next, false));
        Assert.Throws<Refusal>(() => PromotionRules.Apply(Staging, next, false));

        static AppManifest Compose(string image, string password, string name = "app") => Production with
        {
            Process = new()
            {
                Stack = new(
                    [new(name, image) { Environment = new Dictionary<string, string> { ["PASSWORD"] = password } }]),
            },
        };
    }

    [Theory]
    [InlineData("postgres:16")]
    [InlineData("postgres:18")]
    public void An_image_that_would_not_open_the_data_of_the_target_is_refused(string image)
    {
        var live = Compose("postgres:17");

        var refusal = Assert.Throws<Refusal>(() => PromotionRules.Apply(Compose(image), live, takesSettings: false));

        Assert.Matches("data of PostgreSQL 17", refusal.Message);
        Assert.NotNull(PromotionRules.Apply(Compose("postgres:17.5"), live, takesSettings: false).Process);

        static AppManifest Compose(string reference)
        {
            var data = new ServiceMount(MountKind.Volume, PostgresServer.DefaultData) { Source = "volumes/db" };
            return Production with { Process = new() { Stack = new([new("db", reference) { Mounts = [data] }]) } };
        }
    }

    [Fact]
    public void An_image_keeps_the_folders_and_the_services_of_its_target()
    {
        var tested = Arranged("shop:2", new() { Release = "migrate", Volumes = ["/test"] }, "redis");
        var live = Arranged("shop:1", new() { Volumes = ["/uploads"] }, "postgres");

        var stack = PromotionRules.Apply(tested, live, takesSettings: false).Process!.Stack!;

        Assert.Equal(["web shop:2 release", "release shop:2 postgres"], stack.Services.Where(one => one.IsApp)
            .Select(one => $"{one.Name} {one.Reference} {Assert.Single(one.DependsOn).Service}"));
        Assert.Equal(["uploads", "volumes/postgres"], stack.KeptPaths());

        static AppManifest Arranged(string name, AppProcess process, string addOn) => Production with
        {
            Process = ImageStack.Arrange(
                process with { Image = Image, Stack = AddOns.StackOf([AddOns.Named(addOn)]) }, name, Image, null),
        };
    }

    [Fact]
    public void A_database_without_code_is_not_promoted()
    {
        var database = Production with { Process = new() { Stack = AddOns.StackOf([AddOns.Named("postgres")]) } };
        Assert.Throws<Refusal>(() => PromotionRules.Apply(database, database, takesSettings: false));
    }

    void DeployBoth()
    {
        World.Apply(AppCalls.Deploy(Production));
        World.Ask(AppCalls.Deploy(Staging)).Open();
        SettleStaging();
    }

    void SettleStaging()
    {
        for (var step = 0; step < 10 && Live("staging").Plan is { Rollout: not null } plan; step++)
        {
            var instance = plan.Instances[0];
            var caller = ProcessRequest.Of("staging", instance, "node");
            var state = instance.Goal == InstanceGoal.Prepare ? InstanceState.Prepared : InstanceState.Ready;
            World.Ask(ProcessCalls.Report(caller, new(state)));
            World.Ask(ProcessCalls.Switch(caller, migration: null));
        }
    }

    Answer Promote(bool takesSettings = false, AccessKeyOwner? user = null)
        => World.Ask(Promotion.Promote(Live("staging"), Live(), takesSettings, user ?? AccessKeyOwner.Deployer(null)));
}
