using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Scenarios;

/// <summary>Generates a run's random faults up front from the stream <c>faults</c>, so that the shrinker can remove
/// them individually.</summary>
static class FaultGenerator
{
    const double KeepChance = 0.45;
    const double LoseChance = 0.45;
    const double OneWayChance = 0.3;
    const double SlowDiskChance = 0.5;

    static readonly TimeSpan RestartMin = TimeSpan.FromSeconds(1);
    static readonly TimeSpan RestartMean = TimeSpan.FromSeconds(15);
    static readonly TimeSpan PauseMean = TimeSpan.FromSeconds(10);
    static readonly TimeSpan PartitionMin = TimeSpan.FromSeconds(5);
    static readonly TimeSpan PartitionMean = TimeSpan.FromSeconds(20);
    static readonly TimeSpan DiskMean = TimeSpan.FromSeconds(5);
    static readonly TimeSpan JumpMax = TimeSpan.FromSeconds(2);

    public static IReadOnlyList<FaultAction> Draw(SimRandom random, Scenario scenario)
    {
        var (rates, nodes, horizon) = (scenario.Random, scenario.Nodes, scenario.Horizon);
        var actions = new List<FaultAction>();
        Poisson(rates.Crash, at => Crash(random, at, nodes));
        Partitions(random, rates.Partition, nodes, horizon, actions);
        Poisson(rates.Pause, at => new FaultAction
        {
            At = at,
            Verb = FaultVerb.Pause,
            Nodes = [random.Below(nodes)],
            For = random.Exp(RestartMin, PauseMean),
        });
        Poisson(rates.Disk, at => new FaultAction
        {
            At = at,
            Verb = FaultVerb.DiskFault,
            Nodes = [random.Below(nodes)],
            Disk = random.Chance(SlowDiskChance) ? DiskFaultKind.SlowSync : DiskFaultKind.Full,
            For = random.Exp(RestartMin, DiskMean),
        });
        Poisson(rates.ClockJump, at => new FaultAction
        {
            At = at,
            Verb = FaultVerb.ClockJump,
            Nodes = [random.Below(nodes)],
            Jump = random.Uniform(-JumpMax, JumpMax),
        });
        return Bounded(
            actions, rates.DownMax ?? (nodes - 1) / 3, WipeBudget.Of(nodes) - WipeBudget.Spent(scenario.InTime, nodes));

        void Poisson(double perSecond, Func<TimeSpan, FaultAction> make)
        {
            if (perSecond <= 0)
                return;
            var mean = TimeSpan.FromSeconds(1 / perSecond);
            for (var at = random.Exp(TimeSpan.Zero, mean); at < horizon; at += random.Exp(TimeSpan.Zero, mean))
                actions.Add(make(at));
        }
    }

    /// <summary>Fixes the times of the scenario's explicit faults. Later faults do not affect earlier draws.</summary>
    public static IEnumerable<FaultAction> Timed(Scenario scenario)
    {
        var random = new SimRandom(scenario.Seed, "faults/at");
        return [.. scenario.InTime.Select(action => action.AtMax is not { } most ? action : action with
        {
            At = random.Uniform(action.At, most < scenario.Horizon ? most : scenario.Horizon), AtMax = null,
        })];
    }

    static FaultAction Crash(SimRandom random, TimeSpan at, int nodes)
    {
        var victim = random.Below(nodes);
        var draw = random.Below(1_000) / 1_000.0;
        return new FaultAction
        {
            At = at,
            Verb = FaultVerb.Crash,
            Nodes = [victim],
            Mode = draw < KeepChance ? CrashMode.KeepJournal
                : draw < KeepChance + LoseChance ? CrashMode.LoseUnsynced : CrashMode.WipeDisk,
            RestartAfter = random.Exp(RestartMin, RestartMean),
        };
    }

    /// <summary>Generates non-overlapping partitions; each partition and each gap lasts at least five
    /// seconds.</summary>
    static void Partitions(
        SimRandom random, double perSecond, int nodes, TimeSpan horizon, List<FaultAction> actions)
    {
        if (perSecond <= 0 || nodes < 2)
            return;
        var mean = TimeSpan.FromSeconds(1 / perSecond);
        var at = random.Exp(PartitionMin, mean + PartitionMin);
        while (at < horizon)
        {
            var length = random.Exp(PartitionMin, PartitionMean);
            var group = Group(random, nodes);
            actions.Add(new FaultAction
            {
                At = at,
                Verb = group.Count == 1 ? FaultVerb.Isolate : FaultVerb.Partition,
                Nodes = group,
                Others = group.Count == 1 ? [] : [.. Enumerable.Range(0, nodes).Except(group)],
                OneWay = random.Chance(OneWayChance),
                For = length,
            });
            at += length + random.Exp(PartitionMin, mean + PartitionMin);
        }
    }

    /// <summary>Picks a single node, a group of random size, or each node with probability one half.</summary>
    static List<int> Group(SimRandom random, int nodes)
    {
        var all = Enumerable.Range(0, nodes).ToList();
        var mode = random.Below(3);
        var size = mode == 0 ? 1 : 1 + random.Below(nodes - 1);
        if (mode == 2)
        {
            var side = all.Where(_ => random.Chance(0.5)).ToList();
            return side.Count is 0 || side.Count == nodes ? [0] : side;
        }
        var group = new List<int>();
        for (var i = 0; i < size; i++)
        {
            var chosen = random.Below(all.Count);
            group.Add(all[chosen]);
            all.RemoveAt(chosen);
        }
        group.Sort();
        return group;
    }

    /// <summary>Drops faults that would take too many nodes down at once or exceed the
    /// <see cref="WipeBudget"/>.</summary>
    static List<FaultAction> Bounded(List<FaultAction> actions, int downMax, int wipesLeft)
    {
        var kept = new List<FaultAction>();
        var back = new Dictionary<int, TimeSpan>();
        foreach (var action in actions.OrderBy(a => a.At))
        {
            if (action.Verb is not (FaultVerb.Crash or FaultVerb.Pause))
            {
                kept.Add(action);
                continue;
            }
            foreach (var (node, until) in back.ToArray())
            {
                if (until <= action.At)
                    back.Remove(node);
            }
            var isWipe = WipeBudget.IsWipe(action);
            if (back.Count >= downMax || back.ContainsKey(action.Nodes[0]) || (isWipe && wipesLeft <= 0))
                continue;
            if (isWipe)
                wipesLeft--;
            back[action.Nodes[0]] = action.At + (action.RestartAfter ?? action.For!.Value);
            kept.Add(action);
        }
        return kept;
    }
}
