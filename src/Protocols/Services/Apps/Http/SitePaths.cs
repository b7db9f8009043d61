using System.Text.RegularExpressions;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Apps;

/// <param name="Redirect">The path at which the file is served, if that is not the requested one.</param>
sealed record SiteCandidate(string File, string? Redirect = null);

/// <summary>Decides between an app's code and its static files. Paths are decoded, and begin with a slash.</summary>
static partial class SitePaths
{
    public const string NotFoundPage = "404.html";

    const string IndexPage = "index.html";

    /// <summary>Whether a request goes to the code without a look at the site.</summary>
    public static bool IsForCode(AppManifest manifest, string method, string path)
        => (manifest.Main is not null || manifest.Process is { HasWeb: true })
        && (manifest.Site is null || method is not ("GET" or "HEAD")
            || manifest.Http.Routes.Any(route => Statement.Matches(Uri.UnescapeDataString(route), path)));

    /// <summary>A site's prefix is always a folder, so that <c>www</c> does not publish <c>www-private</c>.</summary>
    public static string KeyOf(AppSite site, string file)
        => site.Prefix is null or "" or [.., '/'] ? site.Prefix + file : $"{site.Prefix}/{file}";

    /// <summary>The files that a path names, in order. The index page of a folder that was requested without its final
    /// slash needs a redirect, or its relative links would break.</summary>
    public static SiteCandidate[] Candidates(string path) => FileOf(path) is not { } file ? []
        : path.EndsWith('/') ? [new(file + IndexPage)] : [new(file), new($"{file}/{IndexPage}", path + "/")];

    /// <summary>The page for which a path is the clean URL, as /about is for about.html.</summary>
    public static SiteCandidate? CleanUrl(string path) => FileOf(path) switch
    {
        null or "" => null,
        [.. var name, '/'] => new(name + ".html", path[..^1]),
        var name => new(name + ".html"),
    };

    /// <summary>Whether a file looks like an asset that a bundler has named by a hash. Only these outlive their
    /// version, so that a deploy withdraws pages and documents at once.</summary>
    public static bool IsFingerprinted(string file) => file.Length <= AppPaths.CharsMax
        && Path.GetExtension(file) switch
        {
            ".js" or ".mjs" or ".css" or ".wasm" or ".woff" or ".woff2" or ".ttf" or ".otf"
                => Hash().IsMatch(file) || AnyId().IsMatch(file),
            ".json" or ".svg" or ".png" or ".jpg" or ".jpeg" or ".gif" or ".webp" or ".avif"
                => Hash().IsMatch(file) && BundlerFolder().IsMatch(file),
            _ => false,
        };

    /// <returns>Null if the path cannot name a file.</returns>
    public static string? FileOf(string path)
        => path is ['/', .. var file] && !path.Contains("//", StringComparison.Ordinal)
            && !file.Split('/').Any(segment => segment is "." or "..") ? file : null;

    /// <summary>Elsewhere, such a name may be that of a key file or of a user's picture.</summary>
    [GeneratedRegex("(^|/)(assets|static|_app|_astro|_next|_nuxt)/")]
    private static partial Regex BundlerFolder();

    /// <summary>Hexadecimal as from webpack, or eight characters as from Rollup and esbuild.</summary>
    [GeneratedRegex(@"(^|[-._/])(?=\d*[a-f])[\da-f]{8,}[-._/]|[-.](?=[\w-]{1,7}[A-Z])[\w-]{8}\.")]
    private static partial Regex Hash();

    /// <summary>Eight characters in a row with a digit or a capital, which covers the hashes of all bundlers.</summary>
    [GeneratedRegex(@"(?=[\w-]{0,7}[\dA-Z])[\w-]{8}")]
    private static partial Regex AnyId();
}
