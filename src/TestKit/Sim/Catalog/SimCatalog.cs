using QuilActors.Protocols.Consensus;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.OpenChain;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.TestKit.Sim.Catalog;

/// <summary>The built-in systems, workloads and checks. Tests derive from it to add their own.</summary>
class SimCatalog : ISimCatalog
{
    /// <summary>The shard bits of networks that have a workload.</summary>
    const int ShardBits = 2;

    const string House = "house";
    const string Files = "files";
    const string FilesFound = "stored-objects-found";
    const string Churn = "churn";
    const string ObjectsWhole = "objects-whole";
    const string NothingLeft = "nothing-left";

    const string Coins = "coins";
    const string CoinsAddUp = "coins-add-up";
    const string Members = "members";
    const string MembersBack = "members-back";
    const string Shards = "shards";
    const string ShardsSteady = "shards-steady";

    readonly SortedDictionary<string, Action<ScenarioRun>> _systems = new(StringComparer.Ordinal);
    readonly SortedDictionary<string, Action<ScenarioRun, WorkloadSettings>> _workloads = new(StringComparer.Ordinal);
    readonly SortedDictionary<string, Action<ScenarioRun>> _always = new(StringComparer.Ordinal);
    readonly SortedDictionary<string, Func<ScenarioRun, bool>> _eventually = new(StringComparer.Ordinal);
    readonly SortedDictionary<string, Action<ScenarioRun>> _sometimes = new(StringComparer.Ordinal);

    /// <summary>Registers the full production node as the system <c>house</c>.</summary>
    public SimCatalog()
    {
        _systems.Add(House, run =>
        {
            run.Part(world => HouseNetwork.Build(
                world, run.Scenario.Nodes, DurabilityCatalog.Adapt(run, SettingsOf(run.Scenario) with
                {
                    Crypto = run.Scenario.Crypto,
                    ShardBits = run.Scenario.Workload.Count > 0 ? ShardBits : 0,
                    Newcomers = run.Scenario.Workload.Any(workload => workload.Kind == Members) ? 1 : 0,
                })));
            if (run.Scenario is { Upgrades: true, Level: < ChainLevel.Highest })
                UpgradeOperator.Of(run).Schedule();
            if (run.Scenario.Holders > 0)
                StorageOperator.Of(run).Start();
            // These checks compare with the heads at the end of the faults, so they must watch from the start.
            if (run.Scenario.Eventually.Any(check => HouseChecks.Eventually.ContainsKey(check.Name)))
                Checks(run);
        });
        _always.Add("builtin", _ => { });
        _always.Add(MessageChanges.Name, _ => { });
        foreach (var (name, install) in HouseChecks.Always)
            _always.Add(name, run => install(Checks(run)));
        foreach (var (name, holds) in HouseChecks.Eventually)
            _eventually.Add(name, run => holds(Checks(run)));
        foreach (var (name, install) in HouseChecks.Sometimes)
            _sometimes.Add(name, run => install(Checks(run)));
        _workloads.Add(Files, (run, settings) => run.Part(world => new HouseWorkloads(world)).AddFiles(settings));
        AddAsked(FilesFound, run => run.Part<HouseWorkloads>().AllAreFound());
        _workloads.Add(Churn, (run, settings)
            => run.Part(world => new ObjectChurn(world)).Add(settings, run.Scenario.Horizon));
        AddAsked(ObjectsWhole, run => run.Part<ObjectChurn>().AllAreWhole());
        AddAsked(NothingLeft, run => run.Part<ObjectChurn>().NothingIsLeft());
        _workloads.Add(Coins, (run, settings) => run.Part(world => new CoinPayments(world, run.Part<HouseNetwork>()))
            .Add(settings, run.Scenario.Horizon));
        _workloads.Add(Members, (run, settings)
            => run.Part(world => new MembershipChurn(world)).Add(settings, run.Scenario.Horizon));
        AddAsked(MembersBack, run => run.Part<MembershipChurn>().AllAreBack());
        _workloads.Add(Shards, (run, settings)
            => run.Part(world => new ReshardingChurn(world)).Add(settings, run.Scenario.Horizon));
        AddAsked(ShardsSteady, run => run.Part<ReshardingChurn>().AllAreSteady());
        AddAsked(CoinsAddUp, run => run.Part<CoinPayments>().AddUp());
        _workloads.Add(WalletPayments.Workload, static (run, settings) => WalletPayments.Of(run).Add(settings));
        _eventually.Add(WalletPayments.Check, static run => WalletPayments.Of(run).IsAudited);
        foreach (var name in (string[])[WalletPayments.Killed, WalletPayments.Reverted, WalletPayments.Combined])
            _sometimes.Add(name, static _ => { });
        _workloads.Add(TicketWorkload.Kind, (run, settings)
            => run.Part(world => new TicketWorkload(world, run.Part<HouseNetwork>())).Add(settings));
        _eventually.Add(TicketWorkload.ArePaid, run => run.Part<TicketWorkload>().HaveAllPaid());
        foreach (var name in TicketWorkload.Coverage)
            _sometimes.Add(name, _ => { });
        DurabilityCatalog.Register(_workloads.Add, _always.Add, AddAsked, _sometimes.Add);
        _systems.Add(OpenCatalog.System, OpenCatalog.Build);
        OpenCatalog.Register(_workloads.Add, _always.Add, AddAsked, _sometimes.Add);
    }

    /// <summary>Fault points of the product, by name.</summary>
    public static IReadOnlyList<string> FaultPoints => Actors.FaultPointNames.All;

    /// <inheritdoc />
    public IReadOnlyDictionary<string, Action<ScenarioRun>> Systems => _systems;

    /// <inheritdoc />
    public IReadOnlyList<string> FaultPointsOf(string system) => system == House ? FaultPoints : [];

    /// <inheritdoc />
    public IReadOnlyDictionary<string, Action<ScenarioRun, WorkloadSettings>> Workloads => _workloads;

    /// <inheritdoc />
    public IReadOnlyDictionary<string, Action<ScenarioRun>> Always => _always;

    /// <inheritdoc />
    public IReadOnlyDictionary<string, Func<ScenarioRun, bool>> Eventually => _eventually;

    /// <inheritdoc />
    public string? WorkloadOf(string eventually) => eventually switch
    {
        FilesFound => Files,
        ObjectsWhole or NothingLeft => Churn,
        CoinsAddUp => Coins,
        WalletPayments.Check => WalletPayments.Workload,
        TicketWorkload.ArePaid => TicketWorkload.Kind,
        MembersBack => Members,
        ShardsSteady => Shards,
        _ => null,
    };

    /// <inheritdoc />
    public IReadOnlyDictionary<string, Action<ScenarioRun>> Sometimes => _sometimes;

    string? ISimCatalog.Misfit(Scenario scenario) => OpenCatalog.Misfit(scenario) ?? TicketWorkload.Misfit(scenario);

    /// <summary>Adds a system under test.</summary>
    protected void AddSystem(string name, Action<ScenarioRun> build) => _systems.Add(name, build);

    /// <summary>Adds a safety invariant.</summary>
    protected void AddAlways(string name, Action<ScenarioRun> install) => _always.Add(name, install);

    /// <summary>Adds a liveness condition.</summary>
    protected void AddEventually(string name, Func<ScenarioRun, bool> holds) => _eventually.Add(name, holds);

    void AddAsked(string name, Func<ScenarioRun, bool> holds)
        => _eventually.Add(name, run => run.Part(world => new PolledChecks(world)).Holds(name, () => holds(run)));

    static HouseSettings SettingsOf(Scenario scenario)
    {
        var settings = scenario.Pace == Pace.Devnet ? HouseSettings.Devnet : new HouseSettings();
        return TicketWorkload.Adapt(scenario, settings) with
        {
            SquaringTime = scenario.Squaring ?? settings.SquaringTime,
            Level = scenario.Level,
            Holders = scenario.Holders,
            Keep = scenario.Keep is { } frames ? new KeepRule(Frames: (ulong)frames) : KeepRule.All,
        };
    }

    static HouseChecks Checks(ScenarioRun run) => run.Part(world => new HouseChecks(world, run.Part<HouseNetwork>()));
}
