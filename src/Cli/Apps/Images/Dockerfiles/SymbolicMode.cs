namespace QuilActors.Cli.Apps;

/// <summary>Turns a mode such as <c>u=rwX,go=rX</c> into the octal form that Buildah takes.</summary>
static class SymbolicMode
{
    public const int OfFile = 0b110_100_100, OfProgram = 0b111_101_101;

    const int Execute = 0b001_001_001;

    /// <returns>Null if the text is no symbolic mode, or has more than r, w, x and X.</returns>
    public static int? Apply(string text, int mode)
    {
        foreach (var clause in text.Split(','))
        {
            var at = clause.IndexOfAny(['+', '-', '=']);
            if (at < 0 || clause.AsSpan(0, at).ContainsAnyExcept("ugoa")
                || clause.AsSpan(at + 1).ContainsAnyExcept("rwxX"))
                return null;
            var (users, rights) = (at == 0 ? "a" : clause[..at], clause[(at + 1)..]);
            var mask = users.Replace("a", "ugo")
                .Aggregate(0, static (all, one) => all | (0b111 << (3 * "ogu".IndexOf(one))));
            var bits = mask & rights.Aggregate(0, (all, one) => all | (one != 'X' ? Execute << "xwr".IndexOf(one)
                : (mode & Execute) != 0 ? Execute : 0));
            mode = clause[at] switch { '+' => mode | bits, '-' => mode & ~bits, _ => (mode & ~mask) | bits };
        }
        return mode;
    }
}
