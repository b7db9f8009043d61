using System.Text;
using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>The instructions of a Dockerfile, as BuildKit divides it. It leaves mistakes to the builder.</summary>
/// <param name="Escape">The character that continues a line.</param>
sealed partial record Dockerfile(char Escape, IReadOnlyList<Instruction> Instructions)
{
    public static Dockerfile Parse(string text)
    {
        var lines = text.Replace("\r\n", "\n").Split('\n');
        var escape = lines.Select(static line => Directive().Match(line)).TakeWhile(static one => one.Success)
            .Any(static one => one.Groups[1].Value.Equals("escape", StringComparison.OrdinalIgnoreCase)
                && one.Groups[2].Value == "`") ? '`' : '\\';
        var instructions = new List<Instruction>();
        for (var next = 0; next < lines.Length;)
        {
            var first = next;
            if (IsBlank(lines[first]))
            {
                next++;
                continue;
            }
            var instruction = InstructionOf(first + 1, JoinLines(lines, ref next, escape));
            var source = string.Join('\n', lines[first..next]);
            instructions.Add(instruction with
            {
                Source = source,
                Documents = instruction.Keyword is "RUN" or "COPY" or "ADD" && instruction.Json is null
                    ? ReadDocuments(instruction.Arguments, lines, ref next) : [],
            });
        }
        return new(escape, instructions);
    }

    /// <summary>Whether a word, such as <c>&lt;&lt;EOF</c>, can begin a here-document.</summary>
    public static bool IsMarker(string word) => Marker().IsMatch(word);

    /// <summary>Like <see cref="DockerfileWords.Split"/>, but a marker is one word even with a space in it.</summary>
    public static List<string> WordsOf(string arguments)
    {
        var words = new List<string>();
        foreach (var word in DockerfileWords.Split(arguments))
        {
            if (words is [.., var last] && last.TrimStart("0123456789".ToCharArray()) is "<<" or "<<-")
                words[^1] += word;
            else
                words.Add(word);
        }
        return words;
    }

    static bool IsBlank(string line) => line.TrimStart() is "" or ['#', ..];

    static string JoinLines(string[] lines, ref int next, char escape)
    {
        var joined = new StringBuilder();
        while (next < lines.Length)
        {
            var line = lines[next++];
            if (IsBlank(line))
                continue;
            if (!line.TrimEnd().EndsWith(escape))
                return joined.Append(line).ToString();
            joined.Append(line.TrimEnd()[..^1]);
        }
        return joined.ToString();
    }

    static Instruction InstructionOf(int line, string text)
    {
        var words = DockerfileWords.Split(text);
        string[] flags = [.. words.Skip(1).TakeWhile(static word => word.StartsWith("--", StringComparison.Ordinal))];
        var rest = words.Take(1 + flags.Length).Aggregate(text, static (left, word) => left.TrimStart()[word.Length..]);
        return new(line, words.FirstOrDefault("").ToUpperInvariant(), flags, rest.Trim());
    }

    /// <summary>A marker without an end is ordinary text, as in <c>$((1 &lt;&lt; 2))</c>.</summary>
    static List<HereDocument> ReadDocuments(string arguments, string[] lines, ref int next)
    {
        var documents = new List<HereDocument>();
        foreach (var marker in WordsOf(arguments).Select(static word => Marker().Match(word)).Where(one => one.Success))
        {
            var (dropsTabs, written) = (marker.Groups[1].Length > 0, marker.Groups[2].Value);
            var name = string.Concat(written.Where(static one => one is not ('"' or '\'' or '\\')));
            var end = Array.FindIndex(lines, next, line => (dropsTabs ? line.TrimStart('\t') : line) == name);
            if (end < 0 || name == "")
                continue;
            var content = lines[next..end].Select(line => (dropsTabs ? line.TrimStart('\t') : line) + '\n');
            documents.Add(new(marker.Value, name, string.Concat(content), IsQuoted: name != written));
            next = end + 1;
        }
        return documents;
    }

    [GeneratedRegex(@"^\s*#\s*([a-zA-Z]\w*)\s*=\s*(.+?)\s*$")]
    private static partial Regex Directive();

    [GeneratedRegex(@"^[0-9]*<<(-?)([^<]+)$")]
    private static partial Regex Marker();
}
