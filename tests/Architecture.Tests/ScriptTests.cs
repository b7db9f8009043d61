using System.Diagnostics;
using System.Text.RegularExpressions;
using QuilActors.Cli.Tests.Os;
using QuilActors.Tests.Shared;
using static QuilActors.Architecture.Tests.Findings;

namespace QuilActors.Architecture.Tests;

/// <summary>Scripts are linted, and those that the manual cites are run.</summary>
[Collection(ManualTests.SitePackages)]
public sealed partial class ScriptTests : IDisposable
{
    const string Linters = "type ruff mypy shellcheck npm git";

    /// <summary>These produce files and check nothing.</summary>
    static readonly string[] Generators = ["eng/plot-launch.py", "eng/plot-market.py", "eng/release/licence_texts.py"];

    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [ClientFact(Linters)]
    [Trait("speed", "slow")]
    public Task All_scripts_pass_the_linters()
        => Tool.RunAsync(new ProcessStartInfo(PathOf("eng/lint.sh")), 4 * Hang.Limit);

    [ClientFact(Linters)]
    [Trait("speed", "slow")]
    public async Task Each_linter_rejects_a_faulty_script()
    {
        (string Name, string Text, string Finding)[] faults =
        [
            ("unquoted", "#!/bin/sh\necho $1", "SC2086"),
            ("unused.py", "import os", "F401"),
            ("untyped.py", "def same(value):\n    return value", "no-untyped-def"),
            ("stops.mjs", "debugger;", "no-debugger"),
            ("untyped.mjs", "export const same = value => value;", "TS7006"),
            ("Spaced.cs", "class  Spaced;", "WHITESPACE"),
        ];
        foreach (var (name, text, finding) in faults)
        {
            var (exit, output, error) = await Tool.CaptureAsync(new(PathOf("eng/lint.sh"), [Write(name, text)]));
            Assert.Contains(finding, output + error, StringComparison.Ordinal);
            Assert.Equal(1, exit);
        }
    }

    [Fact]
    public void Every_script_that_a_page_cites_is_run_by_the_drills_or_a_release()
    {
        var runners = File.ReadAllText(PathOf("eng/drills.sh"))
            + File.ReadAllText(PathOf("CONTRIBUTING.md")).Split("## Make a release")[1];
        None(from page in Repository.Files
             where page.Path.EndsWith(".md", StringComparison.Ordinal) && page.Path != "CONTRIBUTING.md"
             from script in ScriptPath.Matches(page.Text).Select(match => match.Value).Except(Generators)
             where !runners.Contains(script, StringComparison.Ordinal)
             select $"{page.Path} cites {script}, which eng/drills.sh does not run");
    }

    [Theory]
    [InlineData("theft", 0, "\n1 passed, 0 failed\n$")]
    [InlineData("recovery theft", 1, "(?s)    an object is lost\n.*\n1 passed, 1 failed\n$")]
    [InlineData("keys", 0, "Summary\ntheft .*\nnode-keys .*\n2 passed, 0 failed\n$")]
    [InlineData("theft thief", 2, "^there is no drill 'thief'")]
    public async Task The_drill_runner_continues_after_a_failure_and_counts(string names, int code, string pattern)
    {
        Write("eng/recovery-drill.sh", "echo an object is lost; exit 1");
        Write("eng/node-keys-drill.sh", "exit 0");
        var (exit, output) = await RunDrillsAsync(names, commit: "aaaa");
        Assert.Matches(pattern, output);
        Assert.Equal(code, exit);
    }

    [Fact]
    public async Task The_drill_runner_resumes_on_the_same_build_and_names_the_commit_of_each_drill()
    {
        Write("eng/node-keys-drill.sh", "#!/bin/sh\nkill $PPID");
        Assert.Matches("^precompiling\ntheft +passed .*\nnode-keys +$", (await RunDrillsAsync("keys", "aaaa")).Output);

        Write("eng/node-keys-drill.sh", "exit 0");
        Assert.Matches("^node-keys .*\n\nSummary\ntheft .* at aaaa\nnode-keys .* at bbbb\n2 passed",
            (await RunDrillsAsync("keys --resume", "bbbb")).Output);

        Assert.Matches("^theft .* at cccc", (await RunDrillsAsync("theft --resume --full", "cccc")).Output);
        Write("src/Cli/bin/Release/net99.0/quil.dll", "changed");
        Assert.Matches("^precompiling\ntheft .* at dddd", (await RunDrillsAsync("theft", "dddd")).Output);
    }

    /// <summary>Scripts stand in for Git, the build and the drills.</summary>
    async Task<(int Exit, string Output)> RunDrillsAsync(string arguments, string commit)
    {
        var runner = Write("eng/drills.sh", await File.ReadAllTextAsync(PathOf("eng/drills.sh")));
        Write("eng/framework.sh", "build_output=bin/Release/net99.0");
        Write("git", $"echo {commit}");
        Write("quil", "exit 0");
        Write("src/Cli/bin/Release/net99.0/quil", "exit 0");
        Write("eng/precompile.sh", "echo precompiling");
        Write("eng/theft-drill.sh", "\"$QUIL\"");
        var (exit, output, error) = await Tool.CaptureAsync(
            new("env", ["-i", $"PATH={_folder}:/usr/bin:/bin", "bash", runner, .. arguments.Split(' ')]));
        return (exit, output + error);
    }

    [Theory]
    [InlineData("starting", "no", 30)]
    [InlineData("starting", "yes", 0)]
    [InlineData("running", "no", 0)]
    public async Task The_unit_waits_for_the_clock_only_during_a_boot_and_not_forever(
        string system, string synchronised, int seconds)
    {
        Write("systemctl", $"#!/bin/sh\necho {system}");
        Write("timedatectl", $"#!/bin/sh\necho {synchronised}");
        Write("sleep", "#!/bin/sh\necho waited");
        var start = new ProcessStartInfo(PathOf("eng/release/wait-for-clock.sh"));
        start.Environment["PATH"] = $"{_folder}:{start.Environment["PATH"]}";
        Assert.Equal(seconds, (await Tool.RunAsync(start)).Split('\n').Count(line => line == "waited"));
    }

    [Theory]
    [InlineData("quil@n1.service", "max", 7L << 30)]
    [InlineData("quil@n1.service/node", "2147483648", 1_280L << 20)]
    [InlineData("ssh.service", "max", null)]
    public async Task The_unit_limits_all_apps_together_but_divides_only_its_own_cgroup(
        string cgroup, string memory, long? ofApps)
    {
        var service = $"sys/fs/cgroup/{cgroup.Split('/')[0]}";
        Write("proc/self/cgroup", $"0::/{cgroup}");
        Write("proc/meminfo", $"MemTotal: {8 << 20} kB");
        Write("proc/sys/kernel/pid_max", "4194304");
        Write("proc/sys/kernel/threads-max", "60000");
        Write($"{service}/cgroup.controllers", "cpuset cpu io memory pids");
        Write($"{service}/memory.max", memory);
        Write($"{service}/pids.max", "max");
        const string node = """[ -z "$QUIL_CGROUP" ] || { cd "$QUIL_CGROUP"; grep -qx $$ ../node/cgroup.procs && """
            + "cat memory.max pids.max ../cgroup.subtree_control; }";

        var (exit, output, _) = await Tool.CaptureAsync(
            new("env", [$"QUIL_SYSTEM_ROOT={_folder}", PathOf("eng/release/with-cgroup.sh"), "sh", "-c", node]));

        Assert.Equal((0, ofApps is null ? "" : $"{ofApps}\n30000\n+cpu +memory +pids"), (exit, output.Trim()));
    }

    static string PathOf(string relative) => Path.Combine(Repository.Root, relative);

    string Write(string name, string text)
    {
        var path = Path.Combine(_folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text + "\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return path;
    }

    [GeneratedRegex(@"\beng/[\w/-]+\.(sh|py)\b")]
    static partial Regex ScriptPath { get; }

    /// <summary>A container does not start if its host lacks one of its devices.</summary>
    [Fact]
    public void Only_the_compose_file_for_volumes_needs_a_device() => Assert.Equal(["docker-compose.volumes.yml"],
        from path in Directory.GetFiles(Repository.Root, "docker-compose*.yml")
        where File.ReadAllText(path).Contains("devices:", StringComparison.Ordinal)
        select Path.GetFileName(path));

    /// <summary>A kill during a stop leaves volumes in plain text.</summary>
    [Theory]
    [InlineData("docker-compose.yml")]
    [InlineData("docker-compose.cluster.yml")]
    public void Docker_waits_as_long_for_a_stop_as_systemd(string file)
    {
        var seconds = File.ReadLines(Path.Combine(Repository.Root, "eng/release/quil@.service"))
            .Single(line => line.StartsWith("TimeoutStopSec=", StringComparison.Ordinal)).Split('=')[1];
        Assert.Contains($"stop_grace_period: {seconds}s", File.ReadAllText(Path.Combine(Repository.Root, file)));
    }
}
