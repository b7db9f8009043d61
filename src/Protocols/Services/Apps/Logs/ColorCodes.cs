using System.Text.RegularExpressions;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Many programs color their output even when it goes to a pipe. Escaped, such a line is hard to read.
/// </summary>
static partial class ColorCodes
{
    /// <summary>Sets a style, or erases the line.</summary>
    [GeneratedRegex(@"\e\[[0-9;]*[mK]")]
    private static partial Regex Code();

    public static string Remove(string line) => Code().Replace(line, "");
}
