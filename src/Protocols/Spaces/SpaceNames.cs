using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace QuilActors.Protocols.Spaces;

/// <summary>Finds and prints the names of members and spaces. A new name has no white space around it, but one in a
/// log may.</summary>
static partial class SpaceNames
{
    /// <summary>What cannot be seen, or looks like something else: spaces other than a single one between two words,
    /// format characters, fillers, and accents that may also be a part of their letter.</summary>
    [GeneratedRegex(@"^ | \z| (?= )|(?<= ) |[\p{Z}-[ ]]"
        + @"|[\p{Cf}\u0300-\u036f\u115f\u1160\u2800\u3164\ufe00-\ufe0f\uffa0]|\udb40[\udc00-\uddef]")]
    private static partial Regex Unclear();

    /// <summary>Greek and Cyrillic letters in a word that also has Latin ones.</summary>
    [GeneratedRegex(@"(?<=[A-Za-z]\p{L}*)[\u0370-\u052f]|[\u0370-\u052f](?=\p{L}*[A-Za-z])")]
    private static partial Regex Foreign();

    /// <summary>The name itself, or a string of JSON that escapes whatever could be mistaken.</summary>
    public static string Show(string name)
    {
        if (!name.StartsWith('"') && !Unclear().IsMatch(name) && !Foreign().IsMatch(name))
            return name;
        var escaped = Foreign().Matches(name).Concat(Unclear().Matches(name))
            .SelectMany(static match => Enumerable.Range(match.Index, match.Length)).ToHashSet();
        var shown = new StringBuilder("\"");
        foreach (var (at, unit) in name.Index())
        {
            if (unit != ' ' && escaped.Contains(at))
                shown.Append(CultureInfo.InvariantCulture, $"\\u{(int)unit:x4}");
            else
                shown.Append(unit is '"' or '\\' ? "\\" : "").Append(unit);
        }
        return shown.Append('"').ToString();
    }

    /// <summary>The member with this fingerprint, else with this name as it is or as it is shown, else with the name
    /// that an invitation would have made of it.</summary>
    /// <param name="hasWritten">Whether a member, also a former one, has had exactly this name.</param>
    public static SpaceMember? Find(IReadOnlyList<SpaceMember> members, string typed, Func<bool> hasWritten)
        => members.FirstOrDefault(one => one.Keys.Fingerprint == typed)
            ?? members.FirstOrDefault(one => one.Name == typed)
            ?? members.FirstOrDefault(one => Show(one.Name) == typed)
            ?? members.FirstOrDefault(one => one.Name == typed.Trim() && one.Standing != Standing.Permanent
                && !hasWritten());
}
