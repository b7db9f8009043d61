using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using QuilActors.Crypto.Net;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Lookups;
using QuilActors.Protocols.Routes;

namespace QuilActors.Client.Endpoints;

/// <summary>The SPARQL endpoint of a running node. It throws the same <see cref="GraphException"/>s as the in-memory
/// endpoint.</summary>
sealed class HttpEndpoint : ISparqlEndpoint, ILookupEndpoint
{
    /// <summary>The HTTP timeout. A node enforces its own time limit; this covers one that never responds.</summary>
    static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(10);

    readonly HttpClient _http;
    readonly string _where;

    public HttpEndpoint(Uri node, string token) : this(node, Bearer(token))
    {
    }

    public HttpEndpoint(Uri node, string keyId, string secret) : this(node,
        new AuthenticationHeaderValue("Basic", Convert.ToBase64String(SavedText.Utf8.GetBytes($"{keyId}:{secret}"))))
    {
    }

    HttpEndpoint(Uri node, AuthenticationHeaderValue credentials)
    {
        if (node is not { IsAbsoluteUri: true, Scheme: "http" or "https" })
            throw new ArgumentException("expected a node's admin URL, like http://127.0.0.1:8601", nameof(node));
        _where = $"{node.Scheme}://{node.Authority}";
        var handler = new SocketsHttpHandler
        { AllowAutoRedirect = false, UseProxy = !node.IsLoopback, ConnectCallback = Connector.OpenAsync };
        _http = new HttpClient(handler) { BaseAddress = new Uri(_where), Timeout = RequestTimeout };
        _http.DefaultRequestHeaders.Authorization = credentials;
    }

    public async Task<List<Term?[]>> SelectAsync(string query, CancellationToken cancel)
    {
        using var answer = await PostAsync(
            GraphRoutes.PostQuery.With(GraphRoutes.Format, "json"), query, "application/sparql-query", cancel);
        return await SparqlRows.ReadAsync(await answer.Content.ReadAsStreamAsync(cancel), cancel);
    }

    public Task<(long Inserted, long Deleted)> UpdateAsync(string update, CancellationToken cancel)
        => StoreAsync(GraphRoutes.Update, update, cancel);

    public Task<(long Inserted, long Deleted)> UpdateAtomicallyAsync(string update, CancellationToken cancel)
        => StoreAsync(GraphRoutes.Update.With(GraphRoutes.Atomic, "true"), update, cancel);

    public async Task<byte[]> ExchangeAsync(LookupScope scope, byte[] request, CancellationToken cancel)
    {
        using var body = new ByteArrayContent(request) { Headers = { ContentType = new(PageRequest.MediaType) } };
        using var answer = await PostAsync(GraphRoutes.ExchangeIn(scope), body, cancel);
        return await answer.Content.ReadAsByteArrayAsync(cancel);
    }

    public void Dispose() => _http.Dispose();

    static AuthenticationHeaderValue Bearer(string token)
    {
        token = token.Trim();
        if (token == "" || !token.All(static c => c is > ' ' and <= '~'))
            throw new ArgumentException("invalid token: pass the content of the node's admin.token", nameof(token));
        return new AuthenticationHeaderValue("Bearer", token);
    }

    static async Task<T?> ReadAsync<T>(HttpResponseMessage answer, JsonTypeInfo<T> type, CancellationToken cancel)
    {
        try
        {
            return JsonSerializer.Deserialize(await answer.Content.ReadAsByteArrayAsync(cancel), type);
        }
        catch (JsonException)
        {
            return default;
        }
    }

    static GraphException Refusal(int status, ErrorDetail error)
    {
        var fault = status switch
        {
            400 => GraphFault.Syntax,
            401 or 403 => GraphFault.Denied,
            404 => GraphFault.NoGraph,
            406 => GraphFault.Format,
            409 => GraphFault.GraphExists,
            413 => GraphFault.TooLarge,
            504 => GraphFault.Time,
            507 => error.Code == GraphErrors.Budget ? GraphFault.Budget : GraphFault.DiskFull,
            _ => GraphFault.Unavailable,
        };
        return new GraphException(fault, error.Message, error.Hint) { Budget = error.Budget };
    }

    async Task<HttpResponseMessage> PostAsync(AdminRoute route, string text, string type, CancellationToken cancel)
    {
        using var body = new StringContent(text, SavedText.Utf8, type);
        return await PostAsync(route, body, cancel);
    }

    async Task<HttpResponseMessage> PostAsync(AdminRoute route, HttpContent body, CancellationToken cancel)
    {
        HttpResponseMessage answer;
        try
        {
            answer = await _http.PostAsync(new Uri(route.Target(), UriKind.Relative), body, cancel);
        }
        catch (Exception fault) when (fault is HttpRequestException
            || (fault is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            throw new GraphException(GraphFault.Unavailable, $"no answer from {_where}: {fault.Message}",
                "check `quil status`; an update may have been stored anyway");
        }
        if (answer.IsSuccessStatusCode)
            return answer;
        using (answer)
        {
            throw await ReadAsync(answer, AdminJson.Default.ErrorView, cancel) is { Error: { Message: not null } error }
                ? Refusal((int)answer.StatusCode, error)
                : NoNode(answer);
        }
    }

    GraphException NoNode(HttpResponseMessage answer) => new(GraphFault.Unavailable,
        $"{_where} answered {(int)answer.StatusCode} and does not look like a node's admin port",
        "`quil env -o json` lists the ports");

    async Task<(long Inserted, long Deleted)> StoreAsync(
        AdminRoute<StoredView> route, string update, CancellationToken cancel)
    {
        using var answer = await PostAsync(route, update, "application/sparql-update", cancel);
        var stored = await ReadAsync(answer, GraphJson.Default.StoredView, cancel) ?? throw NoNode(answer);
        return (stored.Inserted, stored.Deleted);
    }
}
