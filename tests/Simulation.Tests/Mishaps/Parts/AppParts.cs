using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Durability;

namespace QuilActors.Simulation.Tests.Mishaps;

abstract class AppPart(string name, Cluster cluster) : Part(name, cluster)
{
    /// <summary>Makes a new version live.</summary>
    public abstract Task DeployAsync(SimNode node);
}

/// <summary>Each record is a stateful actor of a deployed app, which has counted to one.</summary>
sealed class ActorPart(Cluster cluster, SimApps apps) : AppPart("apps", cluster)
{
    public override Task SetUpAsync(SimNode node)
    {
        apps.Handlers[CounterApp.Name] = CounterApp.HandleAsync;
        return DeployAsync(node);
    }

    public override Task DeployAsync(SimNode node) => CallAsync(node, AppCalls.Deploy(CounterApp.Manifest));

    public override Task WriteAsync(SimNode node, string record) => InvokeAsync(node, record, "add");

    public override Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
        => WhereAsync(wanted, async id => await InvokeAsync(node, id, "total") == 1);

    public override async Task DeleteAsync(SimNode node, string record)
    {
        foreach (var className in (string[])[CounterApp.Counter, CounterApp.Ledger])
            await DeleteByAsync(node, ActorCalls.Remove(CounterApp.Name, new(className, record)));
    }

    async Task<int> InvokeAsync(SimNode node, string id, string method)
    {
        var call = Expect<AppCallResult>(await Cluster.RunAsync(node,
            async actors => await SimApps.InvokeAsync(actors.Files, CounterApp.Name, CounterApp.Request(id, method))));
        var output = call.IsOk ? SimGuest.JsonOf(call.Output)! : throw Failure(call.Detail);
        return (int?)output["result"] ?? throw Failure(output["message"]);
    }
}

/// <summary>A process app that appends to a list. Its first commit is so large that it is stored as an object.
/// </summary>
sealed class ProcessPart(string name, Cluster cluster, SimApps apps, AppProcess settings) : AppPart(name, cluster)
{
    /// <summary>Where it was last started.</summary>
    public SimNode? Primary { get; private set; }

    /// <summary>Null for the members.</summary>
    public string? Pool { get; init; }

    public string App => settings.Web ?? settings.Stack!.Web!.Service;

    public override async Task SetUpAsync(SimNode node)
    {
        apps.Processes.Programs[App] = ServeAsync;
        await Cluster.FilesAsync(node, new CreateBucket(AppNames.Bucket));
        await DeployAsync(node);
    }

    public override async Task DeployAsync(SimNode node)
    {
        var deploy = AppCalls.Deploy(new() { Name = App, Process = settings }, options: new() { Pool = Pool });
        if (Expect<RolloutProgress>(await ProcessWorkload.RollOutAsync(Cluster, node, deploy)).Error is { } error)
            throw Failure(error);
    }

    public override Task WriteAsync(SimNode node, string record) => RequestAsync(node, record);

    public override async Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
        => (await RequestAsync(node, "")).Split(' ');

    async Task<string> RequestAsync(SimNode node, string record)
    {
        var answer = await Cluster.RunAsync(node, async _ => await apps.Processes.RequestAsync(node, App, record));
        return answer is SimResponse { IsOk: true } response ? response.Text : throw Failure(answer);
    }

    Task<int> ServeAsync(SimInstance process)
    {
        if (process.Spec is { Volume: null, DataFolder: null })
            return process.ServeAsync(record => apps.Processes.CallAsync(process, "postgres", record));
        Primary = process.Node;
        var file = apps.DatabaseOf(process);
        return process.ServeAsync(record =>
        {
            if (file.Pages.Count == 0)
                file.Fill(5, SimPages.PageSize, Cluster.World.Stream(Name));
            if (record.Length > 0)
                file.Append(record);
            return Task.FromResult(file.Records);
        });
    }
}

/// <summary>An app without data, which keeps its records in another one through a link. Both are deployed at
/// the first write, since a network may begin below the level of links.</summary>
sealed class LinkPart(Cluster cluster, SimApps apps) : AppPart("links", cluster)
{
    const string App = "reports", Service = "postgres";

    readonly ProcessPart _data = new("linked data", cluster, apps, SimServices.WithPostgres(
        new() { Web = "orders" }, "orders"));
    bool _isLinked;

    public override int Level => ChainLevel.Defaults;

    public override Task DeployAsync(SimNode node) => Client.DeployAsync(node);

    public override async Task WriteAsync(SimNode node, string record)
    {
        if (!_isLinked)
            await LinkAsync(node);
        _isLinked = true;
        await Client.WriteAsync(node, record);
    }

    public override Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
        => Client.ReadAsync(node, wanted);

    ProcessPart Client => new(Name, Cluster, apps, new() { Web = App });

    async Task LinkAsync(SimNode node)
    {
        apps.Processes.Programs[App] = process => process.ServeAsync(
            record => apps.Processes.CallAsync(process, $"{Service}.{_data.App}{AppLink.Domain}", record));
        await _data.SetUpAsync(node);
        await DeployAsync(node);
        await CallAsync(node, ProcessCalls.Link(App, new(_data.App, Service)));
    }
}
