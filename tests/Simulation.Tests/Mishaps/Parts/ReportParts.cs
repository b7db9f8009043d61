using QuilActors.Actors.Apps;
using QuilActors.Actors.Logs;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Logs;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Simulation.Tests.Alerts;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Durability;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>Each record is an event, which is listed and reaches the operator's channel.</summary>
sealed class AlertPart(Cluster cluster, OutsideServices outside) : Part("events and notifications", cluster)
{
    public override bool IsRestored => false;

    public override async Task WriteAsync(SimNode node, string record)
    {
        if (await Cluster.CallAsync(node, AlertCalls.AddChannel(OutsideServices.Ops)) is var added
            && added.Code != AlertCalls.ChannelExists)
            added.Open();
        await CallAsync(node, AlertCalls.EnableDns(new(DnsHook.Program, ["example.org"], 30, ""), []));
        await CallAsync(node, AlertCalls.Raise(new NetworkEvent(NetworkEvent.Test, record, record)));
    }

    public override async Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
    {
        var table = Expect<LocalTable>(await Cluster.FilesAsync(node, new GetLocalTable())).Rows;
        return NetworkEvents.After(Expect<TableTransaction>(table), 0).Select(static one => one.Subject)
            .Intersect(outside.Messages.SelectMany(static one => one.Events).Select(static one => one.Subject));
    }
}

/// <summary>Each record is a line of an app's log that was stored. It may expire after a week.</summary>
sealed class LogPart(Cluster cluster) : Part("logs and samples", cluster)
{
    readonly Dictionary<string, long> _times = [];

    public override bool IsRestored => false;

    public override bool Expires => true;

    public override async Task WriteAsync(SimNode node, string record)
    {
        var (runtime, app) = await FindAsync(node);
        var isStored = await Cluster.RunAsync(node, async actors =>
        {
            _times[record] = actors.Logs!.Now;
            runtime.Activity.Log(app, record, "");
            return await actors.Logs.FlushAsync();
        });
        if (isStored is not true)
            throw Failure("the line was not stored");
        await Cluster.SleepAsync(1);
    }

    public override async Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
    {
        var (_, app) = await FindAsync(node);
        return Expect<IEnumerable<string>>(await Cluster.RunAsync(node, async actors =>
        {
            var query = new AppLogQuery(app.Name) { CallId = "" };
            var page = await new LogQueries(actors.Logs!).ReadLinesAsync(app.Serial, query);
            var oldest = actors.Logs!.Now - LogRetention.KeepMs;
            return page.Lines.Select(static line => line.Text).Concat(wanted.Where(one => _times[one] < oldest));
        }));
    }

    async Task<(AppRuntime, DeployedApp)> FindAsync(SimNode node)
    {
        var runtime = Expect<AppRuntime>(await Cluster.FilesAsync(node, new GetAppRuntime(HasApp: false)));
        return (runtime, Expect<DeployedApp>(runtime.Scope.Ports.Directory.Find(CounterApp.Name)));
    }
}
