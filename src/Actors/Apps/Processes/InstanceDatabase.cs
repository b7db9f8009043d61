using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>The database or volume during one run of an instance, which either owns a session or shares the owner's.
/// Disposing discards the changes that were never attached, such as a failed migration.</summary>
/// <param name="holdsVolume">Whether a volume is attached as late as a database, and not before the first process.
/// </param>
sealed class InstanceDatabase(LocalInstance instance, bool holdsVolume) : IDisposable
{
    readonly DatabaseSlot _slot = instance.App.Database;
    bool _hasSlot, _isAttached;

    /// <summary>Null if the app has no database.</summary>
    public IDatabaseSession? Session { get; private set; }

    /// <summary>Whether the gate is shut for good, so that a graceful stop is pointless.</summary>
    public bool IsLost => Session?.Status.Phase == DatabasePhase.Ended;

    public bool HoldsVolume => holdsVolume;

    public bool IsAttached => _isAttached;

    IDatabaseSession? Owned => instance.Assigned.OwnsLog ? Session : null;

    /// <returns>False while the database is not available to this instance.</returns>
    public bool TryTakeSlot() => instance.Assigned.IsStateless
        || (_hasSlot = instance.Assigned.OwnsLog ? _slot.TryOwn() : (Session = _slot.TryJoin()) is not null);

    public async Task OpenAsync(Func<Task<IDatabaseSession>> start)
    {
        if (!instance.Assigned.OwnsLog)
            return;
        var session = Session = await start();
        Background.Run(() => InterruptRestoreAsync(session));
        await session.OpenAsync();
        if (session.Volume is null || holdsVolume)
            return;
        await session.AttachAsync();
        _isAttached = _slot.IsDirty = true;
    }

    public void ThrowIfEnded()
    {
        if (instance.Lost is { } lost && lost.Session == Session)
            throw lost.Cause.Copy();
        if (Owned is null && Session is not null && _slot.Shared != Session)
            throw new Refusal(ProcessCalls.Outdated, "the instance that holds the data has stopped");
    }

    public async Task AttachAsync()
    {
        if (Owned is not { } session)
            return;
        if (!_isAttached)
            await session.AttachAsync();
        Share(session);
    }

    /// <returns>The changes to commit with the switch; null if none were held.</returns>
    public async Task<byte[]?> StageAsync()
    {
        if (Owned is not { } session)
            return null;
        if (!_isAttached)
            return await session.StageAsync();
        // The switch acknowledges the release command's writes.
        await session.Gate.WaitAsync();
        return null;
    }

    public async Task ResumeAsync()
    {
        if (Owned is not { } session)
            return;
        if (!_isAttached)
            await session.ResumeAsync();
        Share(session);
    }

    /// <summary>Gives up a shared session, whose owner then no longer waits for this instance.</summary>
    public void Leave()
    {
        (Session, _hasSlot) = (null, false);
        _slot.Leave();
    }

    /// <summary>Makes the instances that share the database stop.</summary>
    public void Unshare()
    {
        if (_isAttached)
            _slot.Shared = null;
    }

    /// <summary>Replicates the last commits, once the other instances have stopped too.</summary>
    public async Task DetachAsync()
    {
        if (!_isAttached)
            return;
        await instance.App.Changes.UntilAsync(() => _slot.Users == 1);
        if (IsLost)
            return;
        await Session!.DetachAsync();
        _slot.IsDirty = false;
    }

    public void Dispose()
    {
        Owned?.Dispose();
        Unshare();
        if (_hasSlot)
            _slot.Leave();
    }

    /// <summary>A restore can take minutes, for which a stop must not wait.</summary>
    async Task InterruptRestoreAsync(IDatabaseSession session)
    {
        await instance.App.Changes.UntilAsync(() => !IsRestoring() || instance.Goal == InstanceGoal.Stop);
        if (IsRestoring())
            session.Dispose();

        bool IsRestoring() => session.Status.Phase == DatabasePhase.Restoring;
    }

    void Share(IDatabaseSession session) => (_isAttached, _slot.IsDirty, _slot.Shared) = (true, true, session);
}
