using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;

namespace QuilActors.Host.Tests.Certificates;

/// <summary>A proxy before <see cref="Pebble"/> that replaces chosen responses. A step is the first segment of a
/// request's path.</summary>
sealed class FaultyAuthority(Pebble pebble, string folder) : IDisposable
{
    readonly HttpClient _http = new(new SocketsHttpHandler
    {
        UseProxy = false,
        SslOptions =
        { CertificateChainPolicy = TrustedRoots.PolicyOf(File.ReadAllText(LocalAuthority.BundleFile(folder))) },
    });

    readonly ConcurrentDictionary<string, (int Status, int? RetryAfter)> _faults = [];
    readonly ConcurrentBag<string> _succeeded = [];

    /// <summary>Adds ARI, which wants every certificate renewed at once, but refuses the orders that say so.</summary>
    public bool HasAdvice { get; init; }

    /// <summary>The certificates for which advice was requested.</summary>
    public ConcurrentQueue<string> Advised { get; } = [];

    public string? Replaced { get; private set; }

    public int Issued => Succeeded("finalize-order");

    public int Succeeded(string step) => _succeeded.Count(one => one == step);

    /// <summary>The next such request takes effect, but gets this response.</summary>
    public void FailOnce(string step, int status, int? retryAfter = null) => _faults[step] = (status, retryAfter);

    public Task<string> StatusOfAsync(string serial)
        => _http.GetStringAsync($"{pebble.Management}/cert-status-by-serial/{serial}");

    public async Task HandleAsync(HttpContext http)
    {
        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body);
        if (HasAdvice && await TryAdviseAsync(http, body.ToArray()))
            return;
        using var request = new HttpRequestMessage(
            new(http.Request.Method), new Uri(new Uri(pebble.Directory), http.Request.Path.Value))
        {
            Content = new ByteArrayContent(body.ToArray()) { Headers = { ContentType = new("application/jose+json") } },
            Headers = { { "Host", $"{http.Request.Host}" }, { "User-Agent", "test" } },
        };
        using var response = await _http.SendAsync(request);
        var step = http.Request.Path.Value!.Split('/')[1];
        if (response.IsSuccessStatusCode)
            _succeeded.Add(step);
        if (_faults.TryRemove(step, out var fault))
        {
            (http.Response.StatusCode, http.Response.Headers.RetryAfter) = (fault.Status, $"{fault.RetryAfter}");
            return;
        }
        http.Response.StatusCode = (int)response.StatusCode;
        foreach (var (name, values) in response.Headers.Concat(response.Content.Headers)
            .Where(static one => one.Key is "Location" or "Replay-Nonce" or "Content-Type"))
            http.Response.Headers[name] = values.ToArray();
        var text = await response.Content.ReadAsStringAsync();
        if (HasAdvice && step == "dir")
            text = text.Insert(1, $"\"renewalInfo\": \"https://{http.Request.Host}/advice/\",");
        if (text.Length > 0)
            await http.Response.WriteAsync(text);
    }

    public void Dispose() => _http.Dispose();

    async Task<bool> TryAdviseAsync(HttpContext http, byte[] body)
    {
        if (http.Request.Path.Value!.Split('/') is [_, "advice", var id])
        {
            Advised.Enqueue(id);
            await http.Response.WriteAsync(
                """{"suggestedWindow":{"start":"2020-01-01T00:00:00.123456789Z","end":"2020-01-02T00:00:00Z"}}""");
            return true;
        }
        if (http.Request.Path.Value != "/order-plz"
            || JsonNode.Parse(Base64Url.DecodeFromChars($"{JsonNode.Parse(body)!["payload"]}"))!["replaces"]
                is not { } replaced)
            return false;
        (Replaced, http.Response.StatusCode) = ($"{replaced}", StatusCodes.Status409Conflict);
        return true;
    }
}
