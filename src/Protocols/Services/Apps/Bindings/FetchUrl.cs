using System.Text;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Resolves paths and queries by the WHATWG URL standard. <see cref="Uri"/> parses only the origin, since it
/// adds and removes escapes, which breaks signed URLs.</summary>
static class FetchUrl
{
    const string EscapedInPath = "\"<>^`{}", EscapedInQuery = "\"<>'";

    static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };
    static readonly char[] ControlsAndSpace = [.. Enumerable.Range(0, 33).Select(code => (char)code)];

    /// <param name="current">An earlier result; null if the text must be absolute.</param>
    /// <returns>A URL without a fragment, whose path and query are printable ASCII; null if it is invalid.</returns>
    public static Uri? Resolve(string text, Uri? current = null)
    {
        var parts = string.Concat(text.Trim(ControlsAndSpace).Split('\t', '\n', '\r')).Split('#')[0].Split('?', 2);
        var (scheme, path) = SplitScheme(parts[0].Replace('\\', '/'));
        var query = parts is [_, var given] ? "?" + Escape(given, EscapedInQuery) : null;
        scheme ??= current?.Scheme;
        if (scheme is not ("http" or "https"))
            return scheme is not null && Uri.TryCreate(text, UriKind.Absolute, out var other) ? other : null;
        if (current is null || scheme != current.Scheme || path is ['/', '/', ..])
        {
            var rest = path.TrimStart('/').Split('/', 2);
            return Uri.TryCreate($"{scheme}://{rest[0]}/", UriKind.Absolute, out var origin)
                ? Join(origin, "/" + rest.ElementAtOrDefault(1), query) : null;
        }
        var folder = current.AbsolutePath[..(current.AbsolutePath.LastIndexOf('/') + 1)];
        return path is "" ? Join(current, current.AbsolutePath, query ?? current.Query)
            : Join(current, path[0] == '/' ? path : folder + path, query);
    }

    static (string? Scheme, string Path) SplitScheme(string text)
        => text.Split(':', 2) is [var scheme, var rest] && Uri.CheckSchemeName(scheme)
            ? (scheme.ToLowerInvariant(), rest) : (null, text);

    static Uri? Join(Uri origin, string path, string? query) => Uri.TryCreate(
        origin.GetLeftPart(UriPartial.Authority) + RemoveDotSegments(Escape(path, EscapedInPath)) + query,
        Verbatim, out var url) ? url : null;

    static string RemoveDotSegments(string path)
    {
        var (kept, isDots) = (new List<string>(), false);
        foreach (var segment in path[1..].Split('/'))
        {
            var plain = segment.Replace("%2e", ".", StringComparison.OrdinalIgnoreCase);
            isDots = plain is "." or "..";
            if (!isDots)
                kept.Add(segment);
            else if (plain == ".." && kept.Count > 0)
                kept.RemoveAt(kept.Count - 1);
        }
        return "/" + string.Join('/', isDots ? kept.Append("") : kept);
    }

    static string Escape(string text, string marks) => string.Concat(Encoding.UTF8.GetBytes(text).Select(
        code => code is <= 0x20 or >= 0x7f || marks.Contains((char)code) ? $"%{code:X2}" : $"{(char)code}"));
}
