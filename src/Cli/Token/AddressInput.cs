using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Token;

/// <summary>Reads an address from the command line, and refuses one of another chain. A node gets it in hex.
/// </summary>
static class AddressInput
{
    public static Bytes32 Parse(string text, ChainId chain) => CoinAddress.ChainFault(text, chain) is { } fault
        ? throw new CliException(ExitCode.Usage, "OtherChain", fault) : Parse(text);

    /// <summary>For the chain of which the node is a member.</summary>
    public static async Task<Bytes32> OnOwnChainAsync(AdminClient admin, string text, CancellationToken cancel)
        => CoinAddress.ChainOf(text) is null ? Parse(text)
            : Parse(text, ChainId.Of((await admin.CallAsync(MemberRoutes.List, cancel)).Filter));

    /// <summary>For the market on which an account or holder has its money.</summary>
    public static async Task<Bytes32> OnMarketAsync(AdminClient admin, string text, CancellationToken cancel)
    {
        if (CoinAddress.ChainOf(text) is null)
            return Parse(text);
        var own = await admin.CallAsync(MarketRoutes.GetBalance, cancel);
        return Parse(text, CoinAddress.ChainOf(own.ShownAddress) ?? default);
    }

    static Bytes32 Parse(string text) => CoinAddress.TryParse(text, out var address, out var fault) ? address
        : throw new CliException(ExitCode.Usage, "BadId", fault,
            "copy it from its owner's `quil wallet address` or `quil token balance`");
}
