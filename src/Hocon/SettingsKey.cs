using System.Text;

namespace QuilActors.Hocon;

/// <summary>Names of settings: <c>[a-z][a-z0-9]*(-[a-z0-9]+)*</c>.</summary>
static class SettingsKey
{
    const int ShownCharsMax = 60;
    const int WordCharsMin = 3;

    /// <exception cref="ArgumentException">A reader asks for a key that no settings file may have.</exception>
    public static void Check(string key)
    {
        var good = key.Length > 0 && char.IsAsciiLetterLower(key[0]) && key[^1] != '-'
            && !key.Contains("--", StringComparison.Ordinal)
            && key.All(static c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-');
        if (!good)
            throw new ArgumentException($"'{key}' is not a settings key", nameof(key));
    }

    public static void CheckSecret(string key)
    {
        if (!key.EndsWith("-file", StringComparison.Ordinal))
            throw new ArgumentException($"'{key}' names a secret and must end in -file", nameof(key));
    }

    /// <summary><c>DropOldest</c> becomes <c>drop-oldest</c>.</summary>
    public static string Hyphenate(string name)
    {
        var text = new StringBuilder();
        foreach (var c in name)
        {
            if (char.IsAsciiLetterUpper(c) && text.Length > 0)
                text.Append('-');
            text.Append(char.ToLowerInvariant(c));
        }
        return text.ToString();
    }

    /// <summary>Finds a name, ignoring case: an exact match, or the only name such that one is a prefix of the other.
    /// Returns -1 if there is none.</summary>
    public static int IndexOf(string[] names, string word)
    {
        var exact = Array.FindIndex(names, n => n.Equals(word, StringComparison.OrdinalIgnoreCase));
        if (exact >= 0 || word.Length < WordCharsMin || !word.All(char.IsAsciiLetter))
            return exact;
        var near = Array.FindIndex(names, IsNear);
        return near == Array.FindLastIndex(names, IsNear) ? near : -1;

        bool IsNear(string name) => name.Length >= WordCharsMin && name.All(char.IsAsciiLetter)
            && (name.StartsWith(word, StringComparison.OrdinalIgnoreCase)
                || word.StartsWith(name, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>A value for a message: one short line.</summary>
    public static string Shown(HoconValue value)
    {
        var text = value switch
        {
            HoconScalar scalar => scalar.Text,
            HoconArray => "[..]",
            _ => "{..}",
        };
        text = string.Concat(text.Select(static c => char.IsControl(c) ? '?' : c));
        return text.Length <= ShownCharsMax ? text : text[..ShownCharsMax] + "..";
    }
}
