using System.Diagnostics;
using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Machines;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Systems;
using QuilActors.Bench.S3;
using QuilActors.Cli.Tests.Cluster;
using QuilActors.Cli.Up;
using QuilActors.Host.Cluster;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;
using QuilActors.Shared.JournalTck;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Plugins;
using QuilActors.Storage.Ports;

namespace QuilActors.Bench.Cluster;

/// <summary>A node on several machines: processes on loopback, with a database of their own.</summary>
sealed class ClusterSuite : IBenchSuite
{
    const int Network = 3, Rounds = 5, Proofs = 10, Blocks = 64, BlockBytes = 1 << 20, AtOnce = 8, Objects = 500;

    /// <summary>Many short ones: the speed of a shared processor changes by a tenth within seconds.</summary>
    const int ProofTurns = 41, BlockTurns = 15;

    public string Name => "cluster";

    public IReadOnlyList<BenchResult> Run(Action<string> note)
    {
        if (PostgresServer.WhyNot() is { } why)
        {
            note($"nothing is measured: {why}");
            return [];
        }
        var machines = new MachineProcesses(Network + 1, workers: 1);
        try
        {
            return [.. Failover(machines, note), .. BetweenMachines(machines, note)];
        }
        finally
        {
            Blocking.Wait(machines.DisposeAsync().AsTask());
        }
    }

    /// <summary>This process is the first machine, the worker another one; the node runs nowhere.</summary>
    static BenchResult[] BetweenMachines(MachineProcesses machines, Action<string> note)
    {
        note("a worker joins");
        var worker = machines.All[^1];
        worker.Start();
        var settings = SettingsLoader.Read(
            SettingsLoader.LoadTree([machines.All[0].Layout.ConfigFile], machines.Settings));
        var cluster = Blocking.Get(MachineCluster.StartAsync(settings, TextWriter.Null));
        try
        {
            Blocking.Wait(cluster.View.WaitFor(static state => state.Machines.Count == 2, machines.Limit.Token));
            return [.. ProofsOf(cluster, machines.Layout.Home, note), .. BlocksOf(cluster, note)];
        }
        finally
        {
            Blocking.Wait(worker.KillAsync(CancellationToken.None));
            Blocking.Wait(cluster.DisposeAsync().AsTask());
        }
    }

    static BenchResult[] ProofsOf(MachineCluster cluster, string folder, Action<string> note)
    {
        var store = SqliteStore.Open(Path.Combine(folder, "bench.db"));
        var system = NodeSystem.Create("bench", new EventStoresSetup(store.Database));
        try
        {
            var own = VdfProverActor.Props(VdfArithmetics.Auto());
            var here = Provers(own);
            var elsewhere = Provers(SharedProver.Props(own, cluster.ProveElsewhere));
            var rates = Interleaved.Rates(
                ProofTurns, () => ProofLoad.Rate(elsewhere, Proofs), () => ProofLoad.Rate(here, Proofs));
            var local = new BenchResult("proofs-here", rates[1], "1/s");
            note($"proofs a second: {rates[0]:0} by the worker, {rates[1]:0} here");
            return [new BenchResult("proofs-remote", rates[0], "1/s").To(local).AtLeast(0.95), local,
                .. ChecksOf(cluster, system)];
        }
        finally
        {
            Blocking.Wait(system.Terminate());
            Blocking.Wait(store.DisposeAsync().AsTask());
        }

        // A node has one for the master clock and one for its frames.
        IActorRef[] Provers(Props prover)
            => [system.ActorOf(ProofLoad.Of(prover)), system.ActorOf(ProofLoad.Of(prover))];
    }

    /// <summary>One thread of verifiers with the worker's help, against one alone.</summary>
    static BenchResult[] ChecksOf(MachineCluster cluster, ActorSystem system)
    {
        var arithmetics = VdfArithmetics.Auto();
        var alone = system.ActorOf(VdfVerifierPool.Props(arithmetics));
        var helped = system.ActorOf(VdfVerifierPool.Props(
            arithmetics, new() { Elsewhere = one => cluster.CheckElsewhere(one, WorkerChecks.Patience) }));
        var rates = Interleaved.Rates(Rounds, () => CheckLoad.Rate(helped), () => CheckLoad.Rate(alone));
        var local = new BenchResult("checks-here", rates[1], "1/s");
        return [new BenchResult("checks-shared", rates[0], "1/s").To(local), local];
    }

    static BenchResult[] BlocksOf(MachineCluster cluster, Action<string> note)
    {
        var disks = cluster.Disks.Reachable();
        var rates = Interleaved.Rates(BlockTurns, () => Store(disks[1].Store), () => Store(disks[0].Store));
        var local = new BenchResult("blocks-here", rates[1], "MB/s");
        note($"blocks: {rates[0]:0} MB/s to the worker, {rates[1]:0} MB/s here");
        return [new BenchResult("blocks-remote", rates[0], "MB/s").To(local).AtLeast(0.5), local];
    }

    /// <summary>MB/s of blocks that nobody has yet, as many at once as an upload has.</summary>
    static double Store(IBlobStore disk)
    {
        var blocks = Enumerable.Range(0, Blocks).Select(_ => RandomNumberGenerator.GetBytes(BlockBytes))
            .Select(static block => (Hash: new Bytes32(SHA256.HashData(block)), Block: block)).ToArray();
        var (next, begun) = (-1, Stopwatch.GetTimestamp());
        Blocking.Wait([.. Enumerable.Range(0, AtOnce).Select(async _ =>
        {
            while (Interlocked.Increment(ref next) is var at && at < Blocks)
                await disk.PutOwnAsync(blocks[at].Hash, blocks[at].Block);
        })]);
        return Blocks * BlockBytes / 1e6 / Stopwatch.GetElapsedTime(begun).TotalSeconds;
    }

    /// <summary>The machine that leads is killed; a client of another one stores an object at once.</summary>
    static BenchResult[] Failover(MachineProcesses machines, Action<string> note)
    {
        var together = machines.All.Take(Network).ToArray();
        var (seconds, written, content) = (new List<double>(), 0, new Content([1]));
        var begun = Stopwatch.GetTimestamp();
        foreach (var one in together)
            one.Start();
        var leader = Leader();
        var formation = Stopwatch.GetElapsedTime(begun).TotalSeconds;
        note($"{Network} machines are one node after {formation:0.0} s");
        using (var s3 = Connect(leader))
        {
            s3.CreateBucket("kept");
            for (var i = 0; i < Objects; i++)
                s3.Put($"/kept/{written++}", content);
        }
        for (var round = 0; round < Rounds; round++)
        {
            Blocking.Wait(machines.WaitForShards(leader, "0,1,2,3", Network));
            using var s3 = Connect(together.First(one => one != leader));
            var killed = Stopwatch.GetTimestamp();
            Blocking.Wait(leader.KillAsync(CancellationToken.None));
            s3.Put($"/kept/{written++}", content);
            seconds.Add(Stopwatch.GetElapsedTime(killed).TotalSeconds);
            note($"the node answers {seconds[^1]:0.0} s after its machine was killed");
            leader.Start();
            leader = Leader();
        }
        Blocking.Wait([.. together.Select(one => one.KillAsync(CancellationToken.None))]);
        return
        [
            new BenchResult("formation", formation, "s").AtMost(10),
            new BenchResult("failover", Interleaved.Median(seconds), "s").AtMost(15),
        ];

        ChildNode Leader() => Blocking.Get(machines.WaitForLeader(Network));

        S3Client Connect(ChildNode machine)
            => new(new Uri(machine.Layout.GatewayUrl), machines.Key);
    }
}
