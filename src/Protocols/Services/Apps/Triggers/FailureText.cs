using System.Text;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Reduces a guest's error to one short line that can be stored, put into XML and printed.</summary>
static class FailureText
{
    const int RunesMax = 400;

    public static string Of(GuestResult result)
        => Of(result.Detail.Length == 0 ? $"{result.Outcome}" : $"{result.Outcome}: {result.Detail}");

    public static string Of(string text)
    {
        var line = string.Concat(text.EnumerateRunes().Take(RunesMax)
            .Select(rune => Rune.IsControl(rune) || rune.Value is 0xFFFE or 0xFFFF ? new Rune(' ') : rune));
        return string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
    }
}
