using System.Text;
using System.Text.RegularExpressions;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Finds where references end up. The project is read a second time, with marks around what each one
/// inserts, so that merging and splitting into words are the same as in the first reading.</summary>
sealed partial class ReferenceMarks
{
    /// <summary>Unicode reserves these for internal use.</summary>
    const char Open = '\uFDD0', Named = '\uFDD1', Close = '\uFDD2';

    readonly HashSet<string> _incomplete = [];

    public static string Around(string variable, string text) => $"{Open}{variable}{Named}{text}{Close}";

    /// <summary>The variable has an effect that another value cannot have without a build.</summary>
    public void Fix(string variable) => _incomplete.Add(variable);

    /// <param name="tree">That of the second reading.</param>
    /// <param name="services">Each as it was read without marks, and with them.</param>
    /// <returns>Null if there are none, or too many.</returns>
    public StackReferences? Find(YamlMap tree, IEnumerable<(StackService Plain, StackService Marked)> services)
    {
        foreach (var (section, items) in tree.Pairs().Where(static one => one.Key is not ['x', '-', ..]))
        {
            foreach (var item in (items as YamlMap)?.Entries.Values ?? [items])
                FixBeyondTexts(item, section);
        }
        var (spans, agree) = (new List<ReferenceSpan>(), true);
        foreach (var (plain, marked) in services)
        {
            var texts = StackReferences.TextsOf(plain);
            agree &= plain.Environment.Count == marked.Environment.Count;
            foreach (var (place, text) in StackReferences.TextsOf(marked))
            {
                if (Parse(plain.Name, place, text) is var (bare, found) && bare == texts.GetValueOrDefault(place))
                    spans.AddRange(found);
                else
                    agree = false;
            }
        }
        return spans.Count is 0 or > StackReferences.SpansMax ? null
            : new(spans, agree ? [.. spans.Select(static one => one.Variable).Except(_incomplete)] : []);
    }

    [GeneratedRegex(@"\uFDD0(?<name>\w+)\uFDD1|\uFDD2")]
    private static partial Regex Mark();

    /// <returns>Null if a reference is cut, as by splitting a command.</returns>
    static (string Text, List<ReferenceSpan> Spans)? Parse(string service, string place, string marked)
    {
        var (text, spans, open, done) = (new StringBuilder(), new List<ReferenceSpan>(), new Stack<int>(), 0);
        foreach (Match mark in Mark().Matches(marked))
        {
            text.Append(marked, done, mark.Index - done);
            done = mark.Index + mark.Length;
            if (mark.Groups["name"] is { Success: true, Value: var variable })
            {
                open.Push(spans.Count);
                spans.Add(new(service, place, variable, text.Length, Length: 0, Inner: 0));
            }
            else if (open.TryPop(out var at))
                spans[at] = spans[at] with { Length = text.Length - spans[at].Start, Inner = spans.Count - at - 1 };
            else
                return null;
        }
        return open.Count > 0 ? null : (text.Append(marked, done, marked.Length - done).ToString(), spans);
    }

    void FixBeyondTexts(YamlValue value, string parent)
    {
        foreach (Match mark in Mark().Matches((value as YamlScalar)?.Text ?? ""))
            Fix(mark.Groups["name"].Value);
        foreach (var item in (value as YamlList)?.Items ?? [])
            FixBeyondTexts(item, "");
        foreach (var (key, child) in (value as YamlMap)?.Pairs() ?? [])
        {
            if ((parent, key) is not (("services", "environment" or "command" or "entrypoint" or "labels")
                or ("healthcheck", "test") or ("configs" or "secrets", "content")))
                FixBeyondTexts(child, key);
        }
    }
}
