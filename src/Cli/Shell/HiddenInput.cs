using System.Text;

namespace QuilActors.Cli.Shell;

/// <summary>Reads a line from the terminal without echoing it.</summary>
static class HiddenInput
{
    public static bool IsTerminal(CliContext context)
        => ReferenceEquals(context.Error, Console.Error) && !Console.IsInputRedirected;

    /// <summary>Asks on a terminal, and otherwise reads the standard input.</summary>
    public static async Task<string> ReadSecretAsync(
        CliContext context, string subject, int charsMax, CancellationToken cancel) => IsTerminal(context)
        ? Read(context, $"{subject}: ", subject) : (await context.ReadInputAsync(charsMax, cancel)).Trim();

    /// <param name="subject">What is asked for, for the error after Ctrl-C.</param>
    public static string Read(CliContext context, string prompt, string subject)
    {
        // As a signal, Ctrl-C would only request cancellation, which does not interrupt ReadKey.
        Console.TreatControlCAsInput = true;
        context.Error.Write(prompt);
        try
        {
            var typed = new StringBuilder();
            for (ConsoleKeyInfo key; (key = Console.ReadKey(intercept: true)).Key != ConsoleKey.Enter;)
            {
                if (key.KeyChar is '\u0003' or '\u0004')
                    throw new CliException(ExitCode.Interrupted, "Interrupted", $"no {subject} was given");
                if (key.Key == ConsoleKey.Backspace && typed.Length > 0)
                    typed.Length -= char.IsLowSurrogate(typed[^1]) ? 2 : 1;
                else if (key.KeyChar == '\u0015')
                    typed.Clear();
                else if (key.KeyChar == '\t' || !char.IsControl(key.KeyChar))
                    typed.Append(key.KeyChar);
            }
            return typed.ToString().Trim();
        }
        finally
        {
            Console.TreatControlCAsInput = false;
            context.Error.WriteLine();
        }
    }
}
