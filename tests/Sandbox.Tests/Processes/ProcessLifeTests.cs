using QuilActors.Tests.Shared;
using static QuilActors.Sandbox.Tests.TestSandbox;

namespace QuilActors.Sandbox.Tests;

/// <summary>Starting, reaching and ending processes, and their limits.</summary>
[Trait("speed", "slow")]
public sealed class ProcessLifeTests(TestSandbox box) : IClassFixture<TestSandbox>
{
    [SandboxFact]
    public Task Node_and_app_connect_in_both_directions() => ConnectBothWaysAsync(box);

    [SandboxFact]
    public async Task Without_a_sandbox_ports_and_paths_are_replaced()
    {
        await using var open = new TestSandbox { Configure = settings => settings with { IsIsolated = false } };
        await Task.WhenAll(ConnectBothWaysAsync(open), ConnectBothWaysAsync(open));
        var spec = Shell("echo $DATABASE_URL $BASE; cat /app/file") with
        {
            DataFolder = open.Folder,
            Environment = new Dictionary<string, string> { ["DATABASE_URL"] = "sqlite:////data/a", ["BASE"] = "/app" },
        };
        Assert.Equal([$"sqlite:///{open.Folder}/a /app", "x"], await open.RunAsync(spec, TestArchive.Tar("file=x")));
    }

    [SandboxFact]
    public async Task A_console_carries_bytes_and_the_exit_code()
    {
        var sent = new byte[300_000];
        new Random(1).NextBytes(sent);
        var (output, error) = (new MemoryStream(), new MemoryStream());
        var app = await box.StartAsync(
            Shell("cat; printf no >&2; exit 3") with { Console = new(new MemoryStream(sent), output, error) });
        Assert.Equal(new(ExitCause.Exited, 3, "exited with code 3"), await app.Exited);
        Assert.Equal(sent, output.ToArray());
        Assert.Equal("no"u8, error.ToArray());
    }

    [SandboxFact]
    public async Task A_server_finishes_its_shutdown_after_its_shell_has_ended()
    {
        var app = await box.StartAsync(Shell("""
            node -e 'process.on("SIGTERM", () => setInterval(() => process.ppid == 1 && done(), 50));
                const done = () => { console.log("saved"); process.exit(); };
                setInterval(() => {}, 1000); console.log("up")'; echo unreachable
            """));
        await app.ExpectAsync("up");
        app.Process.Terminate();
        Assert.Equal(ExitCause.Stopped, (await app.Exited).Cause);
        Assert.Equal(["saved"], app.TakeLines());
    }

    [SandboxFact]
    public async Task No_daemon_outlives_its_command_a_kill_or_the_broker()
    {
        await using var own = new TestSandbox();
        var data = Directory.CreateDirectory($"{own.Folder}/data").FullName;
        // Every process inherits the lock, so each start shows that those of the previous one are gone.
        const string daemon = "exec 9> /data/lock; flock -n 9; held=$?; setsid sleep inf & echo $held; ";
        Task<TestProcess> StartAsync(string rest) => own.StartAsync(Shell(daemon + rest) with { DataFolder = data });

        await (await StartAsync("exit")).Exited;
        var app = await StartAsync("wait");
        await app.ExpectAsync("0");
        await app.Process.DisposeAsync();
        app = await StartAsync("wait");
        await app.ExpectAsync("0");
        var broker = ProcessTable.Read().Of(own.Sandbox.BrokerId!.Value).Single(one => one.Threads > 1);
        await Tool.RunAsync("sh", "-c", $"kill -KILL {broker.Id}");
        Assert.Equal(ExitCause.SandboxLost, (await app.Exited).Cause);
        await (await StartAsync("mkdir -p a/$(printf '\\377'); chmod 0 a")).ExpectAsync("0");
        await Eventually.TrueAsync(
            () => Task.FromResult(Directory.GetDirectories($"{own.Folder}/processes/running") is []));
    }

    [SandboxFact]
    public Task Each_limit_has_its_own_cause() => Task.WhenAll(
        ExceedAsync(ExitCause.MemoryLimit, "for n in 1 2 3; do (head -c 30M /dev/zero; sleep inf) | tail & done; wait"),
        ExceedAsync(ExitCause.DiskLimit, "for f in a /tmp/b /data/c; do head -c 2M /dev/zero > $f; done; sleep inf"),
        ExceedAsync(ExitCause.DiskLimit, "head -c 50M /dev/zero > large"),
        ExceedAsync(ExitCause.DiskLimit, "exec > /tmp/gone; rm /tmp/gone; head -c 5M /dev/zero; sleep inf"),
        ExceedAsync(ExitCause.DiskLimit, "mkdir -p $(seq -f %0200g -s/ 25); sleep inf"),
        ExceedAsync(ExitCause.ProcessLimit, "for n in $(seq 200); do sleep inf & done"));

    [SandboxFact]
    public async Task A_warning_names_the_largest_folder_before_the_disk_limit()
    {
        var script = "mkdir /tmp/log; head -c 1M /dev/zero > a; head -c 8M /dev/zero > /tmp/log/b; sleep inf";
        var app = await box.StartAsync(Shell(script) with { Limits = new(64 << 20, 10 << 20) });
        await using var process = app.Process;
        var usage = await Eventually.ReadAsync(() => Task.FromResult(process.Usage), seen => seen.DiskBytes > 9 << 20);
        Assert.Matches("9 MiB .* at 10 MiB.* in /tmp/log;", usage.DiskWarning);
    }

    [SandboxFact]
    public async Task Node_sizes_its_heap_by_the_limit_and_a_full_heap_is_named()
    {
        var heap = TestArchive.Tar("bin/heap=#!/bin/sh\nnode -p 'v8.getHeapStatistics().heap_size_limit < 700e6'");
        Assert.Equal(["true"], await box.RunAsync(Shell("heap"), heap));
        var app = await box.StartAsync(Shell("node --max-old-space-size=16 -e 'for (a = []; ; ) a.push({})'"));
        Assert.Equal(ExitCause.MemoryLimit, (await app.Exited).Cause);
    }

    [SandboxFact]
    public async Task Memory_that_forked_workers_share_counts_once()
    {
        var script = "python3 -c 'import os, signal; a = b\"x\" * (40 << 20); os.fork(); os.fork(); signal.pause()'";
        var app = await box.StartAsync(Shell("exec " + script) with { Limits = new(MemoryBytes: 100 << 20) });
        await using var process = app.Process;
        var usage = await Eventually.ReadAsync(() => Task.FromResult(process.Usage), seen => seen.Threads >= 6);
        Assert.InRange(usage.MemoryBytes, 40 << 20, 100 << 20);
    }

    [SandboxFact]
    public async Task A_flood_of_output_is_cut_but_its_end_is_kept()
    {
        var lines = await box.RunAsync(Shell("yes | head -n 1000000; printf last"));
        Assert.Contains(lines, line => line.StartsWith("LogLimit: dropped", StringComparison.Ordinal));
        Assert.Equal("last", lines[^1]);
    }

    [SandboxFact]
    public async Task A_cgroup_is_limited_joined_and_asked_for_the_cause()
    {
        // An ordinary folder stands in for the kernel's.
        await using var own = new TestSandbox();
        own.Configure = settings => settings with { Cgroup = own.Folder };
        Assert.Contains("quil.apps.cgroup", (await own.Sandbox.SupportAsync(default)).Problem);
        File.WriteAllText($"{own.Folder}/cgroup.controllers", "cpu memory\n");
        var app = await own.StartAsync(Shell("echo up; sleep inf") with { IsStrict = true });
        await app.ExpectAsync("up");
        var child = Assert.Single(Directory.GetDirectories(own.Folder, "quil-*"));
        Assert.Equal($"{512 << 20}", File.ReadAllText($"{child}/memory.max"));
        Assert.Equal("0\n", File.ReadAllText($"{child}/cgroup.procs"));
        File.WriteAllText($"{child}/memory.events", "oom 1\noom_kill 3\n");
        app.Process.Kill();
        Assert.Equal(ExitCause.MemoryLimit, (await app.Exited).Cause);
    }

    static async Task ConnectBothWaysAsync(TestSandbox box)
    {
        var spec = Shell("""
            node -e 'net.createServer(s => { console.log("asked"); s.end("from app"); }).listen(process.env.PORT,
                "127.0.0.1", () => net.connect(new URL(process.env.AWS).port, "127.0.0.1").end("to node"))'
            """);
        var app = await box.StartAsync(spec with
        {
            Listeners = [4566],
            Environment = new Dictionary<string, string> { ["PORT"] = "80", ["AWS"] = "http://127.0.0.1:4566" },
        });
        Assert.Equal("to node", await ReadAsync(app.Process.AcceptAsync(4566, default)));
        Assert.Equal("from app", await ReadAsync(app.Process.ConnectAsync(80, default)));
        app.Process.DrainOutput();
        Assert.Equal(["asked"], app.TakeLines());
        Assert.Null(await app.Process.ConnectAsync(81, default));
        var accepting = app.Process.AcceptAsync(4566, default);
        await app.Process.DisposeAsync();
        Assert.Null(await accepting);
        Assert.Null(await app.Process.ConnectAsync(80, default));

        static async Task<string> ReadAsync(Task<Stream?> connecting)
        {
            using var reader = new StreamReader((await connecting.WaitAsync(Hang.Limit))!);
            return await reader.ReadToEndAsync();
        }
    }

    async Task ExceedAsync(ExitCause cause, string script)
    {
        var app = await box.StartAsync(Shell(script) with { Limits = new(64 << 20, 4 << 20, Threads: 20) });
        Assert.Equal((cause, script), ((await app.Exited).Cause, script));
    }
}
