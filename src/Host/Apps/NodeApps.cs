using System.Diagnostics.Metrics;
using System.Net;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Ports;
using QuilActors.Gateways.Apps;
using QuilActors.Host.Net;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Apps;

/// <summary>Composes a node's app platform in two steps: the ports before the actors start, and the gateway side after.
/// </summary>
sealed class NodeApps : IAsyncDisposable
{
    readonly TaskCompletionSource<AppPlatform> _platform = new(TaskCreationOptions.RunContinuationsAsynchronously);
    readonly Meter _meter = new("quil.apps");
    readonly NodeSettings _settings;
    readonly Lazy<RunnerClient> _runner, _taskRunner;
    readonly Lazy<IProcessSandbox> _sandbox;
    readonly Lazy<IVolumeFiles> _volumes;
    readonly Func<long> _spareBytes;
    readonly Action<string> _warn;
    readonly BackgroundWork _deletions = new();
    readonly EncryptedCopies _encrypted;
    readonly EncryptedVolumes _encryptedVolumes;
    readonly MemberAddresses _members;
    readonly bool _isEncrypted;
    EventHandler? _onExit;
    volatile LevelStatus? _level;
    volatile MemberStreams? _streams;

    public NodeApps(
        NodeSettings settings, StorageKey key, bool isEncrypted, Func<long> spareBytes, Action<string> warn)
    {
        (_settings, _isEncrypted, _spareBytes, _warn) = (settings, isEncrypted, spareBytes, warn);
        var faults = new DiskFaults();
        _encrypted = new(FolderOf(EncryptedCopies.FolderName), key, () => SpareBytes(DiskUse.ExistingData), warn)
        { DiskFaults = faults };
        _encryptedVolumes = new(key, () => SpareBytes(DiskUse.ExistingData), warn)
        { OnNotice = warn, DiskFaults = faults };
        var databases = new DatabaseFiles(FolderOf("databases"))
        {
            SpareBytes = () => SpareBytes(DiskUse.NewData),
            RestoreBytes = () => SpareBytes(DiskUse.ExistingData),
            Grace = isEncrypted ? new(settings.Encryption.DatabaseGrace, TimeProvider.System, _deletions) : null,
            Encrypted = _encrypted,
        };
        DeletePlainCopies(isStarting: true, "uploads", "builds");
        NodeSandbox.DeleteLeftovers(settings, FolderOf("processes"));
        var plainVolumes = LastCopies.In(FolderOf("volumes")).Where(static one => !EncryptedVolumes.IsEncrypted(one));
        foreach (var kept in LastCopies.In(FolderOf("databases")).Concat(plainVolumes))
            warn($"{kept} is kept in plain text, as its log was unreadable; delete it once the app runs elsewhere");
        // Separate processes, so that a task that ends its runner fails no call of an app.
        (_runner, _taskRunner) = (new(() => NewRunner(warn)), new(() => NewRunner(text => warn($"jobs: {text}"))));
        _members = new(
            settings, () => Ports!.Directory.All(), FetchMembersAsync, Dns.GetHostAddressesAsync, TimeProvider.System);
        _sandbox = new(() => NodeSandbox.Create(settings, FolderOf("processes"), _members, faults));
        _volumes = new(() => NodeSandbox.Volumes(
            _sandbox.Value, FolderOf("volumes"), () => SpareBytes(DiskUse.NewData), () => _level?.Level ?? 0,
            _encryptedVolumes.Decrypt));
        if (settings.Apps.Processes is { IsIsolated: false })
            warn("quil.apps.sandbox is off, so process apps can read this node's keys and reach any address");
        var deferred = new DeferredPorts(new(() => _runner.Value), _platform.Task);
        Ports = new AppPorts(deferred, deferred, deferred)
        {
            Slots = settings.Apps.Slots,
            JobSlots = Math.Max(1, Environment.ProcessorCount / 2),
            Tasks = new(() => _taskRunner.Value.Tasks),
            Processes = new(() => new(_sandbox.Value, deferred, deferred, MachineMemory.Available)
            {
                IsDiskFull = () => DiskPolicy.IsExhausted(Disk()),
            }),
            Functions = new(() => new FunctionHost(_sandbox.Value, deferred, deferred, TimeProvider.System)),
            ProcessEvents = deferred,
            DialMemberAsync = member => _streams?.DialAsync(member) ?? throw new IOException("the node is starting"),
            Meter = _meter,
            Databases = new(databases)
            {
                IsGated = settings.Apps.HasOutputGate,
                Volumes = _volumes,
                DiskFaults = faults,
                DeletesVolumesAtStop = isEncrypted,
                HistoryDisk = () => DiskUsage.Of(settings.Node.Data),
                SharesHistoryDisk = () => DiskUsage.ShareSpace(settings.Node.Data, FolderOf("volumes")),
                HadVolumes = Directory.Exists(FolderOf("volumes")),
                SpareBytes = SpareBytes,
            },
        };
        Ports.Databases.Caches.Others["code"] = bytes => Blocking.RunAsync(() => ShrinkCode(bytes));
        TcpPorts = new(settings.Apps.Tcp, Ports.Directory, Ports.Tcp, TimeProvider.System, warn);
    }

    public AppPorts Ports { get; }

    public PublishedPorts TcpPorts { get; }

    /// <summary>The disk of the apps' working copies, which need not be that of the data folder.</summary>
    public (long Free, long Total) Disk() => DiskUsage.OfNearest(FolderOf("databases"));

    public BuildMachine CreateBuildMachine()
    {
        var caches = new BuildCaches(FolderOf("builds"));
        BuildMachine.RegisterMetric(_meter, () => caches.Bytes);
        Ports.Databases!.Caches.Others["builds"] = bytes => Task.FromResult(caches.ShrinkAtNextTrim(bytes));
        return new(_settings.Apps.Builds!, _sandbox, caches, () => SpareBytes(DiskUse.NewData),
            () => BuildMachine.SpareMemoryIn(_settings.Apps.Processes?.Cgroup));
    }

    /// <summary>Creates the platform, which the caller disposes of.</summary>
    public AppPlatform Connect(NodeServices node, TcpTransport transport, LevelStatus level)
    {
        _level = level;
        var platform = new AppPlatform(node, Ports)
        {
            ParseConf = AppConf.Parse,
            TempFolder = FolderOf("uploads"),
            Domain = _settings.Apps.Domain,
            Outbound = _settings.Apps.Outbound,
            StartSql = static (path, prefix) => ChildProcess.StartUnder(prefix ?? [], ChildProcess.SqlVerb, path),
            SpareBytes = SpareBytes,
            Disk = new AppDisk(FolderOf("")),
            IsBackingUp = () => DeletionHold.IsHeld(DataFolder.BlobsOf(_settings.Node.Data)),
            Network = new OutboundSockets(_members),
            RequireTcpPorts = TcpPorts.RequireUsable,
            OpenMemberStream = (member, cancel) => _streams!.OpenAsync(member, cancel),
        };
        _streams = new MemberStreams(transport, node.Services.Account, () => platform.Client.FindMembersAsync(),
            (stream, cancel) => platform.Members.ServeAsync(stream, cancel));
        transport.OnDedicated = _streams.Accept;
        Ports.UrlOf = platform.UrlOf;
        _platform.SetResult(platform);
        return platform;
    }

    /// <summary>A stop has a time limit, which can end the process before its volumes are encrypted.</summary>
    /// <param name="warn">It must write at once.</param>
    public void WarnAtEarlyExit(Action<string> warn)
    {
        if (_isEncrypted)
            _onExit = (_, _) => EncryptedVolumes.WarnOfPlain(FolderOf("volumes"), warn);
        AppDomain.CurrentDomain.ProcessExit += _onExit;
    }

    public async ValueTask DisposeAsync()
    {
        _platform.TrySetCanceled();
        if (_streams is not null)
            await _streams.DisposeAsync();
        if (_runner is { IsValueCreated: true, Value: IAsyncDisposable runner })
            await runner.DisposeAsync();
        if (_taskRunner.IsValueCreated)
            await _taskRunner.Value.DisposeAsync();
        if (_volumes is { IsValueCreated: true, Value: IAsyncDisposable volumes })
            await volumes.DisposeAsync();
        if (_sandbox is { IsValueCreated: true, Value: IAsyncDisposable sandbox })
            await sandbox.DisposeAsync();
        await _deletions.DisposeAsync();
        await using (_isEncrypted ? new StopExtension(TimeProvider.System, _settings.ExtendStop, _warn) : null)
            DeletePlainCopies(isStarting: false, "uploads", "builds", "processes/archives");
        AppDomain.CurrentDomain.ProcessExit -= _onExit;
        _meter.Dispose();
    }

    RunnerClient NewRunner(Action<string> warn) => new(RunnerClient.CacheFolder(FolderOf("code")),
        async (file, cancel) => await (await _platform.Task).Files.ReadAsync(file, cancel), warn);

    long ShrinkCode(long bytes) => RunnerClient.CacheFolder(FolderOf("code")) is var folder
        && DiskUsage.ShareSpace(_settings.Node.Data, folder) ? CodeCache.Shrink(folder, bytes, DateTime.UtcNow) : 0;

    async Task<IReadOnlyList<AppMember>> FetchMembersAsync()
        => await (await _platform.Task).Client.FindMembersAsync() is { } directory
            ? await directory.FetchAsync() : throw new IOException("the node is starting or stopping");

    /// <summary>Only a running app needs them. Those of databases and volumes are kept in encrypted form.</summary>
    void DeletePlainCopies(bool isStarting, params string[] purposes)
    {
        if (!_isEncrypted)
            return;
        _encrypted.EncryptAll(FolderOf("databases"));
        foreach (var purpose in purposes)
            LastCopies.DeleteOthers(FolderOf(purpose));
        _encryptedVolumes.EncryptAll(FolderOf("volumes"), isStarting);
    }

    /// <summary>New data also needs room in the data folder, where it is stored for good.</summary>
    long SpareBytes(DiskUse use)
        => Math.Min(DiskPolicy.SpareBytes(use, Disk()), use == DiskUse.NewData ? _spareBytes() : long.MaxValue);

    string FolderOf(string purpose) => Path.Combine(_settings.Node.Data, "apps", purpose);
}
