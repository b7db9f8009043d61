using System.Globalization;
using QuilActors.Shared.JournalTck;

namespace QuilActors.Cli.Tests.Cluster;

/// <summary>Whatever becomes of one of three machines, and of the links between them: one node, one history, and all
/// that was acknowledged. <c>QUIL_CUTS=50</c> runs so many rounds, <c>QUIL_SEED</c> others,
/// <c>QUIL_FAULT=Freeze</c> only those.</summary>
[Trait("speed", "slow")]
public sealed class CutTests
{
    static readonly TimeSpan LongestFault = TimeSpan.FromSeconds(40);

    static readonly int Rounds = Number(CutFactAttribute.Rounds, 1);

    readonly Random _random = new(Number("QUIL_SEED", 1));
    readonly Dictionary<string, string> _stored = [];

    [CutFact]
    public async Task A_node_goes_on_as_one_after_cuts_kills_and_freezes()
    {
        await using var machines = new MachinesOnNetwork();
        await machines.StartAsync();
        var leader = await machines.WaitForOneNode();
        for (var round = 1; round <= Rounds; round++)
        {
            // The machine that leads is hit in half of the rounds, and in the only one; else one that stands by.
            var behind = round % 2 == 1 ? 0 : _random.Next(1, MachinesOnNetwork.Count);
            var hit = (leader + behind) % MachinesOnNetwork.Count;
            var fault = Enum.TryParse<Fault>(Environment.GetEnvironmentVariable("QUIL_FAULT"), out var wanted) ? wanted
                : round == 1 ? Fault.Cut : (Fault)_random.Next(4);
            Tell($"round {round}: {fault} of m{hit + 1}, m{leader + 1} leads");
            using var healed = new CancellationTokenSource();
            var writing = Task.WhenAll(Enumerable.Range(0, MachinesOnNetwork.Count)
                .Select(machine => WriteAsync(machines, machine, round, healed.Token)));
            Begin(machines, fault, hit);
            await Pass(LongestFault * (0.5 + _random.NextDouble() / 2));
            // Where nobody is frozen, all can be asked: the one that was cut off knows that it is the node no more.
            var leaders = await machines.LeadersAsync();
            Tell($"  led by {string.Join(", ", leaders.Select(static one => $"m{one + 1}"))}");
            Assert.True(leaders.Count <= 1, $"{leaders.Count} machines lead\n{machines.LastWords()}");
            if (fault == Fault.Cut)
                Assert.DoesNotContain(hit, leaders);
            End(machines, fault, hit);
            await healed.CancelAsync();
            await writing;
            leader = await machines.WaitForOneNode();
            await ReadAsync(machines, round);
        }
        await ReadAsync(machines, round: null);
    }

    /// <summary>What can become of a machine.</summary>
    enum Fault
    {
        /// <summary>It reaches neither the others nor the database.</summary>
        Cut,

        /// <summary>It reaches the database and the other nodes, but not its own node's machines.</summary>
        CutFromMachines,
        Kill,
        Freeze,
    }

    static void Begin(MachinesOnNetwork machines, Fault fault, int hit)
    {
        int[] others = [.. Enumerable.Range(0, MachinesOnNetwork.Count).Where(one => one != hit)];
        switch (fault)
        {
            case Fault.Cut:
                machines.Network.Cut([hit], [.. Enumerable.Range(0, MachinesOnNetwork.Database + 1).Except([hit])]);
                break;
            case Fault.CutFromMachines:
                machines.Network.Cut([hit], others);
                break;
            case Fault.Kill:
                machines.Signal(hit, "KILL");
                break;
            default:
                machines.Signal(hit, "STOP");
                break;
        }
    }

    static void End(MachinesOnNetwork machines, Fault fault, int hit)
    {
        if (fault == Fault.Kill)
            machines.Machines[hit].Start();
        else if (fault == Fault.Freeze)
            machines.Signal(hit, "CONT");
        else
            machines.Network.Heal();
    }

    /// <summary>One client at each machine.</summary>
    async Task WriteAsync(MachinesOnNetwork machines, int machine, int round, CancellationToken healed)
    {
        for (var i = 0; !healed.IsCancellationRequested; i++)
        {
            var name = $"r{round}-m{machine + 1}-{i}";
            var content = string.Concat(Enumerable.Repeat($"{name} ", 1 + i % 3 * 2_000));
            if (!await machines.PutAsync(machine, name, content))
                continue;
            lock (_stored)
                _stored.Add(name, content);
        }
    }

    /// <summary>All that was acknowledged in a round, or ever, is there, through any machine.</summary>
    async Task ReadAsync(MachinesOnNetwork machines, int? round)
    {
        var kept = _stored.Where(one => round is null || one.Key.StartsWith($"r{round}-", StringComparison.Ordinal))
            .ToArray();
        Tell($"  {kept.Length} objects are read");
        foreach (var (name, content) in kept)
        {
            var read = await machines.GetAsync(_random.Next(MachinesOnNetwork.Count), name);
            Assert.True(content == read, $"{name} is {(read is null ? "lost" : "another")}\n{machines.LastWords()}");
        }
    }

    /// <summary>Real time: what is tested are real clocks and links.</summary>
    static async Task Pass(TimeSpan time)
    {
        using var timer = new PeriodicTimer(time);
        await timer.WaitForNextTickAsync();
    }

    static void Tell(string line)
    {
        if (Rounds > 1)
            Console.WriteLine($"{DateTime.UtcNow:HH:mm:ss} {line}");
    }

    static int Number(string variable, int otherwise)
        => int.TryParse(Environment.GetEnvironmentVariable(variable), CultureInfo.InvariantCulture, out var number)
            ? number
            : otherwise;
}

/// <summary>Needs hosts with links that can be cut, and a database.</summary>
[AttributeUsage(AttributeTargets.Method)]
sealed class CutFactAttribute : FactAttribute
{
    public const string Rounds = "QUIL_CUTS";

    public CutFactAttribute() => Skip = Environment.GetEnvironmentVariable(Rounds) is null
        ? $"takes minutes of real time; ./quil test --soak runs 50 rounds, {Rounds}=5 runs five"
        : Up.Machines.FaultsSkipReason ?? PostgresServer.WhyNot();
}
