using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Durability;

namespace QuilActors.Simulation.Tests.Mishaps;

abstract class AppPart(string name, Cluster cluster) : Part(name, cluster)
{
    /// <summary>Makes a new version live.</summary>
    public abstract Task DeployAsync(SimNode node);

    protected async Task RollOutAsync(SimNode node, Call change)
    {
        if (Expect<RolloutProgress>(await ProcessWorkload.RollOutAsync(Cluster, node, change)).Error is { } error)
            throw Failure(error);
    }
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

    public override Task DeployAsync(SimNode node) => RollOutAsync(
        node, AppCalls.Deploy(new() { Name = App, Process = settings }, options: new() { Pool = Pool }));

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
        var hasAddOn = settings is { Web: not null, Stack: not null };
        if (hasAddOn && process.Spec.Container is not { IsService: true })
            return process.ServeAsync(record => apps.Processes.CallAsync(process, "postgres", record));
        if (hasAddOn && SimPostgres.FindMismatch(apps, process) is { } mismatch)
            throw new IOException(mismatch);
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
/// the first write, since a network may begin below the level of links. The other's data is first
/// undeleted, upgraded and given a new password, and its server starts only on data that fits it.</summary>
sealed class LinkPart(Cluster cluster, SimApps apps) : AppPart("links and maintained databases", cluster)
{
    const string App = "reports", Service = "postgres";

    readonly ProcessPart _data = new("linked data", cluster, apps, SimServices.WithPostgres(
        new() { Web = "orders" }, "orders"));
    int _stepsDone;

    public override int Level => ChainLevel.Defaults;

    public override Task DeployAsync(SimNode node) => Client.DeployAsync(node);

    public override async Task WriteAsync(SimNode node, string record)
    {
        Func<SimNode, Task>[] steps =
        [
            _data.SetUpAsync, via => _data.WriteAsync(via, ""),
            via => DeleteByAsync(via, AppCalls.Remove(_data.App, withData: true)),
            via => CallAsync(via, DatabaseToolCalls.Undelete(_data.App, null)), _data.DeployAsync, UpgradeAsync,
            via => RollOutAsync(via, AppCalls.ChangePostgresPassword(_data.App)), LinkAsync,
        ];
        for (; _stepsDone < steps.Length; _stepsDone++)
            await steps[_stepsDone](node);
        await Client.WriteAsync(node, record);
    }

    public override Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
        => Client.ReadAsync(node, wanted);

    ProcessPart Client => new(Name, Cluster, apps, new() { Web = App });

    async Task UpgradeAsync(SimNode node)
    {
        SimPostgres.AddScripts(apps);
        var lease = AppCalls.Read<UploadLease>(await Cluster.CallAsync(node, FileCleanup.BeginUpload()));
        var image = SimPostgres.Service(_data.App, SimPostgres.FirstMajor + 1);
        await RollOutAsync(node, AppCalls.UpgradePostgres(_data.App, null, image, lease.Id));
    }

    async Task LinkAsync(SimNode node)
    {
        apps.Processes.Programs[App] = process => process.ServeAsync(
            record => apps.Processes.CallAsync(process, $"{Service}.{_data.App}{AppLink.Domain}", record));
        await DeployAsync(node);
        await CallAsync(node, ProcessCalls.Link(App, new(_data.App, Service)));
    }
}
