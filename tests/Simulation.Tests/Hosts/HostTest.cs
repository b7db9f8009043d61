using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests.Hosts;

/// <summary>Base class of the tests of three members with hosts. An app appends each request to a list in its data, if
/// it has any, and answers with the list.</summary>
public abstract class HostTest : IDisposable
{
    private protected const string App = "shop";

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    private protected HostTest(HouseSettings? house = null)
    {
        var scenario = new Scenario { Seed = 1, Always = [], FaultPoints = 0, Chaos = Chaos.Fifo };
        Cluster = Cluster.Of(new ScenarioRun(scenario, new SimCatalog()));
        Network = HouseNetwork.Build(
            World, 3, (house ?? new()) with { HasServices = true, Apps = Apps, Dials = 3, KnowsNames = true });
        Hosts = new(Cluster, Network, Apps);
        Run(10);
        Await(() => Cluster.FilesAsync(Members[0], new CreateBucket(AppNames.Bucket)));
    }

    private protected static AppProcess Stateless { get; } = new() { Web = App };

    private protected static AppProcess WithVolume { get; } = Stateless with { Volumes = ["/files"] };

    private protected static AppProcess WithDatabase { get; } = Stateless with { HasDatabase = true };

    private protected Cluster Cluster { get; }

    private protected HouseNetwork Network { get; }

    private protected SimHosts Hosts { get; }

    private protected SimApps Apps { get; } = new();

    private protected World World => Cluster.World;

    private protected IReadOnlyList<SimNode> Members => Cluster.Nodes;

    private protected SimProcesses Processes => Apps.Processes;

    private protected SimNode Via => Members.First(static one => one.IsUp);

    private protected SimHost Primary => Hosts.PrimaryOf(App)!;

    private protected DeployedApp Live => AppCalls.ReadApp(Call(AppCalls.Get(App)));

    private protected SimHost Standby
        => Hosts.All.Single(host => host.Identity.PublicKey == Live.Plan!.Standby!.Member);

    public void Dispose()
    {
        World.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected void Run(double seconds) => World.Run(TimeSpan.FromSeconds(seconds));

    private protected T Await<T>(Func<Task<T>> start) => World.Await(start, Patience);

    private protected void Finish(Func<Task> start) => Await(async () =>
    {
        await start();
        return true;
    });

    /// <summary>Changes the world from within, as faults must.</summary>
    private protected void Do(Action fault)
    {
        World.After(TimeSpan.Zero, fault);
        Run(0.001);
    }

    private protected void Until(Func<bool> holds, double seconds)
    {
        for (var end = World.Now + TimeSpan.FromSeconds(seconds); !holds(); Run(0.25))
            Assert.True(World.Now < end, string.Join('\n', World.Explain!().Prepend($"not within {seconds} s")));
    }

    private protected Answer Call(Call call) => Await(() => Cluster.CallAsync(Via, call));

    private protected SimHost[] AddHosts(int count, string pool = SimHosts.Pool)
        => Await(() => Hosts.AddAsync(count, pool));

    private protected Task<RolloutProgress?> DeployAsync(AppProcess process, string pool = SimHosts.Pool)
    {
        Processes.Programs.TryAdd(process.Web!, ServeAsync);
        var deploy = AppCalls.Deploy(new() { Name = process.Web!, Process = process }, options: new() { Pool = pool });
        return ProcessWorkload.RollOutAsync(Cluster, Via, deploy);
    }

    /// <summary>The app is named after its command. Its standby is ready afterwards.</summary>
    private protected void Deploy(AppProcess process, string pool = SimHosts.Pool)
    {
        Assert.Null(Assert.IsType<RolloutProgress>(Await(() => DeployAsync(process, pool))).Error);
        Assert.True(Request("a", app: process.Web!).IsOk);
        Run(12);
    }

    private protected async Task<SimResponse> RequestAsync(string record, SimNode? via = null, string app = App)
        => await Cluster.RunAsync(via ??= Via, async _ => await Processes.RequestAsync(via, app, record))
            as SimResponse ?? new(502, $"{via} has stopped");

    /// <summary>An empty record only reads.</summary>
    private protected SimResponse Request(string record = "", SimNode? via = null, string app = App)
        => Await(() => RequestAsync(record, via, app));

    /// <summary>Writes five records a second through the members that run, and then finds all that were acknowledged.
    /// </summary>
    /// <returns>The responses that were failures.</returns>
    private protected SimResponse[] UnderLoad(Action faults)
    {
        var (requests, isOn) = (new Dictionary<string, Task<SimResponse>>(), true);
        World.Every(TimeSpan.FromMilliseconds(200), () =>
        {
            if (isOn && Cluster.NewName("w") is var record)
                requests[record] = RequestAsync(record, Cluster.Pick(World.Stream("load")));
        });
        faults();
        isOn = false;
        var responses = Await(() => Task.WhenAll(requests.Values));
        var acknowledged = requests.Keys.Where((_, index) => responses[index].IsOk).ToList();
        Assert.NotEmpty(acknowledged);
        Assert.Empty(acknowledged.Except(Request().Text.Split(' ')));
        return [.. responses.Where(static one => !one.IsOk)];
    }

    private protected string IssuesAt(SimNode member) => string.Join('\n',
        Assert.IsType<AppsHealth>(Await(() => Cluster.FilesAsync(member, new GetAppsHealth()))).Issues
            .Select(static one => $"{one.Message}; {one.Fix}"));

    private protected AppRuntime RuntimeOf(SimNode member)
        => Assert.IsType<AppRuntime>(Await(() => Cluster.FilesAsync(member, new GetAppRuntime(HasApp: true))));

    private protected bool HasCopy(SimHost host) => Apps.Volumes.Folders.Keys.Any(one => one.Node == host.Node);

    Task<int> ServeAsync(SimInstance process) => process.ServeAsync(record =>
    {
        if (process.Spec is { Volume: null, DataFolder: null })
            return Task.FromResult(record);
        if (record.Length > 0)
            Apps.DatabaseOf(process).Append(record);
        return Task.FromResult(Apps.DatabaseOf(process).Records);
    });
}
