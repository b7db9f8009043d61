using System.Text;
using QuilActors.Protocols.Services.Apps;
using static QuilActors.Protocols.Tests.Services.Apps.ProcessWorld;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class StackRuleTests
{
    static readonly StackService Db = new("db", "postgres")
    {
        Image = new([], ["postgres"], new Dictionary<string, string>(), "/", null, "linux-x64"),
        Environment = new Dictionary<string, string> { ["PASSWORD"] = "canary" },
    };

    static readonly StackService Site = Db with { Name = "site" };

    readonly ProcessWorld _world = new();

    [Fact]
    public void A_host_or_a_disabled_service_needs_a_service_of_that_name()
    {
        var process = new AppProcess { Stack = new([Site, Db]) { Web = new("site", 80) } };
        _world.Apply(Deploy(process));
        Assert.Contains("a service of the stack", DeployHost("absent"));
        Assert.Contains("site or db", _world.Ask(ProcessCalls.EnableService(Name, "absent", false)).Message);

        _world.Apply(ProcessCalls.Scale(Name, new Dictionary<string, int> { ["db"] = 0 }));
        Assert.True(_world.Plan.IsDisabled("db"));
        _world.Apply(Deploy(process with { Stack = process.Stack with { Services = [Site] } }));
        Assert.Null(_world.Plan.DisabledServices);

        string DeployHost(string service) => _world.Ask(AppCalls.Deploy(new()
        {
            Name = Name,
            Process = process,
            Http = new(true, ["api.test"], []) { Targets = [new("api.test", new(service, 80))] },
        })).Message;
    }

    [Fact]
    public void Secrets_reach_only_nodes_and_end_with_the_app_and_all_archives_are_referenced()
    {
        var service = Db with
        {
            Command = ["--password=canary"],
            Archives = [new("image", "a1", 1)],
            Mounts = [new(MountKind.Project, "/conf") { Archive = new("conf", "b2", 1) }],
        };
        _world.Apply(Deploy(Stack(service)));
        var described = _world.Ask(AppCalls.Describe(Name));

        Assert.DoesNotContain("canary", described.Open().ToJsonString());
        Assert.Equal(["a1", "b2"], AppCalls.ReadDescription(described).Manifest.Files().Select(one => one.Sha256));
        Assert.Equal("canary", _world.App.Manifest.Process!.Stack!.Services[0].Environment["PASSWORD"]);
        _world.Ask(AppCalls.Remove(Name, withData: true)).Open();
        Assert.DoesNotContain(_world.Rows.Under("app"), row => Encoding.UTF8.GetString(row.Value!).Contains("canary"));
    }

    [Fact]
    public void An_invalid_stack_is_refused()
    {
        (string Rule, StackService Service)[] cases =
        [
            ("no other service", Site with { Name = "DB" }),
            ("free of cycles", Site with { DependsOn = [new("site")] }),
            ("with a healthcheck", Site with { DependsOn = [new("db", DependencyCondition.Healthy)] }),
            ("a relative path", Site with { Mounts = [new(MountKind.Bind, "/a") { Source = "../a" }] }),
            ("not in .quil", Site with { Mounts = [new(MountKind.Volume, "/a") { Source = ".quil" }] }),
            ("outside /proc", Site with { Mounts = [new(MountKind.Tmpfs, "/proc/sys")] }),
            ("a signal", Site with { StopSignal = "SIGNONE" }),
            ("set in the file or the image", Site with { Entrypoint = [] }),
        ];
        Assert.All(cases, one => Assert.Contains(one.Rule, _world.Ask(Deploy(Stack(Db, one.Service))).Message));
    }

    [Fact]
    public void A_hundred_services_with_their_layers_are_deployed()
    {
        var layered = Db with { Archives = [.. Enumerable.Range(0, 28).Select(n => new AppFile("a", $"{n:x64}", 1))] };
        StackService[] all = [.. Enumerable.Range(0, 100).Select(n => layered with { Name = $"s{n}" })];
        Assert.Contains("1 to 100", _world.Ask(Deploy(Stack([.. all, Db]))).Message);
        _world.Apply(Deploy(Stack(all)));
        Assert.True(ManifestRules.SizeOf(_world.App.Manifest) > ManifestRules.BytesMax);
    }

    [Fact]
    public void A_secret_changes_only_the_web_service_and_those_that_name_it()
    {
        _world.Apply(Deploy(new() { Stack = new([Db, Site]) { Web = new("site", 80) } }));

        Assert.Equal([false, true], ChangedBy("OTHER"));
        Assert.Equal([true, true], ChangedBy("PASSWORD"));

        IEnumerable<bool> ChangedBy(string secret)
        {
            var before = Fingerprints();
            _world.Apply(AppCalls.SetSecret(Name, secret, "new"));
            return before.Zip(Fingerprints(), (old, next) => old != next);
        }

        List<string> Fingerprints()
        {
            var specs = new ServiceSpecs(_world.App, "", AppAwsVariables.Of(_world.Account, _world.App), "node");
            return [.. specs.Stack.Services.Select(specs.Resolve).Select(specs.FingerprintOf)];
        }
    }

    [Fact]
    public void A_dependent_restarts_with_its_dependency_only_if_it_asks_to() => Assert.Equal(["site"], StackOrder.Kept(
    [
        Site with { DependsOn = [new("db")] }, Site with { Name = "a", DependsOn = [new("b", Restarts: true)] },
        Site with { Name = "b", DependsOn = [new("db", Restarts: true)] },
    ]));

    [Fact]
    public void Only_regular_checks_after_the_start_period_make_a_service_unhealthy()
    {
        var check = new HealthCheck { StartPeriod = Seconds(20), Interval = Seconds(10), Retries = 2 };
        var (health, now, early) = (new HealthState(check), TimeSpan.Zero, 0);
        while (health.State == ServiceState.Starting)
        {
            var (pause, isEarly) = health.Next(now);
            health.Record(now += pause, hasPassed: false, isEarly);
            early += isEarly ? 1 : 0;
        }
        Assert.Equal((ServiceState.Unhealthy, Seconds(30), true), (health.State, now, early > 10));

        health.Record(now, hasPassed: true, isEarly: true);
        Assert.Equal((ServiceState.Healthy, (Seconds(10), false)), (health.State, health.Next(now)));
    }

    [Fact]
    public void A_deploy_waits_for_a_crashing_service_and_ignores_a_check_that_nobody_needs()
    {
        var (start, site) = (new StackStart(new([Db, Site])), new ServiceSupervision(Site));
        site.OnExit(new(ExitCause.Exited, 1, "exited"));

        Assert.Null(start.FindFailure([site.Status], Seconds(5)));
        Assert.Null(start.FindFailure([site.Status], Seconds(94)));
        Assert.Equal("Exited: site exited", start.FindFailure([site.Status], Seconds(95))?.Error);
        site.OnStarted(1);
        Assert.False(start.IsComplete([site.Status]));
        site.OnSteady();
        Assert.True(start.IsComplete([site.Status, new("db", ServiceState.Unhealthy)]));
    }

    static TimeSpan Seconds(int count) => TimeSpan.FromSeconds(count);

    static AppProcess Stack(params StackService[] services) => new() { Stack = new(services) };
}
