using System.Text;
using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>Resolves the variables, quotes and escapes of a Dockerfile's text, as BuildKit does.</summary>
/// <param name="find">Gives null for a variable that is not set.</param>
/// <param name="hasQuotes">In a here-document, quotes are ordinary characters.</param>
sealed class DockerfileWords(string text, Func<string, string?> find, char escape, bool hasQuotes)
{
    const int DepthMax = 32;

    static readonly string[] Operators = [":-", ":+", ":?", "-", "+", "?", "##", "#", "%%", "%", "//", "/"];

    int _at, _depth;

    /// <summary>Splits at the spaces outside quotes, and keeps the quotes.</summary>
    public static List<string> Split(string line)
    {
        var (words, start, quote) = (new List<string>(), 0, '\0');
        for (var at = 0; at <= line.Length; at++)
        {
            if (at == line.Length || (quote == '\0' && char.IsWhiteSpace(line[at])))
            {
                words.Add(line[start..at]);
                start = at + 1;
            }
            else if (line[at] == '\\' && quote != '\'' && at + 1 < line.Length)
                at++;
            else if (line[at] is '"' or '\'')
                quote = quote == '\0' ? line[at] : quote == line[at] ? '\0' : quote;
        }
        return words.FindAll(static word => word != "");
    }

    /// <exception cref="FormatException">A reference is malformed, or a required variable is not set.</exception>
    public string Expand() => ReadUntil(null);

    static string PatternOf(string glob) => Regex.Escape(glob).Replace(@"\*", ".*").Replace(@"\?", ".");

    /// <summary>Removes the shortest or the longest match at one end.</summary>
    static string Trim(string value, string glob, string how)
    {
        var lengths = Enumerable.Range(0, value.Length + 1);
        var pattern = new Regex($@"\A{PatternOf(glob)}\z", RegexOptions.NonBacktracking | RegexOptions.Singleline);
        var length = (how.Length == 1 ? lengths : lengths.Reverse())
            .FirstOrDefault(one => pattern.IsMatch(how[0] == '#' ? value.AsSpan(0, one) : value.AsSpan(^one)));
        return how[0] == '#' ? value[length..] : value[..^length];
    }

    string ReadUntil(char? end)
    {
        var result = new StringBuilder();
        while (_at < text.Length)
        {
            var next = text[_at++];
            if (next == end)
                return result.ToString();
            if (next == '$')
                result.Append(ReadReference());
            else if (next == escape && _at < text.Length
                && (end != '"' || text[_at] is '"' or '$' || text[_at] == next))
                result.Append(text[_at++]);
            else if (next == '"' && hasQuotes)
                result.Append(ReadUntil('"'));
            else if (next == '\'' && hasQuotes && end != '"' && text.IndexOf('\'', _at) is >= 0 and var close)
                (result, _at) = (result.Append(text[_at..close]), close + 1);
            else
                result.Append(next);
        }
        return end is null ? result.ToString() : throw new FormatException($"a {end} is missing");
    }

    string ReadReference()
    {
        if (!Take("{"))
            return ReadName() is [_, ..] plain ? find(plain) ?? "" : "$";
        var name = ReadName();
        var value = find(name);
        if (name != "" && Take("}"))
            return value ?? "";
        if (name == "" || ++_depth > DepthMax || Array.Find(Operators, Take) is not { } how)
            throw new FormatException($"the reference ${{{name} is malformed");
        var (word, replacement) = how[0] == '/' ? (ReadUntil('/'), ReadUntil('}')) : (ReadUntil('}'), "");
        var isSet = how[0] == ':' ? value is [_, ..] : value is not null;
        _depth--;
        return how[^1] switch
        {
            '-' => isSet ? value! : word,
            '+' => isSet ? word : "",
            '?' => isSet ? value! : throw new FormatException($"the variable {name} is not set"),
            '/' => new Regex(PatternOf(word), RegexOptions.NonBacktracking)
                .Replace(value ?? "", _ => replacement, how.Length == 1 ? 1 : -1),
            _ => Trim(value ?? "", word, how),
        };
    }

    string ReadName()
    {
        var start = _at;
        if (_at < text.Length && "@*#?-$!".Contains(text[_at]))
            return text[start..++_at];
        while (_at < text.Length && text[_at] is var next
            && (char.IsDigit(text[start]) ? char.IsDigit(next) : char.IsLetterOrDigit(next) || next == '_'))
            _at++;
        return text[start.._at];
    }

    bool Take(string prefix)
    {
        var isThere = text.AsSpan(_at).StartsWith(prefix);
        _at += isThere ? prefix.Length : 0;
        return isThere;
    }
}
