using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>The routes of <c>quil account</c>. None of them returns or accepts the recovery phrase.</summary>
sealed class AccountEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "account";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        AccountRoutes.GetStatus.Handle(StatusAsync),
        AccountRoutes.MakeRecoveryPoint.Handle(
            http => RunAsync(http, new MakeRecoveryPoint(http.Flag(AccountRoutes.Force)), MakeRecoveryPoint.Timeout)),
        AccountRoutes.JoinMarket.Handle(JoinAsync),
        .. new RotationEndpoints(context).Handlers,
    ];

    async Task<AccountStatusView> StatusAsync(HttpContext http)
    {
        var status = await RunAsync(http, new GetAccountStatus(), StorageCommand.Timeout);
        return context.Ports?.Keys.Current.History.IsEmpty != false ? status : status with
        {
            Problems = [.. status.Problems, .. (await RotationEndpoints.AnnounceAsync(context)).Problems],
        };
    }

    async Task<PurchaseView> JoinAsync(HttpContext http)
    {
        var request = await AccountRoutes.JoinMarket.ReadAsync(http)
            ?? throw AdminException.BadRequest("the body must be JSON with the fields market and budgetUnits");
        var isEmpty = request.BudgetUnits == 0
            && (await context.Files.AskAsync(new GetStorageUse(), http.RequestAborted)).Blocks.LiveBytes == 0;
        var join = new JoinMarket(request.Market, request.BudgetUnits) { IsEmpty = isEmpty };
        var answer = await context.Actors.Storage.Ask<object>(join, StorageCommand.Timeout, http.RequestAborted);
        if (answer is StorageRefused refused)
            throw StripeEndpoints.ErrorOf(refused);
        return (PurchaseView)answer;
    }

    async Task<AccountStatusView> RunAsync(HttpContext http, RecoveryCommand command, TimeSpan timeout)
    {
        var answer = await context.Actors.Storage.Ask<object>(command, timeout, http.RequestAborted);
        if (answer is StorageRefused refused)
            throw StripeEndpoints.ErrorOf(refused);
        return (AccountStatusView)answer;
    }
}
