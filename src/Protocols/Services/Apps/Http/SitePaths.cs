using QuilActors.Protocols.Os.Access;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Decides between an app's code and its static files. Paths are decoded, and begin with a slash.</summary>
static class SitePaths
{
    public const string NotFoundPage = "404.html";

    const string IndexPage = "index.html";

    /// <summary>Whether a request goes to the code without a look at the site.</summary>
    public static bool IsForCode(AppManifest manifest, string method, string path) => manifest.Main is not null
        && (manifest.Site is null || method is not ("GET" or "HEAD")
            || manifest.Http.Routes.Any(route => Statement.Matches(Uri.UnescapeDataString(route), path)));

    /// <summary>A site's prefix is always a folder, so that <c>www</c> does not publish <c>www-private</c>.</summary>
    public static string KeyOf(AppSite site, string file)
        => site.Prefix is null or "" or [.., '/'] ? site.Prefix + file : $"{site.Prefix}/{file}";

    /// <summary>The files that may answer a path, in order. The index page of a folder that was requested without its
    /// final slash needs a redirect, or its relative links would break.</summary>
    public static IEnumerable<(string File, bool NeedsSlash)> Candidates(string path, string? fallback)
    {
        if (path is ['/', .. var file] && !path.Contains("//", StringComparison.Ordinal)
            && !file.Split('/').Any(segment => segment is "." or ".."))
        {
            var isFolder = path.EndsWith('/');
            yield return (isFolder ? file + IndexPage : file, false);
            if (!isFolder)
                yield return ($"{file}/{IndexPage}", true);
        }
        if (fallback is not null)
            yield return (fallback.TrimStart('/'), false);
    }
}
