using QuilActors.Cli.Up;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Tests.Up;

/// <summary>Three real nodes with files come together again: what the scenarios of <c>quil sim</c> say, with processes,
/// sockets and disks.</summary>
[Trait("speed", "slow")]
public sealed class RealNetworkTests : IDisposable
{
    const int Nodes = 3;
    const int Rounds = 20;

    static readonly TimeSpan FaultTime = TimeSpan.FromSeconds(95);
    static readonly TimeSpan HealTime = TimeSpan.FromSeconds(30);

    /// <summary>Generous, because the start of a process depends on the machine's load.</summary>
    static readonly TimeSpan StartTime = RunningNetwork.Patience;

    readonly string _home = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [MachinesTheory]
    [InlineData("loss")]
    [InlineData("silence")]
    public async Task Heads_are_equal_soon_after_the_links_are_good_again(string fault)
    {
        using var machines = new Machines(Nodes);
        var layout = new DevnetLayout(_home, Nodes, DevnetLayout.DefaultBasePort);
        DevnetSetup.Prepare(layout, machines.Hosts);
        var nodes = layout.Nodes.Select((node, i) => new ChildNode(node, allowWrite: false) { On = machines.On(i) })
            .ToArray();
        using var sampler = new NodeSampler(nodes);
        try
        {
            foreach (var node in nodes)
                node.Start();
            await RealNodes.WaitForFrames(sampler, 0, StartTime);
            await StoreFiles();
            if (fault == "loss")
                machines.Lose(percent: 30);
            else
                machines.Silence(machine: 0);
            await Pass(FaultTime);
            machines.Heal();
            await RealNodes.WaitForFrames(sampler, await RealNodes.HighestHead(sampler), HealTime);
        }
        finally
        {
            await Task.WhenAll(nodes.Select(node => node.KillAsync(CancellationToken.None)));
            foreach (var node in nodes)
                node.Dispose();
        }
    }

    [SoakFact]
    public async Task A_network_that_was_stopped_or_killed_makes_frames_again()
    {
        var layout = RealNodes.FreeLayout(_home, Nodes);
        DevnetSetup.Prepare(layout);
        using var devnet = new Devnet(layout, allowWrite: false);
        using var sampler = new NodeSampler(devnet.Nodes);
        var random = new Random(1);
        try
        {
            devnet.Start();
            await RealNodes.WaitForFrames(sampler, 0, StartTime);
            await StoreFiles();
            for (var round = 0; round < Rounds; round++)
            {
                await Pass(TimeSpan.FromMilliseconds(random.Next(1, 5_000)));
                var head = await RealNodes.HighestHead(sampler);
                if (round % 2 == 0)
                    Assert.Empty(await devnet.StopAsync());
                else
                    await Task.WhenAll(devnet.Nodes.Select(node => node.KillAsync(CancellationToken.None)));
                await Pass(TimeSpan.FromMilliseconds(random.Next(1, 8_000)));
                devnet.Start();
                await RealNodes.WaitForFrames(sampler, head, StartTime);
            }
        }
        finally
        {
            await Task.WhenAll(devnet.Nodes.Select(node => node.KillAsync(CancellationToken.None)));
        }
    }

    /// <summary>Small ones and a large one: shards of one chunk, and proofs that fill the memory for them.</summary>
    async Task StoreFiles()
    {
        await RealNodes.Quil(_home, "fs", "mb", "kept");
        var file = Path.Combine(_home, "file");
        foreach (var size in (int[])[14, 14, 2_500_000])
        {
            await File.WriteAllBytesAsync(file, new byte[size]);
            await RealNodes.Quil(_home, "fs", "cp", file, $"fs://kept/{Guid.NewGuid():N}");
        }
    }

    /// <summary>Real time: what is tested are real clocks and links.</summary>
    static async Task Pass(TimeSpan time)
    {
        using var timer = new PeriodicTimer(time);
        await timer.WaitForNextTickAsync();
    }
}
