using QuilActors.Protocols.Admin;
using static QuilActors.Cli.Tests.Reference.RouteCatalog;
using static QuilActors.Cli.Tests.Reference.RouteParameter;

namespace QuilActors.Cli.Tests.Reference;

/// <summary>The part of <see cref="RouteCatalog"/> that describes holders and account recovery.</summary>
static class StorageRouteCatalog
{
    public static RouteDescription[] All()
    {
        var (status, requests) = (StorageJson.Default.StorageStatusView, StorageRequestJson.Default);
        var holder = Text("holder", "The holder's name or key.");
        return
        [
            Route("GET storage/status", "Get the capacity, holders, stripe health and running work", status),
            Route("POST storage/holders", "Add or change a holder", status)
                .TakesJson(requests.AddHolderRequest, "address"),
            Route("PUT storage/code", "Set the erasure code", status).TakesJson(requests.StorageCodeRequest, "code"),
            Route("POST storage/holders/{holder}/drain", "Start moving all pieces off a holder", status).With(holder),
            Route("DELETE storage/holders/{holder}", "Remove a holder", status)
                .With(holder, Flag("force", "Give up its pieces, which are then rebuilt elsewhere.")),
            Route("POST storage/audit", "Audit all holders", StorageJson.Default.StorageCheckView)
                .With(Flag("readAll", "Also start reading every piece in the background.")),
            Route("DELETE storage/unknown-pieces", "Delete the pieces that no known stripe lists", status),
            Route("GET account", "Get the newest recovery point", AccountJson.Default.AccountStatusView),
            Route("PUT account/market", "Join a market, or change the budget", PurchaseJson.Default.PurchaseView)
                .TakesJson(PurchaseJson.Default.JoinMarketRequest, "budgetUnits"),
            Route("POST account/recovery-points", "Make a recovery point", AccountJson.Default.AccountStatusView)
                .With(Flag("force", "Replace a recovery point that is newer than the members' data.")),
        ];
    }
}
