using QuilActors.Actors.Ports;
using QuilActors.Gateways.Apps;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Apps;

/// <summary>The sandbox and the working copies of process apps, on a member or a host.</summary>
sealed class AppMachine : IAsyncDisposable
{
    public static readonly StartSql StartSql
        = static (path, prefix) => ChildProcess.StartUnder(prefix ?? [], ChildProcess.SqlVerb, path);

    readonly NodeSettings _settings;
    readonly Lazy<IVolumeFiles> _volumes;
    readonly Func<long> _spareBytes;
    readonly Action<string> _warn;
    readonly BackgroundWork _deletions = new();
    readonly EncryptedCopies _encrypted;
    readonly EncryptedVolumes _encryptedVolumes;
    readonly bool _isEncrypted;
    EventHandler? _onExit;

    /// <param name="spareBytes">The room for new data where it is stored for good.</param>
    public AppMachine(
        NodeSettings settings, StorageKey key, bool isEncrypted, IOutboundPolicy outbound, Func<long> spareBytes,
        Action<string> warn)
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
        Sandbox = new(() => NodeSandbox.Create(
            settings, FolderOf("processes"), outbound, faults, () => NetworkDiskBytes));
        _volumes = new(() => NodeSandbox.Volumes(
            Sandbox.Value, FolderOf("volumes"), () => SpareBytes(DiskUse.NewData), _encryptedVolumes.Decrypt));
        if (settings.Apps.Processes is { IsIsolated: false })
            warn("quil.apps.sandbox is off, so process apps can read this node's keys and reach any address");
        Databases = new(databases)
        {
            IsGated = settings.Apps.HasOutputGate,
            Volumes = _volumes,
            DiskFaults = faults,
            DeletesVolumesAtStop = isEncrypted,
            HadVolumes = Directory.Exists(FolderOf("volumes")),
            SpareBytes = SpareBytes,
        };
    }

    public Lazy<IProcessSandbox> Sandbox { get; }

    /// <inheritdoc cref="SandboxSettings.NetworkDiskBytes"/>
    public long? NetworkDiskBytes { get; set; }

    public DatabasePorts Databases { get; }

    public ProcessPorts Processes(IInstanceLinks links, IAppArchives archives)
        => new(Sandbox.Value, links, archives, MachineMemory.Available)
        {
            IsDiskFull = () => DiskPolicy.IsExhausted(Disk()),
        };

    /// <summary>The disk of the apps' working copies, which need not be that of the data folder.</summary>
    public (long Free, long Total) Disk() => DiskUsage.OfNearest(FolderOf("databases"));

    /// <summary>New data also needs room where it is stored for good.</summary>
    public long SpareBytes(DiskUse use)
        => Math.Min(DiskPolicy.SpareBytes(use, Disk()), use == DiskUse.NewData ? _spareBytes() : long.MaxValue);

    public string FolderOf(string purpose) => Path.Combine(_settings.Node.Data, "apps", purpose);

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
        if (_volumes is { IsValueCreated: true, Value: IAsyncDisposable volumes })
            await volumes.DisposeAsync();
        if (Sandbox is { IsValueCreated: true, Value: IAsyncDisposable sandbox })
            await sandbox.DisposeAsync();
        await _deletions.DisposeAsync();
        await using (_isEncrypted ? new StopExtension(TimeProvider.System, _settings.ExtendStop, _warn) : null)
            DeletePlainCopies(isStarting: false, "uploads", "builds", "processes/archives");
        AppDomain.CurrentDomain.ProcessExit -= _onExit;
    }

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
}
