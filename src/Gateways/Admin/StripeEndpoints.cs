using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>The routes of <c>quil storage</c>: an account's holders, its erasure code and the health of its stripes.
/// </summary>
sealed class StripeEndpoints(AdminContext context) : ICommandPalette
{
    const int BodyBytesMax = 4096;

    public string Name => "holders";

    public IReadOnlyList<PaletteCommand> Commands =>
    [
        PaletteCommand.Get("quil storage status", "storage/status", http => RunAsync(http, new GetStorageStatus())),
        PaletteCommand.Change("quil storage add", HttpMethods.Post, "storage/holders", AddAsync),
        PaletteCommand.Change("quil storage code", HttpMethods.Put, "storage/code", SetCodeAsync),
        PaletteCommand.Change("quil storage drain", HttpMethods.Post, "storage/holders/{holder}/drain",
            http => RunAsync(http, new DrainHolder(HolderOf(http)))),
        PaletteCommand.Change("quil storage rm", HttpMethods.Delete, "storage/holders/{holder}",
            http => RunAsync(http, new RemoveHolder(HolderOf(http), AdminReply.Flag(http, "force")))),
        PaletteCommand.Change("quil storage check", HttpMethods.Post, "storage/audit",
            http => RunAsync(http, new CheckStorage(AdminReply.Flag(http, "readAll")))),
        PaletteCommand.Change("quil storage prune", HttpMethods.Delete, "storage/unknown-pieces",
            http => RunAsync(http, new DropUnknownPieces())),
    ];

    static string HolderOf(HttpContext http) => (string)http.Request.RouteValues["holder"]!;

    public static AdminException ErrorOf(StorageRefused refused) => refused.Kind switch
    {
        StorageRefusal.Invalid => AdminException.BadRequest(refused.Message),
        StorageRefusal.NotFound => AdminException.NotFound(refused.Message),
        StorageRefusal.Conflict => new(StatusCodes.Status409Conflict, AdminErrors.Conflict, refused.Message),
        _ => new(StatusCodes.Status503ServiceUnavailable, AdminErrors.Unavailable, refused.Message),
    };

    async Task AddAsync(HttpContext http)
    {
        if (await AdminReply.ReadAsync(http, StorageRequestJson.Default.AddHolderRequest, BodyBytesMax)
            is not { Address: not null } request)
            throw AdminException.BadRequest("the body must be JSON with the field address");
        await RunAsync(http, new AddHolder(request.Address, request.Name, request.Zone, request.SizeBytes));
    }

    async Task SetCodeAsync(HttpContext http)
    {
        if (await AdminReply.ReadAsync(http, StorageRequestJson.Default.StorageCodeRequest, BodyBytesMax)
            is not { Code: not null } request)
            throw AdminException.BadRequest("""the body must be JSON such as {"code":"4/6"}""");
        await RunAsync(http, new SetStorageCode(request.Code));
    }

    async Task RunAsync(HttpContext http, StorageCommand command)
    {
        var answer = await context.Actors.Storage.Ask<object>(command, StorageCommand.Timeout, http.RequestAborted);
        await (answer switch
        {
            StorageRefused refused => throw ErrorOf(refused),
            StorageCheckView check => AdminReply.JsonAsync(http, check, StorageJson.Default.StorageCheckView),
            _ => AdminReply.JsonAsync(http, (StorageStatusView)answer, StorageJson.Default.StorageStatusView),
        });
    }
}
