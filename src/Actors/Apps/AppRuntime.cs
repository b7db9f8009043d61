using Akka.Actor;
using QuilActors.Actors.Files;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Services;

namespace QuilActors.Actors.Apps;

/// <summary>The parts of the app platform that actors and gateways share. It is created once, with the first app.
/// </summary>
[Secret]
sealed class AppRuntime
{
    readonly Lock _measuring = new();
    readonly UsageSampler _usage;

    public AppRuntime(ActorSystem system, IActorRef os, ServicesSettings node, IPoolHosts hosts)
    {
        var ports = node.Ports.Apps!;
        var receipts = new ReceiptStore(os, ports.Objects, node.Ports.Identity, node.Ports.Genesis.Filter);
        var router = new HostCallRouter(os, ports.Bindings, node.Account);
        var runner = new FunctionRunner(system, os, node.Account, ports);
        var members = new AppMembers(node) { Hosts = hosts };
        Activity = new AppActivity(system, ports);
        LocalApps = new LocalApps(system, ports, members);
        Requests = new RequestLog(system, ports, members.NameOf);
        _usage = new UsageSampler(LocalApps);
        var snapshots = new SnapshotRoom(system, node.Ports.RandomBytes);
        var caches = new MemberCaches(system, node.Ports, LocalApps);
        var report = new OwnReport(system, ports, members.Self, LocalApps, snapshots, caches);
        var channel = new AppPeerChannel(system, node, os, members, Activity, report.Build);
        Shutdown = new ProcessShutdown(system, LocalApps, members);
        var processRouter = new ProcessRouter(system, new(os), LocalApps, members);
        Scope = new AppScope(ports)
        {
            System = system,
            Os = os,
            Account = node.Account,
            Self = node.Ports.Identity.PublicKey,
            RandomBytes = node.Ports.RandomBytes,
            Room = UploadRoom.Of(node.Ports),
            Snapshots = snapshots,
            Calls = new AppInvoker(system, runner, Activity, router, receipts, node.Ports.RandomBytes)
            {
                Processes = ports.ProcessEvents,
            },
            Peers = channel,
            Router = processRouter,
        };
        PeersProps = AppPeersActor.Props(node, members, channel);
        MemberDirectory = channel;
        Machines = members;
        Members = new MemberQueries(system, members, channel);
        Findings = new AppFindings(Scope, LocalApps, report, Members);
        ports.Databases?.Caches.Others["databases"] = new IdleDatabases(Scope, LocalApps).ShrinkAsync;
        ReportsProps = ReportCollector.Props(report, Findings, caches);
        Handover = new AppHandover(Scope, LocalApps, members, Members);
        Processes = new ProcessClient(Scope, LocalApps, members, channel);
        Verifier = new ReceiptVerifier(Scope, receipts, members);
        if (ports.Meter is { } meter)
        {
            AppMetrics.Register(meter, Activity, MeasureUsage);
            ProcessMetrics.Register(meter, LocalApps);
            ProcessMetrics.Register(meter, ports.Tcp);
            if (ports.Databases is { } databases)
            {
                DatabaseMetrics.Register(meter, databases);
                new VolumeMetrics(meter, Scope.Ports, Scope.Peers).Register();
            }
        }
    }

    public AppScope Scope { get; }

    public AppActivity Activity { get; }

    public RequestLog Requests { get; }

    public LocalApps LocalApps { get; }

    public ProcessShutdown Shutdown { get; }

    public AppHandover Handover { get; }

    public IAppProcesses Processes { get; }

    public MemberQueries Members { get; }

    public IMemberDirectory MemberDirectory { get; }

    public IMachines Machines { get; }

    public ReceiptVerifier Verifier { get; }

    public AppFindings Findings { get; }

    public Props PeersProps { get; }

    public Props ReportsProps { get; }

    /// <summary>Adds what this node's sandboxes have used since the last call to the <see cref="Activity"/>.</summary>
    public void MeasureUsage()
    {
        lock (_measuring)
        {
            foreach (var (app, processor, memory) in _usage.Take())
                Activity.RecordUsage(app.Serial, app.Name, processor, memory);
        }
    }
}
