using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Accounts;

/// <summary>Reads a recovery phrase from a file, a pipe or the terminal, where it is not echoed.</summary>
static class PhraseInput
{
    const int BytesMax = 16 << 10;

    public static Option<string?> FileOption() => new("--phrase-file")
    { Description = "read the words from a file instead of the terminal or standard input", HelpName = "file" };

    /// <summary>Replaces the usual error for unmatched tokens, which would repeat the words.</summary>
    public static void RequireNoArguments(ParseResult parsed, string hint)
    {
        if (parsed.UnmatchedTokens is not [var first, ..])
            return;
        throw new CliException(ExitCode.Usage, "Usage",
            first.StartsWith('-') ? $"unknown option {first.Split('=', ':', ' ')[0]}" : "this command has no arguments",
            $"{hint}; type the words when asked or use --phrase-file, because a command line is visible to other users "
            + "and stays in the shell's history");
    }

    /// <returns>The 32 bytes that the words encode.</returns>
    public static async Task<byte[]> ReadKeyAsync(CliContext context, string? file, CancellationToken cancel)
    {
        var text = file is not (null or "-") ? await ReadFileAsync(file, cancel)
            : HiddenInput.IsTerminal(context) ? Prompt(context)
            : await context.ReadInputAsync(BytesMax, cancel);
        try
        {
            return RecoveryPhrase.Decode(text);
        }
        catch (FormatException e)
        {
            throw new CliException(ExitCode.Usage, "BadPhrase", e.Message,
                "give the 24 words as they were shown to you; the first four letters of each are enough");
        }
    }

    static async Task<string> ReadFileAsync(string file, CancellationToken cancel)
    {
        // The message leaves the name out, because the phrase itself may have been given in its place.
        if (!File.Exists(file))
        {
            throw new CliException(ExitCode.NotFound, "NoFile", "--phrase-file does not name a file",
                "give the path of a text file with the words, or omit the option to type them");
        }
        // The words are ASCII, so bytes of a legacy code page can only be separators.
        return TextFile.Read(await NamedFile.ReadAsync(file, BytesMax, cancel));
    }

    static string Prompt(CliContext context)
    {
        context.Error.WriteLine("Type or paste the recovery phrase, on one line or several. It is not shown.");
        for (var (text, count) = ("", 0); ;)
        {
            var line = HiddenInput.Read(context, $"word {count + 1} of {RecoveryPhrase.WordCount}: ", "phrase");
            count = RecoveryPhrase.Split(text += line + '\n').Length;
            // Pasted lines that were left unread would reach the shell and its history.
            if ((count >= RecoveryPhrase.WordCount || line.Length == 0) && !Console.KeyAvailable)
                return text;
        }
    }
}
