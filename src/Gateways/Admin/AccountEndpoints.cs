using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>The routes of <c>quil account</c>. None of them returns or accepts the recovery phrase.</summary>
sealed class AccountEndpoints(AdminContext context) : ICommandPalette
{
    const int BodyBytesMax = 256 << 10;

    public string Name => "account";

    public IReadOnlyList<PaletteCommand> Commands =>
    [
        PaletteCommand.Get("quil account status", "account",
            http => RunAsync(http, new GetAccountStatus(), StorageCommand.Timeout)),
        new("quil account backup", HttpMethods.Post, "account/recovery-points",
            http => RunAsync(http, new MakeRecoveryPoint(AdminReply.Flag(http, "force")), MakeRecoveryPoint.Timeout)),
        PaletteCommand.Change("quil account join", HttpMethods.Put, "account/market", JoinAsync),
    ];

    async Task JoinAsync(HttpContext http)
    {
        var request = await AdminReply.ReadAsync(http, PurchaseJson.Default.JoinMarketRequest, BodyBytesMax)
            ?? throw AdminException.BadRequest("the body must be JSON with the fields market and budgetUnits");
        var answer = await context.Actors.Storage.Ask<object>(
            new JoinMarket(request.Market, request.BudgetUnits), StorageCommand.Timeout, http.RequestAborted);
        if (answer is StorageRefused refused)
            throw StripeEndpoints.ErrorOf(refused);
        await AdminReply.JsonAsync(http, (PurchaseView)answer, PurchaseJson.Default.PurchaseView);
    }

    async Task RunAsync(HttpContext http, RecoveryCommand command, TimeSpan timeout)
    {
        var answer = await context.Actors.Storage.Ask<object>(command, timeout, http.RequestAborted);
        if (answer is StorageRefused refused)
            throw StripeEndpoints.ErrorOf(refused);
        await AdminReply.JsonAsync(http, (AccountStatusView)answer, AccountJson.Default.AccountStatusView);
    }
}
