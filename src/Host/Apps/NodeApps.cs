using System.Diagnostics.Metrics;
using System.Net;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Hosts;
using QuilActors.Actors.Ports;
using QuilActors.Gateways.Apps;
using QuilActors.Host.Hosts;
using QuilActors.Host.Net;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Sandbox;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Encryption;

namespace QuilActors.Host.Apps;

/// <summary>Composes a node's app platform in two steps: the ports before the actors start, and the gateway side after.
/// </summary>
sealed class NodeApps : IAsyncDisposable
{
    readonly TaskCompletionSource<AppPlatform> _platform = new(TaskCreationOptions.RunContinuationsAsynchronously);
    readonly Meter _meter = new("quil.apps");
    readonly NodeSettings _settings;
    readonly Lazy<RunnerClient> _runner, _taskRunner;
    readonly AppMachine _machine;
    readonly MemberAddresses _members;
    readonly Action<string> _warn;
    volatile MemberStreams? _streams;
    HostListener? _hosts;

    public NodeApps(
        NodeSettings settings, StorageKey key, bool isEncrypted, Func<long> spareBytes, Action<string> warn)
    {
        (_settings, _warn) = (settings, warn);
        // Separate processes, so that a task that ends its runner fails no call of an app.
        (_runner, _taskRunner) = (new(() => NewRunner(warn)), new(() => NewRunner(text => warn($"jobs: {text}"))));
        _members = new(
            settings, () => Ports!.Directory.All(), FetchMembersAsync, Dns.GetHostAddressesAsync, TimeProvider.System);
        _machine = new(settings, key, isEncrypted, _members, spareBytes, warn);
        var deferred = new DeferredPorts(new(() => _runner.Value), _platform.Task);
        Ports = new AppPorts(deferred, deferred, deferred)
        {
            Slots = settings.Apps.Slots,
            LogsRequests = settings.Logs.HasRequests,
            JobSlots = Math.Max(1, Environment.ProcessorCount / 2),
            Tasks = new(() => _taskRunner.Value.Tasks),
            Processes = new(() => _machine.Processes(deferred, deferred)),
            Functions = new(() => new FunctionHost(_machine.Sandbox.Value, deferred, deferred, TimeProvider.System)),
            ProcessEvents = deferred,
            DialMemberAsync = member => _streams?.DialAsync(member) ?? throw new IOException("the node is starting"),
            Meter = _meter,
            DescribeNetworkAsync = DescribeNetworkAsync,
            ServeHostAwsAsync = async (host, quota, stream, cancel)
                => await (await _platform.Task).Aws.ServeHostAsync(host, quota, stream, cancel),
            ServeHostTunnelAsync = async (host, quota, stream, cancel)
                => await (await _platform.Task).HostTunnels.ServeAsync(host, quota, stream, cancel),
            Databases = _machine.Databases with
            {
                HistoryDisk = () => DiskUsage.Of(settings.Node.Data),
                SharesHistoryDisk = () => DiskUsage.ShareSpace(settings.Node.Data, FolderOf("volumes")),
            },
        };
        Ports.Databases.Caches.Others["code"] = bytes => Blocking.RunAsync(() => ShrinkCode(bytes));
        TcpPorts = new(settings.Apps.Tcp, Ports.Directory, Ports.Tcp, TimeProvider.System, warn);
    }

    public AppPorts Ports { get; }

    public PublishedPorts TcpPorts { get; }

    /// <inheritdoc cref="AppMachine.Disk"/>
    public (long Free, long Total) Disk() => _machine.Disk();

    public BuildMachine CreateBuildMachine()
    {
        var caches = new BuildCaches(FolderOf("builds"));
        BuildMachine.RegisterMetric(_meter, () => caches.Bytes);
        Ports.Databases!.Caches.Others["builds"] = bytes => Task.FromResult(caches.ShrinkAtNextTrim(bytes));
        return new(_settings.Apps.Builds!, _machine.Sandbox, caches, () => _machine.SpareBytes(DiskUse.NewData),
            () => BuildMachine.SpareMemoryIn(_settings.Apps.Processes?.Cgroup));
    }

    /// <summary>Creates the platform, which the caller disposes of.</summary>
    public AppPlatform Connect(NodeServices node, TcpTransport transport)
    {
        var platform = new AppPlatform(node, Ports)
        {
            ParseConf = AppConf.Parse,
            TempFolder = FolderOf("uploads"),
            Domain = _settings.Apps.Domain,
            Outbound = _settings.Apps.Outbound,
            StartSql = AppMachine.StartSql,
            Confined = new(() => new ConfinedDatabases(Ports.Processes!.Value.Sandbox)),
            SpareBytes = _machine.SpareBytes,
            Disk = new AppDisk(FolderOf("")),
            IsBackingUp = () => DeletionHold.IsHeld(DataFolder.BlobsOf(_settings.Node.Data)),
            Network = new OutboundSockets(_members),
            RequireTcpPorts = TcpPorts.RequireUsable,
            OpenMemberStream = (member, cancel) => _streams!.OpenAsync(member, cancel),
        };
        _streams = new MemberStreams(transport, node.Services.Account, () => platform.Client.FindMembersAsync(),
            (stream, cancel) => platform.Instances.ServeAsync(stream, cancel));
        transport.OnDedicated = _streams.Accept;
        _hosts = new(transport, ServeHostAsync, fault => _warn($"a host's connection failed: {fault}"));
        transport.OnHost = _hosts.Accept;
        Ports.UrlOf = platform.UrlOf;
        _platform.SetResult(platform);
        return platform;
    }

    /// <inheritdoc cref="AppMachine.WarnAtEarlyExit"/>
    public void WarnAtEarlyExit(Action<string> warn) => _machine.WarnAtEarlyExit(warn);

    public async ValueTask DisposeAsync()
    {
        _platform.TrySetCanceled();
        if (_hosts is not null)
            await _hosts.DisposeAsync();
        if (_streams is not null)
            await _streams.DisposeAsync();
        if (_runner is { IsValueCreated: true, Value: IAsyncDisposable runner })
            await runner.DisposeAsync();
        if (_taskRunner.IsValueCreated)
            await _taskRunner.Value.DisposeAsync();
        await _machine.DisposeAsync();
        _meter.Dispose();
    }

    RunnerClient NewRunner(Action<string> warn) => new(RunnerClient.CacheFolder(FolderOf("code")),
        async (file, cancel) => await (await _platform.Task).Files.ReadAsync(file, cancel), warn);

    long ShrinkCode(long bytes) => RunnerClient.CacheFolder(FolderOf("code")) is var folder
        && DiskUsage.ShareSpace(_settings.Node.Data, folder) ? CodeCache.Shrink(folder, bytes, DateTime.UtcNow) : 0;

    async Task<IReadOnlyList<AppMember>> FetchMembersAsync()
    {
        try
        {
            return await (await _platform.Task).Client.FetchMembersAsync();
        }
        catch (Refusal)
        {
            throw new IOException("the node is starting or stopping");
        }
    }

    async Task<HostNetwork> DescribeNetworkAsync()
    {
        var (urls, members) = ((await _platform.Task).Urls, await _members.FindAsync(CancellationToken.None));
        return new()
        {
            Outbound = [.. _members.Allowed.Select(static origin => $"{origin}")],
            Addresses = [.. members.Addresses.Select(static address => $"{address}")],
            AppPorts = [.. members.AppPorts],
            Domain = urls.Domain,
            Port = urls.Port,
            IsSecure = urls.IsSecure,
            DiskBytes = _settings.Apps.Processes?.DiskBytes,
        };
    }

    async Task ServeHostAsync(IHostConnection connection)
    {
        try
        {
            await (await (await _platform.Task).Client.HostsAsync()).ServeAsync(connection);
        }
        catch (Refusal refusal)
        {
            connection.Close(refusal.Message);
        }
    }

    string FolderOf(string purpose) => _machine.FolderOf(purpose);
}
