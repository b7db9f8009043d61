using QuilActors.Actors;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Stripes;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>An account whose objects are on four holders. In the end, they must be restorable from its phrase.
/// </summary>
abstract class StripedRole : Role
{
    protected StripedRole(ulong seed, int members, string part, Func<HouseSettings, HouseSettings>? adjust = null)
        : base(seed, members, HouseSettings.FastAging with { Holders = 4 }, adjust)
        => Parts.Add(new ObjectPart(part, Cluster));

    public override async Task SetUpAsync()
    {
        await base.SetUpAsync();
        await AddAsync(Network.Holders);
        await CommandAsync<StorageStatusView>(new SetStorageCode("2/4"));
    }

    public override async Task SettleAsync()
    {
        await MakeRecoveryPointAsync();
        await Clients.UntilAsync(
            "the members release their blocks", () => Cluster.Nodes.All(static node => node.Blobs.Count == 0));
    }

    public override Task DropCachesAsync() => RestoreAsync();

    public override async Task RestoreAsync()
    {
        await MakeRecoveryPointAsync();
        await RestoreAccountAsync();
    }

    protected async Task AddAsync(IEnumerable<SimHolder> holders)
    {
        foreach (var holder in holders)
            await CommandAsync<StorageStatusView>(holder.Addition);
    }

    protected Task RestoreAccountAsync() => Servers.RestoreAsync((machine, key)
        => machine.RunAsync(new(key, [RestoreRequest.HolderAt(Network.Holders[^1].Addition.Address)!])));

    async Task MakeRecoveryPointAsync()
    {
        await CommandAsync<AccountStatusView>(new MakeRecoveryPoint(), view => view.RecoveryPoint?.OmittedObjects == 0);
        await CommandAsync<StorageCheckView>(new CheckStorage(ReadsAll: true),
            static check => check is { Unreadable: [], Status: { DegradedStripes: 0, UnstripedBytes: 0 } });
    }
}

/// <summary>The mishaps strike the members, whose holders have all earlier records.</summary>
sealed class AccountRole : StripedRole
{
    TimeSpan _staleSince;

    public AccountRole(ulong seed, Func<HouseSettings, HouseSettings>? adjust = null)
        : base(seed, 3, "stripes and recovery points", adjust)
    {
        Commands["quil account restore"] = _ =>
        {
            // Writes that were accepted before a holder answered stay on the stale members.
            Clients.Excuse(one => one.At > _staleSince);
            return RestoreAccountAsync();
        };
    }

    public override void OnDisksLost(Trial trial, TimeSpan since)
    {
        _staleSince = World.Now;
        if (trial.IsOnAll)
            Signatures.Forget();
    }
}

sealed class HolderRole : StripedRole
{
    readonly HashSet<string> _destroyed = [];

    public HolderRole(ulong seed) : base(seed, 1, "pieces")
    {
        Machines.AddRange(Network.Holders.Select(holder => new HolderMachine(this, holder)));
        Commands["quil holder accept-disk"] = trial
            => trial.RestartAsync(static machine => ((HolderMachine)machine).Holder.AcceptDisk());
        Commands["quil storage check"] = _ => UploadLostObjectsAsync();
        Commands["quil storage add"] = trial => AddAsync(trial.Victims.ConvertAll(_ => Network.StartHolder()));
    }

    public override void OnDisksLost(Trial trial, TimeSpan since)
    {
        if (trial.IsOnAll)
            _destroyed.UnionWith(Clients.RecordsSince(since));
    }

    async Task UploadLostObjectsAsync()
    {
        var check = await CommandAsync<StorageCheckView>(new CheckStorage(ReadsAll: true));
        foreach (var key in check.Unreadable.Select(static one => one.Key).Intersect(_destroyed))
            await Parts[0].WriteAsync(Cluster.Nodes[0], key);
    }
}
