using QuilActors.Cli.Accounts;
using QuilActors.Cli.Node;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Host.Wallets;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Cli.Holder;

/// <summary>The 24 words of a holder. They encode its key itself, so every holder has them, however old it is.
/// </summary>
sealed class HolderWords(CliContext context)
{
    const string Advice = "Anyone with these words can spend the holder's bond and earnings. Keep them offline.\n"
        + "They restore the holder with `quil holder init --restore`, or only its money with `quil wallet restore`.";

    readonly Option<bool> _restore = new("--restore")
    { Description = "take the key of a lost holder from its 24 words, with its bond and earnings" };
    readonly Option<string?> _whose = new Option<string?>("--of")
    { Description = "restore the words although the market knows no such holder", HelpName = "holder" }
        .AcceptOnlyFromAmong("holder");
    readonly Option<string?> _file = PhraseInput.FileOption();

    /// <summary>Those of <c>quil holder init</c>.</summary>
    public Option[] Options => [_restore, _file, _whose];

    public static Command BuildPhrase(CliContext context)
    {
        var config = new ConfigOptions();
        return Verb.Plain("phrase", "Print the 24 words that restore a holder's key and money", (parsed, _) =>
        {
            var settings = config.HasFiles(parsed) || context.SettingsFile(parsed) is not null
                ? SettingsLoader.Read(config.LoadTree(context, parsed)) : null;
            if (settings is not { Holder.IsStandalone: true })
            {
                throw new CliException(ExitCode.NotFound, "NoHolder", "this command needs a holder's settings file",
                    "name it with --config FILE or --node NAME; at a member, use `quil account phrase`");
            }
            PhraseOutput.Print(context, parsed, SecretFile.ReadKey(settings.Node.KeyFile), Advice);
            return Task.FromResult(ExitCode.Ok);
        }, config.All);
    }

    /// <returns>The key to restore; null without <c>--restore</c>.</returns>
    public async Task<byte[]?> ReadAsync(ParseResult parsed, MarketFile? market, CancellationToken cancel)
    {
        if (!parsed.GetValue(_restore))
        {
            return (parsed.GetValue(_file) ?? parsed.GetValue(_whose)) is null ? null
                : throw new CliException(ExitCode.Usage, "Usage", "--phrase-file and --of need --restore");
        }
        var phrase = await PhraseInput.ReadKeyAsync(context, parsed.GetValue(_file), cancel);
        if (parsed.GetValue(_whose) is not null)
            return phrase;
        var owner = market is not null ? await OwnerAsync(market, phrase, cancel)
            : WalletFolder.AllIn(context.ContextsHomeOf(parsed))
                .Exists(wallet => wallet.Record.Owner == WalletKey.Own(phrase).Owner) ? WordsOwner.Wallet
            : WordsOwner.Holder;
        return owner == WordsOwner.Holder ? phrase : throw new CliException(ExitCode.Conflict, "OtherWords",
            owner == WordsOwner.Wallet ? "these are the words of a wallet, whose money a holder would lock as its bond"
            : owner == WordsOwner.Account ? "these are the words of an account, which must not be stored on a holder"
            : "no holder on this market has had these words",
            "give those from `quil holder phrase`; for a holder that has never made an offer, add --of holder");
    }

    static async Task<WordsOwner> OwnerAsync(MarketFile market, byte[] phrase, CancellationToken cancel)
    {
        try
        {
            return (await MarketVisit.DiscoverAsync(market, phrase, cancel)).Owner;
        }
        catch (MarketUnavailableException e)
        {
            throw new MarketUnavailableException(e.Message, $"{e.Hint}; if they are a holder's words, add --of holder");
        }
    }

    /// <summary>Only a person sees the words of a new key, since a script's output often ends in a log.</summary>
    public void Show(ParseResult parsed, HolderFiles files, bool isNew)
    {
        context.Say(parsed, isNew && context.IsInteractive
            ? $"\nThe holder's words:\n\n{RecoveryPhrase.Table(SecretFile.ReadKey(files.Layout.KeyFile))}\n\n{Advice}\n"
            : "its key owns the bond and the earnings; write down the words from `quil holder phrase --node "
                + $"{files.Name}{context.HomeOption(files.Home)}`");
    }
}
