using Akka.Actor;
using Microsoft.Extensions.Logging;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Gateways.Files;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Apps;

/// <summary>The gateway side of a node's apps. Each part is created at its first use, so a node without apps loads none
/// of them. Thread-safe.</summary>
sealed class AppPlatform(NodeServices node, AppPorts ports) : IAsyncDisposable
{
    const int UploadBlocksMax = 8;

    readonly Lock _gate = new();
    readonly Stack<object> _created = new();
    readonly TaskCompletionSource<RequestDelegate> _aws = new();

    /// <summary>Parses app.conf. Absent settings take their values from the manifest, if one is given.</summary>
    public required Func<byte[], AppManifest?, AppManifest> ParseConf { get; init; }

    /// <summary>Holds archives during a deploy.</summary>
    public required string TempFolder { get; init; }

    /// <summary>The operator's parent domain for all apps; null for none.</summary>
    public string? Domain { get; init; }

    /// <summary>The origins that the operator allows.</summary>
    public IReadOnlyList<OutboundOrigin> Outbound { get; init; } = [];

    public required IOutboundNetwork Network { get; init; }

    public required OpenMemberStream OpenMemberStream { get; init; }

    public required StartSql StartSql { get; init; }

    public Lazy<IConfinedDatabases>? Confined { get; init; }

    /// <summary>The disk space that a use may still take.</summary>
    public required Func<DiskUse, long> SpareBytes { get; init; }

    /// <summary>Null if the node keeps no files of apps.</summary>
    public IAppDisk? Disk { get; init; }

    /// <summary>Whether a backup of this node is being created.</summary>
    public Func<bool> IsBackingUp { get; init; } = static () => false;

    /// <summary>Throws a <see cref="Refusal"/> if this node could not listen on a version's new TCP ports.</summary>
    public Action<AppManifest> RequireTcpPorts { get; init; } = static _ => { };

    /// <summary>The apps' port, which is null while it is not open, and whether it serves HTTPS.</summary>
    public Func<(int? Port, bool IsSecure)> Advertised { get; set; } = static () => default;

    /// <summary>The <see cref="AppFileSweeper"/>.</summary>
    public KeptWorker? Sweeper { get; set; }

    public IGuestRunner Runner => ports.Runner;

    public ITaskRunner Tasks => ports.Tasks?.Value ?? throw new Refusal(Refusal.Invalid, "this node runs no commands");

    public IFunctionHost Functions
        => ports.Functions?.Value ?? throw new Refusal(Refusal.Invalid, "this node runs no processes");

    public IProcessSandbox? Sandbox => ports.Processes?.Value.Sandbox;

    public Task<StackSupport> FindStackSupportAsync(CancellationToken cancel) => ports.FindStackSupportAsync(cancel);

    public AppsClient Client => field ?? Create(ref field, () => new AppsClient(node.Os, ports));

    /// <inheritdoc cref="AppsClient.Requests"/>
    public RequestLog? Requests => ports.Directory.Count > 0 ? Client.Requests : null;

    public AppFiles Files => field ?? Create(ref field, () => new AppFiles(node.Files, Buffers, node.Time));

    public IAppArchives Archives => field ?? Create(ref field, () => new AppArchives(Files));

    public AppDeployer Deployer => field ?? Create(ref field, () => new AppDeployer(
        node.Services, node.Files, Files, Runner, conf => ParseConf(conf, null), TempFolder, node.Time,
        within => Sweeper?.Actor.Tell(new SweepAppFiles(within), ActorRefs.NoSender)));

    public ProcessDeployer ProcessDeployer
        => field ?? Create(ref field, () => new ProcessDeployer(node.Services, Files, Deployer, ParseConf, TempFolder));

    public SourceUploads Uploads
        => field ?? Create(ref field, () => new SourceUploads(TempFolder, () => SpareBytes(DiskUse.NewData)));

    public BuildClient Builds => new(node.Services, Deployer, Files);

    public IAppObjects Objects => field ?? Create(ref field, () => new AppObjects(Access));

    public IAppBindings Bindings => field
        ?? Create(ref field, () => new AppBindings(Access, node.Services, node.Graphs, new(() => OutboundClient)));

    public AppGateway Gateway => field ?? Create(ref field, () => new AppGateway(
        new ServedApps(ports.Directory, Client.IsCompleteAsync, Client.InvokeAsync), new AppHosts(Domain),
        new PrivateAppGuard(node.Services, node.RootKeys, node.Time), new SiteServer(Sites),
        node.Logs.CreateLogger<AppGateway>())
    {
        Metrics = node.Metrics,
        RecordAsync = Client.RecordAsync,
        ProxyAsync = (http, app, host) => Instances.Proxy.ServeAsync(http, app, host),
        RecordProxied = Client.RecordProxied,
    });

    public SandboxAws Aws
        => field ?? Create(ref field, () => new(async http => await (await _aws.Task)(http), node.Logs));

    public IInstanceLinks Links
        => field ?? Create(ref field, () => new InstanceLinks(Aws.ServeAsync, TimeProvider.System)
        {
            ServeLinkAsync = (client, use, cancel) => Instances.Links.ServeAsync(client, use, cancel),
        });

    public HostTunnels HostTunnels => field ?? Create(ref field, () => new(Instances.Links, node.Logs));

    public InstanceGateway Instances => field ?? Create(ref field, () => new(ports.Directory, Client.RouterAsync,
        new(OpenAsync, TimeProvider.System, node.Logs) { IsHost = Client.IsHost }, new(Domain), StartSql));

    public AppTunnels Tunnels => Instances.Tunnels;

    public TcpConnections Connections => ports.Tcp;

    public IProcessEvents Events => field
        ?? Create(ref field, () => new ProcessEvents(Instances.Network, new AppHosts(Domain), TimeProvider.System));

    public DatabaseReports Databases => new(node.Services, Client, node.Time);

    public DatabaseTools DatabaseTools => field ?? Create(ref field, () => new DatabaseTools(
        node, cancel => new DatabaseStore(node.Os, Objects, cancel),
        new DatabaseCopies(Path.Combine(TempFolder, "databases"), SpareBytes, StartSql)
        {
            Volumes = ports.Databases?.Volumes,
            Confined = Confined,
            DiskFaults = ports.Databases?.DiskFaults,
        }, IsBackingUp, Client.FindMembersAsync));

    public AppRestore Restore
        => new(node, DatabaseTools, Deployer, Files, TempFolder, bytes => SpareBytes(DiskUse.NewData) >= bytes);

    public SqlRouter Sql => Instances.Sql;

    public AppUrls Urls => new(Domain, Advertised().Port, Advertised().IsSecure);

    BlockBuffers Buffers => field ?? Create(ref field, () => new BlockBuffers(UploadBlocksMax, node.Time));

    ObjectAccess Access
        => field ?? Create(ref field, () => new ObjectAccess(node.Files, node.Services, Buffers, node.Time));

    SiteFiles Sites => field ?? Create(ref field, () => new SiteFiles(Files, Access, node.Time));

    OutboundClient OutboundClient
        => field ?? Create(ref field, () => new OutboundClient(new OutboundRules(Outbound), Network));

    /// <summary>An app's URL on this node, without a final slash; null if the node has no port for apps.</summary>
    public string? UrlOf(string name) => Urls.Of(ports.Directory, name);

    /// <summary>The same for the network's own host name on that port.</summary>
    public string? OwnUrl => Urls.Own;

    /// <summary>Supplies the AWS APIs for sandboxes. They come last, because Lambda's is built on this platform.
    /// </summary>
    public void ServeAws(RequestDelegate handle) => _aws.SetResult(handle);

    public Task<AppDiskView> MeasureDiskAsync(CancellationToken cancel)
        => Databases.MeasureAsync(Disk, new(node.Os, Objects, cancel), cancel);

    public async ValueTask DisposeAsync()
    {
        object[] parts;
        lock (_gate)
            parts = [.. _created];
        foreach (var part in parts.OfType<IAsyncDisposable>())
            await part.DisposeAsync();
        foreach (var part in parts.OfType<IDisposable>())
            part.Dispose();
    }

    async Task<Stream> OpenAsync(Bytes32 machine, CancellationToken cancel)
    {
        try
        {
            return Client.IsHost(machine) ? await (await Client.HostsAsync()).OpenAsync(machine, cancel)
                : await OpenMemberStream(machine, cancel);
        }
        catch (Refusal refusal)
        {
            throw new IOException(refusal.Message, refusal);
        }
    }

    T Create<T>(ref T? part, Func<T> create)
        where T : class
    {
        lock (_gate)
        {
            if (part is null)
                _created.Push(part = create());
            return part;
        }
    }
}
