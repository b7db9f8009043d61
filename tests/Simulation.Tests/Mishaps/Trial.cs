using QuilActors.Actors.Shards;
using QuilActors.Storage.Ports;
using QuilActors.TestKit.Sim.Durability;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>One column of the table for all parts of a role: the mishap, a time in which nobody reacts, and an operator
/// who runs only the commands that the health names.</summary>
sealed class Trial(Role role, Promise promise)
{
    public const string WrongBit = "Wrong bit";

    /// <summary>Longer than every grace period before a deletion.</summary>
    const int UnattendedSeconds = 45;

    static readonly TimeSpan Day = TimeSpan.FromDays(1);

    /// <summary>Longer than trash, database history and a market's checkpoint last.</summary>
    static readonly TimeSpan Outage = 12 * Day;

    Dictionary<Machine, Action> _backups = [];
    TimeSpan _backedUpAt;

    public static IReadOnlyDictionary<string, Func<Trial, Task>> Mishaps { get; } =
        new Dictionary<string, Func<Trial, Task>>
        {
            ["Folder moved or copied"] = static trial => trial.RestartAsync(static one => one.Backup().Invoke()),
            ["Old backup restored"] = static trial => trial.RestoreAsync(),
            ["Wiped"] = static trial => trial.WipeAsync(),
            ["Two live copies"] = static trial => trial.StartCopiesAsync(),
            ["Clock a day ahead, then corrected"] = static trial => trial.RunAheadAsync(),
            ["Disk nearly full"] = static trial => trial.RestartAsync(static machine => machine.SetFull(true)),
            ["Damaged file"] = static trial => trial.ForEachVictim(static machine => machine.Damage()),
            [WrongBit] = static trial => trial.FlipBitsAsync(),
            ["Long outage"] = static trial => trial.SwitchOffAsync(),
            ["Planned stop"] = static trial => trial.RestartAsync(static _ => { }),
        };

    public bool IsOnAll => promise.Nodes == "all";

    public List<Machine> Victims => field ??= promise.Nodes switch
    {
        "one" => role.Machines[..1],
        "two" => role.Machines[^2..],
        _ => [.. role.Machines],
    };

    public List<Machine> Copies { get; } = [];

    Cluster Cluster => role.Cluster;

    Clients Clients => role.Clients;

    /// <exception cref="MishapFailure">A part has not kept the promise.</exception>
    public async Task RunAsync()
    {
        await StrikeAsync();
        await role.RequireRecordsWithoutCachesAsync();
    }

    /// <summary>The same without the last check, which may replace the machines.</summary>
    public async Task StrikeAsync()
    {
        await PrepareAsync();
        Cluster.Note($"{promise.Mishap}: {string.Join(", ", Victims.Select(static machine => machine.Node))}");
        await Mishaps[promise.Mishap](this);
        await UseAsync();
        if (promise.Remedies is not [])
        {
            var working = role.Parts.Where(part => !promise.MayStop(part));
            await Clients.RequireAsync("before the remedy", working, [Cluster.Nodes[^1]]);
            // A restart would end the warning of wrong bytes.
            if (promise.Mishap != WrongBit)
                await role.FailOverAsync(working);
        }
        foreach (var (cause, command) in promise.Remedies)
            await RemedyAsync(cause, command);
        await Clients.RequireAsync("after the mishap", role.Parts, Cluster.Nodes);
        await Clients.UntilAsync("all members are ready", () => Cluster.Nodes.All(MemberMachine.IsReady));
    }

    /// <summary>Stops the victims in an orderly way, and starts them again.</summary>
    public async Task RestartAsync(Action<Machine> whileStopped)
    {
        await Task.WhenAll(Victims.Select(static machine => machine.StopAsync()));
        Victims.ForEach(whileStopped);
        await Cluster.SleepAsync(3);
        Victims.ForEach(static machine => machine.Start());
    }

    async Task PrepareAsync()
    {
        await Clients.RequireAsync("before the backup", role.Parts, [Cluster.Nodes[0]]);
        await role.SettleAsync();
        _backups = role.Machines.ToDictionary(static machine => machine, static machine => machine.Backup());
        _backedUpAt = role.World.Now;
        await Clients.RequireAsync("before the mishap", role.Parts, [Cluster.Nodes[0]]);
        await role.SettleAsync();
        if (!IsOnAll)
            await role.ChooseVictimAsync();
        Assert.True(role.Signatures.HasSeenBoth);
    }

    Task UseAsync() => Clients.UseAsync(role.Parts, Cluster.Nodes, UnattendedSeconds);

    async Task RemedyAsync(string cause, string command)
    {
        await Clients.InsistAsync($"the health must say '{cause}' and name `{command}`", async () =>
        {
            var health = await role.HealthAsync([.. Victims, .. Copies]);
            if (!health.Any(line => line.Contains(cause, StringComparison.Ordinal)
                && line.Contains($"`{command}", StringComparison.Ordinal)))
                throw Part.Failure("it does not");
        });
        Cluster.Note(command);
        await (command switch
        {
            _ when role.Commands.TryGetValue(command, out var run) => run(this),
            "quil backup restore" => RestoreAsync(),
            "quil stop" => Task.WhenAll(Copies.Select(static copy => copy.StopAsync())),
            "quil server drain" => RestartAsync(static _ => { }),
            "quil fs df" => FreeSpaceAsync(),
            "quil status -w" => LetPass(Day),
            _ => throw new MishapFailure($"the test cannot run `{command}`"),
        });
    }

    Task RestoreAsync() => LoseDisks(machine => _backups[machine](), _backedUpAt);

    /// <summary>Members that have all lost their disks still have the backup.</summary>
    Task WipeAsync()
        => LoseDisks(static machine => machine.Wipe(), IsOnAll && role is MemberRole ? _backedUpAt : TimeSpan.Zero);

    Task LoseDisks(Action<Machine> replace, TimeSpan since)
    {
        Victims.ForEach(static machine => machine.Kill());
        Victims.ForEach(replace);
        role.OnDisksLost(this, since);
        return ForEachVictim(static machine => machine.Start());
    }

    Task StartCopiesAsync() => ForEachVictim(machine =>
    {
        Copies.Add(machine.Copy());
        foreach (var (original, copy) in machine.Processes.Zip(Copies[^1].Processes))
            copy.ClockState.Jump(original.ClockState.Utc(role.World.Ticks) - copy.ClockState.Utc(role.World.Ticks));
        Copies[^1].Start();
    });

    /// <summary>It writes first, since members with holders keep a block only until it is striped.</summary>
    async Task FlipBitsAsync()
    {
        await Clients.RequireAsync("before the bits flip", role.Parts[..1], [Cluster.Nodes[0]]);
        Assert.NotEqual(0, Victims.Index().Sum(victim => victim.Item.FlipBits(victim.Index, Victims.Count)));
    }

    async Task RunAheadAsync()
    {
        var processes = Victims.SelectMany(static machine => machine.Processes).ToList();
        processes.ForEach(static process => process.ClockState.Jump(Day.Ticks));
        await UseAsync();
        Cluster.Note("the clocks are corrected");
        processes.ForEach(static process => process.ClockState.Jump(-Day.Ticks));
    }

    /// <summary>Members stay away until those that remain have pruned the next frames, or make no more.</summary>
    async Task SwitchOffAsync()
    {
        foreach (var machine in Victims)
        {
            machine.Kill();
            if (machine is MemberMachine && !IsOnAll)
                await role.Servers.AgeAsync(mayStop: machine != Victims[0]);
        }
        await LetPass(Outage);
        await UseAsync();
        Victims.ForEach(static machine => machine.Start());
    }

    async Task FreeSpaceAsync()
    {
        Part.Expect<DiskSpace>(await Cluster.AskAsync(Victims[0].Node, static one => one.Shards, new GetDiskSpace()));
        Victims.ForEach(static machine => machine.SetFull(false));
    }

    public Task LetPass(TimeSpan time)
    {
        role.World.LetPass(time);
        return Task.CompletedTask;
    }

    Task ForEachVictim(Action<Machine> action)
    {
        Victims.ForEach(action);
        return Task.CompletedTask;
    }
}
