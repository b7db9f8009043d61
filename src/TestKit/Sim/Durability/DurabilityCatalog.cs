using Akka.Persistence;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Frames;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>The scenario names of the checked clients, the incidents and their checks.</summary>
static class DurabilityCatalog
{
    public const int DeleteAfterSeconds = 20;

    const string Chat = "chat", AppActors = "actors", Triggers = "triggers", Jobs = "jobs";
    const string ProcessRequests = "process-requests", ProcessChanges = "process-changes",
        ProcessKills = "process-kills";
    const string DatabaseRequests = "database-requests", DatabaseDeploys = "database-deploys";
    const string NobodyIsKicked = "nobody-is-kicked", SnapshotPaged = "snapshot-paged";

    static readonly (string Kind, Action<ScenarioRun, WorkloadSettings> Add)[] Workloads =
    [
        ("objects", (run, settings) => Objects(run).AddObjects(settings)),
        ("registers", (run, settings) => Objects(run).AddRegisters(settings)),
        ("multipart", (run, settings) => Objects(run).AddMultipart(settings)),
        ("shared-uploads", (run, settings) => Objects(run).AddSharedUploads(settings)),
        ("buckets", (run, settings) => Objects(run).AddBuckets(settings)),
        (SpaceWorkload.Kind, (run, settings) => new SpaceWorkload(Cluster.Of(run)).Add(settings)),
        ("queue", (run, settings) => Services(run).AddQueue(settings)),
        ("paged-queue", (run, settings) => Services(run).AddPagedQueue(settings)),
        ("keys", (run, settings) => Services(run).AddKeys(settings)),
        ("leases", (run, settings) => Services(run).AddLeases(settings)),
        ("retained", (run, settings) => new RecordWorkloads(Cluster.Of(run)).AddRetained(settings)),
        ("mqtt-session", (run, settings) => new MqttSessionWorkload(Cluster.Of(run)).Add(settings)),
        ("roles", (run, settings) => new RecordWorkloads(Cluster.Of(run)).AddRoles(settings)),
        (AuditWorkload.Kind, (run, settings)
            => new AuditWorkload(Cluster.Of(run), IncidentsOf(run), run.Part<HouseNetwork>()).Add(settings)),
        ("graph-transfers", (run, settings) => Graphs(run).AddTransfers(settings)),
        ("seats", (run, settings) => Graphs(run).AddSeats(settings)),
        (Chat, (run, settings) => new ChatWorkload(Cluster.Of(run), IncidentsOf(run)).Add(settings)),
        (AppActors, (run, settings) => run.Part(_ => new ActorWorkload(Cluster.Of(run), Apps(run))).Add(settings)),
        (Triggers, (run, settings) => run.Part(_ => new TriggerWorkload(Cluster.Of(run), Apps(run))).Add(settings)),
        (Jobs, (run, settings) => run.Part(_ => new JobWorkload(Cluster.Of(run), Apps(run))).Add(settings)),
        ("redeploys", (run, settings) => Apps(run).AddRedeploys(settings)),
        ("bad-deploys", (run, settings) => Apps(run).AddBadDeploys(settings)),
        (ProcessRequests, (run, settings) => Processes(run).AddRequests(settings)),
        (ProcessChanges, (run, settings) => Processes(run).AddChanges(settings)),
        (ProcessKills, (run, settings) => Processes(run).AddKills(settings)),
        (DatabaseRequests, (run, settings) => Databases(run).AddRequests(settings)),
        (DatabaseDeploys, (run, settings) => Databases(run).AddDeploys(settings)),
        ("volume-faults",
            (run, settings) => new VolumeFaults(Cluster.Of(run), Code(run)).Add(Databases(run), settings)),
        ("service-crashes", (run, settings) => Databases(run).AddServiceCrashes(settings)),
        ("linked-requests", (run, settings) => Databases(run).AddLinkedRequests(settings)),
        ("postgres-maintenance", (run, settings) => Databases(run).AddMaintenance(settings)),
        ("app-removals", (run, settings) => Databases(run).AddRemovals(settings)),
        (ForgedTunnels.Kind,
            (run, settings) => new ForgedTunnels(Cluster.Of(run), Hosts(run), Code(run).Processes).Add(settings)),
        (BuildWorkload.Kind, (run, settings) => Builds(run).Add(settings)),
        (SettingsWorkload.Kind, (run, settings) => SharedSettings(run).Add(settings)),
        ("crashes", Incident(incidents => incidents.CrashAsync())),
        ("power-losses", Incident(incidents => incidents.LosePowerAsync())),
        ("partitions", Incident(incidents => incidents.PartitionAsync())),
        ("lagging-members", Incident(incidents => incidents.LagAsync())),
        ("long-links", Incident(incidents => incidents.SpreadAsync())),
        ("broken-block-links", Incident(incidents => incidents.BreakBlockLinksAsync())),
        ("wiped-disks", Incident(incidents => incidents.WipeAsync())),
        ("restored-disks", Incident(incidents => incidents.RestoreAsync())),
        ("damaged-blocks", Incident(incidents => incidents.DamageAsync())),
        ("damaged-indexes", Incident(incidents => incidents.DamageIndexesAsync())),
        ("wrong-clocks", Incident(incidents => incidents.WrongClockAsync())),
        ("member-changes", Incident(incidents => incidents.ChangeMembersAsync())),
        ("key-rotations", (run, settings) => IncidentsOf(run).Add(settings, _ => Keys(run).RotateAsync())),
        ("revocations", (run, settings) => IncidentsOf(run).Add(settings, _ => Keys(run).RevokeAsync())),
        (AccountIncidents.OldBackups, AccountIncident(run => Account(run).RestoreAllAsync())),
        (AccountIncidents.RecentBackups, AccountIncident(run => Account(run).RestoreRecentAsync())),
        (AccountIncidents.SecondCopies, AccountIncident(run => Account(run).RunSecondCopyAsync())),
        (MarketFaults.EmptyEscrows, AccountIncident(run => StorageOperator.Of(run).Market!.RunOutAsync())),
        (MarketJobs.Kind, AddMarketJobs),
        ("shard-splits", (run, settings) => Cluster.Of(run).AddClients(settings, StorageOperator.Of(run).SplitAsync)),
        ("holder-crashes", HolderFault(faults => faults.CrashAsync())),
        ("holder-wipes", HolderFault(faults => faults.WipeAsync())),
        ("holder-rollbacks", HolderFault(faults => faults.RollBackAsync())),
        ("holder-old-logs", HolderFault(faults => faults.LoseLogsAsync())),
        ("holder-unmounts", HolderFault(faults => faults.UnmountAsync())),
        ("holder-damage", HolderFault(faults => faults.DamageAsync())),
        ("holder-full-disks", HolderFault(faults => faults.FillAsync())),
        ("holder-drains", HolderFault(faults => faults.DrainAsync())),
        (MarketFaults.Halts, HolderFault(faults => faults.Market.HaltAsync())),
        (MarketFaults.Departures, HolderFault(faults => faults.Market.DepartAsync())),
        .. HostFaults.Kinds.Select(one => (one.Kind, HostFault(one.Fault))),
    ];

    static readonly string[] HistoryCheckNames =
    [
        ObjectClient.Survive, ObjectClient.Intact, ObjectClient.WritesLinearizable, ObjectClient.ReadsLinearizable,
        AuditWorkload.Holds, KeyIncidents.OneHistory, SpaceWorkload.OneLog, SpaceWorkload.PartsStay,
        SpaceWorkload.Heals,
        ObjectWorkloads.OneWinner, ServiceWorkloads.InOrder, ServiceWorkloads.KeysSurvive, ServiceWorkloads.TokensRise,
        ChatWorkload.InOrder, ActorWorkload.CountOnce, TriggerWorkload.InOrder, RecordWorkloads.Survive,
        GraphWorkloads.SumKept, GraphWorkloads.BookedOnce, GraphWorkloads.Survive,
        AccountIncidents.Restorable, StaleCopy.Stops, MarketJobs.Holds,
        ProcessWorkload.ReleaseOnce, ProcessWorkload.NoFailedBuild, ProcessWorkload.NoFailedRequest,
        DatabaseWorkload.NoLostWrite, DatabaseWorkload.NoStaleRead, DatabaseWorkload.AtomicMigration,
        DatabaseWorkload.OwnData, ForgedTunnels.OnlyLinks,
        BuildWorkload.RunOnce, BuildWorkload.Stop, BuildWorkload.EndTruly, SettingsWorkload.OneAtATime,
    ];

    static readonly string[] HitNames =
    [
        ObjectWorkloads.Stored, ObjectWorkloads.Swapped, ObjectWorkloads.Conflicted, ObjectWorkloads.Retried,
        ObjectWorkloads.BucketKept, ObjectWorkloads.BucketGone, ObjectWorkloads.LifecycleRan,
        ObjectWorkloads.Completed, ObjectWorkloads.Aborted, RecordWorkloads.RetainedRead, RecordWorkloads.RoleRead,
        ServiceWorkloads.Delivered, ServiceWorkloads.KeyUsed, ServiceWorkloads.Granted, ChatWorkload.Delivered,
        ActorWorkload.Called, ActorWorkload.Sent, ActorWorkload.AlarmFired, ActorWorkload.RolledBack,
        ActorWorkload.RanAgain, TriggerWorkload.MessageHandled, TriggerWorkload.UploadHandled, TriggerWorkload.Retried,
        JobWorkload.Succeeded, AppDeployments.Redeployed, MqttSessionWorkload.Delivered,
        AppDeployments.Redriven, AppDeployments.AlarmFailed, MarketJobs.Succeeded, MarketJobs.Caught,
        ProcessWorkload.Served, ProcessWorkload.Woken, ProcessWorkload.Killed, ProcessWorkload.RolledOut,
        ProcessWorkload.Rejected, ProcessWorkload.Interrupted,
        DatabaseWorkload.Written, DatabaseWorkload.Moved, DatabaseWorkload.Migrated, DatabaseWorkload.Discarded,
        DatabaseWorkload.SegmentStored, DatabaseWorkload.SnapshotStored,
        VolumeFaults.Lagged, VolumeFaults.Filled, VolumeFaults.Killed, VolumeFaults.Interrupted, VolumeFaults.Returned,
        DatabaseWorkload.ServiceCrashed, DatabaseWorkload.ServiceKept, DatabaseWorkload.LinkWritten,
        DatabaseWorkload.Tunnelled, DatabaseWorkload.Upgraded, DatabaseWorkload.PasswordChanged,
        DatabaseWorkload.Undeleted, ForgedTunnels.Refused,
        BuildWorkload.Deployed, BuildWorkload.Repeated, BuildWorkload.Postponed, BuildWorkload.Killed,
        BuildWorkload.TimedOut, SettingsWorkload.Restarted, SettingsWorkload.Unwritable,
        GraphWorkloads.Transferred, GraphWorkloads.Booked, GraphWorkloads.Refused, GraphClient.Retried,
        GraphClient.Overlaid,
        AuditWorkload.Expired, AuditWorkload.LossReported,
        SpaceWorkload.Appended, SpaceWorkload.Conflicted, SpaceWorkload.Trimmed, SpaceWorkload.Woken,
        SpaceWorkload.Healed, SpaceWorkload.PartRead,
        SimLsmStore.Flushed, SimLsmStore.Merged, SimLsmStore.Reopened,
        SimIndexFolder.Resumed, SimIndexFolder.Rebuilt,
        Incidents.Crashed, Incidents.Partitioned, Incidents.Wiped, Incidents.Restored, Incidents.StaleQuorum,
        Incidents.Damaged, Incidents.ClockAhead, Incidents.ClockBehind, Incidents.Joined, Incidents.Paused,
        Incidents.Left, Incidents.PowerLost, Incidents.Forwarded, Incidents.LeaseRaised, Incidents.LeaderMoved,
        Incidents.BlocksFellBack,
        KeyIncidents.Rotated, KeyIncidents.Revoked, KeyIncidents.Missed, KeyIncidents.Interrupted,
        UpgradeOperator.Upgraded, StorageOperator.Split, BlockLedger.Released, BlockLedger.Retired, BlockLedger.Removed,
        HolderFaults.Crashed, HolderFaults.Wiped, HolderFaults.RolledBack, HolderFaults.Damaged, HolderFaults.Full,
        HolderFaults.Drained, MarketFaults.Halted, MarketFaults.Departed, MarketFaults.RanOut,
        HolderFaults.LogLost, HolderFaults.Unmounted, StorageOperator.Pruned, StaleCopy.Wrote, BlockLedger.Extended,
        AccountIncidents.AllRestored, AccountIncidents.OldKept, AccountIncidents.NewerFound,
        AccountIncidents.PhraseUsed, AccountIncidents.TwoCopies, AccountIncidents.ListWasProof,
        .. HostFaults.Hits,
    ];

    public static void Register(
        Action<string, Action<ScenarioRun, WorkloadSettings>> workload, Action<string, Action<ScenarioRun>> always,
        Action<string, Func<ScenarioRun, bool>> eventually, Action<string, Action<ScenarioRun>> sometimes)
    {
        foreach (var (kind, add) in Workloads)
            workload(kind, add);
        // The workloads report these themselves, so there is nothing to install.
        foreach (var name in HistoryCheckNames)
            always(name, _ => { });
        foreach (var name in HitNames)
            sometimes(name, _ => { });
        sometimes(SnapshotPaged, run => run.World.On<SaveSnapshot>((_, save) =>
        {
            if (save.Snapshot is PagedSnapshot)
                run.World.Hit(SnapshotPaged);
        }));
        always(NobodyIsKicked, run => run.World.AlwaysOn<MembershipStatus>(NobodyIsKicked,
            (node, standing) => standing.State == MemberState.Kicked ? $"{node} was kicked" : null));
        eventually(UpgradeOperator.Finishes, run => (run.World.Unmet = UpgradeOperator.Of(run).Unfinished()) is null);
        eventually("members-recover", run => Holds(run, Convergence.RecoveryAsync));
        eventually("everything-reads-back", run => Holds(run, Convergence.AuditAsync));
        eventually("stripes-whole", run => Holds(run, _ => StorageOperator.Of(run).UnsettledAsync()));
        eventually("replicas-agree", run => Holds(run, Convergence.ReplicasAsync));
    }

    /// <summary>With holders or one of these workloads, nodes have the services and the LSM, and all dial each other.
    /// </summary>
    public static HouseSettings Adapt(ScenarioRun run, HouseSettings settings)
        => settings.Holders == 0
            && !run.Scenario.Workload.Any(workload => Workloads.Any(known => known.Kind == workload.Kind)) ? settings
            : Economical(settings) with
            {
                HasServices = true,
                Audit = run.Scenario.Workload.Any(one => one.Kind == AuditWorkload.Kind) ? AuditWorkload.Small : null,
                Holders = MarketFaults.AreIn(run.Scenario) ? 0 : settings.Holders,
                Talks = run.Scenario.Workload.Any(workload => workload.Kind == Chat),
                Apps = run.Scenario.Workload.Any(one => one.Kind is AppActors or Triggers or Jobs or MarketJobs.Kind
                    or ProcessRequests or ProcessChanges or ProcessKills or DatabaseRequests or DatabaseDeploys
                    or BuildWorkload.Kind) ? Code(run) : null,
                Builds = Has(run, BuildWorkload.Kind) ? run.Part(_ => new SimBuilds()) : null,
                SharedSettings = Has(run, SettingsWorkload.Kind) ? run.Part(_ => new SimSettings()) : null,
                // A server gives its turn back when its health says that it serves.
                AdminTurn = Has(run, SettingsWorkload.Kind) ? TimeSpan.FromSeconds(2) : settings.AdminTurn,
            };

    /// <summary>Two shards, slots of twice the length and short storage proofs keep a seed cheap.</summary>
    public static HouseSettings Economical(HouseSettings settings) => settings with
    {
        FlushBytes = 8 << 10,
        Dials = int.MaxValue,
        ShardBits = 1,
        Storage = settings.Storage with
        {
            StripeAfter = TimeSpan.FromSeconds(4),
            DeleteAfter = TimeSpan.FromSeconds(DeleteAfterSeconds),
        },
        Heartbeat = 2 * settings.Heartbeat,
        Chain = settings.Chain with
        {
            StorageSteps = 1,
            IndexSteps = 1,
            ChallengeFrames = 8,
            CheckpointFrames = 4,
            ConfirmFramesMin = 4,
            SlotMilliseconds = 2 * settings.Chain.SlotMilliseconds,
            PulseMilliseconds = 2 * settings.Chain.PulseMilliseconds,
            MinSpacingMilliseconds = 2 * settings.Chain.MinSpacingMilliseconds,
        },
    };

    static bool Has(ScenarioRun run, string kind) => run.Scenario.Workload.Any(one => one.Kind == kind);

    static bool Holds(ScenarioRun run, Func<Cluster, Task<string?>> unmet)
        => (run.World.Unmet = run.World.Await(() => unmet(Cluster.Of(run)), TimeSpan.FromMinutes(10))) is null;

    static Action<ScenarioRun, WorkloadSettings> Incident(Func<Incidents, Task> incident)
        => (run, settings) => IncidentsOf(run).Add(settings, incident);

    static Action<ScenarioRun, WorkloadSettings> HolderFault(Func<HolderFaults, Task> fault) => (run, settings)
        => run.Part(_ => new HolderFaults(Cluster.Of(run), StorageOperator.Of(run))).Add(settings, fault);

    static Action<ScenarioRun, WorkloadSettings> HostFault(Func<HostFaults, Task> fault) => (run, settings)
        => run.Part(_ => new HostFaults(Cluster.Of(run), Hosts(run), Databases(run))).Add(settings, fault);

    static Action<ScenarioRun, WorkloadSettings> AccountIncident(Func<ScenarioRun, Task> incident)
        => (run, settings) => IncidentsOf(run).Add(settings, _ => incident(run));

    static void AddMarketJobs(ScenarioRun run, WorkloadSettings settings)
    {
        var jobs = new MarketJobs(Cluster.Of(run), StorageOperator.Of(run), Code(run));
        IncidentsOf(run).Add(settings, _ => jobs.RunAsync());
    }

    static AccountIncidents Account(ScenarioRun run) => run.Part(_ => new AccountIncidents(
        Cluster.Of(run), run.Part<HouseNetwork>(), run.Scenario.Holders > 0 ? StorageOperator.Of(run) : null));

    static KeyIncidents Keys(ScenarioRun run)
        => run.Part(_ => new KeyIncidents(Cluster.Of(run), IncidentsOf(run), run.Part<HouseNetwork>()));

    static Incidents IncidentsOf(ScenarioRun run) => run.Part(_ => new Incidents(Cluster.Of(run)));

    static SimApps Code(ScenarioRun run) => run.Part(_ => new SimApps());

    static SimHosts Hosts(ScenarioRun run)
        => run.Part(_ => new SimHosts(Cluster.Of(run), run.Part<HouseNetwork>(), Code(run)));

    static AppDeployments Apps(ScenarioRun run) => run.Part(_ => new AppDeployments(Cluster.Of(run), Code(run)));

    static ProcessWorkload Processes(ScenarioRun run)
        => run.Part(_ => new ProcessWorkload(Cluster.Of(run), Code(run).Processes));

    static DatabaseWorkload Databases(ScenarioRun run)
        => run.Part(_ => new DatabaseWorkload(Cluster.Of(run), Code(run)));

    static BuildWorkload Builds(ScenarioRun run) => run.Part(_ => new BuildWorkload(Cluster.Of(run),
        run.Part<SimBuilds>(), () => Has(run, SettingsWorkload.Kind) ? SharedSettings(run).LastRestart : null));

    static SettingsWorkload SharedSettings(ScenarioRun run)
        => run.Part(_ => new SettingsWorkload(Cluster.Of(run), run.Part<SimSettings>()));

    static ObjectWorkloads Objects(ScenarioRun run) => run.Part(_ => new ObjectWorkloads(Cluster.Of(run)));

    static GraphWorkloads Graphs(ScenarioRun run) => run.Part(_ => new GraphWorkloads(
        Cluster.Of(run), new GraphClient(Cluster.Of(run), run.Part<HouseNetwork>().Genesis.Placement)));

    static ServiceWorkloads Services(ScenarioRun run) => run.Part(_ => new ServiceWorkloads(Cluster.Of(run)));
}
