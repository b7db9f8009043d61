using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the storage market and the money on it.</summary>
static class MarketRoutes
{
    public static readonly AdminRoute<MarketView> Get = new(
        "GET market", "Get the joined storage market, or else the network's own", MarketJson.Default)
    { Commands = "quil market status", Right = AdminRight.Read };

    public static readonly AdminRoute<MarketFileView> GetFile = new(
        "GET market/file", "Get the public file of the own or the joined market", MarketJson.Default)
    { Commands = "quil market file", Right = AdminRight.Read };

    public static readonly AdminRoute<OpenMarketRequest, MarketView> Open = new(
        "POST market/open", "Vote to open the market; repeat until it counts", MarketJson.Default)
    { Commands = "quil market open", RequestBytesMax = 1 << 10 };

    public static readonly AdminRoute<SeatsView> GetSeats = new(
        "GET market/consensus", "Get the market's seats and validators", MarketJson.Default)
    { Commands = "quil market seats", Right = AdminRight.Read };

    public static readonly AdminRoute<OpenConsensusRequest, SeatsView> OpenConsensus = new(
        "POST market/consensus", "Vote to open consensus; repeat until it counts", MarketJson.Default)
    { Commands = "quil market open-consensus", RequestBytesMax = 1 << 10 };

    public static readonly AdminRoute<SeatsView> VoteForLevel = new(
        "PUT market/upgrade", "Vote with this node's seats for the ledger's next level", MarketJson.Default)
    { Commands = "quil market upgrade" };

    public static readonly AdminRoute<SeatsView> WithdrawLevelVote = new(
        "DELETE market/upgrade", "Withdraw the vote for the ledger's next level", MarketJson.Default)
    { Commands = "quil market upgrade" };

    public static readonly AdminRoute<MarketBalanceView> GetBalance = new(
        "GET market/token", "Get a balance on the joined market", MarketJson.Default)
    { Commands = "quil token balance", Parameters = [TokenRoutes.Address], Right = AdminRight.Read };

    public static readonly AdminRoute<ItemList<CoinView>> ListCoins = new(
        "GET market/token/coins", "List an owner's 1,000 largest coins on the market", AdminJson.Default)
    { Commands = "quil token coins", Parameters = [TokenRoutes.Address], Right = AdminRight.Read };

    public static readonly AdminRoute<ItemList<OrderView>> ListOrders = new(
        "GET market/token/orders", "List the orders on the market", AdminJson.Default)
    { Commands = "quil token orders", Right = AdminRight.Read };

    public static readonly AdminRoute<OrderView> GetOrder = new(
        "GET market/token/orders/{id}", "Get the state of an order on the market", AdminJson.Default)
    { Commands = "quil token wait", Parameters = [TokenRoutes.Id], Right = AdminRight.Read };

    public static readonly AdminRoute<HistoryList> GetHistory = new(
        "GET market/token/history", "List what was received and spent on the market", PaymentJson.Default)
    { Commands = "quil token history", Right = AdminRight.Read };

    public static readonly AdminRoute<QuoteView> GetQuote = new(
        "GET market/token/quote", "Get the fee of a payment on the market", PaymentJson.Default)
    { Commands = "quil token transfer", Parameters = [TokenRoutes.Units, TokenRoutes.To], Right = AdminRight.Read };

    public static readonly AdminRoute<TransferRequest, OrderView> Pay = new(
        "POST market/token/pay", "Place an order that pays an address on the market", AdminJson.Default)
    { Commands = "quil token transfer", RequiredFields = ["to"], RequestBytesMax = 1 << 10 };

    public static readonly AdminRoute<OrderView> Withdraw = new(
        "POST market/token/withdraw", "Place an order that withdraws the claimable escrow balance", AdminJson.Default)
    { Commands = "quil token claim" };
}
