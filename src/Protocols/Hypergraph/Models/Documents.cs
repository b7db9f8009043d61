using System.Text.Json;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>Converts JSON to statements: a field becomes a property, an array its values, and a nested object a
/// separate resource.</summary>
sealed class Documents(DataShape shape, BlankNodes blanks)
{
    /// <summary>The size limit of a .json file, which is parsed in memory.</summary>
    public const int WholeBytesMax = 256 << 20;

    static readonly Term Value = DataNames.Word("_value");

    static readonly JsonDocumentOptions Lenient
        = new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    readonly Records _records = new(shape, blanks);
    long _keyed;
    bool _losesOrder;

    internal LoadReport Report { get; init; } = new(static _ => { });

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
        Describe();
    }

    /// <summary>Reads JSON Lines.</summary>
    /// <exception cref="GraphException">The input is invalid; the message says where.</exception>
    public IEnumerable<DataRecord> ReadLines(Stream bytes)
    {
        using var text = SavedText.Open(bytes);
        var empty = new LineTally();
        for (var number = 1L; text.ReadLine() is { } line; number++)
        {
            if (string.IsNullOrWhiteSpace(line))
            {
                empty.Add(number);
                continue;
            }
            using var json = Parse(line, number);
            yield return Of(json.RootElement, "line", number);
        }
        Report.SkipEmpty(empty);
        Describe();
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
        JsonValueKind.Number => CellNumbers.KeyOf(value.GetRawText()),
        JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
        // As MongoDB exports its ids: { "$oid": ".." }.
        JsonValueKind.Object when value.GetPropertyCount() == 1 => KeyOf(value.EnumerateObject().First().Value),
        _ => "",
    };

    /// <summary>A literal or a reference into the table; null for JSON's null and for a nested resource.</summary>
    static Term? PlainValue(JsonElement value, string? table) => value.ValueKind switch
    {
        _ when table is not null && KeyOf(value) is not "" and var key => DataNames.Record(table, key),
        JsonValueKind.String => Term.Literal(value.GetString()!),
        JsonValueKind.Number => CellNumbers.Read(value.GetRawText(), '.'),
        JsonValueKind.True or JsonValueKind.False => Term.Of(value.GetBoolean()),
        _ => null,
    };

    void Describe()
    {
        Report.Choices.Add($"{_keyed} with a key");
        if (_losesOrder)
            Report.Choices.Add("arrays of plain values unordered (see --ordered)");
    }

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
            Report.Count++;
            _keyed += key.Length > 0 ? 1 : 0;
            return _records.End(quads);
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
            AddValues(quads, subject, field.Name, field.Value, new Origin(field.Name, IsOrdered(field.Name)));
    }

    bool IsOrdered(string name)
    {
        if (shape.Ordered.Count == 0)
            return false;
        List<string> matches = [.. shape.Ordered.Where(one => one == "*" || DataShape.IsSame(one, name))];
        Report.Ordered.UnionWith(matches);
        return matches.Count > 0;
    }

    void AddValues(List<Quad> quads, Term subject, string name, JsonElement value, Origin origin)
    {
        var (property, table) = (DataNames.Word(name), shape.TableOf(name));
        var isArray = value.ValueKind == JsonValueKind.Array;
        // A hyperedge keeps the order and repetitions of its members itself.
        var isList = isArray && !_records.IsRole(property);
        HashSet<Term>? earlier = null;
        foreach (var (index, one) in Each(value).Index())
        {
            var term = PlainValue(one, table);
            if ((isList && origin.IsOrdered) || (term is null && one.ValueKind != JsonValueKind.Null))
            {
                var part = PartOf(subject, DataNames.Escaped(name) + (isArray ? $"/{index + 1}" : ""));
                if (isArray)
                    quads.Add(new Quad(part, DataNames.Position, Term.Of(index + 1)));
                AddContent(quads, part, one, term, origin);
                term = part;
            }
            else if (isList && term is not null)
            {
                NoteUnordered(earlier ??= [], term, origin.Name);
            }
            if (term is not null)
                quads.Add(new Quad(subject, property, term));
        }
    }

    void AddContent(List<Quad> quads, Term part, JsonElement value, Term? plain, Origin origin)
    {
        if (plain is not null)
            quads.Add(new Quad(part, Value, plain));
        else if (value.ValueKind == JsonValueKind.Object)
            AddFields(quads, part, value);
        else if (value.ValueKind == JsonValueKind.Array)
            AddValues(quads, part, DataNames.Item, value, origin);
    }

    void NoteUnordered(HashSet<Term> earlier, Term item, string name)
    {
        _losesOrder |= earlier.Count > 0;
        if (earlier.Add(item))
            return;
        var (shown, repeated) = (GraphException.Excerpt(name), GraphException.Excerpt(item.Text));
        throw new GraphException(GraphFault.Syntax,
            $"the array {shown} of document {Report.Count + 1} repeats '{repeated}', which would be stored only once",
            $"keep order and repetitions with --ordered '{shown}'");
    }

    Term PartOf(Term whole, string step) => whole.Kind == TermKind.Blank ? blanks.Fresh()
        : Term.Iri(whole.Text + (whole.Text.Contains(DataNames.PartMark, StringComparison.Ordinal)
            ? '/' : DataNames.PartMark) + step);

    /// <summary>The field that holds a value, directly or through nested arrays.</summary>
    readonly record struct Origin(string Name, bool IsOrdered);
}
