using System.Net.Http.Headers;
using System.Net.WebSockets;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using QuilActors.Crypto.Net;
using QuilActors.Host.Hosts;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Shell;

/// <summary>A client for a node's admin API, over its unix socket or admin port. Every failure becomes a
/// <see cref="CliException"/> with the matching exit code. The timeout limits the wait for a response; a transfer may
/// take any time as long as the node passes liveness checks.</summary>
sealed class AdminClient : IDisposable
{
    const int CopyBufferBytes = 1 << 20;

    /// <summary>An idle connection must be dropped well before its server closes it, as can happen during a build.
    /// A request with a body that crosses that close is not repeated.</summary>
    public static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(15);

    /// <summary>The minimum timeout of a liveness check: a busy machine can take this long to respond.</summary>
    static readonly TimeSpan SignOfLifeMin = TimeSpan.FromSeconds(10);

    readonly HttpClient _http;
    readonly string _where;
    readonly TimeSpan _timeout;

    AdminClient(SocketsHttpHandler handler, Uri address, string where, TimeSpan timeout)
    {
        handler.PooledConnectionIdleTimeout = IdleMax;
        _http = new HttpClient(handler) { BaseAddress = address, Timeout = Timeout.InfiniteTimeSpan };
        _where = where;
        _timeout = timeout;
    }

    /// <summary>An access key as ID:SECRET, sent to the graph routes instead of the admin token.</summary>
    public string? GraphKey { get; set; }

    /// <summary>Receives the node's warning that the token is about to expire.</summary>
    public Action<string>? OnTokenWarning { get; set; }

    public static AdminClient ForSocket(string path, TimeSpan timeout)
        => new(UnixSocketHandler.To(path), new Uri("http://localhost"), path, timeout);

    public static AdminClient ForEndpoint(string endpoint, string? token, TimeSpan timeout)
    {
        if (!Uri.TryCreate(endpoint, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
        {
            var path = Path.GetFullPath(endpoint);
            return File.Exists(path)
                ? ForSocket(path, timeout)
                : throw new CliException(ExitCode.Unavailable, "NoNode", $"there is no socket {path}",
                    "name the quil.sock of a running node, or its admin port as http://127.0.0.1:8601");
        }
        return ForUrl(endpoint, token, null, timeout);
    }

    /// <param name="roots">The PEM certificates that verify the node; null for the system's trust store.</param>
    public static AdminClient ForUrl(string url, string? token, string? roots, TimeSpan timeout)
    {
        var trust = roots is null ? null : TrustedRoots.PolicyOf(roots) ?? throw new CliException(
            ExitCode.Usage, "Usage", "the CA file has no PEM certificate", "copy keys/tls-ca.pem from a member");
        var address = new Uri(url);
        // A proxy from the environment would carry the token of a plain loopback request off this machine.
        var handler = new SocketsHttpHandler
        {
            UseProxy = !address.IsLoopback,
            SslOptions = { CertificateChainPolicy = trust },
            ConnectCallback = Connector.OpenAsync,
        };
        var client = new AdminClient(handler, address, url, timeout);
        if (token is not null)
            client._http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        return client;
    }

    /// <summary>Calls a route without a request body.</summary>
    public Task<T> CallAsync<T>(AdminRoute<T> route, CancellationToken cancel)
        => CallAsync(route, null, route.Response, cancel);

    public Task<T> CallAsync<T, TLine>(FeedRoute<T, TLine> route, CancellationToken cancel)
        => CallAsync(route, null, route.Response, cancel);

    public async Task<T> CallAsync<TRequest, T>(
        AdminRoute<TRequest, T> route, TRequest request, CancellationToken cancel)
    {
        using var body = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(request, route.Request));
        body.Headers.ContentType = new("application/json");
        return await UploadAsync(route, body, cancel);
    }

    /// <summary>For a route whose declaration leaves the type of its response open.</summary>
    public async Task<T> CallAsync<T>(
        AdminRoute route, HttpContent? body, JsonTypeInfo<T> type, CancellationToken cancel)
    {
        using var answer = await SendAsync(route, body, cancel);
        return await ReadAsync(answer, type, cancel);
    }

    /// <summary>Sends a body that is not one JSON value.</summary>
    public Task<T> UploadAsync<T>(AdminRoute<T> route, HttpContent body, CancellationToken cancel)
        => CallAsync(route, body, route.Response, cancel);

    /// <summary>Calls a route, and ignores the body of its response.</summary>
    public async Task DoAsync(AdminRoute route, HttpContent? body, CancellationToken cancel)
        => (await SendAsync(route, body, cancel)).Dispose();

    /// <summary>The body of a GET, written to <paramref name="to"/> as it arrives.</summary>
    /// <exception cref="IOException">The transfer was interrupted.</exception>
    public Task DownloadAsync(AdminRoute route, Stream to, CancellationToken cancel)
        => ExchangeAsync(route, null, to, cancel);

    /// <param name="onReceived">Receives the number of bytes so far.</param>
    public Task DownloadAsync(AdminRoute route, Stream to, Action<long>? onReceived, CancellationToken cancel)
        => StreamAsync(route, null, to, onReceived, cancel);

    /// <summary>Sends a request and streams the response body, which may take any time to begin.</summary>
    public Task ExchangeAsync(AdminRoute route, HttpContent? body, Stream to, CancellationToken cancel)
        => StreamAsync(route, body, to, null, cancel);

    public async Task<WebSocket> OpenSocketAsync(AdminRoute route, string subProtocol, CancellationToken cancel)
    {
        var socket = new ClientWebSocket();
        socket.Options.AddSubProtocol(subProtocol);
        var url = new UriBuilder(new Uri(_http.BaseAddress!, route.Target()));
        url.Scheme = url.Scheme == Uri.UriSchemeHttps ? Uri.UriSchemeWss : Uri.UriSchemeWs;
        try
        {
            await socket.ConnectAsync(url.Uri, _http, cancel).WaitAsync(_timeout, cancel);
            return socket;
        }
        catch (Exception e) when (e is WebSocketException or TimeoutException)
        {
            socket.Dispose();
            // An ordinary request fails with the specific cause: no node, no token or no such route.
            if (e is WebSocketException)
                await DoAsync(route, null, cancel);
            throw Silent();
        }
    }

    /// <summary>A stream of JSON lines, each as it comes, until the node ends it.</summary>
    public IAsyncEnumerable<T> LinesAsync<T>(LinesRoute<T> route, CancellationToken cancel)
        => LinesAsync(route, null, cancel);

    public async IAsyncEnumerable<T> LinesAsync<T>(
        LinesRoute<T> route, HttpContent? body, [EnumeratorCancellation] CancellationToken cancel)
    {
        using var answer = await SendAsync(route, body, cancel);
        var type = route.Line;
        using var reader = new StreamReader(await answer.Content.ReadAsStreamAsync(cancel));
        while (true)
        {
            string? line;
            try
            {
                line = await WhileAliveAsync(reader.ReadLineAsync(cancel).AsTask(), cancel);
            }
            catch (IOException)
            {
                throw new CliException(ExitCode.Unavailable, "Broken", $"the stream from {_where} was interrupted",
                    "the node stopped; start it again");
            }
            if (line is null)
                yield break;
            if (line.Length > 0)
                yield return JsonSerializer.Deserialize(line, type)!;
        }
    }

    public void Dispose() => _http.Dispose();

    async Task StreamAsync(
        AdminRoute route, HttpContent? body, Stream to, Action<long>? onReceived, CancellationToken cancel)
    {
        using var answer = await WhileAliveAsync(SendAsync(Request(route, body), cancel), cancel);
        await using var from = await (await RequireSuccessAsync(answer, cancel)).Content.ReadAsStreamAsync(cancel);
        var buffer = new byte[Math.Clamp(answer.Content.Headers.ContentLength ?? CopyBufferBytes, 1, CopyBufferBytes)];
        var received = 0L;
        while (await WhileAliveAsync(from.ReadAsync(buffer, cancel).AsTask(), cancel) is > 0 and var count)
        {
            await to.WriteAsync(buffer.AsMemory(0, count), cancel);
            onReceived?.Invoke(received += count);
        }
    }

    async Task<HttpResponseMessage> SendAsync(AdminRoute route, HttpContent? body, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        if (!route.IsLongRunning)
            limit.CancelAfter(_timeout);
        var sending = SendAsync(Request(route, body), limit.Token);
        try
        {
            var answer = await (route.IsLongRunning ? WhileAliveAsync(sending, cancel) : sending);
            return await RequireSuccessAsync(answer, cancel);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw Silent();
        }
        finally
        {
            if (!sending.IsCompleted)
                await limit.CancelAsync();
        }
    }

    HttpRequestMessage Request(AdminRoute route, HttpContent? body)
    {
        var request = new HttpRequestMessage(HttpMethod.Parse(route.Method), route.Target()) { Content = body };
        if (request.Method != HttpMethod.Get)
            request.Headers.Add("x-quil-csrf", "1");
        if (GraphKey is not null && route.Right.AcceptsAccessKey)
            request.Headers.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(GraphKey)));
        return request;
    }

    async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancel)
    {
        using (request)
        {
            try
            {
                var answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel);
                if (answer.Headers.NonValidated.TryGetValues(AdminTokenRoutes.WarningHeader, out var warning))
                    OnTokenWarning?.Invoke(warning.ToString());
                return answer;
            }
            catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.SecureConnectionError)
            {
                throw new CliException(ExitCode.Unavailable, "NoTls",
                    $"no trusted TLS connection to {_where}: {e.InnerException?.Message}",
                    "use the port of quil.admin.tls-listen, and a name in the node's certificate; "
                    + "for the network's own CA, run `quil login URL --ca-file tls-ca.pem`");
            }
            catch (HttpRequestException e) when (request.Content is not null && e.InnerException is IOException cause)
            {
                throw new CliException(ExitCode.Unavailable, "Broken",
                    $"the request to {_where} was interrupted: {cause.Message}", "see `quil status` and `quil log`");
            }
            catch (HttpRequestException e) when (_http.BaseAddress!.Scheme == Uri.UriSchemeHttps)
            {
                throw new CliException(ExitCode.Unavailable, "NoNode", $"no node at {_where}: {e.Message}",
                    "check the node and its firewall, or choose another context from `quil context ls`");
            }
            catch (HttpRequestException) when (HostHome.Owns(_where))
            {
                throw new CliException(ExitCode.Unavailable, "NoNode", $"the host at {_where} is not running",
                    "start it with `quil host join`, with the options that it had, and no token");
            }
            catch (HttpRequestException) when (File.Exists(ServerHome.KernelFile))
            {
                throw new CliException(ExitCode.Unavailable, "NoNode", $"no node at {_where}",
                    "on this server, run commands with sudo; `sudo quil server init` starts its node");
            }
            catch (HttpRequestException) when (DevnetLayout.NodeUnderControlAt(_where) is { } node)
            {
                throw new CliException(ExitCode.Unavailable, "NoNode", $"no node at {_where}",
                    $"choose another with --node, or run `quil lab restart {node}`; if the network is down, `quil up`");
            }
            catch (HttpRequestException)
            {
                throw new CliException(ExitCode.Unavailable, "NoNode", $"no node at {_where}",
                    "start one with `quil up`, or name another with --node, --endpoint or the --home that `quil up` "
                    + "shows");
            }
        }
    }

    static async Task<HttpResponseMessage> RequireSuccessAsync(HttpResponseMessage answer, CancellationToken cancel)
    {
        if (answer.IsSuccessStatusCode)
            return answer;
        using (answer)
            throw await FailureAsync(answer, cancel);
    }

    /// <summary>Waits for one step of a transfer, and checks the node's liveness each time the timeout
    /// elapses.</summary>
    async Task<T> WhileAliveAsync<T>(Task<T> part, CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                return await part.WaitAsync(_timeout, cancel);
            }
            catch (TimeoutException)
            {
                // It may have completed just after the timeout.
                if (part.IsCompleted)
                    return await part;
                await RequireLifeAsync(cancel);
            }
        }
    }

    async Task RequireLifeAsync(CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(_timeout > SignOfLifeMin ? _timeout : SignOfLifeMin);
        try
        {
            (await _http.GetAsync("/livez", limit.Token)).Dispose();
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException
            && !cancel.IsCancellationRequested)
        {
            throw Silent();
        }
    }

    CliException Silent() => new(ExitCode.Timeout, "Timeout", $"{_where} did not answer within {_timeout}",
        "the node is busy or stopped; see its node.log, or wait longer with --timeout");

    async Task<T> ReadAsync<T>(HttpResponseMessage answer, JsonTypeInfo<T> type, CancellationToken cancel)
    {
        try
        {
            await using var body = await answer.Content.ReadAsStreamAsync(cancel);
            var reading = JsonSerializer.DeserializeAsync(body, type, cancel).AsTask();
            return await WhileAliveAsync(reading, cancel) ?? throw new JsonException("null");
        }
        catch (IOException)
        {
            throw new CliException(ExitCode.Unavailable, "Broken", $"the response from {_where} was interrupted",
                "the node stopped while responding; start it again");
        }
        catch (JsonException e)
        {
            throw new CliException(ExitCode.Failed, "BadAnswer", $"cannot parse the response from {_where}: "
                + e.Message, "the node may run another version than this command; use the same build for both");
        }
    }

    static async Task<CliException> FailureAsync(HttpResponseMessage answer, CancellationToken cancel)
    {
        try
        {
            await using var body = await answer.Content.ReadAsStreamAsync(cancel);
            if (await JsonSerializer.DeserializeAsync(body, AdminJson.Default.ErrorView,
                cancel) is { Error: { } error })
                return new CliException(AdminErrors.ExitCode(error.Code), error.Code, error.Message,
                    error.Hint is { Length: > 0 } hint ? hint : null, error.TraceId);
        }
        catch (JsonException)
        {
            // Not an error of the admin API, so only the HTTP status is reported.
        }
        return new CliException(ExitCode.Failed, "Failed",
            $"the node answered {(int)answer.StatusCode} {answer.ReasonPhrase}",
            "this may not be its admin port; `quil env -o json` lists the ports");
    }
}
