using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using QuilActors.Crypto.Net;
using QuilActors.Protocols.Services;

namespace QuilActors.Gateways.Certificates;

/// <summary>The CA refused a request, or sent a response that the protocol does not allow.</summary>
sealed class AcmeException(string message, TimeSpan retryAfter = default) : Exception(message)
{
    public TimeSpan RetryAfter => retryAfter;

    /// <summary>Zero unless the CA refused a request.</summary>
    public HttpStatusCode Status { get; init; }

    /// <summary>The last part of the problem's type, such as <c>badNonce</c>.</summary>
    public string? Type { get; init; }

    /// <summary>The CA has considered the request, so repeating it would not help.</summary>
    public bool IsFinal => (int)Status is >= 400 and < 500 and not (408 or 429) && Type != AcmeSession.BadNonce
        && retryAfter <= TimeSpan.Zero;

    /// <summary>Null if the exception is not the CA's fault.</summary>
    public static AcmeException? Of(Exception e) => e switch
    {
        AcmeException own => own,
        JsonException or InvalidOperationException or CryptographicException or ArgumentException
            => new($"the CA's response is malformed: {e.Message}"),
        _ => null,
    };
}

sealed record AcmeResponse(string Text, Uri? Location, TimeSpan RetryAfter)
{
    public JsonNode Json => field ??= JsonNode.Parse(Text) ?? new JsonObject();
}

/// <summary>The signed requests of one ACME account (RFC 8555), with ES256. Not thread-safe.</summary>
sealed class AcmeSession(AcmeSettings settings, ECDsa key, TimeProvider time) : IDisposable
{
    public const string BadNonce = "badNonce";

    const int ResponseBytesMax = 32 << 10, AttemptsMax = 8, PausesMax = 2;

    static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(1), PauseMax = TimeSpan.FromSeconds(10);

    readonly HttpClient _http = new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        ConnectCallback = Connector.OpenAsync,
        SslOptions = { CertificateChainPolicy = settings.Trust?.Clone() },
    })
    {
        MaxResponseContentBufferSize = ResponseBytesMax,
        DefaultRequestHeaders = { { "User-Agent", "QuilActors" } },
    };

    string? _nonce;

    /// <summary>Until it is known, requests carry the public key instead.</summary>
    public Uri? Account { get; private set; }

    public JsonNode? Directory { get; private set; }

    public string Thumbprint => Base64Url.EncodeToString(SHA256.HashData(Answer.Utf8(PublicKey())));

    public static Uri UrlOf(JsonNode? text, string name)
        => Uri.TryCreate((string?)text, UriKind.Absolute, out var url) && url.Scheme == Uri.UriSchemeHttps ? url
            : throw new AcmeException($"the CA's response has no HTTPS URL for '{name}'");

    /// <summary>Finds the key's account, or registers it.</summary>
    public Task OpenAsync(CancellationToken cancel)
    {
        var request = new JsonObject { ["termsOfServiceAgreed"] = true };
        if (settings.Email is { } email)
            request["contact"] = new JsonArray($"mailto:{email}");
        return OpenAsync(request, cancel);
    }

    /// <param name="request">For the CA's <c>newAccount</c>.</param>
    public async Task OpenAsync(JsonObject request, CancellationToken cancel)
        => Account = UrlOf((await PostAsync("newAccount", request, cancel)).Location?.OriginalString, "Location");

    /// <param name="resource">A name in the CA's directory.</param>
    public async Task<AcmeResponse> PostAsync(string resource, JsonObject payload, CancellationToken cancel)
        => await PostAsync(UrlOf((await ReadDirectoryAsync(cancel))[resource], resource), payload, cancel);

    public async Task<JsonNode> ReadDirectoryAsync(CancellationToken cancel)
        => Directory ??= (await GetAsync(settings.Directory, cancel)).Json;

    /// <summary>Reads a resource that needs no account.</summary>
    public Task<AcmeResponse> GetAsync(Uri url, CancellationToken cancel)
        => RetryAsync(() => SendAsync(HttpMethod.Get, url, null, cancel), cancel);

    /// <param name="payload">Null reads the resource.</param>
    public Task<AcmeResponse> PostAsync(Uri url, JsonObject? payload, CancellationToken cancel)
        => RetryAsync(async () =>
        {
            if (_nonce is null)
                await SendAsync(HttpMethod.Head, UrlOf(Directory?["newNonce"], "newNonce"), null, cancel);
            using var body = new ByteArrayContent(
                Sign(url, payload, _nonce ?? throw new AcmeException("the CA sent no nonce")));
            body.Headers.ContentType = new("application/jose+json");
            return await SendAsync(HttpMethod.Post, url, body, cancel);
        }, cancel);

    public void Dispose() => _http.Dispose();

    /// <summary>Null for an error page of the CA's front end.</summary>
    static JsonObject? ProblemIn(AcmeResponse response)
    {
        try
        {
            return response.Json as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Outlasts brief faults. A longer pause that the CA asks for is left to the caller.</summary>
    async Task<AcmeResponse> RetryAsync(Func<Task<AcmeResponse>> send, CancellationToken cancel)
    {
        for (var (attempt, pauses) = (1, 0); ; attempt++)
        {
            try
            {
                return await send();
            }
            catch (AcmeException e) when (e.Type == BadNonce && attempt < AttemptsMax)
            {
                // The refusal has brought a new nonce.
            }
            catch (AcmeException e) when (pauses < PausesMax && IsBrief(e))
            {
                pauses++;
                await Task.Delay(e.RetryAfter > PauseMin ? e.RetryAfter : PauseMin, time, cancel);
            }
        }

        static bool IsBrief(AcmeException e) => e.RetryAfter > TimeSpan.Zero ? e.RetryAfter <= PauseMax
            : e.Status is 0 or >= HttpStatusCode.InternalServerError;
    }

    async Task<AcmeResponse> SendAsync(HttpMethod method, Uri url, HttpContent? body, CancellationToken cancel)
    {
        _nonce = null;
        try
        {
            using var request = new HttpRequestMessage(method, url) { Content = body };
            using var message = await _http.SendAsync(request, cancel);
            _nonce = message.Headers.TryGetValues("Replay-Nonce", out var nonces) ? nonces.First() : null;
            var retry = message.Headers.RetryAfter;
            var response = new AcmeResponse(await message.Content.ReadAsStringAsync(cancel), message.Headers.Location,
                retry?.Delta ?? (retry?.Date - time.GetUtcNow()) ?? default);
            if (message.IsSuccessStatusCode)
                return response;
            var (status, problem) = (message.StatusCode, ProblemIn(response));
            throw new AcmeException(
                $"the CA answered {(int)status}: {problem?["detail"] ?? message.ReasonPhrase}", response.RetryAfter)
            { Status = status, Type = problem?["type"]?.ToString().Split(':')[^1] };
        }
        catch (HttpRequestException e)
        {
            throw new AcmeException($"a request to the CA failed: {e.GetBaseException().Message}");
        }
    }

    byte[] Sign(Uri url, JsonObject? payload, string nonce)
    {
        var header = Base64Url.EncodeToString(Answer.Utf8(new JsonObject
        {
            ["alg"] = "ES256",
            ["nonce"] = nonce,
            ["url"] = url.OriginalString,
            ["kid"] = Account?.OriginalString,
            ["jwk"] = Account is null ? PublicKey() : null,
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
