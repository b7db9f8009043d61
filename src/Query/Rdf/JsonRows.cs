using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Rdf;

/// <summary>Streams rows in the SPARQL 1.1 Query Results JSON Format, one row on each line.</summary>
static class JsonRows
{
    public static void Write(IReadOnlyList<string> columns, IEnumerable<Term?[]> rows, TextWriter output)
    {
        string[] names = [.. columns.Select(TermText.Quoted)];
        // A query that fails before its first row writes nothing.
        using var row = rows.GetEnumerator();
        var hasRow = row.MoveNext();
        output.Write("{\"head\": {\"vars\": [" + string.Join(", ", names) + "]}, \"results\": {\"bindings\": [");
        for (var separator = "\n"; hasRow; hasRow = row.MoveNext(), separator = ",\n")
        {
            output.Write(separator);
            WriteRow(names, row.Current, output);
        }
        output.Write("\n]}}\n");
    }

    static void WriteRow(string[] names, Term?[] row, TextWriter output)
    {
        output.Write('{');
        var separator = "";
        for (var i = 0; i < names.Length; i++)
        {
            if (row[i] is not { } term)
                continue;
            output.Write(separator);
            output.Write(names[i]);
            WriteTerm(term, output);
            separator = ", ";
        }
        output.Write('}');
    }

    static void WriteTerm(Term term, TextWriter output)
    {
        output.Write(term.Kind switch
        {
            TermKind.Iri => ": {\"type\": \"uri\", \"value\": ",
            TermKind.Blank => ": {\"type\": \"bnode\", \"value\": ",
            _ => ": {\"type\": \"literal\", \"value\": ",
        });
        TermText.WriteQuoted(term.Text, output);
        if (term is { Kind: TermKind.Literal, Datatype: not Xsd.String })
        {
            output.Write(term.IsText ? ", \"xml:lang\": " : ", \"datatype\": ");
            TermText.WriteQuoted(term.IsText ? term.Language : term.Datatype, output);
        }
        output.Write('}');
    }
}
