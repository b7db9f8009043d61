using System.Text.Json.Nodes;

namespace QuilActors.Cli.Accounts;

/// <summary>Prints a recovery phrase in a form that <see cref="PhraseInput"/> reads.</summary>
static class PhraseOutput
{
    public static void Print(CliContext context, ParseResult parsed, byte[] key, string advice)
    {
        if (context.Printer(parsed) is { IsTable: false } printer)
            printer.Document(new JsonObject { ["phrase"] = string.Join(' ', RecoveryPhrase.Encode(key)) });
        else
            context.Print(RecoveryPhrase.Table(key));
        context.Say(parsed, advice);
    }
}
