using QuilActors.Simulation.Tests.Mishaps;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.Simulation.Tests.Years;

/// <summary>The life of a market's validators, week by week. The last one keeps its disk, which is measured.</summary>
sealed class MarketYear(ValidatorRole role, int weeks)
{
    /// <summary>What is done to a stopped validator's folder: nothing, a move and a wipe.</summary>
    static readonly Action<Machine>[] Actions
        = [static _ => { }, static machine => machine.Backup().Invoke(), static machine => machine.Wipe()];

    readonly SimRandom _random = role.World.Stream("year");

    public StoredSizes Sizes { get; } = new();

    /// <exception cref="MishapFailure">A record is lost, a validator is not well, or something keeps growing.
    /// </exception>
    public async Task RunAsync()
    {
        await role.SetUpAsync();
        var (measured, order) = (role.Validators.Last(), _random.Shuffle(Actions));
        for (var week = 0; week < weeks; week++)
        {
            var began = role.World.Now;
            role.Cluster.Note($"week {week + 1}");
            await role.ChooseVictimAsync(spared: measured);
            await RestartAsync(role.Machines[0], order[week % order.Length]);
            await role.Clients.RequireAsync($"week {week + 1}", role.Parts, role.Cluster.Nodes);
            role.World.LetPass(TimeSpan.FromDays(7));
            await role.Cluster.SleepAsync(20);
            await role.RenewCheckpointsIfAdvisedAsync();
            await role.Clients.RequireAsync($"after week {week + 1}", role.Parts, role.Cluster.Nodes);
            await role.Clients.DeleteAsync(one => one.At <= began);
            if (week >= weeks / 3)
                Sizes.Add(await Census.TakeAsync(role, measured));
        }
        if (weeks > Actions.Length)
            Sizes.RequireLevel();
    }

    async Task RestartAsync(Machine machine, Action<Machine> whileStopped)
    {
        await machine.StopAsync();
        whileStopped(machine);
        await role.Cluster.SleepAsync(3);
        machine.Start();
    }
}
