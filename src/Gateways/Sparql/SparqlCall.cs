using System.Globalization;
using System.Net;
using System.Text;
using Microsoft.Net.Http.Headers;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Requests;
using QuilActors.Storage.Graphs;

namespace QuilActors.Gateways.Sparql;

/// <summary>A SPARQL protocol request: its query and form parameters, and content negotiation.</summary>
sealed class SparqlCall
{
    const string Form = "application/x-www-form-urlencoded";
    const int ParametersMax = 4096;

    readonly List<(string Name, string Value)> _parameters = [];
    readonly HttpContext _http;

    public SparqlCall(HttpContext http)
    {
        _http = http;
        AddForm(Encoding.UTF8.GetBytes(http.Request.QueryString.Value?.TrimStart('?') ?? ""));
    }

    /// <summary>The body's media type, in lower case.</summary>
    public string MediaType => (_http.Request.ContentType ?? "").Split(';')[0].Trim().ToLowerInvariant();

    /// <exception cref="AdminException">It is given twice.</exception>
    public string? this[string name] => All(name).ToArray() switch
    {
        [] => null,
        [var value] => value,
        _ => throw AdminException.BadRequest($"the parameter '{name}' is given more than once"),
    };

    public string? this[RouteParameter parameter] => this[parameter.Name];

    public AdminException WrongMediaType(params IEnumerable<string> known) => new(415, AdminErrors.BadRequest,
        $"a body of type '{GraphException.Excerpt(MediaType)}' is not supported",
        $"set Content-Type to one of {string.Join(", ", known)}");

    /// <summary>Takes the body of a POST as more parameters.</summary>
    public async Task ReadTextAsync(QueryLimits limits)
    {
        if (MediaType is not (Form or "application/sparql-query" or "application/sparql-update"))
            throw WrongMediaType(Form, "application/sparql-query", "application/sparql-update");
        // In a form each byte may take three.
        using var body = await ReadBodyAsync(3 * limits.TextBytes + ParametersMax) ?? throw limits.TextTooLong();
        if (MediaType == Form) AddForm(body.ToArray());
        else _parameters.Add((MediaType.Split('-')[1], SavedText.Read(body)));
    }

    /// <summary>Null if the body exceeds the limit.</summary>
    public async Task<MemoryStream?> ReadBodyAsync(int bytesMax)
    {
        if (_http.Request.ContentLength > bytesMax)
            return null;
        var (body, buffer) = (new MemoryStream((int)(_http.Request.ContentLength ?? 0)), new byte[16 << 10]);
        while (await _http.Request.Body.ReadAsync(buffer, _http.RequestAborted) is > 0 and var count)
        {
            if (body.Length + count > bytesMax)
                return null;
            await body.WriteAsync(buffer.AsMemory(0, count), _http.RequestAborted);
        }
        body.Position = 0;
        return body;
    }

    public Dataset? DatasetBy(RouteParameter merged, RouteParameter named)
        => Dataset.Of(Graphs(merged.Name), Graphs(named.Name));

    /// <summary>There is no default base IRI: using the node's URL would give different IRIs on each node.</summary>
    public SparqlRequest Begin(QueryContext turn, Dataset? dataset = null) => turn.Request(
        this[GraphRoutes.BaseIri] is { Length: > 0 } iri ? Iris.Named(iri).Text : null, dataset,
        this[GraphRoutes.Timeout] is not { Length: > 0 } text ? null
            : double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var seconds) && seconds > 0
                ? TimeSpan.FromSeconds(Math.Min(seconds, int.MaxValue))
                : throw AdminException.BadRequest("timeout must be a number of seconds above 0"));

    /// <summary>Chooses by <c>format</c>, otherwise by Accept. Some clients send several names for one
    /// format.</summary>
    public RdfFormat Choose(IReadOnlyList<RdfFormat> formats)
    {
        if (All(GraphRoutes.Format.Name).Select(name => RdfFormat.Find(formats, name)).OfType<RdfFormat>()
            .FirstOrDefault() is { } named)
            return named;
        var accepted = _http.Request.GetTypedHeaders().Accept;
        if (accepted.Count == 0 && !All(GraphRoutes.Format.Name).Any())
            return formats[0];
        var best = formats.MaxBy(format => Preference(format, accepted))!;
        return Preference(best, accepted) is ( > 0, var exactness)
            && (exactness > 0 || !All(GraphRoutes.Format.Name).Any())
            ? best
            : throw new GraphException(GraphFault.Format, "this result cannot be written in the requested format",
                $"use one of {string.Join(", ", formats.Select(format => $"{format} ({format.MediaTypes[0]})"))}");
    }

    /// <summary>The most specific matching media range decides.</summary>
    static (double Quality, int Exactness) Preference(RdfFormat format, IList<MediaTypeHeaderValue> accepted)
        => accepted.Select(range => (Quality: range.Quality ?? 1, Exactness: range.MatchesAllTypes ? 0
            : range.MatchesAllSubTypes
                && format.MediaTypes[0].StartsWith($"{range.Type}/", StringComparison.OrdinalIgnoreCase) ? 1
            : range.MediaType.Equals(format.MediaTypes[0], StringComparison.OrdinalIgnoreCase) ? 3
            : RdfFormat.Find([format], $"{range.MediaType}") is null ? -1 : 2))
            .Where(static wish => wish.Exactness >= 0).DefaultIfEmpty().MaxBy(static wish => wish.Exactness);

    IEnumerable<string> All(string name) => _parameters.Where(one => one.Name == name).Select(static one => one.Value);

    IEnumerable<Term> Graphs(string name) => All(name).Where(static iri => iri.Length > 0).Select(Iris.Named);

    // ASP.NET's form reader would silently replace invalid UTF-8.
    void AddForm(byte[] form)
    {
        foreach (var range in form.AsSpan().Split((byte)'&'))
        {
            if (_parameters.Count == ParametersMax)
                throw AdminException.BadRequest($"a request may have at most {ParametersMax} parameters");
            var pair = form[range];
            _parameters.Add(Array.IndexOf(pair, (byte)'=') is >= 0 and var at
                ? (Decode(pair[..at]), Decode(pair[(at + 1)..]))
                : (Decode(pair), ""));
        }

        static string Decode(byte[] bytes)
            => SavedText.Read(new MemoryStream(WebUtility.UrlDecodeToBytes(bytes, 0, bytes.Length)));
    }
}
