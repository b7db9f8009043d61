using System.Text;
using Akka.Actor;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Backups;
using QuilActors.Protocols.Stripes;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Stripes;

/// <summary>Carries out operators' requests about scheduled backups. Thread-safe.</summary>
sealed class BackupCommands(ActorSystem system, StorageScope scope, BackupMember member)
{
    public const string ProbeFolder = "probe/";

    /// <summary>Longer than the lease of a member that has died.</summary>
    const int IdlePollsMax = 90;

    static readonly TimeSpan Poll = TimeSpan.FromSeconds(1);

    readonly TableClient _table = new(scope.Files);

    static ReadOnlySpan<byte> MarkerText
        => "Encrypted backups of a QuilActors network. `quil backup restore` needs its 24 words.\n"u8;

    public static StorageRefused RefusalOf(Exception failure) => new((failure as Refusal)?.Code switch
    {
        Refusal.Invalid => StorageRefusal.Invalid,
        BackupCalls.NoSchedule => StorageRefusal.NotFound,
        _ => StorageRefusal.Unavailable,
    }, failure.Message);

    /// <summary>Whether a file in <see cref="ProbeFolder"/> is from a test of the target.</summary>
    public static bool IsProbe(TargetFile file) => file.Bytes == BackupRunId.NonceBytes
        && file.Name[ProbeFolder.Length..] is { Length: 2 * BackupRunId.NonceBytes } name
        && name.All(char.IsAsciiHexDigitLower);

    public async Task<object> RunAsync(BackupRequest request) => request switch
    {
        ScheduleBackups schedule => await ScheduleAsync(schedule.Change),
        UnscheduleBackups => await UnscheduleAsync(),
        MakeBackup make => StatusOf(await MakeAsync(make.ReadsAll)),
        ListBackups => await ListAsync(),
        OpenBackup open => await OpenAsync(open),
        ListPrunes => await ListPrunesAsync(),
        _ => (object)StatusOf(await FindAsync()),
    };

    BackupStatusView StatusOf(BackupPlan? plan)
        => BackupStatus.Of(plan, Clock.Now(system), scope.Ports.Keys.Current.Epoch);

    async Task<BackupPlan?> FindAsync()
        => await new AccountReader(system, scope).ReadTableAsync() is { } table ? BackupPlan.Of(table.Rows) : null;

    async Task<BackupPlan> RequireAsync() => await FindAsync() ?? throw BackupCalls.Unscheduled;

    BackupRepository RepositoryIn(IBackupStore store)
        => new(store, scope.Ports.Keys.Current, scope.Ports.Genesis.Filter.ToShortString());

    async Task<BackupStatusView> ScheduleAsync(BackupScheduleRequest change)
    {
        if (change.Target is null && (change.AccessKeyId ?? change.SecretAccessKey ?? change.Region) is not null)
            throw new Refusal(Refusal.Invalid, "name the target together with its credentials and region");
        var target = change.Target is null ? null
            : new BackupTarget(change.Target, change.AccessKeyId, change.SecretAccessKey, change.Region);
        var current = (await FindAsync())?.Schedule;
        var before = current ?? BackupSchedule.Default(target ?? throw BackupCalls.Unscheduled);
        var schedule = new BackupSchedule(target ?? before.Target, change.EverySeconds ?? before.EverySeconds,
            change.Keep ?? before.Keep, change.KeepDaily ?? before.KeepDaily, change.KeepWeekly ?? before.KeepWeekly)
        { ReadEverySeconds = change.ReadEverySeconds ?? before.ReadEverySeconds };
        if (schedule.FindFault() is { } fault)
            throw new Refusal(Refusal.Invalid, fault);
        if (change.ReadEverySeconds is not null && !schedule.Target.IsBucket)
            throw new Refusal(Refusal.Invalid, "--read-every applies only to a bucket; a folder is read each time");
        var warning = target is null ? null : await ProbeAsync(target, isInUse: target == current?.Target);
        var set = BackupCalls.Set(schedule, target is null ? null : member);
        var status = StatusOf(BackupCalls.Read(await _table.AskAsync(set)));
        return warning is null ? status : status with { Problems = [.. status.Problems, warning] };
    }

    /// <summary>Tries each kind of request that a backup needs.</summary>
    /// <param name="isInUse">It may be full, since the change may be what makes room.</param>
    /// <returns>A warning, or null.</returns>
    async Task<string?> ProbeAsync(BackupTarget target, bool isInUse)
    {
        var rootKey = Encoding.UTF8.GetString(scope.Ports.RootAccessKey().Span);
        if (target.IsBucket && rootKey.Contains($"\"{target.AccessKeyId}\"", StringComparison.Ordinal))
            throw new Refusal(Refusal.Invalid, "that is this network's own access key; give the other provider's");
        using var store = scope.Ports.OpenBackups(target, Background.Stopping);
        var content = scope.Ports.RandomBytes(BackupRunId.NonceBytes);
        var name = ProbeFolder + Convert.ToHexStringLower(content);
        try
        {
            await RepositoryIn(store).PutAsync(name, content);
            var isListed = (await store.ListAsync(ProbeFolder)).Exists(file => file.Name == name);
            var refusal = await BackupPruner.TryDeleteAsync(store, name);
            if (!isListed)
                throw new BackupStoreException($"{target} does not list a file that was just written");
            if (await store.GetAsync(IBackupStore.Marker) is null)
                await store.PutAsync(IBackupStore.Marker, MarkerText.ToArray());
            return refusal is null ? null : $"old backups will stay until the target allows their deletion: {refusal}";
        }
        catch (BackupStoreException e) when (isInUse && e.Fault == TargetFault.Full)
        {
            return e.Message;
        }
        catch (BackupStoreException e)
        {
            throw new Refusal(Refusal.Invalid, $"{member.Name} cannot use the target: {e.Message}");
        }
    }

    async Task<BackupStatusView> UnscheduleAsync()
    {
        if (await FindAsync() is not null)
            (await _table.AskAsync(BackupCalls.Stop())).Open();
        return new();
    }

    /// <summary>Any member may serve the request, so this one watches the table.</summary>
    async Task<BackupPlan> MakeAsync(bool readsAll)
    {
        await RequireAsync();
        var plan = BackupCalls.Read(await _table.AskAsync(BackupCalls.Request(readsAll)));
        for (var (request, idlePolls) = (plan.State.Requested, 0); plan.State.Served < request;)
        {
            idlePolls = plan.IsRunning(Clock.Now(system).UnixMilliseconds) ? 0 : idlePolls + 1;
            if (idlePolls > IdlePollsMax)
            {
                throw new StorageUnavailableException(plan.State.FolderOwner is { } owner
                    ? $"{owner.Name} has the folder, but does not begin the backup; start it, or choose another target"
                    : "no member begins the backup; see `quil status`");
            }
            await system.Delay(Poll);
            if ((await _table.ReadAsync()).View is { } table)
                plan = BackupPlan.Of(table.Rows) ?? throw BackupCalls.Unscheduled;
        }
        return plan.State.Failures == 0 ? plan
            : throw new StorageUnavailableException($"the backup failed: {plan.State.Error}");
    }

    async Task<ItemList<PrunedHistoryView>> ListPrunesAsync()
    {
        var table = await new AccountReader(system, scope).ReadTableAsync();
        var pruned = table is null ? [] : DatabaseRetention.PrunedIn(table.Rows);
        return new(pruned.Select(static one => new PrunedHistoryView(one.App, one.PrunedTo)).ToList());
    }

    async Task<BackupTarget> RequireTargetAsync()
    {
        var (schedule, state) = await RequireAsync();
        return state.FolderOwner is { } owner && owner.Key != member.Key
            ? throw new Refusal(Refusal.Invalid, $"the folder {schedule.Target} is on {owner.Name}; ask that member")
            : schedule.Target;
    }

    async Task<ItemList<StoredBackupView>> ListAsync()
    {
        using var store = scope.Ports.OpenBackups(await RequireTargetAsync(), Background.Stopping);
        var runs = await BackupRepository.RunsInAsync(store, BackupRunId.Manifests);
        return new((await RepositoryIn(store).DescribeAsync(runs)).ConvertAll(static one => one.View));
    }

    /// <summary>The keys also open the backups of the network from which this one was restored.</summary>
    async Task<OpenedBackup> OpenAsync(OpenBackup request)
    {
        if (request.Target?.FindFault() is { } fault)
            throw new Refusal(Refusal.Invalid, fault);
        var store = scope.Ports.OpenBackups(request.Target ?? await RequireTargetAsync(), Background.Stopping);
        try
        {
            var repository = RepositoryIn(store);
            var all = await repository.DescribeAsync(await BackupRepository.RunsInAsync(store, BackupRunId.Manifests));
            if (all is [_, ..] && all.TrueForAll(static one => one is { Header: null, View.ReadError: null }))
            {
                throw new Refusal(Refusal.Invalid, "this network's keys open none of the backups in the target; "
                    + "restore another network's backup as a whole, and export the app's data there");
            }
            var run = BackupSelection.ToRestore(all, request.Id);
            var (manifest, error) = await repository.ReadAsync(run);
            return new(store, scope.Ports.Keys.Current, run,
                manifest ?? throw new BackupStoreException(error ?? $"backup {run} was just deleted"));
        }
        catch (Exception failure)
        {
            store.Dispose();
            if (failure is RecoveryException { Fault: not RecoveryFault.Unavailable } wrong)
                throw new Refusal(Refusal.Invalid, $"{wrong.Message}; {wrong.Hint}");
            throw;
        }
    }
}
