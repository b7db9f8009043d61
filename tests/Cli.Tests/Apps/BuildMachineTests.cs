using QuilActors.Gateways.Builds;
using QuilActors.Host.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

[System.Runtime.Versioning.SupportedOSPlatform("linux")]
[Trait("speed", "slow")]
public sealed class BuildMachineTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;
    long _spareMemory = 1 << 30;

    public void Dispose() => FileTree.Delete(_folder);

    [ProcessFact]
    public async Task Without_isolation_neither_git_nor_a_build_runs()
    {
        await using var sandbox = new ProcessSandbox(new(_folder) { IsIsolated = false });
        var git = new GitSandbox(MachineOn(sandbox), new(_folder, () => long.MaxValue));

        var refusal = await Assert.ThrowsAsync<Refusal>(
            () => git.ReceiveAsync(new([], [], []), Stream.Null, new('a', 40), null, new("", false), default));

        Assert.Contains("quil.apps.sandbox", refusal.Message);
        Assert.True((await MachineOn(sandbox).FindProblemAsync(default))!.IsLasting);
    }

    [ProcessFact]
    public async Task A_build_ends_when_memory_runs_low_and_none_starts_then()
    {
        await using var sandbox = new ProcessSandbox(new(_folder));
        var (machine, spec) = (MachineOn(sandbox), new ProcessSpec([], ["sleep", "9999"]));
        await using var process = await machine.StartAsync(spec, default);
        var watch = machine.WatchAsync(process, default);

        Volatile.Write(ref _spareMemory, -1);

        Assert.Equal(ExitCause.MemoryLimit, (await watch.WaitAsync(Hang.Limit)).Cause);
        Assert.False((await machine.FindProblemAsync(default))!.IsLasting);
        await Assert.ThrowsAsync<Refusal>(() => machine.StartAsync(spec, default));
    }

    [ProcessFact]
    public void The_limit_of_all_apps_or_of_the_container_bounds_the_spare_memory()
    {
        File.WriteAllText($"{_folder}/memory.max", $"{300 << 20}\n");
        File.WriteAllText($"{_folder}/memory.current", $"{290 << 20}\n");
        File.WriteAllText($"{_folder}/memory.stat", $"shmem {90 << 20}\ninactive_file {60 << 20}\n");

        Assert.Equal(6 << 20, BuildMachine.SpareMemoryIn(_folder));
        Assert.Equal(-186 << 20, BuildMachine.SpareMemoryIn(null, ofContainer: _folder));
    }

    BuildMachine MachineOn(IProcessSandbox sandbox) => new(
        new(true, 1 << 30, 1 << 30, 0, Hang.Limit, [], null, null), new(sandbox), new($"{_folder}/builds"),
        () => long.MaxValue, () => Volatile.Read(ref _spareMemory));
}
