using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Reference;
using QuilActors.Host.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Tests.Apps;

public sealed class DeployPlanTests : ComposeTest
{
    const string Server = "shop/Procfile|web: ./server";

    public DeployPlanTests() => Flags = new();

    [Fact]
    public void A_folders_own_app_precedes_its_compose_file_and_that_its_dockerfile()
    {
        Write("shop/Dockerfile");
        Assert.IsType<ImageSource.Build>(Plan().Image);
        Assert.NotNull(Plan(App("ports: [80]")).Compose);
        Write(Server);
        Assert.True(Plan() is { Compose: null, Image: null });
        Assert.StartsWith("compose.yaml is not deployed", Assert.Single(Plan().Notes()));
    }

    [Fact]
    public void App_conf_adds_to_a_compose_file()
    {
        var plain = Plan("name: My_Blog\n" + App("ports: [80]"));
        Assert.True(plain.Project.Manifest is { Name: "my-blog", Outbound: ["*"] });
        Write("shop/app.conf|name = news, outbound = [], http.service = \"app:81\"");
        Assert.True(Plan().Project.Manifest is { Name: "news", Outbound: [], Process.Port: 81 });
        Write("shop/app.conf|volume = /data");
        Assert.Contains("does not apply to a Compose file", Refused(App("ports: [80]")));
    }

    [Fact]
    public void An_app_conf_that_a_service_mounts_is_not_ours()
    {
        Write("shop/app.conf|server { listen 80; }");
        Flags = new() { Files = [$"{Shop}/compose.yaml"] };
        Assert.Contains("not read", Assert.Single(Plan(App("ports: [80]", "volumes: ['./app.conf:/a']")).Notes()));
    }

    [Fact]
    public void A_port_that_stays_private_is_named()
        => Assert.Contains("Docker: app:22;", Assert.Single(Plan(App("ports: [80, 22]", "expose: [81]")).Notes()));

    [Fact]
    public void A_secret_that_hides_an_add_on_is_named()
    {
        Write(Server);
        var manifest = Plan(flags: new() { With = ["redis", "mysql"] }).Project.Manifest;
        Assert.Contains("URL of redis", Assert.Single(AddOns.Overridden(manifest, ["REDIS_URL", "KEY"])));
    }

    [Fact]
    public void A_service_may_run_the_image_that_another_builds()
    {
        Write("shop/Dockerfile");
        var services = Plan(App("build: .", "ports: [80]") + "  worker: { image: 'shop:latest' }").Compose!.Services;
        Assert.Same(services[0].Image, services[1].Image);
    }

    [Fact]
    public void An_add_on_stays_with_its_image_until_app_conf_drops_it()
    {
        Write(Server);
        var image = new ImageConfig([], ["postgres"], new Dictionary<string, string>(), "/", null, "linux-x64");
        var stack = new AppStack([AddOns.Named("postgres") with { Reference = "postgres:16", Image = image }]);
        var live = new AppManifest { Name = "shop", Process = new() { Web = "./server", Stack = stack } };
        Assert.Equal("postgres:16", Images());
        Assert.Equal("postgres:16 redis:7", Images("Redis", "postgres"));
        Assert.Throws<Refusal>(() => Images("mysql"));
        Write("shop/app.conf|with = [redis]");
        Assert.Equal("redis:7", Images());
        Assert.Contains("no service postgres", Assert.Single(StackRules.Dropped(stack, Next(live, new()))));
        Assert.Throws<CliException>(() => Images("postgres"));

        string Images(params string[] with)
            => string.Join(' ', Next(live, new() { With = with }).Stack!.Services.Select(one => one.Reference));
    }

    [Fact]
    public void A_flag_or_app_conf_chooses_the_image_of_an_add_on()
    {
        Write(Server);
        var image = new ImageConfig([], ["postgres"], new Dictionary<string, string>(), "/", null, "linux-x64");
        var stack = new AppStack([AddOns.Named("postgres") with { Reference = "postgres:16", Image = image }]);
        var live = new AppManifest { Name = "shop", Process = new() { Web = "./server", Stack = stack } };
        Assert.True(Service("postgres:16") is { Reference: "postgres:16", Image: not null });
        Assert.True(Service("pgvector/pgvector:pg16") is { Reference: "pgvector/pgvector:pg16", Image: null });
        Assert.Contains("upgrade shop postgres:17", Assert.Throws<Refusal>(() => Service("postgres:17")).Message);
        Write("shop/app.conf|with = [postgres]");
        Assert.Equal(("postgres:16", "postgres:16.4"), (Service().Reference, Service("postgres:16.4").Reference));
        Write("shop/app.conf|with = [\"postgres:16.9\"]");
        Assert.Equal("postgres:16.9", Service("postgres").Reference);
        Assert.Contains("contradicts", Assert.Throws<CliException>(() => Service("postgres:16.4")).Message);

        StackService Service(params string[] with) => Assert.Single(Next(live, new() { With = with }).Stack!.Services);
    }

    [Fact]
    public void A_folders_app_does_not_replace_the_services_of_its_compose_file()
    {
        var live = Plan(App("ports: [80]")).Project.Manifest;
        Write(Server);
        Assert.Contains("would drop its services", Assert.Throws<Refusal>(() => Next(live, new())).Message);
    }

    [Theory]
    [InlineData("volumes: ['./old:/data']", "in project/old, but would now get project/db")]
    [InlineData("volumes: ['./db:/data'], command: sh -c redis-server", "config set appendonly yes")]
    public void A_change_that_may_hide_data_needs_force(string before, string reason)
    {
        var live = Plan(App("ports: [80]") + $"  db: {{ image: redis, {before} }}").Project.Manifest;
        var next = Plan(App("ports: [80]") + "  db: { image: redis, volumes: ['./db:/data'] }").Project.Manifest;
        Assert.Contains(reason, Assert.Throws<Refusal>(() => Next(live, new())).Message);
        Assert.Equal(Next(next, new()).Stack!.KeptPaths(), Next(live, new() { IsForced = true }).Stack!.KeptPaths());
    }

    [Theory]
    [InlineData("shop", "missing", "shop@sha256:1")]
    [InlineData("shop", "always", "shop")]
    [InlineData("shop:1", "missing", "shop")]
    public void An_unchanged_tag_keeps_its_live_digest(string live, string policy, string pulled)
    {
        var service = Plan(App("ports: [80]", $"pull_policy: {policy}")).Compose!.Services[0];
        var digests = new Dictionary<string, string> { [live] = "sha256:1" };
        Assert.Equal(new ImageSource.Registry(pulled), service.PinnedTo(digests).Image);
    }

    [Fact]
    public void A_registrys_image_becomes_a_service_that_keeps_its_flags()
    {
        Write("shop/app.conf|process.release = migrate");
        var live = Plan(flags: new(Image: "team/blog:1", Volumes: ["/data"]) { With = ["redis"] }).Project.Manifest;
        var next = Next(live, new(Image: "team/blog:2")).Stack!;
        Assert.Equal("blog", live.Name);
        Assert.Equal(["data", "volumes/redis"], next.KeptPaths());
        Assert.True(next.Find("web") is { IsApp: true, DependsOn: [{ Service: "release" }] });
        Assert.True(next.Find("release") is { IsApp: true, DependsOn: [{ Service: "redis" }] });
    }

    [Theory]
    [InlineData("", "/sys/fs/cgroup", "instances")]
    [InlineData("", "/srv", "stack /srv")]
    [InlineData("volume = off", "/srv", "instances")]
    [InlineData("process.instances = 3", "/srv", "instances")]
    [InlineData("database = on", "/srv", "instances /srv")]
    public void The_needs_of_an_app_decide_how_its_image_runs(string settings, string declared, string layout)
    {
        Write($"shop/app.conf|{settings}", "shop/box.tar", "shop/Dockerfile");
        Assert.All(["box:1", $"{Shop}/box.tar", Shop], source =>
        {
            var first = WithImage(source, declared, live: null);
            Assert.Equal((layout, layout), (LayoutOf(first), LayoutOf(WithImage(source, declared, first))));
        });
    }

    [Fact]
    public void A_deployed_image_keeps_its_layout()
    {
        Write("shop/box.tar");
        var (archive, plain) = ($"{Shop}/box.tar", WithImage("box:1", "/sys", live: null));
        Assert.Equal("stack /srv", LayoutOf(WithImage(archive, "/srv", plain)));
        Assert.Equal("instances", LayoutOf(WithImage(archive, "/srv", plain with { ImageReference = null })));
        var stack = new AppProcess { Stack = new([new("web", "box:1") { IsApp = true }]) };
        Assert.Equal("stack", LayoutOf(WithImage(archive, "/sys", stack)));
    }

    [Theory]
    [InlineData("box.tar", "", true, true, "stack /srv")]
    [InlineData("box.tar", "", true, false, "plain")]
    [InlineData("box.tar", "", false, true, "plain")]
    [InlineData("box.tar", "database = on", true, false, "instances /srv")]
    [InlineData("box.tar", "database = on", false, false, "plain")]
    [InlineData("box.tar", "volume = \"/srv\"", false, false, "stack /srv")]
    [InlineData("box:1", "", false, false, "stack /srv")]
    public async Task An_archive_runs_without_its_VOLUME_where_no_member_can_keep_it(
        string source, string conf, bool hasVolumes, bool hasServices, string layout)
    {
        Write("shop/box.tar", $"shop/app.conf|{conf}");
        var build = BuildOf(source == "box.tar" ? $"{Shop}/{source}" : source, "/srv");
        var member = StackSupport.Decode(new StackSupport(hasVolumes, hasServices).Encode())!;

        var process = (await ImageStack.ResolveAsync(build, live: null, one => Task.FromResult(member.Suits(one)),
            one => one.Resolve(live: null, AppConf.Parse))).Process!;

        Assert.Equal(layout, ImageStack.HasPlainLayout(process) ? "plain" : LayoutOf(process));
        Assert.Equal(layout == "plain", DiscardedFiles.Warnings(process, []) is [_]);
    }

    [Theory]
    [InlineData("table")]
    [InlineData("json")]
    public async Task A_dry_run_needs_no_node_and_shows_secrets_only_on_request(string format)
    {
        Write("shop/.env|PIN=hunter2", "shop/compose.yaml|" + App("ports: [80]", "volumes: ['./data:/data']",
            "environment: [DSN=hunter3]", "command: serve -x$PIN --password hunter4 db://me:hunter5@db"));
        var hidden = await DryRunAsync($"{Shop}/compose.yaml", "-o", format);
        Assert.All(["app:80", "./data", "DSN", "-x***"], part => Assert.Contains(part, hidden));
        Assert.DoesNotContain("hunter", hidden);
        var shown = await DryRunAsync(Shop, "-o", format, "--show-secrets");
        Assert.All(["-xhunter2", "hunter3"], part => Assert.Contains(part, shown));
    }

    [Fact]
    public async Task The_sample_needs_no_flag()
        => Assert.Contains("leads to web:8080", await DryRunAsync(Checkout.PathOf("samples/stack")));

    static string LayoutOf(AppProcess process)
        => string.Join(' ', ImageStack.VolumesOf(process).Prepend(process.Stack is null ? "instances" : "stack"));

    AppProcess WithImage(string source, string declared, AppProcess? live) => BuildOf(source, declared)
        .Resolve(live is null ? null : new() { Name = "shop", Process = live }, AppConf.Parse).Process!;

    ProcessBuild BuildOf(string source, string declared)
    {
        var draft = Plan(flags: new("shop", Image: source)).Project.Draft;
        var image = new ImageConfig([], ["serve"], new Dictionary<string, string>(), "/", null, "linux-x64");
        return draft with { Process = draft.Process with { Web = null, Image = image with { Volumes = [declared] } } };
    }

    async Task<string> DryRunAsync(params string[] arguments)
    {
        using var text = new StringWriter();
        var exit = await CommandTree.RunAsync(
            new CliContext(text, text, _ => null), ["app", "deploy", "--dry-run", "--home", Folder, .. arguments]);
        Assert.True(exit == ExitCode.Ok, $"{text}");
        return $"{text}";
    }

    AppProcess Next(AppManifest live, DeployFlags flags)
        => Plan(flags: flags).Project.Draft.Resolve(live, AppConf.Parse).Process!;
}
