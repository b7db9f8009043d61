using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for balances, coins and the wallet's orders.</summary>
static class TokenRoutes
{
    /// <summary>The most coins that a route lists.</summary>
    public const int CoinsMax = 1_000;

    public static readonly RouteParameter Address = new(
        "address", "The owner's address, in any of its forms. Default: this node.");

    public static readonly RouteParameter Units = new("units", "The amount in units. Default: the whole balance.");

    public static readonly RouteParameter To = new("to", "The payee, which is then checked as for the payment itself.");

    public static readonly NumberParameter Id = new("id", "The order id.");

    public static readonly AdminRoute<BalanceView> GetBalance = new("GET token", "Get a balance", AdminJson.Default)
    { Commands = "quil token balance", Parameters = [Address], Right = AdminRight.Read };

    public static readonly AdminRoute<ItemList<CoinView>> ListCoins = new(
        "GET token/coins", "List an owner's 1,000 largest coins", AdminJson.Default)
    { Commands = "quil token coins", Parameters = [Address], Right = AdminRight.Read };

    public static readonly AdminRoute<LightView> GetProof = new(
        "GET token/proof", "Get a balance proof for a light client", AdminJson.Default)
    { Commands = "quil token verify", Parameters = [Address], Right = AdminRight.Read };

    public static readonly AdminRoute<ItemList<OrderView>> ListOrders = new(
        "GET token/orders", "List the wallet's orders", AdminJson.Default)
    { Commands = "quil token orders", Right = AdminRight.Read };

    public static readonly AdminRoute<OrderView> GetOrder = new(
        "GET token/orders/{id}", "Get an order's state", AdminJson.Default)
    { Commands = "quil token wait", Parameters = [Id], Right = AdminRight.Read };

    public static readonly AdminRoute<HistoryList> GetHistory = new(
        "GET token/history", "List what the wallet has received and spent", PaymentJson.Default)
    { Commands = "quil token history", Right = AdminRight.Read };

    public static readonly AdminRoute<QuoteView> GetQuote = new(
        "GET token/quote", "Get the fee of a payment", PaymentJson.Default)
    { Commands = "quil token transfer", Parameters = [Units, To], Right = AdminRight.Read };

    public static readonly AdminRoute<OrderView> Claim = new(
        "POST token/claim", "Turn confirmed earnings into a coin", AdminJson.Default)
    { Commands = "quil token claim", Right = AdminRight.NodeOperator };

    public static readonly AdminRoute<TransferRequest, OrderView> Transfer = new(
        "POST token/transfer", "Pay an address", AdminJson.Default)
    {
        Commands = "quil token transfer",
        RequiredFields = ["to"],
        RequestBytesMax = 16 << 10,
        Right = AdminRight.NodeOperator,
    };

    public static readonly AdminRoute<SplitRequest, OrderView> Split = new(
        "POST token/split", "Split a coin", AdminJson.Default)
    {
        Commands = "quil token split",
        RequiredFields = ["coin", "units"],
        RequestBytesMax = 16 << 10,
        Right = AdminRight.NodeOperator,
    };

    public static readonly AdminRoute<MergeRequest, OrderView> Merge = new(
        "POST token/merge", "Merge coins", AdminJson.Default)
    { Commands = "quil token merge", RequestBytesMax = 16 << 10, Right = AdminRight.NodeOperator };
}
