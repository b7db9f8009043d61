using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace QuilActors.Query.Sparql.Values;

/// <summary>Rewrites a .NET regular expression, which matches UTF-16 code units, to match whole characters.</summary>
static partial class CodePointPattern
{
    const int CharsMax = 1 << 18, FirstPair = 0x10000, LastPair = 0x10FFFF;
    const string High = @"[\uD800-\uDBFF]", Low = @"[\uDC00-\uDFFF]", NoSurrogate = @"(?![\uD800-\uDFFF])";
    const string Any = "(?:" + High + Low + @"|[^\uD800-\uDFFF])";

    /// <summary>The ranges above U+FFFF of one Unicode category, each with a 16-bit character of it.</summary>
    static readonly Lazy<IReadOnlyList<(int First, int Last, string Sample)>> Categories = new(FindCategories);

    /// <exception cref="FormatException">A character class is malformed.</exception>
    public static string Of(string pattern)
    {
        var (atoms, whole) = (new Queue<string>(Atom.Matches(pattern).Select(one => one.Value)), new StringBuilder());
        while (atoms.TryDequeue(out var atom))
        {
            Append(whole, atom == "." ? Any
                : atom == "[" ? Class(atoms)
                : IsCategory(atom) || IsPair(atom) ? Item(atom)
                : atom);
        }
        return whole.ToString();
    }

    static void Append(StringBuilder whole, string part)
    {
        if (whole.Append(part).Length > CharsMax)
            throw Regexes.Over($"{CharsMax} characters with its classes expanded");
    }

    static bool IsPair(string atom) => char.IsSurrogatePair(atom, 0);

    static bool IsCategory(string atom) => atom is ['\\', 'p' or 'P' or 'w' or 'W' or 'd' or 'D' or 's' or 'S', ..];

    static bool Accept(Queue<string> atoms, string atom)
        => atoms.TryPeek(out var next) && next == atom && atoms.TryDequeue(out _);

    static string Take(Queue<string> atoms)
        => atoms.TryDequeue(out var atom) ? atom : throw new FormatException("a character class is not closed");

    static string Class(Queue<string> atoms)
    {
        var (isNegated, items, excluded) = (Accept(atoms, "^"), new StringBuilder("(?!)"), new StringBuilder());
        do
        {
            var atom = Take(atoms);
            if (atom == "-" && Accept(atoms, "["))
                Append(excluded, $"(?!{Class(atoms)})");
            else if (!IsCategory(atom) && atoms.ElementAtOrDefault(1) is not ("[" or "]") && Accept(atoms, "-"))
                Append(items, "|" + Between(atom, Take(atoms)));
            else
                Append(items, "|" + Item(atom));
        }
        while (!Accept(atoms, "]"));
        return isNegated ? $"(?:{excluded}(?!{items}){Any})" : $"(?:{excluded}(?>{items}))";
    }

    static string Item(string atom) => IsPair(atom) ? $"(?:{atom})"
        : IsCategory(atom) ? $"(?:{NoSurrogate}{atom}|(?={High})(?:{PairsOf(atom)}))"
        : $"[{Escaped(atom)}]";

    static string Escaped(string atom) => atom.Length == 1 ? Unit(atom[0]) : atom;

    static string Unit(int unit) => @"\u" + unit.ToString("X4", CultureInfo.InvariantCulture);

    static string Between(string first, string last) => (IsPair(first), IsPair(last)) switch
    {
        (false, false) => $"{NoSurrogate}[{Escaped(first)}-{Escaped(last)}]",
        (false, true) => Between(first, Unit(char.MaxValue)) + "|" + Pairs(FirstPair, char.ConvertToUtf32(last, 0)),
        (true, true) => Pairs(char.ConvertToUtf32(first, 0), char.ConvertToUtf32(last, 0)),
        _ => throw new FormatException("a range is reversed"),
    };

    static string Pairs(int first, int last)
    {
        var (start, end) = (char.ConvertFromUtf32(first), char.ConvertFromUtf32(last));
        return start[0] == end[0] ? $"{start[0]}[{start[1]}-{end[1]}]"
            : $@"(?!{start[0]}[^{start[1]}-\uDFFF]|{end[0]}[^\uDC00-{end[1]}])[{start[0]}-{end[0]}]{Low}";
    }

    static string PairsOf(string category)
    {
        // The named blocks that .NET knows all end at or below U+FFFF.
        if (category is [_, _, '{', 'I', 's', ..])
            return category[1] == 'P' ? Any : "(?!)";
        var (test, ranges) = (new Regex(category), new List<(int First, int Last)>());
        foreach (var (first, last, _) in Categories.Value.Where(range => test.IsMatch(range.Sample)))
        {
            if (ranges.Count > 0 && ranges[^1].Last == first - 1) ranges[^1] = (ranges[^1].First, last);
            else ranges.Add((first, last));
        }
        return string.Join('|', ranges.Select(static range => Pairs(range.First, range.Last)).DefaultIfEmpty("(?!)"));
    }

    static List<(int First, int Last, string Sample)> FindCategories()
    {
        var samples = Enumerable.Range(0, FirstPair).Select(static code => (char)code)
            .DistinctBy(static c => char.GetUnicodeCategory(c)).ToDictionary(static c => char.GetUnicodeCategory(c));
        var ranges = new List<(int First, int Last, string Sample)>();
        for (int first = FirstPair, code = FirstPair; code <= LastPair; code++)
        {
            var category = CharUnicodeInfo.GetUnicodeCategory(code);
            if (code < LastPair && category == CharUnicodeInfo.GetUnicodeCategory(code + 1))
                continue;
            ranges.Add((first, code, new string(samples[category], 1)));
            first = code + 1;
        }
        return ranges;
    }

    [GeneratedRegex(@"\\[pP]\{[\w-]*\}|\\u\w{4}|\\x\w{2}|\\.|" + High + Low + "|.", RegexOptions.Singleline)]
    static partial Regex Atom { get; }
}
