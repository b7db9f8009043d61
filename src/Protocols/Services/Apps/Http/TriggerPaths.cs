namespace QuilActors.Protocols.Services.Apps;

/// <summary>Keeps clients from the paths that receive triggers. The app gets the raw target, and routers differ in how
/// they normalise it, so a target is refused if any of them could take it for such a path or one below it.</summary>
static class TriggerPaths
{
    const int DecodingsMax = 4;

    /// <param name="target">The path and query as the client sent them.</param>
    public static bool IsReserved(AppManifest manifest, string method, string target)
    {
        if (manifest.Triggers.Count == 0)
            return false;
        var path = Decode(target);
        var segments = SegmentsOf(path);
        // A URL parser reads "//a/b" as the path /b, and what ".." removes depends on when slashes are decoded.
        var maySkip = path.StartsWith("//", StringComparison.Ordinal) || segments.Contains("..") || path.Contains(';');
        // Rails routes /tick.json to /tick, but a page may need /tick.js.
        var mayHaveFormat = method is not ("GET" or "HEAD");
        return manifest.Triggers.Any(trigger => trigger.Path is { } reserved && Matches(SegmentsOf(Decode(reserved))));

        bool Matches(string[] wanted)
        {
            if (wanted.Length == 0)
                return segments.Length == 0 || maySkip || path.AsSpan().ContainsAny('?', '#');
            var found = 0;
            foreach (var segment in segments.TakeWhile(_ => found < wanted.Length))
            {
                if (segment.TrimEnd('.') == wanted[found] || segment == wanted[found]
                    || (mayHaveFormat && segment.StartsWith(wanted[found] + '.', StringComparison.Ordinal)))
                    found++;
                else if (!maySkip)
                    break;
            }
            return found == wanted.Length;
        }
    }

    static string Decode(string target)
    {
        var path = target.Split('?', 2)[0];
        for (var round = 0; round < DecodingsMax && path.Contains('%'); round++)
            path = Uri.UnescapeDataString(path);
        // Both conversions, because some letters fold to ASCII in only one direction.
        return string.Concat(path.Where(c => c is not ('\t' or '\r' or '\n')))
            .Replace('\\', '/').ToUpperInvariant().ToLowerInvariant();
    }

    static string[] SegmentsOf(string path) =>
    [
        .. path.Split('/').Select(segment => segment.Split([';', '?', '#', '\0'], 2)[0].Trim())
            .Where(segment => segment is not ("" or ".")),
    ];
}
