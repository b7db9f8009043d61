using QuilActors.Actors.Admin;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Simulation.Tests.Mishaps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.Simulation.Tests.Years;

/// <summary>The life of three servers, week by week. Each part keeps the records of the first and of the last two
/// weeks, so the live data is constant.</summary>
sealed class Year(Role role, YearPlan plan)
{
    /// <summary>That of the previous release, from which the first upgrade starts.</summary>
    const int FirstLevel = ChainLevel.Highest - 1;

    const int Deploys = 25;

    readonly SimRandom _random = role.World.Stream("year");
    readonly Operator _operator = new(role);
    int _level = FirstLevel, _week;
    TimeSpan _firstWeekEnd;

    /// <summary>The server whose disk is measured; null in the other weeks.</summary>
    SimNode? _measured;

    public StoredSizes Sizes { get; } = new();

    Cluster Cluster => role.Cluster;

    Clients Clients => role.Clients;

    IEnumerable<Part> Parts => role.Parts.Where(part => part.Level <= _level);

    /// <summary>Most of a year is spent waiting for frames and for the status, so both come more often.</summary>
    public static HouseSettings Adjust(HouseSettings settings) => settings with
    {
        Level = FirstLevel,
        Chain = settings.Chain with
        {
            SlotMilliseconds = 1_000,
            PulseMilliseconds = 1_000,
            MinSpacingMilliseconds = 1_000,
            CheckpointFrames = 2,
        },
        AdminTurn = TimeSpan.FromSeconds(2),
        FlushBytes = 32 << 10,
        Scrub = new() { Interval = TimeSpan.FromMinutes(10) },
    };

    /// <exception cref="MishapFailure">A record is lost, a server is not well, or something keeps growing.</exception>
    public async Task RunAsync()
    {
        await role.SetUpAsync();
        await LiveAsync(plan.Before);
        _measured = Cluster.Nodes[0];
        await LiveAsync(plan.Measured);
        _measured = null;
        await LiveAsync(plan.After);
        Sizes.RequireLevel();
    }

    async Task LiveAsync(WeeklyAction[] weeks)
    {
        foreach (var action in weeks)
        {
            var (began, name) = (role.World.Now, $"week {++_week}, {action}");
            Cluster.Note(name);
            await TakeAsync(action);
            await _operator.FollowAdviceAsync();
            await StrikeHostAsync();
            await Clients.RequireWritesAsync(name, Parts.Where(static part => part.NeedsAll), Cluster.Pick(_random));
            await Clients.RequireRecordsAsync(name, Parts, Cluster.Nodes);
            if (_week == 1)
                _firstWeekEnd = role.World.Now;
            await Clients.DeleteAsync(one => one.At <= began && (one.At > _firstWeekEnd || one.Part.Expires));
            if (_measured is { } node)
                await Clients.InsistAsync("measuring", async () => Sizes.Add(await Census.TakeAsync(role, node)));
        }
    }

    Task TakeAsync(WeeklyAction action) => action switch
    {
        WeeklyAction.Absence => StayAwayAsync(),
        WeeklyAction.Wipe => WipeAsync(),
        WeeklyAction.Replacement => DestroyAsync(),
        WeeklyAction.Restore => RestoreAsync(),
        WeeklyAction.Rotation => RotateAsync(),
        WeeklyAction.Upgrade => UpgradeAsync(),
        WeeklyAction.Deploys => DeployAsync(),
        _ => PassWeekAsync(),
    };

    async Task PassWeekAsync()
    {
        role.World.LetPass(TimeSpan.FromDays(7));
        // A call to an actor that is dated before the members have agreed on the step would wait for its timeout.
        await Cluster.SleepAsync(2);
        await Clients.RequireWritesAsync(
            $"week {_week}", Parts.Where(static part => !part.NeedsAll), _random.Pick(role.Servers.Running));
    }

    /// <summary>One server is away until the frames that it needs are pruned. Sometimes a second one follows.</summary>
    async Task StayAwayAsync()
    {
        SwitchOff();
        await Task.WhenAll(role.Servers.AgeAsync(), PassWeekAsync());
        if (_random.Chance(0.5))
            return;
        SwitchOff();
        await role.Servers.AgeAsync(mayStop: true);
    }

    async Task WipeAsync()
    {
        var victim = LoseDisk();
        await PassWeekAsync();
        victim.Start();
    }

    Task DestroyAsync()
    {
        role.World.Remove(LoseDisk());
        return PassWeekAsync();
    }

    async Task RestoreAsync()
    {
        await PassWeekAsync();
        await role.RestoreAsync();
        Clients.Excuse(static one => !one.Part.IsRestored);
        await role.GrowAsync();
    }

    /// <summary>One server misses the rotation, and the first writes under the new key.</summary>
    async Task RotateAsync()
    {
        SwitchOff();
        await Clients.RequireAsync("a rotation", [new KeyEpochPart(role)], role.Servers.Running);
        await PassWeekAsync();
    }

    /// <summary>Restarts one server after the other. Only the first upgrade has a level to raise.</summary>
    async Task UpgradeAsync()
    {
        foreach (var node in _random.Shuffle(Cluster.Nodes))
        {
            await new MemberMachine(role, node).StopAsync();
            node.Start();
            await Clients.UntilAsync($"{node} is ready", () => MemberMachine.IsReady(node));
        }
        await Clients.InsistAsync("quil upgrade finish", async () =>
        {
            var answer = await Cluster.AskAsync(Cluster.Nodes[0], static one => one.Upgrade, new FinishUpgrade([]));
            _level = answer is UpgradeView { Level: ChainLevel.Highest } view ? view.Level : throw Part.Failure(answer);
        });
        await PassWeekAsync();
    }

    /// <summary>The seed chooses one app, whose retained versions are then as many in each later week.</summary>
    async Task DeployAsync()
    {
        var apps = Parts.OfType<AppPart>().ToList();
        for (var i = 0; i < Deploys && apps.Count > 0; i++)
        {
            var app = apps[(int)(role.World.Seed % (ulong)apps.Count)];
            await Clients.InsistAsync($"a deploy of {app.Name}", () => app.DeployAsync(Cluster.Pick(_random)));
        }
        await PassWeekAsync();
    }

    /// <summary>In turn, a host restarts, loses its disk, is destroyed, or is spared.</summary>
    async Task StrikeHostAsync()
    {
        if (role.Hosts?.All is not [_, _] hosts || _week % 4 == 0)
            return;
        var host = _random.Pick(hosts);
        Cluster.Note($"{host} {(_week % 4) switch { 1 => "restarts", 2 => "loses its disk", _ => "is destroyed" }}");
        if (_week % 4 == 1)
            await host.StopAsync();
        else if (_week % 4 == 2)
            host.Node.ReplaceDisk(null);
        else
            role.World.Remove(host.Node);
        host.Node.Start();
        if (host.Node.IsRemoved)
        {
            await Clients.UntilAsync($"the status reports {host}", () => MemberMachine.HealthOf(Cluster.Nodes[0])
                .Any(line => line.Contains($"`quil host rm {host}`", StringComparison.Ordinal)));
        }
        await _operator.FollowAdviceAsync();
    }

    void SwitchOff()
    {
        var victim = _random.Pick(role.Servers.Running);
        Cluster.Note($"{victim} is switched off");
        victim.Crash(CrashMode.LoseUnsynced);
    }

    /// <summary>Mostly strikes the oldest server, so that no founder lasts.</summary>
    SimNode LoseDisk()
    {
        var candidates = Cluster.Nodes.Where(node => node != _measured).ToList();
        var victim = _random.Chance(0.5) ? candidates[0] : _random.Pick(candidates);
        Cluster.Note($"{victim} loses its disk");
        victim.ReplaceDisk(null);
        if (_measured is not null)
            Sizes.LostDisks++;
        Clients.Excuse(one => one.Part.IsLocal && one.Node == victim);
        return victim;
    }
}
