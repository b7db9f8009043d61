using QuilActors.Actors;
using QuilActors.Protocols.Admin;
using QuilActors.Simulation.Tests.Alerts;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>Three members that store everything themselves.</summary>
sealed class MemberRole : Role
{
    readonly SimApps _apps;
    readonly ObjectPart _objects;
    readonly SpacePart _spaces;

    public MemberRole(
        ulong seed, SimApps apps, Func<HouseSettings, HouseSettings>? adjust = null, int backupsKept = 500)
        : this(seed, apps, new OutsideServices(), new(), new() { Restarts = false }, adjust, backupsKept)
    {
    }

    MemberRole(
        ulong seed, SimApps apps, OutsideServices outside, SimBuilds builds, SimSettings settings,
        Func<HouseSettings, HouseSettings>? adjust, int backupsKept)
        : base(seed, 3, HouseSettings.FastAging with
        {
            Apps = apps,
            Talks = true,
            Audit = new(),
            Logs = new(),
            Alerts = outside.PortsOf,
            Builds = builds,
            SharedSettings = settings,
        }, adjust)
    {
        (_apps, _objects, _spaces) = (apps, new ObjectPart("objects", Cluster), new SpacePart(Cluster));
        Hosts = new(Cluster, Network, apps);
        Parts.AddRange([
            _objects, new GraphPart(Cluster, Network), new QueuePart(Cluster), new KmsPart(Cluster),
            .. TablePart.All(Cluster), new ActorPart(Cluster, apps), new CommandJobPart(Cluster),
            new ProcessPart("app databases", Cluster, apps, new() { Web = "journal", HasDatabase = true }),
            new ProcessPart("volumes", Cluster, apps, new() { Web = "gallery", Volumes = ["/files"] }),
            new ProcessPart("stacks", Cluster, apps, SimServices.Stack(SimServices.Of("blog", "blog"))),
            new LinkPart(Cluster, apps),
            new HostedPart("hosts and pools", Cluster, apps, Hosts, new() { Web = "wiki", Volumes = ["/files"] }),
            new PenaltyPart(this),
            new ChainPart(Cluster), new KeyEpochPart(this), new AuditPart(Cluster), new ChatPart(Cluster),
            new BackupPart(Cluster, backupsKept), new SettingsPart(Cluster, settings), new AlertPart(Cluster, outside),
            new LogPart(Cluster), new BuildPart(Cluster, builds), new VariablePart(Cluster), _spaces,
        ]);
        Commands["quil fs check"] = _ => UploadLostObjectsAsync();
    }

    public override async Task RestoreAsync()
    {
        await CommandAsync<BackupStatusView>(new MakeBackup());
        await Servers.RestoreAsync((machine, key) => machine.RunAsync(new(Network.Backups, key), id: null));
    }

    public override void OnDisksLost(Trial trial, TimeSpan since)
    {
        Clients.Excuse(one => one.At > since && (trial.IsOnAll || (one.Part.IsLocal && one.Node == Machines[0].Node)));
        if (trial.IsOnAll)
            Signatures.Forget();
    }

    /// <summary>Kills the member that runs an app, which must then move.</summary>
    public override async Task FailOverAsync(IEnumerable<Part> working)
    {
        foreach (var app in working.OfType<ProcessPart>())
        {
            await Clients.RequireAsync("before a failover", [app], Cluster.Nodes);
            var primary = Machines.Single(machine => machine.Node == app.Primary);
            primary.Kill();
            await Clients.RequireAsync("after a failover", [app], [Cluster.Nodes.Last(static node => node.IsUp)]);
            primary.Start();
        }
    }

    public override async Task DropCachesAsync()
    {
        await Task.WhenAll(Hosts!.All.Select(static host => host.StopAsync()));
        await Task.WhenAll(Machines.Select(static machine => machine.StopAsync()));
        _apps.DatabaseFolders.Clear();
        _apps.Volumes.Folders.Clear();
        Hosts.All.ForEach(static host => host.Node.Start());
        Machines.ForEach(static machine => machine.Start());
    }

    async Task UploadLostObjectsAsync()
    {
        var node = Cluster.Nodes[0];
        var page = Part.Expect<CheckPage>(await Cluster.FilesAsync(node, new CheckRequest(ObjectPart.Bucket)));
        foreach (var damaged in page.Items.Where(static one => one.State == DamageState.Lost))
            await _objects.WriteAsync(node, damaged.Key);
        if (await Cluster.FilesAsync(node, new CheckRequest(SpaceClient.Bucket)) is CheckPage spaces
            && spaces.Items.Any(static one => one.State == DamageState.Lost))
            await _spaces.ReplaceAsync(node);
    }
}
