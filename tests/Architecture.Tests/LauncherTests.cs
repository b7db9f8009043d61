using System.Diagnostics;

namespace QuilActors.Architecture.Tests;

/// <summary>A copy of <c>./quil</c> in an empty checkout, with a <c>dotnet</c> that notes what it is asked.</summary>
public sealed class LauncherTests : IDisposable
{
    const string Libraries = "src/Cli/bin/Release/net99.0/quil.deps.json";

    const string Dotnet = $"""
        #!/bin/sh
        case $1 in
          build)
            echo "$*" >>builds
            if [ -e broken ]; then echo 'A.cs(1,1): error CS1002'; exit 1; fi
            mkdir -p "$(dirname {Libraries})" && touch {Libraries} ;;
          test)
            echo "soak=$QUIL_SOAK fast=$QUIL_FAST $*" >>runs
            project=$(basename "$2" .Tests)
            if [ -e crashes ] && [ $project = Host ]; then exit 1; fi
            while [ "$1" != --results-directory ]; do shift; done
            if [ -e results.trx ] && [ $project = Cli ]; then cp results.trx "$2"; fi
            if [ -e fails ]; then passed=1; else passed=2; fi
            echo "<Counters total='3' executed='2' passed='$passed' />" | tr \' \" >"$2/$project.trx"
            [ ! -e fails ] ;;
        esac
        """;

    readonly string _root = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public LauncherTests()
    {
        foreach (var folder in (string[])["src", "hocon", "eng", "bench", "samples", "tools", "tests/Crypto.Tests"])
            Directory.CreateDirectory(At(folder));
        foreach (var file in (string[])["Directory.Build.targets", "global.json", "src/A.cs"])
            Write(file, DateTime.UnixEpoch);
        Write("Directory.Build.props", DateTime.UnixEpoch, "<TargetFramework>net99.0</TargetFramework>");
        string[] scripts = ["quil", "eng/framework.sh", "eng/phases.sh", "eng/run-tests.sh", "eng/test-report.awk"];
        foreach (var file in scripts)
            File.Copy(Path.Combine(Repository.Root, file), At(file));
        AddTool("dotnet", Dotnet);
    }

    string[] Builds => File.ReadAllLines(At("builds"));

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void It_builds_once_and_again_after_a_build_that_was_broken_off_or_a_change()
    {
        Assert.Equal((0, 0, 1), (Run("status").Exit, Run("status").Exit, Builds.Length));
        File.Delete(At(Libraries));
        Assert.Equal((0, 0, 2), (Run("status").Exit, Run("status").Exit, Builds.Length));
        Write("src/A.cs", DateTime.UtcNow.AddHours(1));
        Assert.Equal((0, 3), (Run("status").Exit, Builds.Length));
    }

    [Fact]
    public void A_build_that_fails_shows_its_errors_and_is_not_taken_for_done()
    {
        Write("broken", DateTime.UnixEpoch);
        var (exit, said) = Run("status");
        Assert.Equal(1, exit);
        Assert.StartsWith("A.cs(1,1): error CS1002\nquil: the build failed\n", said, StringComparison.Ordinal);
        File.Delete(At("broken"));
        Assert.Equal((0, 2), (Run("status").Exit, Builds.Length));
    }

    [Fact]
    public void An_old_Node_js_is_named_before_the_build()
    {
        AddTool("npm", "#!/bin/sh");
        AddTool("node", "#!/bin/sh\necho v20.19.2");
        var (exit, said) = Run("up");
        Assert.Equal((1, false), (exit, File.Exists(At("builds"))));
        Assert.Matches(@"^quil: the build needs Node.js \d+ or later \(has: v20.19.2\)\nhint: install Node.js", said);
    }

    [Theory]
    [InlineData("test --all")]
    [InlineData("test --filter Raft --soak")]
    public void Analyzers_run_only_for_the_full_tiers_even_if_the_tests_are_built(string full)
    {
        Assert.Equal((0, 0, 0, 0), (Run("up").Exit, Run("test").Exit, Run(full).Exit, Run(full).Exit));
        Assert.Equal([true, true, false],
            Builds.Select(line => line.Contains("RunAnalyzers=false", StringComparison.Ordinal)));
    }

    [Fact]
    public void The_last_line_sums_up_all_projects_and_one_that_crashed_counts_as_a_failure()
    {
        var (exit, said) = Run("test");
        Assert.Equal((0, "12 passed, 0 failed, 6 skipped"), (exit, said.TrimEnd().Split('\n')[^1]));
        Write("crashes", DateTime.UnixEpoch);
        (exit, said) = Run("test");
        Assert.Equal((1, "10 passed, 1 failed, 5 skipped"), (exit, said.TrimEnd().Split('\n')[^1]));
    }

    [Fact]
    public void Each_failed_test_is_counted()
    {
        Write("fails", DateTime.UnixEpoch);
        var (exit, said) = Run("test");
        Assert.Equal((1, "6 passed, 6 failed, 6 skipped"), (exit, said.TrimEnd().Split('\n')[^1]));
    }

    [Theory]
    [InlineData("test", "speed!=slow", true, false)]
    [InlineData("test --fast", "speed!=slow", true, false)]
    [InlineData("test --fast --filter Raft", "speed!=slow&(Raft)", true, false)]
    [InlineData("test --filter Raft", "Raft", false, false)]
    [InlineData("test --all", null, false, false)]
    [InlineData("test --soak", null, false, true)]
    public void A_tier_selects_the_tests_of_every_project(string command, string? filter, bool isFast, bool isSoak)
    {
        Assert.Equal(0, Run(command).Exit);
        var runs = File.ReadAllLines(At("runs")).Select(line => line.Split(' ')).ToArray();
        Assert.Equal(6, runs.Length);
        Assert.All(runs, run => Assert.Equal((isSoak, isFast, filter),
            (run[0] == "soak=1", run[1] == "fast=1", run.SkipWhile(word => word != "--filter").ElementAtOrDefault(1))));
    }

    [Fact]
    public void Only_the_named_projects_run()
    {
        Directory.CreateDirectory(At("tests/Host.Tests"));
        Assert.EndsWith("\n4 passed, 0 failed, 2 skipped\n", Run("test --projects 'Host Crypto'").Said,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_project_that_does_not_exist_is_refused()
        => Assert.Equal((2, "there is no test project 'Crpyto'; use Crypto\n"), Run("test --projects Crpyto"));

    [Fact]
    public void A_check_that_could_not_run_counts_as_skipped() => Assert.EndsWith(
        "1    no engine\n\n12 passed, 0 failed, 7 skipped\n", Run("test", skippedCheck: "containers: no engine").Said,
        StringComparison.Ordinal);

    [Fact]
    public void Slow_tests_are_named_skips_are_grouped_and_a_skip_that_is_not_listed_can_fail_the_run()
    {
        File.WriteAllText(At("results.trx"), """
            <UnitTestResult testName="QuilActors.A.Rows(n: 1)" duration="00:01:01.0000000" outcome="Passed" />
            <UnitTestResult testName="QuilActors.A.Rows(n: 2)" duration="00:00:02.0000000" outcome="Passed" />
            <UnitTestResult testName="QuilActors.A.Needs" duration="00:00:00.0010000" outcome="NotExecuted">
              <Message>install &quot;x&quot;</Message>
            </UnitTestResult>
            <UnitTestResult testName="QuilActors.A.NeedsToo" duration="00:00:00.0010000" outcome="NotExecuted">
              <Message>install &quot;x&quot;</Message>
            </UnitTestResult>
            """);
        var (exit, said) = Run("test");
        Assert.Equal(0, exit);
        Assert.All(["build", "tests", "tests/Cli"], phase => Assert.Matches($@"\d s +\d+ s  {phase}\n", said));
        Assert.Contains("63 s  A.Rows\n", said, StringComparison.Ordinal);
        Assert.Contains("names them):\n     2    install \"x\"\n\n", said, StringComparison.Ordinal);
        var list = Assert.Single(Directory.GetFiles(At("artifacts"), "skipped.txt", SearchOption.AllDirectories));
        Assert.Equal(["A.Needs: install \"x\"", "A.NeedsToo: install \"x\""], File.ReadAllLines(list));

        (exit, said) = Run("test", listedSkipsOnly: true);
        Assert.Equal((1, "12 passed, 2 failed, 6 skipped"), (exit, said.TrimEnd().Split('\n')[^1]));
        File.WriteAllText(At("tests/allowed-skips.txt"), "# A comment.\n\nA.Needs\n");
        Assert.Equal(0, Run("test", listedSkipsOnly: true).Exit);
    }

    string At(string path) => Path.Combine(_root, path);

    void AddTool(string name, string script)
    {
        File.WriteAllText(At($"tools/{name}"), script);
        File.SetUnixFileMode(At($"tools/{name}"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    void Write(string path, DateTime changed, string text = "")
    {
        File.WriteAllText(At(path), text);
        File.SetLastWriteTimeUtc(At(path), changed);
    }

    (int Exit, string Said) Run(string command, bool listedSkipsOnly = false, string skippedCheck = "")
    {
        using var launcher = Process.Start(new ProcessStartInfo("bash", ["-c", $"bash quil {command} 2>&1"])
        {
            WorkingDirectory = _root,
            RedirectStandardOutput = true,
            Environment =
            {
                ["PATH"] = $"{At("tools")}:{Environment.GetEnvironmentVariable("PATH")}",
                ["QUIL_LISTED_SKIPS_ONLY"] = listedSkipsOnly ? "1" : "",
                ["QUIL_SKIPPED_CHECK"] = skippedCheck,
                ["QUIL_SOAK"] = "",
                ["QUIL_NIGHTLY"] = "",
                ["QUIL_SEEDS"] = "",
                ["QUIL_CUTS"] = "",
            },
        })!;
        var said = launcher.StandardOutput.ReadToEnd();
        launcher.WaitForExit();
        return (launcher.ExitCode, said);
    }
}
