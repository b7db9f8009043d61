using System.Diagnostics;
using System.Security.Cryptography;
using QuilActors.Bench.Idle;
using QuilActors.Bench.S3;

namespace QuilActors.Bench.Market;

/// <summary>Compares the costliest of a local market's four holders with the mean of its three members. Each holder
/// has a deal with both accounts, and answers their audits and the chain's challenges. Needs Linux.</summary>
static class IdleHolderRows
{
    const int ObjectBytes = 8 << 20;

    /// <summary>The window is two periods of a deal.</summary>
    static readonly TimeSpan Settling = TimeSpan.FromSeconds(30), Window = TimeSpan.FromSeconds(128);

    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(15), RentWaitMax = TimeSpan.FromMinutes(10);

    public static IReadOnlyList<BenchResult> Run(Action<string> note)
    {
        note("starting a market of three members, two accounts and four holders");
        using var network = new LocalNetwork(3, "--market");
        Store(network);
        note("waiting for the first rent");
        for (var watch = Stopwatch.StartNew(); !IsPaid(network); Thread.Sleep(PollInterval))
        {
            if (watch.Elapsed > RentWaitMax)
                throw new InvalidOperationException("the benchmark is void: the holders were not paid for the object");
        }
        note($"waiting {Settling.TotalSeconds} s, then measuring for {Window.TotalSeconds} s");
        Thread.Sleep(Settling);
        return Measure(ProcessesIn("h"), ProcessesIn("n"));

        int[] ProcessesIn(string prefix) => [.. ProcessUsage.ChildrenOf(network.ProcessId).Where(id => File
            .ReadAllText($"/proc/{id}/cmdline").Contains($"{network.Folder}/{prefix}", StringComparison.Ordinal))];
    }

    static void Store(LocalNetwork network)
    {
        var file = Path.Combine(network.Folder, "object");
        File.WriteAllBytes(file, RandomNumberGenerator.GetBytes(ObjectBytes));
        LocalNetwork.RunIn(AccountOf(network), "fs", "mb", "idle");
        LocalNetwork.RunIn(AccountOf(network), "fs", "cp", file, "fs://idle/object");
    }

    static bool IsPaid(LocalNetwork network)
        => LocalNetwork.AskIn(AccountOf(network), "account", "status")["market"] is { } market
            && $"{market["paidUnits"]}" is not ("" or "0")
            && market["deals"]!.AsArray().Sum(static deal => (long)deal!["paidBytes"]!) > ObjectBytes;

    static string AccountOf(LocalNetwork network) => Path.Combine(network.Folder, "a1");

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
            .. Compare("private", "MiB", 0.5, id => ProcessUsage.PrivateBytesOf(id) / (double)(1 << 20)),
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
