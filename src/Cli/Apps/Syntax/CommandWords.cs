using System.Text;

namespace QuilActors.Cli.Apps;

/// <summary>A command that is written as one string. Docker Compose splits it into words, but runs no shell.</summary>
/// <param name="Operator">The shell operator at which the words end; null if the whole text was read.</param>
sealed record CommandWords(IReadOnlyList<string> Words, char? Operator)
{
    /// <returns>Null if a quote is not closed.</returns>
    public static CommandWords? Split(string text)
    {
        var words = new List<string>();
        StringBuilder? word = null;
        char? quote = null, substitutionEnd = null;
        for (var i = 0; i < text.Length; i++)
        {
            var c = text[i];
            if (c == '\\' && quote != '\'')
            {
                if (++i == text.Length)
                    return null;
                Append(text[i] switch { 'n' => '\n', 't' => '\t', var other => other });
            }
            else if (c == quote)
                quote = null;
            else if (quote is not null)
                Append(c);
            else if (substitutionEnd is not null || c is '`' or '(')
            {
                // A command substitution stays in one word, unevaluated.
                substitutionEnd = c == substitutionEnd ? null : substitutionEnd ?? (c == '(' ? ')' : c);
                Append(c);
            }
            else if (c is '"' or '\'')
                (quote, word) = (c, word ?? new());
            else if (c is ' ' or '\t' or '\r' or '\n')
                EndWord();
            else if (c is ';' or '&' or '|' or '<' or '>')
            {
                var isDescriptor = c == '>' && word is [>= '0' and <= '9', ..];
                if (!isDescriptor)
                    EndWord();
                return new(words, c);
            }
            else
                Append(c);
        }
        EndWord();
        return (quote ?? substitutionEnd) is null ? new(words, null) : null;

        void Append(char c) => (word ??= new()).Append(c);

        void EndWord()
        {
            if (word is not null)
                words.Add(word.ToString());
            word = null;
        }
    }
}
