using System.Security.Cryptography;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Accounts;

/// <summary>Gets new words for an owner, who must show a copy of them: by typing them again, or in a file.</summary>
static class NewPhrase
{
    public const string Recipe = "save the output of `quil account phrase --new` away from the members";

    const int AttemptsMax = 3;

    public static byte[] Create() => RandomNumberGenerator.GetBytes(Bytes32.Length);

    /// <param name="file">Null to create the words at the terminal.</param>
    public static async Task<OwnerKey> ReadAsync(
        CliContext context, string? file, Bytes32 account, CancellationToken cancel)
    {
        var phrase = file is null ? await CreateConfirmedAsync(context, cancel)
            : await PhraseInput.ReadKeyAsync(context, file, cancel);
        return OwnerOf(phrase, account);
    }

    public static OwnerKey OwnerOf(byte[] phrase, Bytes32 account)
        => new AccountKey(phrase).PublicKey != account ? new OwnerKey(phrase) : throw new CliException(
            ExitCode.Usage, "BadPhrase", "these words are the cluster key, which every member has", Recipe);

    public static string Describe(byte[] phrase) => $"\nThe owner's new words:\n\n{RecoveryPhrase.Table(phrase)}\n\n"
        + "Write them down and keep them offline. No member stores them, and they are never shown again.\n"
        + "Without them you can neither rotate again nor restore the account.";

    public static async Task<byte[]> CreateConfirmedAsync(CliContext context, CancellationToken cancel)
    {
        if (!context.IsInteractive)
        {
            throw new CliException(ExitCode.Usage, "Usage", "the first rotation needs new words, and a confirmation",
                $"run this in a terminal; or {Recipe}, and give it with --phrase-file");
        }
        var phrase = Create();
        context.Complain($"{Describe(phrase)} Now confirm your copy.");
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            try
            {
                if ((await PhraseInput.ReadKeyAsync(context, null, cancel)).SequenceEqual(phrase))
                    return phrase;
                context.Complain("These are other words than those above.");
            }
            catch (CliException e) when (e.Code == "BadPhrase")
            {
                context.Complain(e.Message);
            }
        }
        throw new CliException(ExitCode.Failed, "Declined", "the words were not confirmed; nothing was changed",
            "discard them, and run the command again");
    }
}
