using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>The routes of <c>quil storage</c>: an account's holders, its erasure code and the health of its stripes.
/// </summary>
sealed class StripeEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "holders";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        StorageRoutes.GetStatus.Handle(http => RunAsync(http, new GetStorageStatus())),
        StorageRoutes.AddHolder.Handle(AddAsync),
        StorageRoutes.SetCode.Handle(SetCodeAsync),
        StorageRoutes.DrainHolder.Handle(http => RunAsync(http, new DrainHolder(HolderOf(http)))),
        StorageRoutes.RemoveHolder.Handle(
            http => RunAsync(http, new RemoveHolder(HolderOf(http), http.Flag(StorageRoutes.Force)))),
        StorageRoutes.Audit.Handle(
            http => AskAsync<StorageCheckView>(http, new CheckStorage(http.Flag(StorageRoutes.ReadAll)))),
        StorageRoutes.Prune.Handle(http => RunAsync(http, new DropUnknownPieces())),
    ];

    static string HolderOf(HttpContext http) => http.PathValue(StorageRoutes.Holder);

    public static AdminException ErrorOf(StorageRefused refused) => refused.Kind switch
    {
        StorageRefusal.Invalid => AdminException.BadRequest(refused.Message),
        StorageRefusal.NotFound => AdminException.NotFound(refused.Message),
        StorageRefusal.Conflict => new(StatusCodes.Status409Conflict, AdminErrors.Conflict, refused.Message),
        _ => new(StatusCodes.Status503ServiceUnavailable, AdminErrors.Unavailable, refused.Message),
    };

    async Task<StorageStatusView> AddAsync(HttpContext http)
    {
        if (await StorageRoutes.AddHolder.ReadAsync(http) is not { Address: not null } request)
            throw AdminException.BadRequest("the body must be JSON with the field address");
        return await RunAsync(http, new AddHolder(request.Address, request.Name, request.Zone, request.SizeBytes));
    }

    async Task<StorageStatusView> SetCodeAsync(HttpContext http)
    {
        if (await StorageRoutes.SetCode.ReadAsync(http) is not { Code: not null } request)
            throw AdminException.BadRequest("""the body must be JSON such as {"code":"4/6"}""");
        return await RunAsync(http, new SetStorageCode(request.Code));
    }

    Task<StorageStatusView> RunAsync(HttpContext http, StorageCommand command)
        => AskAsync<StorageStatusView>(http, command);

    async Task<T> AskAsync<T>(HttpContext http, StorageCommand command)
    {
        var answer = await context.Actors.Storage.Ask<object>(command, StorageCommand.Timeout, http.RequestAborted);
        return answer is StorageRefused refused ? throw ErrorOf(refused) : (T)answer;
    }
}
