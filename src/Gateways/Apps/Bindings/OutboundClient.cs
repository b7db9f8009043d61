using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>Performs guests' <c>fetch</c>. It resolves a name once and connects to the addresses that it has checked,
/// which prevents DNS rebinding. Thread-safe.</summary>
sealed class OutboundClient(OutboundRules rules, IOutboundNetwork network) : IDisposable
{
    public const string Failed = "FetchFailed";

    /// <summary>Servers see this list, so it must not grow with the platform's.</summary>
    const DecompressionMethods Codings
        = DecompressionMethods.GZip | DecompressionMethods.Deflate | DecompressionMethods.Brotli;

    readonly HttpMessageInvoker _client = NewClient(rules, network, Codings);
    readonly HttpMessageInvoker _plainClient = NewClient(rules, network, DecompressionMethods.None);

    /// <exception cref="Refusal">The request is invalid, is not allowed, or failed.</exception>
    public async Task<GuestMessage> FetchAsync(HostCall call, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        if (call.Head.Number("timeoutMs", 0, long.MaxValue) is { } timeout)
            limit.CancelAfter((int)Math.Min(timeout, int.MaxValue));
        try
        {
            return await FollowAsync(call, limit.Token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new Refusal(nameof(CallOutcome.TimedOut), "the server did not respond in time");
        }
        // Corrupt Brotli data causes an InvalidOperationException.
        catch (Exception e) when (e is HttpRequestException or IOException or InvalidDataException
            or InvalidOperationException)
        {
            throw e.InnerException as Refusal
                ?? (e is HttpRequestException { HttpRequestError: HttpRequestError.ConfigurationLimitExceeded }
                    ? new Refusal(IAppObjects.TooLarge, $"a response may have {AppLimits.MessageBytesMax} bytes; "
                        + "request it in parts with a Range header")
                    : new Refusal(Failed, $"the request failed: {e.GetBaseException().Message}"));
        }
    }

    public void Dispose()
    {
        _client.Dispose();
        _plainClient.Dispose();
    }

    static HttpMessageInvoker NewClient(OutboundRules rules, IOutboundNetwork network, DecompressionMethods methods)
        => new(new SocketsHttpHandler
        {
            ConnectCallback = async (context, cancel) =>
            {
                var (host, port) = (context.DnsEndPoint.Host, context.DnsEndPoint.Port);
                var found = IPAddress.TryParse(host, out var given)
                    ? [given] : await network.ResolveAsync(host, cancel);
                var members = rules.WithoutPublic.Covers(OutboundOrigin.Of(context.InitialRequestMessage.RequestUri!)!)
                    ? null : await network.FindMembersAsync(cancel);
                return await network.ConnectAsync(rules.RequireAddresses(host, port, found, members), port, cancel);
            },
            // Otherwise a server's certificate could make the node download an issuer from an unchecked address.
            SslOptions =
            {
                CertificateChainPolicy = new()
                {
                    DisableCertificateDownloads = true,
                    RevocationMode = System.Security.Cryptography.X509Certificates.X509RevocationMode.NoCheck,
                },
            },
            ConnectTimeout = TimeSpan.FromSeconds(15),
            PooledConnectionIdleTimeout = TimeSpan.FromSeconds(15),
            PooledConnectionLifetime = TimeSpan.FromMinutes(2),
            AutomaticDecompression = methods,
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = false,
            ActivityHeadersPropagator = null,
            RequestHeaderEncodingSelector = static (_, _) => Encoding.Latin1,
        });

    async Task<GuestMessage> FollowAsync(HostCall call, CancellationToken cancel)
    {
        var (request, mode) = (FetchRequest.Of(call), call.Head.OneOf("redirect", "follow", "manual", "error"));
        for (var redirects = 0; redirects <= FetchRequest.RedirectsMax; redirects++)
        {
            var origin = rules.RequireOrigin(request.Url, call.App.Manifest.Outbound);
            using var message = MessageOf(request);
            using var response = await (request.AcceptsCompression ? _client : _plainClient).SendAsync(message, cancel);
            if (mode == "manual" || !FetchRequest.IsRedirect((int)response.StatusCode)
                || !response.Headers.NonValidated.TryGetValues("location", out var location))
                return await ReadAsync(response, request, redirects > 0, cancel);
            if (mode == "error")
                throw new Refusal(Failed, $"{origin} sent a redirect, and the option 'redirect' is 'error'");
            request = request.RedirectedTo(location.ToString(), (int)response.StatusCode)
                ?? throw new Refusal(Failed, $"{origin} redirected to an invalid URL");
        }
        throw new Refusal(Failed, $"the request was redirected more than {FetchRequest.RedirectsMax} times");
    }

    static HttpRequestMessage MessageOf(FetchRequest request)
    {
        var message = new HttpRequestMessage(new HttpMethod(request.Method), request.Url);
        if (request.HasContent)
            message.Content = new ReadOnlyMemoryContent(request.Body);
        foreach (var (name, text) in request.Headers)
        {
            var value = request.ToLatin1(text);
            if (!message.Headers.TryAddWithoutValidation(name, value))
                message.Content?.Headers.TryAddWithoutValidation(name, value);
        }
        if (!message.Headers.NonValidated.Contains("user-agent"))
            message.Headers.Add("user-agent", "QuilActors");
        return message;
    }

    static async Task<GuestMessage> ReadAsync(
        HttpResponseMessage response, FetchRequest request, bool wasRedirected, CancellationToken cancel)
    {
        var headers =
            from header in response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated)
            let name = header.Key.ToLowerInvariant()
            where !HeaderRules.IsHopByHop(name)
            from value in header.Value
            select new JsonArray(name, value);
        var head = new JsonObject
        {
            ["status"] = (int)response.StatusCode,
            ["statusText"] = response.ReasonPhrase,
            ["headers"] = new JsonArray([.. headers]),
            ["url"] = request.Href,
            ["redirected"] = wasRedirected,
        };
        if (request.Method == "HEAD" || response.StatusCode == HttpStatusCode.NotModified)
            return GuestMessage.Of(head);
        await response.Content.LoadIntoBufferAsync(AppLimits.MessageBytesMax, cancel);
        return GuestMessage.Of(head, await response.Content.ReadAsByteArrayAsync(cancel));
    }
}
