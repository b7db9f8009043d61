using QuilActors.Actors.Proving;
using QuilActors.Host.Cluster;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Vdf;
using QuilActors.Shared.JournalTck;

namespace QuilActors.Cli.Tests.Cluster;

/// <summary>This process is one machine, a worker the other; the node runs nowhere.</summary>
[Trait("speed", "slow")]
public sealed class WorkerCheckTests
{
    const uint Difficulty = 100;

    [PostgresFact]
    public async Task A_worker_tells_a_valid_proof_from_another()
    {
        await using var machines = new MachineProcesses(2, workers: 1);
        machines.All[1].Start();
        var settings = SettingsLoader.Read(
            SettingsLoader.LoadTree([machines.All[0].Layout.ConfigFile], machines.Settings));
        await using var cluster = await MachineCluster.StartAsync(settings, TextWriter.Null);
        cluster.CheckPatience = TimeSpan.FromMinutes(3);
        await cluster.View.WaitFor(
            static state => state.Machines.Count(static one => one.IsReachable) == 2, machines.Limit.Token);

        using var arithmetic = VdfArithmetics.Auto().Create();
        var (profile, challenge) = (VdfProfile.Test256, new byte[32]);
        var request = new VerifyVdf(
            challenge, Difficulty, new WesolowskiProver(profile, arithmetic).Prove(challenge, Difficulty), profile);
        Assert.True(await cluster.CheckElsewhere(request)!);
        Assert.False(await cluster.CheckElsewhere(request with { Difficulty = Difficulty + 1 })!);
    }
}
