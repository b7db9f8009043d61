using QuilActors.Cli.Accounts;
using QuilActors.Host.Setup;
using QuilActors.Host.Wallets;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Cli.Wallet;

/// <summary><c>quil wallet new</c>, <c>restore</c> and <c>renew</c>.</summary>
sealed class SetupVerbs(CliContext context, WalletChoice choice)
{
    public const string Advice = "Anyone with these words can spend the wallet's money, and without them it is lost "
        + "with this computer.\nWrite them down, and keep them offline.";

    const string OfWallet = "wallet", OfHolder = "holder", OfAccount = "account";

    public Command BuildNew()
    {
        var market = MarketOption("the market's market.json, or its URL", isRequired: true);
        return Verb.Plain("new", "Create a wallet, and print its address and its 24 words", async (parsed, cancel) =>
        {
            MarketVisit.RequireSodium();
            var (wallet, source) = (choice.New(parsed), parsed.GetValue(market)!);
            wallet.RequireUnused();
            var (file, phrase) = (await MarketSource.ReadAsync(source, cancel), NewPhrase.Create());
            wallet.Create(WalletKey.Own(phrase), file, MarketSource.Resolve(source), IsLocked(parsed));
            var (print, view) = (context.Printer(parsed), WalletView.Of(wallet));
            print.One(view with { Phrase = string.Join(' ', RecoveryPhrase.Encode(phrase)) },
                WalletJson.Default.WalletView, ("address", view.ChainAddress));
            if (print.IsTable)
                context.Print($"\n{RecoveryPhrase.Table(phrase)}\n");
            context.Say(parsed, $"{Advice} `quil wallet phrase` shows them again.");
            return ExitCode.Ok;
        }, market, choice.Option);
    }

    public Command BuildRestore()
    {
        var (market, words) = (MarketOption("the market's market.json, or its URL", true), PhraseInput.FileOption());
        var whose = new Option<string?>("--of")
        { Description = "whose words they are; default: the one that has money", HelpName = "wallet|holder|account" };
        const string what = "Create a wallet from the 24 words of a wallet, a holder or an account";
        var verb = Verb.Plain("restore", what, async (parsed, cancel) =>
        {
            PhraseInput.RequireNoArguments(parsed, "name the wallet with --name");
            MarketVisit.RequireSodium();
            var (wallet, source) = (choice.New(parsed), parsed.GetValue(market)!);
            var kind = KindOf(parsed.GetValue(whose));
            var file = await MarketSource.ReadAsync(source, cancel);
            var phrase = await PhraseInput.ReadKeyAsync(context, parsed.GetValue(words), cancel);
            var key = kind is OfWallet or OfHolder ? WalletKey.Own(phrase)
                : Choose(parsed, await MarketVisit.DiscoverAsync(file, phrase, cancel), kind is OfAccount);
            var exists = wallet.Has(key, file);
            if (exists && KeyLock.IsLocked(wallet.KeyFile) && !context.Options.Passphrase.IsGiven(context, parsed))
            {
                throw new CliException(ExitCode.Conflict, "Locked", $"the wallet '{wallet.Name}' has these words "
                    + "already, and is locked", "if you have forgotten its passphrase, add --name NEW");
            }
            if (exists)
                wallet.CheckKey();
            else
                wallet.Create(key, file, MarketSource.Resolve(source), IsLocked(parsed));
            context.Printer(parsed).One(
                WalletView.Of(wallet), WalletJson.Default.WalletView, ("address", wallet.Record.ChainAddress));
            context.Say(parsed, $"restored; see `quil wallet balance --name {wallet.Name}`");
            return ExitCode.Ok;
        }, market, words, whose, choice.Option);
        // The usual error would repeat the words.
        verb.TreatUnmatchedTokensAsErrors = false;
        return verb;
    }

    public Command BuildRenew()
    {
        var market = MarketOption("a newer market.json, or its URL; default: where the wallet last got it", false);
        return Verb.Plain("renew", "Give the wallet its market's current file", async (parsed, cancel) =>
        {
            var wallet = choice.Existing(parsed);
            var source = parsed.GetValue(market) ?? wallet.Record.Source;
            var isNew = await WalletSession.RenewAsync(wallet, source, cancel);
            context.Say(parsed, isNew ? "the wallet has the new file" : "the wallet has this file already");
            return ExitCode.Ok;
        }, market, choice.Option);
    }

    static Option<string?> MarketOption(string description, bool isRequired)
        => new("--market") { Description = description, HelpName = "file", Required = isRequired };

    static string? KindOf(string? text) => text?.Trim().ToLowerInvariant() switch
    {
        (null or OfWallet or OfHolder or OfAccount) and var kind => kind,
        _ => throw new CliException(ExitCode.Usage, "Usage", "--of must be wallet, holder or account"),
    };

    bool IsLocked(ParseResult parsed) => context.Options.Passphrase.IsGiven(context, parsed)
        || UserKeys.HasLockedNode(context.ContextsHomeOf(parsed));

    WalletKey Choose(ParseResult parsed, MoneyDiscovery found, bool isOfAccount)
    {
        var (own, account) = (found.Own, found.Account);
        if (isOfAccount || found.Owner == WordsOwner.Account)
        {
            if (found.AreReplaced)
                throw RestoreVerb.ErrorOf(MoneyDiscovery.Replaced);
            if (account.HasMoney)
                context.Say(parsed, "these are an account's words; the wallet has the account's money on the market");
            else
                context.Complain("warning: as an account's, these words have no money on this market");
            return account.Key;
        }
        if (!own.HasMoney)
        {
            context.Complain("warning: these words have no money on this market; if you expected some, compare every "
                + "word and check the market (one mistake in 256 passes the checksum)\n"
                + "They are stored as a wallet's key. If they are an account's, delete that wallet's folder, and "
                + "restore them with --of account.");
        }
        else if (account.HasMoney && !found.AreReplaced)
        {
            context.Complain("warning: these words also own an account's money; restore that into another --name, "
                + "with --of account");
        }
        return own.Key;
    }
}
