using QuilActors.Actors.Topics;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>A simulated network in which the machines of one role meet mishaps. Its members grow from one founder.
/// </summary>
abstract class Role : IDisposable
{
    /// <summary>In virtual time. It also limits how far the clocks drift apart.</summary>
    static readonly TimeSpan LifeMax = TimeSpan.FromHours(6);

    protected Role(ulong seed, int members, HouseSettings settings, Func<HouseSettings, HouseSettings>? adjust = null)
    {
        // The built-in invariants assume one chain, and one machine for each key.
        var scenario = new Scenario { Seed = seed, Always = [], FaultPoints = 0, Horizon = LifeMax };
        (Cluster, Members, Servers) = (Cluster.Of(new ScenarioRun(scenario, new SimCatalog())), members, new(this));
        settings = DurabilityCatalog.Economical(settings) with
        {
            HasServices = true,
            AdminTurn = TimeSpan.FromSeconds(4),
            Scrub = new() { Interval = TimeSpan.FromSeconds(30) },
            SharedFiles = members > 1 ? Servers.At : null,
        };
        Network = HouseNetwork.Build(World, 1, adjust?.Invoke(settings) ?? settings);
        Servers.Found(World.Nodes[0]);
        Owner = new SimOwner(Network, World.Stream("owner"));
        (Clients, Signatures) = (new Clients(Cluster), new SignatureWatch(World));
        World.On<Publish>(Signatures.Observe);
    }

    public Cluster Cluster { get; }

    public World World => Cluster.World;

    public HouseNetwork Network { get; }

    /// <summary>How many members it grows to.</summary>
    public int Members { get; }

    public Servers Servers { get; }

    public SimOwner Owner { get; }

    public Clients Clients { get; }

    public SignatureWatch Signatures { get; }

    /// <summary>Null unless a part runs on hosts.</summary>
    public SimHosts? Hosts { get; protected init; }

    public List<Part> Parts { get; } = [];

    /// <summary>A mishap of one machine strikes the first.</summary>
    public List<Machine> Machines { get; } = [];

    /// <summary>What the commands of this role's page do.</summary>
    public Dictionary<string, Func<Trial, Task>> Commands { get; } = [];

    public void Dispose() => World.Dispose();

    public virtual async Task SetUpAsync()
    {
        await Cluster.SleepAsync(6);
        await GrowAsync();
        foreach (var part in Parts)
            await Clients.InsistAsync($"setting up {part.Name}", () => part.SetUpAsync(Cluster.Nodes[0]));
    }

    /// <summary>Lets the founder prune its first frames, and then invites the other members.</summary>
    public async Task GrowAsync()
    {
        if (!Network.Keep.IsAll)
            await Servers.AgeAsync();
        while (Cluster.Nodes.Count < Members)
            await Servers.JoinAsync(Cluster.Nodes[^1]);
        if (Members == 1)
            return;
        Machines.Clear();
        Machines.AddRange(Cluster.Nodes.Select(node => new MemberMachine(this, node)));
    }

    /// <summary>Saves the newest state, destroys all members, and restores one.</summary>
    public virtual Task RestoreAsync() => throw new NotSupportedException();

    /// <summary>Waits for background work, so that the records are where a mishap can reach them.</summary>
    public virtual Task SettleAsync() => Task.CompletedTask;

    /// <summary>The victims no longer have what they stored since that time.</summary>
    public virtual void OnDisksLost(Trial trial, TimeSpan since)
    {
    }

    public virtual Task ChooseVictimAsync() => Task.CompletedTask;

    /// <summary>Checks that parts which work during a mishap would also survive the death of a node.</summary>
    public virtual Task FailOverAsync(IEnumerable<Part> working) => Task.CompletedTask;

    /// <summary>Takes away the caches and working copies that could hide a loss.</summary>
    public abstract Task DropCachesAsync();

    public async Task RequireRecordsWithoutCachesAsync()
    {
        await DropCachesAsync();
        await Clients.RequireAsync("without caches", Parts, Cluster.Nodes);
    }

    /// <summary>What an operator sees on these machines and on the members.</summary>
    public async Task<string[]> HealthAsync(IEnumerable<Machine> machines)
    {
        var own = await Task.WhenAll(machines.Select(static machine => machine.HealthAsync()));
        return [.. own.SelectMany(static lines => lines).Union(Cluster.Nodes.SelectMany(MemberMachine.HealthOf))];
    }

    /// <summary>Runs the world until the work has ended.</summary>
    /// <returns>A report if it has failed.</returns>
    public string? FailureOf(Func<Task> work)
    {
        try
        {
            return World.Await(() => TryAsync(work), LifeMax);
        }
        catch (SimFailureException broken)
        {
            return string.Join('\n', [broken.Message, .. World.Explain!()]);
        }
    }

    /// <summary>Repeats a storage command of the account until it has the wanted result.</summary>
    protected async Task<T> CommandAsync<T>(object command, Func<T, bool>? isDone = null)
    {
        T answer = default!;
        await Clients.InsistAsync($"{command}", async () =>
        {
            answer = Part.Expect<T>(await Cluster.AskAsync(Cluster.Nodes[0], static one => one.Storage, command));
            if (isDone?.Invoke(answer) == false)
                throw Part.Failure(answer);
        });
        return answer;
    }

    async Task<string?> TryAsync(Func<Task> work)
    {
        try
        {
            await work();
            return null;
        }
        catch (MishapFailure failure)
        {
            string[] report = [failure.Message, .. await HealthAsync(Machines), .. World.Explain!()];
            return string.Join('\n', report);
        }
    }
}
