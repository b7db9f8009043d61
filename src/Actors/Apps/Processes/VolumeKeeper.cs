using Akka.Event;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using Answer = QuilActors.Protocols.Services.Answer;

namespace QuilActors.Actors.Apps;

/// <summary>Looks after this member's copy of a volume while no session uses it. As the standby it follows the log;
/// otherwise it saves and closes the copy, or deletes it.</summary>
/// <param name="node">This member's name.</param>
sealed class VolumeKeeper(InstanceScope scope, LocalApp app, string node)
{
    static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1), SaveInterval = TimeSpan.FromMinutes(5);

    /// <summary>How long an unused copy stays open, and how often the log of a stopped app is checked.</summary>
    static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(15);

    /// <summary>How often a closed copy is opened to verify what it has cached or set aside.</summary>
    static readonly TimeSpan VerifyInterval = TimeSpan.FromHours(20);

    /// <summary>How soon a closed copy learns of damage.</summary>
    static readonly TimeSpan DamageInterval = TimeSpan.FromMinutes(1);

    readonly DatabasePorts _ports = scope.Ports.Databases! with { IsForIdleCopy = true };
    readonly StandbyExtents _extents = new(scope.Ports.Databases! with { IsForIdleCopy = true });
    (DatabasePosition? Position, TimeSpan At)? _saved;
    (int Version, TimeSpan Until) _prepared;

    IVolumeFiles Files => _ports.Volumes!.Value;

    ProcessPlan Plan => app.Current?.Plan ?? new();

    VolumeRole Role => app.Database.Users > 0 || app.Stack is not null ? VolumeRole.Primary
        : app.IsNodeStopping ? VolumeRole.Idle : StandbyRules.RoleOf(scope.Self, Plan);

    /// <summary>Ends with its owner.</summary>
    public async Task RunAsync()
    {
        Background.Run(DeleteMovedDatabaseAsync);
        while (true)
        {
            var role = Role;
            try
            {
                await PlayAsync(role);
            }
            catch (Exception fault) when (!Background.Stopping.IsCancellationRequested)
            {
                // An outage is reported elsewhere.
                var isTransient = fault is OperationCanceledException or Refusal { Code: Refusal.Unavailable };
                if (!isTransient)
                    scope.System.Log.Warning("app {0}: the copy of its volume failed: {1}", app.Name, fault.Message);
                await app.Changes.UntilAsync(() => Role != role, isTransient ? RetryPause : IdleInterval);
            }
        }
    }

    async Task PlayAsync(VolumeRole role)
    {
        if (role == VolumeRole.Standby)
        {
            var primary = Plan.Primary()?.Id;
            await StandByAsync();
            await app.Changes.UntilAsync(() => Role != role || Plan.Primary()?.Id != primary,
                primary is null ? IdleInterval : scope.FollowInterval);
            return;
        }
        _saved = null;
        if (role != VolumeRole.Primary)
            await app.Changes.UntilAsync(() => Role != role || app.IsNodeStopping, IdleInterval);
        // An app that often sleeps would otherwise never complete one.
        if (role == VolumeRole.Idle && app.Volume.HasPendingSnapshot)
        {
            if (Role == role && !app.IsNodeStopping)
                await UseAsync(role, copy => ReadBackAsync(StoreFor(role), copy));
            await app.Changes.UntilAsync(() => Role != role || app.IsNodeStopping);
        }
        if (Role != role)
            return;
        if (role == VolumeRole.None && await IsDispensableAsync())
            await UseAsync(role, DeleteAsync);
        else if (role != VolumeRole.Primary && await RestAsync(role))
            return;
        await app.Changes.UntilAsync(() => Role != role);
    }

    /// <summary>Its work ends when the copy is needed for something else.</summary>
    DatabaseStore StoreFor(VolumeRole role) => new(scope.Os, scope.Ports.Objects, Background.Stopping)
    {
        IsUnwanted = () => Role != role || app.IsNodeStopping,
    };

    /// <summary>Closes the copy, and opens it again to verify its cache, or if the disk needs that space.</summary>
    /// <returns>True if it was kept only because of damage, which is now repaired.</returns>
    async Task<bool> RestAsync(VolumeRole role)
    {
        // A crash has left a plain copy that is not open. An encrypted one stays as it is.
        var (isEncrypted, locateAt) = (_ports.DeletesVolumesAtStop, app.Changes.Now + DamageInterval);
        TimeSpan? verifyAt = app.Volume.IsOpen ? app.Changes.Now + VerifyInterval
            : isEncrypted && Files.HasPlainCopy(app.Serial) ? app.Changes.Now : null;
        if (app.Volume.IsOpen)
            await UseAsync(role, copy => ReadBackAndCloseAsync(StoreFor(role), copy));
        // It is not known after a restart of the node.
        var usage = new ExtentUsage { CachedBytes = Files.HasCopy(app.Serial) ? VolumeRules.LimitMax : 0 };
        while (usage.CachedBytes + usage.DirtyBytes > 0
            && !await app.Changes.UntilAsync(() => Role != role, IdleInterval))
        {
            var isShort = _ports.ExcessCache(usage, countsDirty: true) > 0;
            var isDue = isShort || app.Changes.Now >= verifyAt;
            var watches = role == VolumeRole.None || (isEncrypted && verifyAt is not null);
            if (!isDue && !(watches && app.Changes.Now >= locateAt))
                continue;
            var plan = await StoreFor(role).CallAsync<RestorePlan>(DatabaseCalls.Locate(app.Name, new()));
            locateAt = app.Changes.Now + DamageInterval;
            if (plan.HasDamage)
                Files.KeepCopy(app.Serial);
            else if (role == VolumeRole.None)
                return true;
            if (!isDue || plan is not { SharesFrom: not null, HasDamage: false, Database.Head.Image.IsVolume: true })
                continue;
            await UseAsync(role, async copy => usage = await ShrinkAsync(StoreFor(role), plan, copy));
            // On a short disk it has been indexed, so what is still dirty will stay so.
            usage = isShort ? usage with { DirtyBytes = 0 } : usage;
            verifyAt = isEncrypted ? app.Changes.Now + VerifyInterval : null;
        }
        return false;
    }

    async Task<ExtentUsage> ShrinkAsync(DatabaseStore store, RestorePlan plan, VolumeCopy copy)
    {
        copy.Prepare(store, plan);
        if (!await copy.TryCatchUpAsync(store, plan, SpareBytes))
            await copy.RestoreAsync(store, plan, SpareBytes);
        while (copy.Extents is { IsStale: false } state
            && (await _extents.RunAsync(store, plan, state) || state.IsVerificationDue(store.Now)))
            continue;
        await CloseAsync(copy);
        return copy.Extents?.Copy.Usage ?? default;
    }

    /// <summary>The primary and the standby may lack content that this copy has, so the history must have it.</summary>
    async Task<bool> IsDispensableAsync()
    {
        if (!Files.HasCopy(app.Serial))
            return true;
        var store = StoreFor(VolumeRole.None);
        var plan = await store.CallAsync<RestorePlan>(DatabaseCalls.Locate(app.Name, new()));
        return plan.SharesFrom is null
            || (!plan.HasDamage && !(await DatabaseRestore.VerifyAsync(store, app.Name)).HasDamage);
    }

    long SpareBytes() => _ports.SpareBytes(DiskUse.NewData);

    async Task StandByAsync()
    {
        var problem = await PrepareAsync();
        try
        {
            if (problem is null)
                await UseAsync(VolumeRole.Standby, FollowAsync);
        }
        catch (DatabaseException failure) when (failure.Fault is DatabaseFault.NoSpace or DatabaseFault.Damaged)
        {
            problem = failure.About(ImageKind.Volume).Message;
        }
        if (problem is null)
            return;
        scope.System.Log.Warning("app {0}: this node cannot be the standby of its volume: {1}", app.Name, problem);
        await ReportAsync(new(InstanceState.Declined) { Error = problem });
    }

    /// <summary>Unpacks the live version, so that a promotion downloads nothing.</summary>
    /// <returns>Why this member could not run it; otherwise null.</returns>
    async Task<string?> PrepareAsync()
    {
        if (app.Current is not { Manifest.Process: { } process } live
            || (live.Version == _prepared.Version && app.Changes.Now < _prepared.Until))
            return null;
        var (ports, cancel) = (scope.Ports.Processes!.Value, Background.Stopping);
        if ((await ports.FindProblemAsync(process) ?? await _ports.FindVolumeProblemAsync(cancel)) is { } problem)
            return problem;
        try
        {
            await ports.UnpackAsync(process);
        }
        catch (Refusal refusal) when (refusal.Code != Refusal.Unavailable)
        {
            return refusal.Message;
        }
        // An archive that nobody asks for is evicted.
        _prepared = (live.Version, app.Changes.Now + SaveInterval);
        return null;
    }

    async Task FollowAsync(VolumeCopy copy)
    {
        var store = new DatabaseStore(scope.Os, scope.Ports.Objects, Background.Stopping);
        var plan = await store.CallAsync<RestorePlan>(DatabaseCalls.Locate(app.Name, new()));
        var head = plan.Database.Head;
        if (!head.Image.IsVolume)
            return;
        copy.Prepare(store, plan);
        if (copy is { IsExact: true, Extents: { } cache } && SpareBytes() <= 0)
            await _extents.EvictAsync(StoreFor(VolumeRole.Standby), cache);
        if (head.Image.Bytes > copy.File.State.Bytes && SpareBytes() <= 0)
            throw DatabaseException.DiskFull();
        var isReady = await copy.TryCatchUpAsync(store, plan, SpareBytes);
        if (isReady != Plan.Standby?.IsReady)
            await ReportAsync(new(isReady ? InstanceState.Ready : InstanceState.Pending));
        if (!isReady)
        {
            _saved = null;
            await copy.RestoreAsync(store, plan, SpareBytes);
        }
        // An eviction deletes the checkpoint, so the next one is due even if the log stands still.
        if (copy.Extents is { } state && await _extents.RunAsync(StoreFor(VolumeRole.Standby), plan, state))
            _saved = (null, _saved?.At ?? default);
        if (_saved is var (position, at) && (position == head || app.Changes.Now - at < SaveInterval))
            return;
        await copy.SaveAsync();
        _saved = (head, app.Changes.Now);
    }

    Task<Answer> ReportAsync(InstanceStatus status)
        => scope.AskTableAsync(ProcessCalls.ReportStandby(app.Name, scope.Self, node, status));

    /// <summary>Does nothing if the role has changed by the time the copy is free.</summary>
    async Task UseAsync(VolumeRole role, Func<VolumeCopy, Task> use)
    {
        var copy = await app.Volume.TakeAsync(Files);
        try
        {
            if (Role == role)
                await use(copy);
        }
        catch (DatabaseException)
        {
            copy.Dispose();
            throw;
        }
        finally
        {
            copy.ReportFaults(_ports.DiskFaults, app.Name);
            app.Volume.Return();
        }
    }

    async Task ReadBackAsync(DatabaseStore store, VolumeCopy copy)
    {
        try
        {
            if (copy.Extents is { } state && !app.IsNodeStopping)
                await StandbyExtents.ReadBackAsync(store, state);
        }
        catch (DatabaseException outage) when (outage.MayBeTemporary)
        {
            // The copy itself is intact, and must not be discarded.
            throw new Refusal(Refusal.Unavailable, outage.Message);
        }
    }

    async Task ReadBackAndCloseAsync(DatabaseStore store, VolumeCopy copy)
    {
        try
        {
            await ReadBackAsync(store, copy);
        }
        finally
        {
            await CloseAsync(copy);
        }
    }

    static async Task CloseAsync(VolumeCopy copy)
    {
        using (copy)
            await copy.SaveAsync();
    }

    Task DeleteAsync(VolumeCopy copy)
    {
        // Two other members have current copies, and the history has what they lack.
        copy.File.KeepCopy(isLastCopy: false);
        copy.Dispose();
        return Files.DeleteAsync(serial => serial == app.Serial);
    }

    async Task DeleteMovedDatabaseAsync()
    {
        await app.Changes.UntilAsync(() => Plan.Live?.HasVolume == true);
        await _ports.Files.DeleteAsync(serial => serial == app.Serial);
    }
}
