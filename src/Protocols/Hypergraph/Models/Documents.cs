using System.Text.Json;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>Converts JSON to statements: a field becomes a property, an array its values, and a nested object a
/// separate resource.</summary>
public sealed class Documents(DataShape shape, BlankNodes blanks)
{
    /// <summary>The size limit of a .json file, which is parsed in memory.</summary>
    public const int WholeBytesMax = 256 << 20;

    static readonly JsonDocumentOptions Lenient
        = new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    readonly Records _records = new(shape, blanks);

    /// <summary>One document, or an array of them.</summary>
    /// <exception cref="GraphException">The input is invalid; the message says where.</exception>
    public IEnumerable<DataRecord> Read(Stream bytes)
    {
        if (bytes.Length > WholeBytesMax)
        {
            throw new GraphException(GraphFault.TooLarge, $"a JSON file may have at most {WholeBytesMax >> 20} MiB",
                "write one document per line, in a file that ends with .jsonl");
        }
        using var json = Parse(SavedText.Read(bytes), 1);
        foreach (var (index, one) in Each(json.RootElement).Index())
            yield return Of(one, "document", index + 1);
    }

    /// <summary>Reads JSON Lines.</summary>
    /// <exception cref="GraphException">The input is invalid; the message says where.</exception>
    public IEnumerable<DataRecord> ReadLines(Stream bytes)
    {
        using var text = SavedText.Open(bytes);
        for (var number = 1L; text.ReadLine() is { } line; number++)
        {
            if (string.IsNullOrWhiteSpace(line))
                continue;
            using var json = Parse(line, number);
            yield return Of(json.RootElement, "line", number);
        }
    }

    static JsonElement[] Each(JsonElement value)
        => value.ValueKind == JsonValueKind.Array ? [.. value.EnumerateArray()] : [value];

    static JsonDocument Parse(string text, long firstLine)
    {
        try
        {
            return JsonDocument.Parse(text, Lenient);
        }
        catch (JsonException fault)
        {
            throw new GraphException(GraphFault.Syntax,
                $"line {firstLine + fault.LineNumber}, byte {fault.BytePositionInLine + 1}: "
                + fault.Message.Split(" LineNumber:")[0],
                "a .json file holds one document or an array of them; a .jsonl file holds one per line");
        }
    }

    static string KeyOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString()!,
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
        // As MongoDB exports its ids: { "$oid": ".." }.
        JsonValueKind.Object when value.GetPropertyCount() == 1 => KeyOf(value.EnumerateObject().First().Value),
        _ => "",
    };

    DataRecord Of(JsonElement document, string unit, long number)
    {
        if (document.ValueKind != JsonValueKind.Object)
            throw new GraphException(GraphFault.Syntax, $"{unit} {number} is not a JSON object", "enclose it in { }");
        try
        {
            var fields = document.EnumerateObject().ToList();
            var key = shape.KeyIn(fields.ConvertAll(static field => field.Name), $"{unit} {number}");
            var quads = _records.Begin([.. key.Select(place => KeyOf(fields[place].Value))], unit, number);
            AddFields(quads, quads[0].Subject, document);
            return Records.End(quads);
        }
        catch (InvalidOperationException)
        {
            throw new GraphException(
                GraphFault.Syntax, $"{unit} {number} has half of a surrogate pair", "fix its \\u escapes");
        }
    }

    void AddFields(List<Quad> quads, Term subject, JsonElement value)
    {
        foreach (var field in value.EnumerateObject())
            AddValues(quads, subject, field.Name, field.Value);
    }

    void AddValues(List<Quad> quads, Term subject, string name, JsonElement value)
    {
        var (property, table) = (DataNames.Word(name), shape.TableOf(name));
        var isArray = value.ValueKind == JsonValueKind.Array;
        foreach (var (index, one) in Each(value).Index())
        {
            var term = one.ValueKind switch
            {
                JsonValueKind.Null => null,
                _ when table is not null && KeyOf(one) is not "" and var key => DataNames.Record(table, key),
                JsonValueKind.String => Term.Literal(one.GetString()!),
                JsonValueKind.Number => CellKind.NumberOf(one.GetRawText(), '.'),
                JsonValueKind.True or JsonValueKind.False => Term.Of(one.GetBoolean()),
                _ => AddPart(quads, PartOf(subject, DataNames.Escaped(name) + (isArray ? $"/{index + 1}" : "")), one,
                    isArray ? index + 1 : null),
            };
            if (term is not null)
                quads.Add(new Quad(subject, property, term));
        }
    }

    Term AddPart(List<Quad> quads, Term part, JsonElement value, int? position)
    {
        if (position is { } place)
            quads.Add(new Quad(part, DataNames.Position, Term.Of(place)));
        if (value.ValueKind == JsonValueKind.Object)
            AddFields(quads, part, value);
        else
            AddValues(quads, part, DataNames.Item, value);
        return part;
    }

    Term PartOf(Term whole, string step) => whole.Kind == TermKind.Blank ? blanks.Fresh()
        : Term.Iri(whole.Text + (whole.Text.Contains(DataNames.PartMark, StringComparison.Ordinal)
            ? '/' : DataNames.PartMark) + step);
}
