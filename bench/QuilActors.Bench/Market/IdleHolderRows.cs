using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using QuilActors.Bench.Idle;
using QuilActors.Bench.S3;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;

namespace QuilActors.Bench.Market;

/// <summary>Compares the costliest of three idle holders with the mean of three idle members. Two holders store pieces
/// and prove them on the members' chain. The third verifies that chain as a market's holder does, but has no deal,
/// which would take minutes to fund. Needs Linux.</summary>
static class IdleHolderRows
{
    const int ObjectBytes = 8 << 20;

    /// <summary>The window is one period of a deal.</summary>
    static readonly TimeSpan Settling = TimeSpan.FromSeconds(45), Window = TimeSpan.FromSeconds(64);

    public static IReadOnlyList<BenchResult> Run(Action<string> note)
    {
        note("starting three members and three holders");
        using var network = new LocalNetwork(3, "--holders", "2");
        using var seller = StartSeller(network);
        try
        {
            Store(network);
            note($"waiting {Settling.TotalSeconds} s, then measuring for {Window.TotalSeconds} s");
            Thread.Sleep(Settling);
            var byRole = ProcessUsage.ChildrenOf(network.ProcessId).Append(seller.Id).ToLookup(id => File
                .ReadAllText($"/proc/{id}/cmdline").Contains($"{network.Folder}/h", StringComparison.Ordinal));
            var rows = Measure([.. byRole[true]], [.. byRole[false]]);
            return (long?)network.Ask("holder", "status", "--node", "h1")["market"]?["deals"]?[0]?["paidBytes"] > 0
                && (long?)network.Ask("holder", "status", "--node", "h3")["market"]?["frame"] > 0 ? rows
                : throw new InvalidOperationException("the benchmark is void: the holders did not use the chain");
        }
        finally
        {
            seller.Kill();
            seller.WaitForExit();
        }
    }

    static Process StartSeller(LocalNetwork network)
    {
        var member = network.FirstNode;
        var files = HolderFiles.Local(network.Folder, member.Ports.Min()).ElementAt(2);
        (files with { SizeBytes = 1 << 30, Price = 1 }).Write();
        var market = new MarketFile(GenesisSetup.Read(Path.Combine(network.Folder, "genesis.json")),
            [Multiaddr.Tcp(IPAddress.Loopback, (ushort)member.P2pPort, NodeKeys.PeerOf(member.KeyFile))]);
        File.WriteAllText(Path.Combine(files.Layout.Folder, MarketFile.Name), market.ToJson());
        return network.Quil("run", "--config", files.Layout.ConfigFile);
    }

    static void Store(LocalNetwork network)
    {
        using var s3 = network.Connect();
        s3.CreateBucket("idle");
        s3.Put("/idle/object", new Content(RandomNumberGenerator.GetBytes(ObjectBytes)));
        network.Ask("storage", "code", "1/2");
    }

    static BenchResult[] Measure(int[] holders, int[] members)
    {
        var watch = Stopwatch.StartNew();
        var before = holders.Concat(members).ToDictionary(static id => id, ProcessUsage.Of);
        Thread.Sleep(Window);
        var elapsed = watch.Elapsed;
        var after = before.Keys.ToDictionary(static id => id, ProcessUsage.Of);
        return
        [
            .. Compare("memory", "MiB", 0.5, id => after[id].ResidentBytes / (double)(1 << 20)),
            .. Compare("processor", "% of a core", 0.1,
                id => 100 * (after[id].Processor - before[id].Processor) / elapsed),
        ];

        BenchResult[] Compare(string name, string unit, double shareMax, Func<int, double> read)
        {
            var member = new BenchResult($"idle-member-{name}", members.Average(read), unit);
            var holder = new BenchResult($"idle-holder-{name}", holders.Max(read), unit);
            return [member, holder.To(member).AtMost(shareMax)];
        }
    }
}
