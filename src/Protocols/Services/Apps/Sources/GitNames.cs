using System.Globalization;
using System.Text;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The texts that come from a repository.</summary>
static class GitNames
{
    public const string Heads = "refs/heads/", Tags = "refs/tags/";

    /// <summary>The new commit of a ref that a push deletes.</summary>
    public const string NoCommit = "0000000000000000000000000000000000000000";

    const int CharsMax = 200;

    public static bool IsCommit(string text) => text.Length == 40 && text.All(char.IsAsciiHexDigitLower);

    public static bool IsBranch(string text) => text != "" && !text.Contains(' ') && LineOf(text) == text;

    public static void RequireBranch(string text)
    {
        if (!IsBranch(text))
            throw Input.Wrong("the name of a branch", $"up to {CharsMax} characters, without spaces or control codes");
    }

    /// <summary>A short line that cannot control a terminal.</summary>
    public static string LineOf(string text) => Printable(string.Concat(text.EnumerateRunes().Take(CharsMax)));

    public static string Printable(string line) => string.Concat(line.EnumerateRunes().Select(static rune
        => Rune.GetUnicodeCategory(rune) is UnicodeCategory.Control or UnicodeCategory.Format ? new(' ') : rune));
}
