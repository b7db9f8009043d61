using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Os.Services;

namespace QuilActors.Gateways.Certificates;

/// <summary>The CA refused a request, or sent a response that the protocol does not allow.</summary>
sealed class AcmeException(string message, TimeSpan retryAfter = default) : Exception(message)
{
    public TimeSpan RetryAfter => retryAfter;
}

sealed record AcmeResponse(string Text, Uri? Location, TimeSpan RetryAfter)
{
    public JsonNode Json => field ??= JsonNode.Parse(Text) ?? new JsonObject();
}

/// <summary>The signed requests of one ACME account (RFC 8555), with ES256. Not thread-safe.</summary>
sealed class AcmeSession(AcmeSettings settings, ECDsa key, TimeProvider time) : IDisposable
{
    const int ResponseBytesMax = 32 << 10, AttemptsMax = 8;
    const string BadNonce = "urn:ietf:params:acme:error:badNonce";

    static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    readonly HttpClient _http = new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        SslOptions = { CertificateChainPolicy = settings.Trust?.Clone() },
    })
    {
        MaxResponseContentBufferSize = ResponseBytesMax,
        DefaultRequestHeaders = { { "User-Agent", "QuilActors" } },
    };

    string? _nonce;
    Uri? _account;

    public JsonNode? Directory { get; private set; }

    public string Thumbprint => Base64Url.EncodeToString(SHA256.HashData(Answer.Utf8(PublicKey())));

    public static Uri UrlOf(JsonNode? text, string name)
        => Uri.TryCreate((string?)text, UriKind.Absolute, out var url) && url.Scheme == Uri.UriSchemeHttps ? url
            : throw new AcmeException($"the CA's response has no HTTPS URL for '{name}'");

    /// <summary>Finds the key's account, or registers it.</summary>
    public async Task OpenAsync(CancellationToken cancel)
    {
        Directory = JsonNode.Parse(await _http.GetStringAsync(settings.Directory, cancel));
        var request = new JsonObject { ["termsOfServiceAgreed"] = true };
        if (settings.Email is { } email)
            request["contact"] = new JsonArray($"mailto:{email}");
        var account = await PostAsync(UrlOf(Directory?["newAccount"], "newAccount"), request, cancel);
        _account = UrlOf(account.Location?.OriginalString, "Location");
    }

    /// <param name="payload">Null reads the resource.</param>
    public async Task<AcmeResponse> PostAsync(Uri url, JsonObject? payload, CancellationToken cancel)
    {
        for (var attempt = 1; ; attempt++)
        {
            using var body = new ByteArrayContent(Sign(url, payload, _nonce ?? await NewNonceAsync(cancel)));
            body.Headers.ContentType = new("application/jose+json");
            using var message = await _http.PostAsync(url, body, cancel);
            _nonce = NonceOf(message);
            var retry = message.Headers.RetryAfter;
            var response = new AcmeResponse(await message.Content.ReadAsStringAsync(cancel), message.Headers.Location,
                retry?.Delta ?? (retry?.Date - time.GetUtcNow()) ?? default);
            if (message.IsSuccessStatusCode)
                return response;
            var problem = message.Content.Headers.ContentType?.MediaType == "application/problem+json"
                ? response.Json : null;
            if (attempt == 1 && message.StatusCode >= HttpStatusCode.InternalServerError && retry is null)
                await Task.Delay(RetryPause, time, cancel);
            else if (attempt == AttemptsMax || (string?)problem?["type"] != BadNonce)
            {
                throw new AcmeException(
                    $"the CA answered {(int)message.StatusCode}: {problem?["detail"] ?? message.ReasonPhrase}",
                    response.RetryAfter);
            }
        }
    }

    public void Dispose() => _http.Dispose();

    static string? NonceOf(HttpResponseMessage response)
        => response.Headers.TryGetValues("Replay-Nonce", out var values) ? values.First() : null;

    async Task<string> NewNonceAsync(CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Head, UrlOf(Directory?["newNonce"], "newNonce"));
        using var response = await _http.SendAsync(request, cancel);
        return NonceOf(response) ?? throw new AcmeException($"the CA answered {(int)response.StatusCode}, no nonce");
    }

    byte[] Sign(Uri url, JsonObject? payload, string nonce)
    {
        var header = Base64Url.EncodeToString(Answer.Utf8(new JsonObject
        {
            ["alg"] = "ES256",
            ["nonce"] = nonce,
            ["url"] = url.OriginalString,
            ["kid"] = _account?.OriginalString,
            ["jwk"] = _account is null ? PublicKey() : null,
        }.Tidy()));
        var body = payload is null ? "" : Base64Url.EncodeToString(Answer.Utf8(payload));
        var signature = key.SignData(Encoding.ASCII.GetBytes($"{header}.{body}"), HashAlgorithmName.SHA256);
        return Answer.Utf8(new JsonObject
        {
            ["protected"] = header,
            ["payload"] = body,
            ["signature"] = Base64Url.EncodeToString(signature),
        });
    }

    /// <summary>A JSON Web Key. The thumbprint needs its fields in alphabetical order.</summary>
    JsonObject PublicKey()
    {
        var point = key.ExportParameters(includePrivateParameters: false).Q;
        return new()
        {
            ["crv"] = "P-256",
            ["kty"] = "EC",
            ["x"] = Base64Url.EncodeToString(point.X),
            ["y"] = Base64Url.EncodeToString(point.Y),
        };
    }
}
