using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using OrasProject.Oras.Registry.Remote.Auth;
using OrasProject.Oras.Registry.Remote.Exceptions;

namespace QuilActors.Cli.Apps;

/// <summary>Follows a registry's redirects and answers its challenges. Each origin gets only its own login and token.
/// Thread-safe.</summary>
/// <param name="http">Must follow no redirect itself.</param>
sealed partial class RegistrySession(HttpClient http, RegistryLogins logins) : IDisposable
{
    const int RedirectsMax = 10, AnswerBytesMax = 64 << 10;
    const string Basic = "Basic", Bearer = "Bearer";

    readonly ConcurrentDictionary<string, AuthenticationHeaderValue> _byOrigin = [];
    readonly SemaphoreSlim _authorizing = new(1);

    /// <summary>The host that last asked for a login.</summary>
    public string? Challenger { get; private set; }

    public static async Task<ResponseException> FailureOfAsync(HttpResponseMessage response, CancellationToken cancel)
        => new(response, await ReadAsync(response, cancel));

    /// <exception cref="ProtocolViolationException">It is sent to a URL that is invalid or unsafe.</exception>
    public Task<HttpResponseMessage> SendAsync(
        HttpMethod method, Uri url, Action<HttpRequestHeaders> addHeaders, CancellationToken cancel)
    {
        return FollowAsync(url, async hop =>
        {
            var known = _byOrigin.GetValueOrDefault(OriginOf(hop));
            var response = await SendOnceAsync(hop, known);
            if (response.StatusCode != HttpStatusCode.Unauthorized)
                return response;
            using (response)
            {
                // Only the user can choose to send a password without TLS.
                var mayLogIn = hop.Scheme == Uri.UriSchemeHttps || hop.IsLoopback || OriginOf(hop) == OriginOf(url);
                return await SendOnceAsync(hop, await AuthorizeAsync(hop, response, known, mayLogIn, cancel));
            }
        });

        async Task<HttpResponseMessage> SendOnceAsync(Uri hop, AuthenticationHeaderValue? authorization)
        {
            using var request = new HttpRequestMessage(method, hop) { Headers = { Authorization = authorization } };
            addHeaders(request.Headers);
            return await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel);
        }
    }

    public void Dispose() => _authorizing.Dispose();

    [GeneratedRegex("""(?<name>\w+)\s*=\s*(?:"(?<value>[^"]*)"|(?<value>[^\s,]*))""")]
    private static partial Regex Parameter();

    [GeneratedRegex("^/v2/(.+)/(?:blobs|manifests)/[^/]+$")]
    private static partial Regex RepositoryPath();

    static string OriginOf(Uri url) => $"{url.Scheme}://{url.Authority}";

    static Uri RequireSafe(Uri from, string? target)
        => target is not null && Uri.TryCreate(from, target, out var url)
            && (url.Scheme == Uri.UriSchemeHttps || url.Scheme == from.Scheme)
            ? url : throw new ProtocolViolationException("refers to a URL that is invalid or lacks TLS");

    static AuthenticationHeaderValue? BasicOf(Credential login) => string.IsNullOrEmpty(login.Password) ? null
        : new(Basic, Convert.ToBase64String(Encoding.UTF8.GetBytes($"{login.Username}:{login.Password}")));

    static async Task<string> ReadAsync(HttpResponseMessage response, CancellationToken cancel)
    {
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync(cancel));
        var text = new char[AnswerBytesMax];
        return new(text, 0, await reader.ReadBlockAsync(text, cancel));
    }

    static async Task<HttpResponseMessage> FollowAsync(Uri url, Func<Uri, Task<HttpResponseMessage>> send)
    {
        for (var redirects = 0; redirects <= RedirectsMax; redirects++)
        {
            var response = await send(url);
            if ((int)response.StatusCode is not (301 or 302 or 303 or 307 or 308))
                return response;
            using (response)
                url = RequireSafe(url, response.Headers.Location?.OriginalString);
        }
        throw new ProtocolViolationException($"redirects more than {RedirectsMax} times");
    }

    async Task<AuthenticationHeaderValue> AuthorizeAsync(
        Uri url, HttpResponseMessage refusal, AuthenticationHeaderValue? refused, bool mayLogIn,
        CancellationToken cancel)
    {
        await _authorizing.WaitAsync(cancel);
        try
        {
            if (_byOrigin.TryGetValue(OriginOf(url), out var renewed) && !ReferenceEquals(renewed, refused))
                return renewed;
            Challenger = url.Authority;
            var login = mayLogIn ? await logins.ResolveCredentialAsync(url.Authority, cancel) : default;
            var answer = ChallengeOf(Bearer) is { } challenge
                ? new(Bearer, await FetchTokenAsync(url, challenge, login, cancel))
                : ChallengeOf(Basic) is null ? null : BasicOf(login);
            return _byOrigin[OriginOf(url)] = answer ?? throw await FailureOfAsync(refusal, cancel);
        }
        finally
        {
            _authorizing.Release();
        }

        string? ChallengeOf(string scheme) => refusal.Headers.TryGetValues("WWW-Authenticate", out var all)
            ? all.FirstOrDefault(one => one.StartsWith(scheme, StringComparison.OrdinalIgnoreCase)) : null;
    }

    /// <summary>The realm may be on another host, as those of Docker Hub and GitLab are.</summary>
    async Task<string> FetchTokenAsync(Uri url, string challenge, Credential login, CancellationToken cancel)
    {
        if (login.AccessToken is { Length: > 0 } stored)
            return stored;
        var asked = Parameter().Matches(challenge).ToLookup(static one => one.Groups["name"].Value,
            static one => one.Groups["value"].Value, StringComparer.OrdinalIgnoreCase);
        var realm = RequireSafe(url, asked["realm"].FirstOrDefault());
        string[] scopes = [.. RepositoryPath().Matches(url.AbsolutePath)
            .Select(static path => $"repository:{path.Groups[1].Value}:pull")
            .Union(asked["scope"].SelectMany(static one => one.Split(' ', StringSplitOptions.RemoveEmptyEntries)))];
        var form = login.RefreshToken is not { Length: > 0 } refresh ? null : new Dictionary<string, string>
        {
            ["grant_type"] = "refresh_token",
            ["refresh_token"] = refresh,
            ["client_id"] = "quil",
            ["service"] = asked["service"].FirstOrDefault(""),
            ["scope"] = string.Join(' ', scopes),
        };
        string[] query = [realm.Query, .. Pairs("service", asked["service"]), .. Pairs("scope", scopes)];
        var first = form is null ? new UriBuilder(realm) { Query = string.Join('&', query.Except([""])) }.Uri : realm;
        using var response = await FollowAsync(first, async hop =>
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, hop);
            if (OriginOf(hop) == OriginOf(realm) && form is not null)
                (request.Method, request.Content) = (HttpMethod.Post, new FormUrlEncodedContent(form));
            else if (OriginOf(hop) == OriginOf(realm))
                request.Headers.Authorization = BasicOf(login);
            return await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel);
        });
        return response.IsSuccessStatusCode ? TokenIn(await ReadAsync(response, cancel))
            : throw await FailureOfAsync(response, cancel);

        static IEnumerable<string> Pairs(string name, IEnumerable<string> values)
            => values.Select(value => $"{name}={Uri.EscapeDataString(value)}");
    }

    static string TokenIn(string json) => JsonSerializer.Deserialize<Dictionary<string, JsonElement>>(json)
        ?.Where(static one => one is { Key: "token" or "access_token", Value.ValueKind: JsonValueKind.String })
        .Select(static one => one.Value.GetString())
        .FirstOrDefault(static token => token is [_, ..] && !token.AsSpan().ContainsAnyExceptInRange(' ', '~'))
        ?? throw new JsonException();
}
