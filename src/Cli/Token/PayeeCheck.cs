using QuilActors.Protocols.Ledger;

namespace QuilActors.Cli.Token;

/// <summary>Applies the rules of <see cref="Payee"/> for every command that pays.</summary>
static class PayeeCheck
{
    /// <param name="typed">The payee as the user has given it.</param>
    /// <param name="isAgreed">The command has <c>--yes</c>, or sends nothing.</param>
    public static async Task RequireAsync(
        CliContext context, Payee payee, string typed, ChainId chain, bool isAgreed, CancellationToken cancel)
    {
        var hasChecksum = CoinAddress.HasChecksum(typed);
        if (payee.Refusal(hasChecksum, chain) is { } refusal)
            throw new CliException(ExitCode.Usage, "BadId", refusal);
        if (isAgreed || !payee.NeedsAgreement(hasChecksum))
            return;
        const string Doubt = "this address has no checksum, and the chain has no record of it";
        if (!context.IsInteractive)
        {
            throw new CliException(ExitCode.Usage, "UnknownPayee", $"nothing was sent: {Doubt}",
                "ask the payee for the address that begins with quil1, or compare every digit and add --yes");
        }
        context.Complain($"warning: {Doubt}:\n  {payee.To}");
        if (!await context.AgreesAsync("Coins sent to a wrong address are lost. Go on?", cancel))
            throw new CliException(ExitCode.Failed, "Declined", "nothing was sent", "check the address, or add --yes");
    }
}
