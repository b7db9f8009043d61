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
    static readonly string[] Generators = ["eng/plot-market.py", "eng/release/licence_texts.py"];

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
    [InlineData("theft thief", 2, "^there is no drill 'thief'")]
    public async Task The_drill_runner_continues_after_a_failure_and_counts(string names, int code, string pattern)
    {
        var runner = Write("eng/drills.sh", await File.ReadAllTextAsync(PathOf("eng/drills.sh")));
        Write("eng/recovery-drill.sh", "echo an object is lost; exit 1");
        Write("eng/theft-drill.sh", "exit 0");
        var (exit, output, error) = await Tool.CaptureAsync(new("bash", [runner, .. names.Split(' ')]));
        Assert.Matches(pattern, output + error);
        Assert.Equal(code, exit);
    }

    static string PathOf(string relative) => Path.Combine(Repository.Root, relative);

    string Write(string name, string text)
    {
        var path = Path.Combine(_folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text + "\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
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
}
