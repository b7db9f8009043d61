using QuilActors.Host.Accounts;
using QuilActors.Host.Setup;
using QuilActors.Host.Wallets;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Cli.Accounts;

/// <summary>The output of <c>quil account restore</c> for an account without deals.</summary>
/// <param name="Wallet">The wallet that has the money, if an owner's words could not bring back a member.</param>
sealed record MoneyReport(string ChainAddress, bool HasData, string? Wallet);

/// <summary>The part of <c>quil account restore</c> for an account that has only money.</summary>
static class MoneyVerbs
{
    const string WalletName = "account";

    /// <summary>For an account that has no deals on the market, and so no recovery point there.</summary>
    /// <param name="home">Null to only check that there is money.</param>
    public static async Task<int> RestoreAccountAsync(CliContext context, ParseResult parsed, byte[] phrase,
        (MarketFile File, string Source) market, string? home, CancellationToken cancel)
    {
        var (key, position) = Require(await MarketVisit.DiscoverAsync(market.File, phrase, cancel));
        // The members' keys were only sealed to an owner on holders, so its words alone bring back no member.
        var isOwned = key.Certificate is not null;
        if (home is not null && !isOwned)
            await MoneyRestore.CreateAsync(home, phrase, market.File, position.Escrow.Epoch);
        else if (home is not null && WalletFolder.Of(home, WalletName) is var wallet && !wallet.Has(key, market.File))
            wallet.Create(key, market.File, market.Source, context.Options.Passphrase.IsGiven(context, parsed));
        var address = CoinAddress.Format(position.Escrow.Owner, position.Head.Chain);
        context.Printer(parsed).One(new MoneyReport(address, HasData: false, isOwned ? WalletName : null),
            RestoreJson.Default.MoneyReport, ("address", address),
            ("data", "none, because the account has no deals on this market; with holders of its own, use --holder"));
        context.Say(parsed, home is null ? "its money can be restored; nothing was changed"
            : isOwned ? "the members' keys are lost, so its money is restored as a wallet; see it with: "
                + $"quil wallet balance --name {WalletName} --home {ShellWord.Quote(home)}"
            : $"its money is restored; start it with: quil up --home {ShellWord.Quote(home)}\n`quil token balance "
                + "--market` then shows the money, and `quil account join --budget QUIL` lets it rent holders");
        return ExitCode.Ok;
    }

    static FoundMoney Require(MoneyDiscovery found) => found switch
    {
        { AreReplaced: true } => throw RestoreVerb.ErrorOf(MoneyDiscovery.Replaced),
        { Account.HasMoney: true } => found.Account,
        { Owner: WordsOwner.Wallet or WordsOwner.Holder } => throw new CliException(ExitCode.NotFound, "NotFound",
            "these are the words of a wallet or a holder, not of an account",
            "use `quil wallet restore --market FILE`, or `quil holder init --restore`"),
        _ => throw new CliException(ExitCode.NotFound, "NotFound",
            "the market has no deals for this phrase, and no money",
            "compare every word, check that this is the account's market, or name a holder with --holder"),
    };
}
