using System.Text;
using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>The value of a variable; null if it is not set.</summary>
delegate string? Variables(string name);

/// <summary>Expands <c>$X</c>, <c>${X}</c>, <c>$$</c> and the operators <c>- + ?</c>, each with or without a colon.
/// </summary>
sealed partial class Interpolator(Diagnostics report)
{
    /// <summary>For all texts together, since each line of a .env file can double a value.</summary>
    const int CharsMax = 16 << 20;

    readonly Dictionary<string, string> _inserted = [];
    long _chars;

    /// <summary>The variables whose values were inserted somewhere.</summary>
    public IReadOnlyDictionary<string, string> Inserted => _inserted;

    /// <summary>Wraps the expansion of each value that goes into the steps of a build.</summary>
    public Func<SourceLine, Func<YamlValue>, YamlValue> ForStep { get; init; } = static (_, expand) => expand();

    /// <summary>If set, what a reference inserts is marked.</summary>
    public ReferenceMarks? Marks { get; init; }

    /// <summary>Expands all values. Keys stay as they are.</summary>
    /// <param name="parent">The key of this value.</param>
    public YamlValue Expand(YamlValue value, Variables variables, string? parent = null) => value switch
    {
        YamlMap map => map.Select((key, child) => (parent, key) is ("build", "args" or "dockerfile_inline")
            ? ForStep(child.At, () => Expand(child, variables)) : Expand(child, variables, key)),
        YamlList list => list with { Items = [.. list.Items.Select(child => Expand(child, variables))] },
        YamlScalar { Text: { } text } scalar => scalar with { Text = Expand(text, scalar.At, variables) },
        _ => value,
    };

    public string Expand(string text, SourceLine at, Variables variables, int depth = 0)
    {
        if (depth > YamlReader.DepthMax)
            throw report.Fatal(at, $"variables are nested more than {YamlReader.DepthMax} levels deep");
        Count(text, at);
        var (result, done) = (new StringBuilder(), 0);
        while (Reference().Match(text, done) is { Success: true } match)
        {
            result.Append(text, done, match.Index - done);
            done = match.Index + match.Length;
            var (name, operation) = (match.Groups["name"].Value, match.Groups["operation"].Value);
            if (match.Value == "$$")
                result.Append('$');
            else if (name != "" && operation == "")
                result.Append(Mark(name, Insert(name, variables(name), at)));
            else if (name != "" && ClosingBrace(text, done) is >= 0 and var end)
            {
                string Operand() => Expand(text[done..end], at, variables, depth + 1);
                var applied = Apply(name, variables(name), operation, Operand, at);
                if (operation[^1] == '+')
                    Marks?.Fix(name);
                result.Append(operation[^1] == '+' ? applied : Mark(name, applied));
                done = end + 1;
            }
            else
            {
                report.Refuse(at, "${ begins no variable such as ${NAME} or ${NAME:-default}; write a literal $ as $$");
                return text;
            }
        }
        return result.Append(text, done, text.Length - done).ToString();
    }

    [GeneratedRegex(@"\$(\$|(?<name>[A-Za-z_]\w*)|\{((?<name>[A-Za-z_]\w*)(\}|(?<operation>:?[-+?])))?)",
        RegexOptions.ECMAScript)]
    private static partial Regex Reference();

    /// <summary>The matching brace; if they are unbalanced, the last one; or -1.</summary>
    static int ClosingBrace(string text, int start)
    {
        var (open, last) = (1, -1);
        for (var i = start; i < text.Length && open > 0; i++)
        {
            if (text[i] == '{')
                open++;
            else if (text[i] == '}')
                (open, last) = (open - 1, i);
        }
        return last;
    }

    string Mark(string name, string text) => Marks is null ? text : ReferenceMarks.Around(name, text);

    string Apply(string name, string? value, string operation, Func<string> operand, SourceLine at)
    {
        var isSet = operation[0] == ':' ? value is [_, ..] : value is not null;
        if (operation[^1] == '+')
            return isSet ? operand() : "";
        if (isSet)
            return Insert(name, value, at);
        if (operation[^1] == '-')
            return operand();
        var remark = operand() is [_, ..] text ? $" ({text})" : "";
        report.Refuse(at, $"the variable {name} needs a value{remark}; {report.HowToSet(name)}");
        return "";
    }

    string Insert(string name, string? value, SourceLine at)
    {
        if (value is null)
        {
            report.Unset(at, name);
            return "";
        }
        Count(value, at);
        return _inserted[name] = value;
    }

    void Count(string text, SourceLine at)
    {
        if ((_chars += text.Length) > CharsMax)
            throw report.Fatal(at, $"with aliases and variables expanded, the project exceeds {Units.Bytes(CharsMax)}");
    }
}
