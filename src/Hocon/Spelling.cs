namespace QuilActors.Hocon;

/// <summary>Suggests corrections for misspelt keys.</summary>
static class Spelling
{
    const int WordCharsMax = 64;

    /// <summary>The nearest word, whatever the case, at a distance of at most max(2, length / 3); null when there is
    /// none.</summary>
    public static string? Nearest(string word, IEnumerable<string> known)
    {
        var limit = Math.Max(2, word.Length / 3);
        string? nearest = null;
        foreach (var candidate in known.Order(StringComparer.Ordinal))
        {
            // Short words are close even with nothing in common, but "x" should not suggest "os".
            if (word.Length > WordCharsMax || candidate.Length > WordCharsMax)
                continue;
            var distance = Distance(word.ToLowerInvariant(), candidate.ToLowerInvariant());
            if (distance > limit || distance >= Math.Max(word.Length, candidate.Length))
                continue;
            limit = distance - 1;
            nearest = candidate;
        }
        return nearest;
    }

    /// <summary>The restricted Damerau-Levenshtein (optimal string alignment) distance.</summary>
    public static int Distance(string from, string to)
    {
        var d = new int[from.Length + 1, to.Length + 1];
        for (var i = 0; i <= from.Length; i++)
            d[i, 0] = i;
        for (var j = 0; j <= to.Length; j++)
            d[0, j] = j;
        for (var i = 1; i <= from.Length; i++)
        {
            for (var j = 1; j <= to.Length; j++)
            {
                var replaced = d[i - 1, j - 1] + (from[i - 1] == to[j - 1] ? 0 : 1);
                d[i, j] = Math.Min(replaced, Math.Min(d[i - 1, j], d[i, j - 1]) + 1);
                if (i > 1 && j > 1 && from[i - 1] == to[j - 2] && from[i - 2] == to[j - 1])
                    d[i, j] = Math.Min(d[i, j], d[i - 2, j - 2] + 1);
            }
        }
        return d[from.Length, to.Length];
    }
}
