using System.Security.Cryptography;

namespace QuilActors.Sandbox.Tests;

/// <summary>What holds with runc, and in <see cref="BubblewrapContainerTests"/> without it.</summary>
[Trait("speed", "slow")]
public class ContainerTests(TestVolumes volumes) : IClassFixture<TestVolumes>
{
    const string Capabilities = "grep -o 'CapEff.*' /proc/self/status", Forever = "echo up; while :; do sleep .1; done";

    static ServiceMount Site { get; } = new(MountKind.Volume, "/srv") { Source = "volumes/site" };

    [ContainerFact]
    public async Task Root_changes_owners_and_users_and_its_files_are_deleted()
    {
        var app = await StartAsync(Spec($"echo $$ $HOME; {Capabilities}; stat -c %u:%a / /tmp /srv/page; "
            + "mkdir -m 700 /new; chown web /new; "
            + "start-stop-daemon -S -c web -n none -x sh -- -c 'touch /new/file; id -u > /dev/stdout'"));
        var process = (SandboxedProcess)app.Process;
        await process.Removed;

        Assert.Equal(["1 /root", "CapEff:\t00000000a80425fb", "0:755", "0:1777", "33:600", "33"], app.TakeLines());
        Assert.False(Directory.Exists(process.Sandbox.Plan.Folder));
    }

    [ContainerFact]
    public async Task Another_user_has_its_groups_and_no_capability()
    {
        const string script = $"id -u; id -G; {Capabilities}; stat -c %u /etc; touch /etc/x 2> /dev/null || echo no";
        string[] rest = ["CapEff:\t0000000000000000", "0", "no"];

        Assert.Equal(["33", "33 8", .. rest], await RunAsync(Spec(script, new() { User = "web" })));
        Assert.Equal(["1000", "8", .. rest], await RunAsync(Spec(script, new() { User = "1000:mail" })));
        Assert.Single(await RunAsync(Spec("cat /sys/devices/system/cpu/possible", new() { User = "4321" })));
        await Assert.ThrowsAsync<Refusal>(() => StartAsync(Spec(script, new() { User = "absent" })));
    }

    [ContainerFact]
    public async Task A_volume_at_app_follows_the_image_but_has_neither_its_packages_nor_loses_a_change()
    {
        using var volume = volumes.Open();
        var mount = new ServiceMount(MountKind.Volume, "/app") { Source = "app" };

        await RunAsync(1, "echo -n own >/app/rows; echo -n new >/app/new; touch /app/node_modules/own");

        Assert.Equal(["2ownnew2 a"], (await RunAsync(2,
            "cd /app; echo $(cat code rows new node_modules/a) $(ls node_modules)")).TakeLast(1));

        async Task<IEnumerable<string>> RunAsync(int version, string script)
        {
            var spec = Spec(script, new() { Mounts = [mount] }, volume);
            spec = spec with { Volume = spec.Volume! with { App = new($"{version}", version, Updates: true) } };
            return await volumes.Host.RunAsync(spec, await TestImage.BusyBox,
                TestArchive.Tar($"app/code={version}", $"app/rows={version}", $"app/node_modules/a={version}"));
        }
    }

    [ContainerFact]
    public async Task Only_the_command_receives_the_stop_signal()
    {
        const string script = $"trap 'sleep .3; echo $(($$>1)); exit' USR1; (trap 'echo child' USR1; {Forever}) & wait";
        foreach (var (init, line) in new[] { (ContainerInit.None, "0"), (ContainerInit.Reaper, "1") })
        {
            var app = await StartAsync(Spec(script, new() { Init = init }) with { StopSignal = 10 });
            await app.ExpectAsync("up");
            app.Process.Terminate();
            Assert.Equal(ExitCause.Stopped, (await app.Exited).Cause);
            Assert.Equal([line], app.TakeLines());
        }
    }

    [ContainerFact]
    public async Task A_further_command_shares_the_container_and_ends_with_it()
    {
        var app = await StartAsync(
            Spec($"echo shared > /dev/shm/note; {Forever}", new() { Capabilities = ["CHOWN"], HostName = "db" }));
        await app.ExpectAsync("up");

        var lines = await volumes.Host.RunAsync(Exec($"cat /dev/shm/note /proc/1/comm; hostname; {Capabilities}"));
        var killed = await volumes.Host.StartAsync(Exec(Forever));
        var endless = await volumes.Host.StartAsync(Exec(Forever));
        await killed.Process.DisposeAsync();
        await endless.ExpectAsync("up");
        app.Process.Kill();

        Assert.Equal(["shared", "sh", "db", "CapEff:\t0000000000000001"], lines);
        Assert.Equal((ExitCause.Stopped, 137), ((await app.Exited).Cause, (await endless.Exited).Code));
        await Assert.ThrowsAsync<Refusal>(() => volumes.Host.StartAsync(Exec(":")));

        ProcessSpec Exec(string script) => TestSandbox.Shell(script) with { Inside = app.Process };
    }

    [ContainerFact]
    public async Task Mounts_nest_and_follow_links_and_a_copy_of_the_volume_has_the_owners()
    {
        using IVolumeFile volume = volumes.Open(), copy = volumes.Open();
        ServiceMount[] mounts =
        [
            Site, new(MountKind.Project, "/srv/conf/app.ini") { Archive = await UnpackAsync("content=ini\n") },
            new(MountKind.Tmpfs, "/var/run/app"), Site with { Path = "/view", IsReadOnly = true },
        ];
        var container = new ContainerSpec { Mounts = mounts, Files = [new("/run/secrets/key", [.. "key\n"u8])] };
        const string script = "cat /view/page /srv/conf/app.ini /run/secrets/key; echo new > /srv/page; "
            + "for f in /x /view/x /srv/conf/app.ini /run/secrets/key /run/app/x /srv/x; do "
            + "touch $f 2> /dev/null && echo $f; done; chown 1000:70 /srv/x";

        var lines = await RunAsync(Spec(script, container, volume) with { IsReadOnly = true });
        await TestVolumes.RestoreAsync(copy, await TestVolumes.RoundAsync(volume));

        Assert.Equal(["hello", "ini", "key", "/run/app/x", "/srv/x"], lines);
        Assert.Equal(["new", "33:33", "33:33", "1000:70"],
            await RunAsync(Spec("cd /srv; cat page; stat -c %u:%g . page x", container, copy)));
    }

    [ContainerFact]
    public async Task An_interrupted_seed_is_completed_and_a_link_is_no_source()
    {
        using var volume = volumes.Open();
        var seed = $".quil/seed-{Convert.ToHexStringLower(SHA256.HashData("volumes/site"u8))}";
        await volume.WriteFileAsync("volumes/site/moved", new MemoryStream());
        await volume.WriteFileAsync($"{seed}/waiting", new MemoryStream());

        Assert.Equal(["moved", "waiting"],
            await RunAsync(Spec("ls /srv; ln -s ../.. /srv/link", new() { Mounts = [Site] }, volume)));
        await Assert.ThrowsAsync<Refusal>(
            () => StartAsync(Spec(":", new() { Mounts = [Site with { Source = "volumes/site/link" }] }, volume)));
    }

    [ContainerFact]
    public async Task A_writable_bind_receives_only_the_files_that_changed_in_the_project()
    {
        using var volume = volumes.Open();

        await DeployAsync("1", "for f in /site/same /site/in/changed /site/v2; do echo app > $f; done");

        var lines = await DeployAsync("2", "cd /site; cat same in/changed v2 /one");

        Assert.Equal(["app", "2", "app", "2"], lines[2..]);
        Assert.Matches("replaces p/site/in/changed.*keeps its own p/site/v2", string.Concat(lines[..2].Order()));
        Assert.Equal("app\n".Length, await volume.SizeOfAsync(".quil/replaced/p/site/in/changed"));

        async Task<List<string>> DeployAsync(string version, string script)
        {
            var folder = await UnpackAsync(
                "content/same=1\n", $"content/in/changed={version}\n", $"content/v{version}=");
            ServiceMount[] mounts =
            [
                new(MountKind.Bind, "/one") { Source = "p/one", Archive = await UnpackAsync($"content={version}\n") },
                new(MountKind.Bind, "/site") { Source = "p/site", Archive = folder },
            ];
            return await RunAsync(Spec(script, new() { User = "web", Mounts = mounts }, volume));
        }
    }

    [ContainerFact]
    public async Task The_links_of_an_image_lead_to_nothing_of_the_machine()
    {
        var links = TestArchive.Tar($"dev/shm -> {volumes.Host.Folder}", "devices -> /dev", "top -> /");
        var spec = Spec("ls /dev/shm; unshare -U sh -c : 2> /dev/null || echo refused", new() { User = "1000" });

        Assert.Equal(["refused"], await volumes.Host.RunAsync(spec, await TestImage.BusyBox, links));
        foreach (var path in (string[])["/devices", "/top"])
        {
            var refusal = await Assert.ThrowsAsync<Refusal>(async () => await volumes.Host.StartAsync(
                Spec(":", new() { Mounts = [new(MountKind.Tmpfs, path)] }), await TestImage.BusyBox, links));
            Assert.Contains("leads to the root, /dev", refusal.Message);
        }
    }

    [ContainerFact]
    public async Task A_server_finishes_its_shutdown_after_its_shell_has_ended()
    {
        const string script = $"(set +e; trap 'sleep .5; echo done; exit' TERM; {Forever}) 2> /dev/null & wait";
        var app = await StartAsync(Spec(script, new() { Init = ContainerInit.SignalsAll }));
        await app.ExpectAsync("up");

        app.Process.Terminate();

        Assert.Equal(ExitCause.Stopped, (await app.Exited).Cause);
        Assert.Equal(["done"], app.TakeLines());
    }

    [ContainerFact]
    public async Task It_has_only_subordinate_ids_a_filter_and_the_files_that_programs_look_for()
    {
        var first = SubordinateIds.OfThisProcess.RangeFor(null).First;
        var spec = Spec("echo $(cat /proc/self/uid_map); grep Seccomp: /proc/self/status; "
            + "cat /.dockerenv /sys/fs/cgroup/memory.max; grep -q proc /etc/mtab", new() { User = "65535:65535" });

        Assert.Equal([$"0 {first} 65536", "Seccomp:\t2", "536870912"], await RunAsync(spec with { IsStrict = true }));
    }

    [ContainerFact]
    public async Task The_table_of_mounts_replaces_that_of_the_image_also_with_one_user()
    {
        var spec = Spec("grep -q proc /etc/mtab");
        foreach (var one in (ProcessSpec[])[spec, spec with { Container = null }])
            await volumes.Host.RunAsync(one, await TestImage.BusyBox, TestArchive.Tar("etc/mtab=stale"));
    }

    [ContainerFact]
    public async Task Users_are_found_through_links_and_a_token_cannot_make_one_root()
    {
        TestArchive[] layers =
        [
            await TestImage.BusyBox, TestArchive.Tar("store/users=app:x:0:0::/:\n7:x:0:0::/:\n"),
            TestArchive.Tar("etc/passwd -> ../current/users", "current -> /store"),
        ];

        Assert.Equal(["0"], await volumes.Host.RunAsync(Spec("id -u", new() { User = "app" }), layers));
        Assert.Equal(["7"], await volumes.Host.RunAsync(Spec("id -u", new() { User = "7" }), layers));
        var refusal = await Assert.ThrowsAsync<Refusal>(
            () => volumes.Host.RunAsync(Spec(":", new() { User = "app", TrustsUserNames = false }), layers));
        Assert.Equal(Refusal.Denied, refusal.Code);
    }

    [ContainerFact]
    public async Task A_tmpfs_counts_as_memory_unless_the_app_keeps_its_earlier_limits()
    {
        var container = new ContainerSpec { Mounts = [new(MountKind.Tmpfs, "/cache") { SizeBytes = 64 << 20 }] };
        // A failure is always followed by a measurement.
        var spec = Spec("busybox fallocate -l 40000000 /cache/f; exit 3", container) with { Limits = new(32 << 20) };

        Assert.True(await (await StartAsync(spec)).Exited is { Cause: ExitCause.Exited, Code: 3 });
        Assert.Equal(ExitCause.MemoryLimit, (await (await StartAsync(spec with { IsStrict = true })).Exited).Cause);
    }

    [ContainerFact]
    public async Task A_read_only_bind_belongs_to_user_1000_and_no_container_changes_it_for_another()
    {
        var bind = new ServiceMount(MountKind.Project, "/run") { Archive = await UnpackAsync("content/a=1") };

        Assert.Equal(["a", "inner"], await RunAsync(Mounting("/run/inner")));
        await Assert.ThrowsAsync<Refusal>(() => RunAsync(Mounting("/var/run/linked")));
        Assert.Equal(["/run/a 1000 755"], await RunAsync(Spec("stat -c '%n %u %a' /run/*", new() { Mounts = [bind] })));
        var outside = Directory.CreateDirectory($"{volumes.Host.Folder}/unbound").FullName;
        bind = bind with { Archive = await UnpackAsync($"content -> {outside}") };
        await Assert.ThrowsAsync<Refusal>(() => RunAsync(Mounting("/run/inner")));

        ProcessSpec Mounting(string path) => Spec("ls /run", new() { Mounts = [bind, new(MountKind.Tmpfs, path)] });
    }

    [ContainerFact]
    public async Task A_path_that_is_too_deep_or_too_long_fails_only_its_own_container()
    {
        await using var other = await RuncTests.StartAsync(volumes.Host, Spec(Forever));
        foreach (var depth in (int[])[300, 300_000])
        {
            var spec = Spec(":") with { WorkingDirectory = string.Concat(Enumerable.Repeat("/a", depth)) };
            Assert.Contains("has no sandbox", (await Assert.ThrowsAsync<Refusal>(() => RunAsync(spec))).Message);
        }
        Assert.False(other.Exited.IsCompleted);
    }

    [ContainerFact]
    public async Task A_service_outlives_its_own_limit_on_processes_and_is_told_that_processors_need_a_cgroup()
    {
        var spec = Spec("cat /sys/fs/cgroup/cpu.max; test -c /dev/stdin; "
            + "(for n in $(busybox seq 30); do sleep 600 & done) 2> /dev/null || echo refused");

        var lines = await RunAsync(spec with { IsStrict = true, Limits = new() { OwnThreads = 20, Processors = 0.5 } });

        Assert.Contains("quil.apps.cgroup", lines[0]);
        Assert.Equal(["50000 100000", "refused"], lines[1..]);
    }

    internal static ProcessSpec Spec(string script, ContainerSpec? container = null, IVolumeFile? volume = null)
        => TestSandbox.Shell($"set -e; {script}") with
        {
            MountPoint = ProcessSpec.ImageRoot,
            Container = (container ?? new()) with { IsService = true },
            Volume = volume is null ? null : new(volume, []),
        };

    async Task<AppFile> UnpackAsync(params string[] entries)
    {
        var archive = TestArchive.Tar(entries);
        await volumes.Host.Sandbox.UnpackAsync(archive.File, archive, default);
        await volumes.Host.Sandbox.UnpackBoundAsync(archive.File, archive, default);
        return archive.File;
    }

    async Task<TestProcess> StartAsync(ProcessSpec spec)
        => await volumes.Host.StartAsync(spec, await TestImage.BusyBox);

    async Task<List<string>> RunAsync(ProcessSpec spec) => await volumes.Host.RunAsync(spec, await TestImage.BusyBox);
}
