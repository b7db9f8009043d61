using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Gateways.Http;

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
        BackupRoutes.ListPrunes.Handle(http => AskAsync<ItemList<PrunedHistoryView>>(http, new ListPrunes())),
    ];

    async Task<BackupStatusView> ScheduleAsync(HttpContext http)
    {
        var change = await BackupRoutes.Schedule.ReadAsync(http)
            ?? throw AdminException.BadRequest("""the body must be like {"target":"/mnt/backups","keep":7}""");
        return await AskAsync<BackupStatusView>(http, new ScheduleBackups(change));
    }

    async Task<T> AskAsync<T>(HttpContext http, BackupRequest request)
    {
        var answer = await context.Actors.Storage.Ask<object>(request, BackupRequest.Timeout, http.RequestAborted);
        return answer is StorageRefused refused ? throw StripeEndpoints.ErrorOf(refused) : (T)answer;
    }
}
