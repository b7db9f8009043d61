using QuilActors.Host.Wallets;

namespace QuilActors.Cli.Wallet;

/// <summary>The option that chooses one of a user's wallets. They belong to the user, also on a server.</summary>
sealed class WalletChoice(CliContext context)
{
    public Option<string?> Option { get; } = new("--name")
    { Description = $"the wallet; default: the only one, or {WalletFolder.DefaultName}", HelpName = "name" };

    public List<WalletFolder> All(ParseResult parsed) => WalletFolder.AllIn(context.ContextsHomeOf(parsed));

    /// <summary>The folder for a wallet that is to be created.</summary>
    public WalletFolder New(ParseResult parsed)
        => WalletFolder.Of(context.ContextsHomeOf(parsed), parsed.GetValue(Option) ?? WalletFolder.DefaultName);

    /// <exception cref="CliException">There is no such wallet.</exception>
    public WalletFolder Existing(ParseResult parsed)
    {
        var (all, named) = (All(parsed), New(parsed));
        return named.Exists ? named
            : all is [var only] && parsed.GetValue(Option) is null ? only
            : throw new CliException(ExitCode.NotFound, "NoWallet",
                $"there is no wallet '{named.Name}' in {Path.GetDirectoryName(named.Folder)}", all is []
                    ? "create one with `quil wallet new --market FILE`, or name its folder with --home"
                    : $"choose one with --name: {string.Join(", ", all.Select(static one => one.Name))}");
    }
}
