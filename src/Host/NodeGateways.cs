using System.Diagnostics.Metrics;
using System.Net;
using Akka.Actor;
using Akka.Event;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Builds;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Gateways;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Builds;
using QuilActors.Gateways.Certificates;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Metrics;
using QuilActors.Gateways.Mqtt;
using QuilActors.Gateways.S3;
using QuilActors.Gateways.Spaces;
using QuilActors.Host.Apps;
using QuilActors.Host.Cluster;
using QuilActors.Host.Listeners;
using QuilActors.Host.Logging;
using QuilActors.Host.Net;
using QuilActors.Host.Servers;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Host;

/// <summary>Builds the gateways of a node whose actors have started, and opens their ports.</summary>
/// <param name="onStop">Registers a cleanup. The node runs them in reverse order.</param>
sealed class NodeGateways(
    NodeSettings settings, NodePorts ports, NodeCredentials credentials, ActorSystem system, NodeActors actors,
    MachineCluster? cluster, Action<Func<ValueTask>> onStop)
{
    /// <summary>The maximum number of request body blocks being read, and likewise being replicated. More add speed
    /// only on a long link, for which there is the <see cref="WriteWindow"/>.</summary>
    const int BodyBlocksMax = 8;

    /// <param name="skipDrain">Cancelled when another machine may already lead.</param>
    public async Task<GatewayServer> StartAsync(
        NodeApps apps, TcpTransport transport, Handover? handover, CancellationToken skipDrain,
        CancellationToken cancel)
    {
        ports.Feed.PortIssues = static () => [new(HealthModel.Startup, true, "the ports are opening", "wait")];
        var meter = Own(new Meter("quil"));
        var metrics = Own(new MetricsText(m => m.Name.StartsWith("quil", StringComparison.Ordinal)));
        NodeMetrics.Register(meter, metrics, ports.Feed);
        CostMetrics.Register(meter, system);
        Own(ActorMeters.Attach(system));
        var node = OpenServices(meter);
        node.Services.Audit = actors.Audit;
        actors.Audit?.FlushOnShutdown();
        actors.Logs?.FlushOnShutdown();
        var platform = apps.Connect(node, transport);
        onStop(platform.DisposeAsync);
        platform.Sweeper = KeptWorker.Start(
            system, AppFileSweeper.Props(node.Services.AskAsync, () => platform.Files), AppFileSweeper.Name);
        StopInOrder(platform.Sweeper);
        onStop(apps.TcpPorts.DisposeAsync);
        var s3 = BuildS3(node, platform);
        var relay = new RelayGateway(
            node.Files, s3.RefusalOfPutAsync, node.Metrics, TimeProvider.System, () => Clock.Now(system));
        relay.Measure(meter, ports.Feed);
        s3.Spaces = relay.HandleAsync;
        platform.ServeAws(s3.HandleAsync);
        var tls = OpenTls(node, apps);
        var mqtt = new MqttGateway(actors.Files, node.RootKeys, meter, settings.Mqtt.Origins)
        {
            Audit = actors.Audit,
            SubscriptionsMax = settings.Mqtt.SubscriptionsMax,
        };
        RetriedPort?[] mqttPorts =
        [
            await OpenMqttAsync(settings.Mqtt.Listen, mqtt, null),
            await OpenMqttAsync(settings.Mqtt.TlsListen, mqtt, tls.Certificates),
        ];
        var admin = BuildAdmin(node, metrics) with
        { Mqtt = mqtt, Apps = platform, Handover = handover, Certificates = tls.Acme };
        var follower = FollowSettings(ref admin);
        system.ActorOf(UsageActor.Props(actors.Net, admin.MeasureUsage!, apps.Ports), "usage");
        ports.Feed.ReplacedLibrary = new ReplacedLibraries(TimeProvider.System).Find;
        var builder = apps.CreateBuildMachine();
        var git = Own(new GitGateway(admin, apps.Ports, builder));
        var proxies = new TrustedProxies(settings.Gateway.TrustedProxies);
        var market = new MarketFilePage(new MarketEndpoints(admin).OpenFileAsync, TimeProvider.System);
        var hosts = new AppHosts(settings.Apps.Domain);
        var recorder = new RequestRecorder(() => platform.Requests, http => platform.Gateway.HandleAsync(http));
        RequestMetrics.Register(meter, metrics, () => platform.Requests?.Totals());
        var serveApp = ReadyProbe.Before(ports.Feed, tls.BeforeApps(relay.Before(git.Before(market.Before(
            host => hosts.IsFreeDomain(apps.Ports.Directory, host), HttpSpans.Around(
                "apps", http => AppAudit.RecordAsync(actors.Audit, http, recorder.HandleAsync)))))));
        if (cluster is not null)
        {
            // After the drain, during which a leader still accepts requests.
            onStop(() => new(DrainAsync(ProcessShutdown.ClusterLimit, skipDrain)));
            onStop(cluster.Gateway.Serve(proxies.Before(ServeRelayed), skipDrain).DisposeAsync);
        }
        var server = await GatewayServer.StartAsync(
            ListenersWith(tls.Certificates) with { Proxies = proxies }, s3, admin, node.Logs, cancel);
        // Opened last, so that its default port cannot displace one that the settings name.
        var appsPorts = cluster is null
            ? await OpenAppsAsync(proxies.Before(serveApp), tls.Certificates, node.Logs,
                () => DrainAsync(ProcessShutdown.Limit, skipDrain))
            : cluster.Gateway.Apps;
        platform.Advertised = () => tls.Advertised(appsPorts);
        ports.Feed.PortIssues = () => (appsPorts?.Issues(hasApps: apps.Ports.Directory.Count > 0) ?? [])
            .Concat(mqttPorts.Select(static port => port?.IssueOf(isNeeded: false)).OfType<HealthIssue>()
                .Select(static issue => issue with { Subject = "MQTT" }))
            .Concat(cluster?.View.Lost().Select(static machine => HealthModel.LostMachine(machine.Name)) ?? []);
        apps.TcpPorts.Start(() => platform.Tunnels);
        var builds = new BuildPorts(
            ports.Identity, apps.Ports, new BuildRunner(admin, builder, node.Logs), node.Services.AskAsync);
        StopInOrder(KeptWorker.Start(system, BuildWorker.Props(builds), BuildWorker.Name),
            KeptWorker.Start(system, RepositoryPoller.Props(builds), RepositoryPoller.Name));
        tls.Acme?.Start(system);
        follower?.Start(system, settings.Reload!.RestartAsync);
        return server;

        Task ServeRelayed(HttpContext http) => S3Relay.IsForApp(http) ? serveApp(http) : s3.HandleAsync(http);
    }

    NodeServices OpenServices(Meter meter)
    {
        var logs = Own(LoggerFactory.Create(builder => builder
            .SetMinimumLevel(Microsoft.Extensions.Logging.LogLevel.Warning).AddProvider(new ServerLog(system))));
        var graphs = GraphSetup.Open(settings.Node.Data, settings.Hg.Query, ports, actors.Shards, actors.Files, system);
        onStop(graphs.DisposeAsync);
        var distance = DistanceStatus.Of(system);
        var files = new FilesClient(AskFilesAsync)
        {
            System = system,
            WriteWindow = new(() => distance.Distance.Latest),
        };
        return new NodeServices(actors.Files, files,
            ServicesClient.Of(actors.Files, new(ports.Genesis.FirstFilter, ports.ClusterKey) { Keys = ports.Keys }),
            graphs, credentials,
            new NetworkTimeProvider(system), logs, new GatewayMetrics(meter));
    }

    async Task<object> AskFilesAsync(object message, CancellationToken cancel)
    {
        try
        {
            return await actors.Files.Ask<object>(message, Deadlines.Files, cancel);
        }
        catch (AskTimeoutException e)
        {
            throw new TimeoutException(e.Message, e);
        }
    }

    S3Gateway BuildS3(NodeServices node, AppPlatform platform)
    {
        var lambda = new Lazy<LambdaGateway>(() => new(platform, node.Services));
        var s3 = new S3Settings
        {
            OwnerId = ports.Genesis.FirstFilter.ToString(),
            FixedRegion = settings.Gateway.Region,
            AcceptsSignatureV2 = settings.Gateway.AcceptsSignatureV2,
            FormerOwnerId = ports.Identity.Address.ToString(),
            Limits = new AdmissionLimits { BodyBlocksMax = BodyBlocksMax },
        };
        if (settings.Gateway.Domain is { } domain)
            s3 = s3 with { Domains = [.. s3.Domains, domain] };
        return new S3Gateway(s3, node.Files, node.RootKeys, () => IsLagging(node.Time), node.Time,
            node.Metrics, node.Logs.CreateLogger<S3Gateway>())
        {
            Services = node.Services,
            Lambda = request => lambda.Value.HandleAsync(request),
        };
    }

    AdminContext BuildAdmin(NodeServices node, MetricsText metrics) => new()
    {
        Graphs = node.Graphs,
        System = system,
        Actors = actors,
        Feed = ports.Feed,
        Views = new AdminViews(ports.Admin),
        Files = node.Files,
        Services = node.Services,
        RootKeys = node.RootKeys,
        PolicyTime = node.Time,
        Buffers = new BlockBuffers(BodyBlocksMax, TimeProvider.System),
        Metrics = metrics,
        Token = credentials.Token.Value,
        CurrentToken = credentials.Token,
        Ports = ports,
        IsOpenToOthers = !IPAddress.IsLoopback(settings.Admin.Listen.Address),
        TrustsNetworkTokens = settings.Admin.TrustsNetworkTokens,
        AllowWrite = settings.Admin.AllowWrite,
        Genesis = ports.Genesis,
        Cluster = cluster?.Access,
        DashboardUrl = AdminAccess.DashboardUrl(settings.Admin),
        Config = settings.Listing,
        MeasureUsage = () => MachineUsage.Measure(settings.Node.Data, ports.Feed.Status?.Health),
        JournalBytes = () => new DirectoryInfo(settings.Node.Data).EnumerateFiles(DataFolder.JournalFile + "*")
            .Sum(file => file.Length),
    };

    /// <summary>Null unless the node is a server's.</summary>
    FollowedSettings? FollowSettings(ref AdminContext admin)
    {
        if (cluster is not null || settings.Reload is not { } reload
            || new SettingsFiles(settings, reload.Load, ServerHome.SiteFile) is not { AreOfServer: true } files)
            return null;
        var (survey, measure) = (new ServerSurvey(admin), admin.MeasureUsage!);
        var follower = new FollowedSettings(new(files, admin.Services!.AskAsync, ports.Identity.PublicKey,
            async () => ServerEndpoints.UnreadyAmong(await survey.RunAsync())), files.Name);
        onStop(follower.DisposeAsync);
        ports.Feed.SettingsIssues = follower.Issues;
        admin = admin with
        {
            ChangeSettings = follower.ChangeAsync,
            MeasureUsage = () => measure() with { Settings = follower.Applied },
        };
        return follower;
    }

    /// <summary>The ports of these actors are parts of the gateways, so they stop before the parts made earlier.
    /// </summary>
    void StopInOrder(params KeptWorker[] workers) => onStop(() => KeptWorker.StopAsync(workers));

    NodeTls OpenTls(NodeServices node, NodeApps apps)
    {
        var folder = new CertificateFolder(DataFolder.CertificatesOf(settings.Node.Data),
            new(ports.Identity.Seed.Span), line => system.Log.Warning("{0}", line));
        var tls = new NodeTls(settings, node.Services, apps.Ports.Directory, node.Time, folder);
        tls.Certificates?.Warn = line => system.Log.Warning("{0}", line);
        cluster?.Gateway.Certificates.Table = node.Services;
        onStop(() =>
        {
            cluster?.Gateway.Certificates.Table = null;
            return tls.DisposeAsync();
        });
        ports.Feed.CertificateIssues = now
            => tls.IssuesAt(now, [.. cluster?.Tls?.Periods() ?? [], .. cluster?.Certificate.Periods ?? []]);
        return tls;
    }

    /// <summary>A cluster machine has opened the gateway's ports itself.</summary>
    GatewayListeners ListenersWith(ServerCertificates? certificates)
        => new(cluster is null ? settings.Gateway.PlainListen : null, settings.Admin.Listen, settings.Admin.Socket)
        {
            Tls = cluster is null ? GatewayTls.At(settings.Gateway.Tls?.Listen, certificates) : null,
            AdminTls = GatewayTls.At(settings.Admin.TlsListen, certificates),
            IsPlainAdminOff = settings.Admin.IsPlainOff,
        };

    async Task<AppsPorts> OpenAppsAsync(
        RequestDelegate serve, ServerCertificates? certificates, ILoggerFactory logs, Func<Task> stopProcesses)
    {
        var open = await AppsPorts.OpenAsync(
            settings.Apps, certificates, serve, logs, line => system.Log.Warning("{0}", line));
        // The ports and the instances wait for the same requests, so their times must not add up.
        onStop(() => new(Task.WhenAll(open.DisposeAsync().AsTask(), stopProcesses())));
        return open;
    }

    /// <summary>Runs while shutdown handlers can still use their databases and bindings.</summary>
    async Task DrainAsync(TimeSpan limit, CancellationToken skipDrain)
    {
        if (skipDrain.IsCancellationRequested)
            return;
        try
        {
            var drain = new MemberDrain(system, actors.Files);
            foreach (var app in await drain.RunAsync(limit, handsOver: cluster is null).WaitAsync(skipDrain))
            {
                system.Log.Warning("app {0}: no majority confirmed the last state of its database, so writes during "
                    + "its shutdown may be discarded; acknowledged writes are safe", app);
            }
        }
        catch (Exception e) when (e is AskTimeoutException or OperationCanceledException or SchedulerException)
        {
            system.Log.Warning("the node cannot wait for its apps, and kills their processes: {0}", e.Message);
        }
    }

    async Task<RetriedPort?> OpenMqttAsync(IPEndPoint? listen, MqttGateway gateway, ServerCertificates? tls)
    {
        if (listen is null)
            return null;
        var port = new RetriedPort(listen, tls is null ? "quil.mqtt.listen" : "quil.mqtt.tls-listen",
            () => Task.FromResult<IAsyncDisposable>(MqttPort.Open(listen, gateway, tls)));
        onStop(port.DisposeAsync);
        await port.StartAsync(TimeProvider.System, line => system.Log.Warning("{0}", line));
        return port;
    }

    /// <summary>The next frame is over a slot late.</summary>
    bool IsLagging(TimeProvider time)
        => ports.Feed.Status?.Head is not { } head || time.GetUtcNow().UtcTicks - head.Timestamp.Ticks
            > (ports.Feed.SlotsPerFrame + 1) * ports.Genesis.Profile.SlotMilliseconds * TimeSpan.TicksPerMillisecond;

    T Own<T>(T part)
        where T : IDisposable
    {
        onStop(() =>
        {
            part.Dispose();
            return ValueTask.CompletedTask;
        });
        return part;
    }
}
