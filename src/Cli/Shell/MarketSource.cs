using System.Net;
using QuilActors.Crypto.Net;
using QuilActors.Hocon;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Shell;

/// <summary>Reads a market's file from a path or a URL. The file is the root of all trust in that market, so it never
/// crosses a network without TLS.</summary>
static class MarketSource
{
    const int RedirectsMax = 5;

    static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    public static async Task<MarketFile> ReadAsync(string source, CancellationToken cancel)
    {
        if (!IsUrl(source))
            return MarketSetup.Read(Resolve(source));
        var url = RequireSecure(Uri.TryCreate(source.Trim(), UriKind.Absolute, out var parsed) ? parsed : null);
        // The rest of a URL may contain a password or a signature.
        var name = url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped);
        try
        {
            return MarketSetup.Parse(await DownloadAsync(url, cancel), name);
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException && !cancel.IsCancellationRequested)
        {
            var cause = e is HttpRequestException ? e.GetBaseException().Message : "no answer within a minute";
            throw new CliException(ExitCode.Unavailable, "Unavailable", $"{name} cannot be fetched: {cause}",
                "check that the URL names the file itself, or download it and give its path");
        }
    }

    /// <summary>The same source for a later command, which may run in another folder.</summary>
    public static string Resolve(string source) => IsUrl(source) ? source.Trim()
        : source.Length > 0 ? Path.GetFullPath(HomePath.Expand(source, Directory.GetCurrentDirectory()))
        : throw new CliException(ExitCode.Usage, "Usage", "the market's file has no name", "give its path or URL");

    static bool IsUrl(string source) => source.Contains("://", StringComparison.Ordinal);

    static async Task<string> DownloadAsync(Uri url, CancellationToken cancel)
    {
        using var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            AutomaticDecompression = DecompressionMethods.All,
            UseProxy = !url.IsLoopback,
            ConnectCallback = Connector.OpenAsync,
        };
        // Leaves room for a file that was saved as UTF-16.
        using var http = new HttpClient(handler)
        { Timeout = Timeout, MaxResponseContentBufferSize = sizeof(char) * MarketFile.BytesMax };
        for (var redirects = 0; ; redirects++)
        {
            using var response = await http.GetAsync(url, cancel);
            if ((int)response.StatusCode / 100 != 3 || response.Headers.Location is not { } next
                || redirects == RedirectsMax)
                return TextFile.Read(await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(cancel));
            var target = new Uri(url, next);
            url = target.Scheme == Uri.UriSchemeHttps
                || (url.IsLoopback && target is { Scheme: "http", IsLoopback: true })
                ? target : throw new HttpRequestException("it redirects to a URL without HTTPS");
        }
    }

    static Uri RequireSecure(Uri? url) => url is { Scheme: "https" } or { Scheme: "http", IsLoopback: true } ? url
        : throw new CliException(ExitCode.Usage, "Usage",
            "a market's file needs a valid https:// URL, because whoever alters it can forge that market",
            "use HTTPS, or download the file, check it, and give its path");
}
