using System.Text.Json;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Client.Endpoints;

/// <summary>Parses SPARQL JSON results, preserving the lexical form of every term.</summary>
public static class SparqlRows
{
    /// <exception cref="GraphException">The stream is not the JSON result of a SELECT.</exception>
    public static async Task<List<Term?[]>> ReadAsync(Stream answer, CancellationToken cancel)
    {
        try
        {
            using var json = await JsonDocument.ParseAsync(answer, default, cancel);
            string[] columns = [.. json.RootElement.GetProperty("head").GetProperty("vars").EnumerateArray()
                .Select(static name => name.GetString()!)];
            return [.. json.RootElement.GetProperty("results").GetProperty("bindings").EnumerateArray().Select(row
                => Array.ConvertAll(columns, name => row.TryGetProperty(name, out var term) ? TermOf(term) : null))];
        }
        catch (Exception fault) when (fault is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new GraphException(
                GraphFault.Format, "the response is not a SELECT result", "send a SELECT query to a node's admin port");
        }
    }

    static Term TermOf(JsonElement term)
    {
        var text = term.GetProperty("value").GetString()!;
        return term.GetProperty("type").GetString() switch
        {
            "uri" => Term.Iri(text),
            "bnode" => Term.Blank(text),
            _ when term.TryGetProperty("xml:lang", out var language) => Term.Tagged(text, language.GetString()!),
            _ => Term.Literal(text, term.TryGetProperty("datatype", out var type) ? type.GetString()! : Xsd.String),
        };
    }
}
