using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Stripes;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services.Backups;

namespace QuilActors.Gateways.Admin;

/// <summary>The routes of scheduled backups. None of them returns the target's credentials.</summary>
sealed class BackupEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "backup";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        BackupRoutes.GetStatus.Handle(http => AskAsync<BackupStatusView>(http, new GetBackupStatus())),
        BackupRoutes.Schedule.Handle(ScheduleAsync),
        BackupRoutes.Unschedule.Handle(http => AskAsync<BackupStatusView>(http, new UnscheduleBackups())),
        BackupRoutes.Make.Handle(
            http => AskAsync<BackupStatusView>(http, new MakeBackup(http.Flag(BackupRoutes.ReadAll)))),
        BackupRoutes.List.Handle(http => AskAsync<ItemList<StoredBackupView>>(http, new ListBackups())),
        BackupRoutes.RestoreApp.Handle(context, RestoreAppAsync),
        BackupRoutes.ListPrunes.Handle(http => AskAsync<ItemList<PrunedHistoryView>>(http, new ListPrunes())),
    ];

    async Task<BackupStatusView> ScheduleAsync(HttpContext http)
    {
        var change = await BackupRoutes.Schedule.ReadAsync(http)
            ?? throw AdminException.BadRequest("""the body must be like {"target":"/mnt/backups","keep":7}""");
        return await AskAsync<BackupStatusView>(http, new ScheduleBackups(change));
    }

    async Task<AppRestoreView> RestoreAppAsync(HttpContext http, AppPlatform apps)
    {
        if (await BackupRoutes.RestoreApp.ReadAsync(http) is not { App: { } app } request)
            throw AdminException.BadRequest("""the body must be like {"app":"shop"}""");
        var (copy, cancel) = (request.As?.ToLowerInvariant(), http.RequestAborted);
        await context.Services!.RequireLevelAsync(ChainLevel.Defaults, "the restore of one app", cancel);
        var target = request.Target is null ? null
            : new BackupTarget(request.Target, request.AccessKeyId, request.SecretAccessKey, request.Region);
        var backup = await AskAsync<OpenedBackup>(http, new OpenBackup(target, request.Backup));
        using var store = backup.Store;
        var (data, created, note) = await apps.Restore.RunAsync(backup, app.ToLowerInvariant(), copy, cancel);
        var name = copy ?? app.ToLowerInvariant();
        var change = data is null || created is not null ? null
            : await apps.Databases.FollowAsync(name, data with { Note = note ?? data.Note }, cancel);
        return new(backup.View.Id, backup.Manifest.Header.Point.Time, change,
            created is null ? null : AppChangeReplies.Begun(apps, created))
        {
            IsVolume = data?.Replaced.Head.Image.IsVolume == true,
        };
    }

    async Task<T> AskAsync<T>(HttpContext http, BackupRequest request)
    {
        var answer = await context.Actors.Storage.Ask<object>(request, BackupRequest.Timeout, http.RequestAborted);
        return answer is StorageRefused refused ? throw StripeEndpoints.ErrorOf(refused) : (T)answer;
    }
}
