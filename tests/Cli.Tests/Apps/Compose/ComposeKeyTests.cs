using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Tests.Apps;

public sealed class ComposeKeyTests : ComposeTest
{
    const string Log = "--appendonly yes --appendfsync always";

    [Fact]
    public void All_refusals_come_together_with_their_lines()
    {
        (string Line, string Reason)[] faults =
        [
            ("privileged: true", "no privileges"), ("devices: [/dev/dri]", "devices"), ("pid: host", "namespaces"),
            ("network_mode: host", "'host'"), ("cap_add: [CHOWN, NET_ADMIN]", "NET_ADMIN"),
            ("volumes: ['/var/run/docker.sock:/s']", "socket"), ("deploy: { replicas: 2 }", "once"),
            ("enviroment: []", "did you mean environment"), ("healthcheck: { often: 1 }", "often: this key"),
            ("user: ${WHO:?}", "WHO needs a value"), ("ports: [$PORT]", "$PORT is not set"),
            ("depends_on: [db]", "no service 'db'"), ("secrets: [key]", "not declared"), ("shm_size: lots", "a size"),
            ("env_file: absent", "no file absent"), ("image: other", "line 3 already"),
        ];
        var lines = Refused(App([.. faults.Select(one => one.Line)])).Split('\n')[1..];
        Assert.Equal(faults.Length, lines.Length);
        Assert.All(lines, (line, i) => Assert.StartsWith($"compose.yaml:{i + 4}: ", line));
        Assert.All(lines, (line, i) => Assert.Contains(faults[i].Reason, line));
    }

    [Theory]
    [InlineData("labels: [a=b]", "labels")]
    [InlineData("security_opt: [seccomp=unconfined]", "security_opt")]
    [InlineData("ulimits: { nofile: 9 }", "ulimits")]
    [InlineData("cpu_shares: 512", "cpu_shares")]
    [InlineData("ports: ['53:53/udp']", "UDP")]
    [InlineData("volumes: ['/etc/localtime:/etc/localtime:ro']", "time zone")]
    [InlineData("cap_add: [NET_RAW]", "NET_RAW")]
    public void What_is_ignored_gets_a_note(string line, string subject)
        => Assert.Matches($"^compose.yaml:4: .*{subject}.* ignored", Assert.Single(Plan(App(line)).Notes()));

    [Theory]
    [InlineData("cpus: 0.5", 0.5, null), InlineData("pids_limit: 9", null, 9), InlineData("pids_limit: -1", null, null)]
    [InlineData("deploy: { resources: { limits: { cpus: '2', pids: 7 } } }", 2.0, 7)]
    public void Limits_reach_the_manifest(string line, double? processors, int? threads)
    {
        var service = Stack(App(line)).Find("app")!;
        Assert.Equal((processors, threads), (service.Processors, service.Threads));
    }

    [Fact]
    public void Networks_and_privileges_reach_the_manifest()
    {
        var stack = Stack(App("networks: [front, back]", "security_opt: [no-new-privileges]")
            + "  db: { image: db, networks: [back], security_opt: ['no-new-privileges:false'] }\n"
            + "  job: { image: job }\nnetworks: { front: , back: { internal: true } }");
        Assert.True(stack.Find("app") is { Networks: ["back", "front"], IsInternal: null, NoNewPrivileges: true });
        Assert.True(stack.Find("db") is { Networks: ["back"], IsInternal: true, NoNewPrivileges: false });
        Assert.True(stack.Find("job") is { Networks: null, IsInternal: null, NoNewPrivileges: null });
    }

    [Fact]
    public void Settings_reach_the_manifest()
    {
        var stack = Stack(App("entrypoint: ''", "restart: on-failure:3", "mem_limit: 1.5g", "stop_grace_period: 1m30s",
            "cap_drop: [ALL]", "cap_add: [CAP_CHOWN]", "links: ['db:sql']", "extra_hosts: { mail: 10.0.0.1 }",
            "ports: ['[::1]:8000-8001:80-81', { target: 82, published: 1 }]", "tmpfs: /run:size=1m,mode=755",
            "depends_on: { db: { condition: service_healthy } }")
            + "  db: { image: db, container_name: main, healthcheck: { test: ok, interval: 500ms } }");
        var (app, db) = (stack.Services[0], stack.Services[1]);
        Assert.True(app is { Entrypoint: [], Restart: RestartPolicy.OnFailure, RestartsMax: 3, MemoryBytes: 3L << 29 });
        Assert.True(app is { StopGrace.TotalSeconds: 90, Ports: [80, 81, 82], Mounts: [{ Mode: 0b111_101_101 }] });
        Assert.Equal(["CHOWN"], ServiceRules.Capabilities.Except(app.DroppedCapabilities));
        Assert.Equal([new("db", DependencyCondition.Healthy)], app.DependsOn);
        Assert.Equal("10.0.0.1", app.ExtraHosts["mail"]);
        Assert.Equal(["main", "sql"], db.Aliases);
        Assert.True(db.Health is { Command: ["/bin/sh", "-c", "ok"], Interval.TotalSeconds: 0.5 });
    }

    [Fact]
    public void A_service_of_an_inactive_profile_is_not_judged()
    {
        var yaml = App() + "  debug: { image: a, privileged: true, profiles: [tools] }";
        Assert.EndsWith("debug runs only with --profile tools", Assert.Single(Plan(yaml).Notes()));
        Flags = Flags with { Profiles = ["tools"] };
        Assert.Contains("privileged", Refused(yaml));
    }

    [Theory]
    [InlineData("'127.0.0.1:81:80'")]
    [InlineData("{ host_ip: '::1', target: 80 }")]
    public void A_port_on_loopback_becomes_the_site_only_if_the_user_names_it(string port)
    {
        Flags = new();
        Assert.Matches(
            "only on loopback.*--web adminer:80", Refused(App() + $"  adminer: {{ image: a, ports: [{port}] }}"));
        Flags = new() { Web = "adminer:80" };
        Assert.Equal(new("adminer", 80), Plan().Project.Manifest.Process!.Stack!.Web);
    }

    [Fact]
    public void Nothing_waits_for_a_service_without_replicas()
        => Assert.True(Stack(App("depends_on: [b]") + "  b: { image: b, scale: 0 }").Services is [{ DependsOn: [] }]);

    [Theory]
    [InlineData("[5432, '222:22', '8080:80']", null, "app:80")]
    [InlineData("[80, 81]", "app:82", "app:82")]
    [InlineData("[80]", "app", "app:80")]
    [InlineData("[80, 81]", null, null)]
    [InlineData("[9200]", null, null)]
    public void The_url_leads_to_the_only_port_that_may_be_a_site(string ports, string? flag, string? web)
    {
        Flags = new() { Web = flag };
        if (web is null)
            Assert.Contains("--web", Refused(App($"ports: {ports}")));
        else
            Assert.Equal(web, $"{Stack(App($"ports: {ports}")).Web}");
    }

    [Theory]
    [InlineData("image: 'mongo:8'", "journal=true")]
    [InlineData("image: postgres, command: -c synchronous_commit=off", "remove synchronous_commit=off")]
    [InlineData("image: mariadb, command: --innodb-flush-log-at-trx-commit=2", "^$")]
    [InlineData("image: mongo-express", "^$")]
    public void A_program_that_answers_before_it_writes_gets_a_warning(string keys, string warning)
        => Assert.Matches(warning, string.Concat(Plan($"services: {{ db: {{ {keys} }} }}").Warnings()));

    [Theory]
    [InlineData("image: 'redis:7'", $"redis-server {Log}")]
    [InlineData("image: valkey/valkey, command: --save 60 1", $"--save 60 1 {Log}")]
    [InlineData("image: redis, command: redis-server --appendonly yes", $"redis-server {Log}")]
    [InlineData($"image: redis, command: {Log}", Log)]
    [InlineData("image: redis, command: redis-server /etc/redis.conf", $"redis-server /etc/redis.conf {Log}")]
    [InlineData("image: redis, command: /etc/redis.conf --port 1", $"/etc/redis.conf --port 1 {Log}")]
    [InlineData("image: redis, command: redis-server a.conf --sentinel", "redis-server a.conf --sentinel")]
    public void Redis_gets_its_log(string keys, string command)
        => Assert.Equal(command.Split(' '), Stack($"services: {{ cache: {{ {keys} }} }}").Services[0].Command);

    [Theory]
    [InlineData("image: redis, command: redis-server --appendfsync everysec", "chooses otherwise")]
    [InlineData("image: redis, command: [--save, '']", "chooses otherwise")]
    [InlineData("image: redis, command: sh -c redis-server", "shell")]
    [InlineData("image: redis, volumes: ['./data:/data']", "not load")]
    [InlineData("image: redis, command: --dir /tmp", "/tmp is not in")]
    [InlineData("image: redis, tmpfs: /data", "/data is not in")]
    [InlineData("image: bitnami/redis", "not the official")]
    public void Otherwise_redis_gets_a_warning(string keys, string reason)
    {
        Write("shop/data/dump.rdb|REDIS", "shop/.quilignore|!dump.rdb");
        var plan = Plan($"services: {{ cache: {{ {keys} }} }}");
        Assert.Contains(reason, string.Concat(plan.Warnings()));
        Assert.DoesNotContain("always", plan.Compose!.Services[0].Settings.Command ?? []);
    }
}
