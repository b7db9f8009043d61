using System.Security.Cryptography;
using QuilActors.Tests.Shared;
using Wasmtime;

namespace QuilActors.Sandbox.Tests;

[Trait("speed", "slow")]
public sealed class IsolatedRunnerTests(TestSandbox box) : IClassFixture<TestSandbox>
{
    [SandboxFact]
    public async Task It_compiles_and_runs_a_task_with_the_result_of_a_members_runner()
    {
        await using var isolated = RunnerClient.Isolated(box.Sandbox, $"{box.Folder}/code", cores: 1, _ => { });
        var module = Module.ConvertText(
            """(module (memory (export "memory") 1) (func (export "_start") (loop (br 0))))""");
        var task = new WasiTask(isolated.Tasks.Engine, new(SHA256.HashData(module)), ["a"], 999, 1 << 20, default, []);

        var results = await Task.WhenAll(new[] { isolated, TestGuest.SharedRunner }
            .Select(runner => runner.Tasks.RunAsync(task, () => Task.FromResult(module), Hang.Limit, default)));

        Assert.Equal((WasiOutcome.OutOfFuel, results[1].ComputeHash()), (results[0].Outcome, results[0].ComputeHash()));
        Assert.Single(Directory.GetFiles($"{box.Folder}/code"));
    }

    [SandboxFact]
    public async Task Its_sandbox_has_no_network_and_no_key_from_beside_the_cache_or_the_program()
    {
        string[] keys = [$"{box.Folder}/node.key", Path.Combine(AppContext.BaseDirectory, "node.key")];
        Array.ForEach(keys, static key => File.WriteAllText(key, "secret"));
        var spec = IsolatedRunner.SpecOf(Directory.CreateDirectory($"{box.Folder}/empty").FullName, cores: 1);
        var script = $"cat '{keys[0]}' '{keys[1]}' /data/../node.key 2>/dev/null; tail -n +2 /proc/net/route";

        var lines = await box.RunAsync(spec with { Command = TestSandbox.Shell(script).Command });

        File.Delete(keys[1]);
        Assert.Empty(lines);
    }

    [LinuxFact]
    public async Task Without_the_sandboxs_programs_it_does_not_start_and_names_the_remedy()
    {
        await using var bare = new TestSandbox { Configure = static settings => settings with { SearchPath = "" } };
        await using var isolated = RunnerClient.Isolated(bare.Sandbox, $"{bare.Folder}/code", cores: 1, _ => { });
        Assert.Contains("apt install", await isolated.TryStartAsync(), StringComparison.Ordinal);
    }
}
