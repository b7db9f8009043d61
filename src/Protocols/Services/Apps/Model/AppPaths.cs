namespace QuilActors.Protocols.Services.Apps;

/// <summary>The paths of an app's files. They are names only, and are never passed to a file system.</summary>
static class AppPaths
{
    public const int CharsMax = 512;

    const int QuotedCharsMax = 120;

    /// <summary>Converts backslashes, and drops empty and <c>.</c> segments.</summary>
    /// <returns>Null for a path that is absolute or too long, or has <c>..</c> or a control character.</returns>
    public static string? Normalize(string path)
    {
        if (path.Length > CharsMax || path is ['/' or '\\', ..] or [_, ':', ..] || path.Any(char.IsControl))
            return null;
        var segments = path.Split('/', '\\').Where(segment => segment is not ("" or ".")).ToList();
        return segments.Contains("..") ? null : string.Join('/', segments);
    }

    /// <summary>What the paths of a folder's files start with.</summary>
    public static string PrefixOf(string folder) => folder is "" or "." ? "" : folder + "/";

    /// <summary>Makes unchecked text fit for an error message.</summary>
    public static string Quote(string text)
        => $"'{string.Concat(text.Take(QuotedCharsMax).Select(c => char.IsControl(c) ? '?' : c))}"
            + (text.Length > QuotedCharsMax ? "...'" : "'");
}
