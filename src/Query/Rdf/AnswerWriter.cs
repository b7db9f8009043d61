using System.Globalization;
using System.Security;
using System.Text.RegularExpressions;
using QuilActors.Protocols.Hypergraph.Rdf;
using VDS.RDF;
using VDS.RDF.Query;
using VDS.RDF.Writing;
using VDS.RDF.Writing.Formatting;
using Quad = QuilActors.Protocols.Hypergraph.Rdf.Quad;

namespace QuilActors.Query.Rdf;

/// <summary>Serializes query results with dotNetRdf. Its writers buffer a whole result, so they are given pages and
/// their output is spliced. Text that they would alter is wrapped first (see <see cref="Nodes"/>).</summary>
static partial class AnswerWriter
{
    const int PageBytesMax = 64 << 10;

    /// <param name="quads">All in the default graph, unless the format has graphs.</param>
    /// <exception cref="GraphException">The format cannot represent one of them.</exception>
    public static void Write(IEnumerable<Quad> quads, RdfFormat format, TextWriter output)
    {
        Nodes.KeepNoIris();
        if (format == RdfFormat.JsonLd)
            Join(Pages(quads, static quad => quad.Bytes).Select(JsonLd).DefaultIfEmpty("[]"), "[", "]", ",", output);
        else if (format == RdfFormat.RdfXml)
            RdfXml(quads, output);
        else
            Lines(quads, format == RdfFormat.TriG, output);
    }

    internal static void Write(bool answer, RdfFormat format, TextWriter output) => output.Write(
        (format == RdfFormat.Json || format == RdfFormat.Xml ? Saved(new(answer), format) : Term.Of(answer).Text)
            + "\n");

    internal static void Write(
        IReadOnlyList<string> columns, IEnumerable<Term?[]> rows, RdfFormat format, TextWriter output)
    {
        Nodes.KeepNoIris();
        var pages = Pages(rows, static row => 64 + row.Sum(static term => term?.Bytes ?? 0)).DefaultIfEmpty([])
            .Select(page => Saved(Results(columns, page), format));
        if (format == RdfFormat.Json) JsonRows.Write(columns, rows, output);
        else if (format == RdfFormat.Xml) Join(pages, "<results>", "</results>", "", output);
        else if (format == RdfFormat.RawCsv) Separated(columns, rows, CsvField, ",", "\r\n", output);
        else if (format == RdfFormat.Csv) Separated(columns, rows, SpreadsheetField, ",", "\r\n", output);
        else Separated(columns.Select(static name => "?" + name), rows, new Exact().Format, "\t", "\n", output);
    }

    static IEnumerable<List<T>> Pages<T>(IEnumerable<T> items, Func<T, long> bytesOf)
    {
        var (page, bytes) = (new List<T>(), 0L);
        foreach (var item in items)
        {
            page.Add(item);
            if ((bytes += bytesOf(item)) < PageBytesMax)
                continue;
            yield return page;
            (page, bytes) = ([], 0);
        }
        if (page.Count > 0)
            yield return page;
    }

    /// <summary>Splices documents: the header of the first, the items of all, and the footer of the last.</summary>
    static void Join(IEnumerable<string> documents, string open, string close, string between, TextWriter output)
    {
        string? end = null;
        foreach (var text in documents)
        {
            var from = end is null ? 0 : text.IndexOf(open, StringComparison.Ordinal) + open.Length;
            var to = text.LastIndexOf(close, StringComparison.Ordinal) is >= 0 and var at ? at : text.Length;
            var items = text.AsSpan(from..to).TrimEnd();
            output.Write(end is null ? "" : between);
            output.Write(items);
            end = text[(from + items.Length)..];
        }
        output.Write(end + "\n");
    }

    // A result set takes its variables from its first row.
    static SparqlResultSet Results(IReadOnlyList<string> columns, List<Term?[]> rows)
    {
        var results = new SparqlResultSet(rows.Prepend(new Term?[columns.Count]).Select(row => new SparqlResult(
            columns.Zip(row, static (name, term) => KeyValuePair.Create(name, term is null ? null! : Guarded(term))))));
        results.Results.RemoveAt(0);
        return results;
    }

    // Converts the library's SPARQL 1.0 output to 1.1. User text cannot match, since its quotes are escaped.
    static string Saved(SparqlResultSet results, RdfFormat format)
    {
        using var text = new Utf8Text { NewLine = "\n" };
        if (format == RdfFormat.Json) new SparqlJsonWriter().Save(results, text);
        else new SparqlXmlWriter().Save(results, text);
        return Nodes.Unwrapped(text.ToString().Replace($" datatype=\"{Xsd.String}\"", "", StringComparison.Ordinal),
            InXml);
    }

    // The library treats "&lt;" in a literal as already escaped, and embeds XML or JSON literals as markup.
    static INode Guarded(Term term)
    {
        if (term.Kind != TermKind.Literal)
            return Nodes.Of(term);
        var text = Delicate.IsMatch(term.Text) ? Nodes.Wrapped(term.Text) : term.Text;
        return term.Language.Length > 0 ? new LiteralNode(text, term.Language, normalize: false)
            : new LiteralNode(text, term.Datatype.StartsWith(RdfNames.Prefix, StringComparison.Ordinal)
                ? new Uri(Nodes.Wrapped(term.Datatype))
                : Nodes.UriOf(term.Datatype), normalize: false);
    }

    static string InJson(string text) => TermText.Quoted(text)[1..^1];

    static string InXml(string text) => NotXml.Match(text) is { Success: true } found
        ? throw new GraphException(GraphFault.Format,
            $"XML cannot represent the character U+{(int)found.Value[0]:X4} in the result", "ask for JSON or Turtle")
        : SecurityElement.Escape(text).Replace("\r", "&#13;", StringComparison.Ordinal);

    static void Separated(
        IEnumerable<string> head, IEnumerable<Term?[]> rows, Func<Term, string> field, string between, string end,
        TextWriter output)
    {
        output.Write(string.Join(between, head) + end);
        foreach (var row in rows)
            output.Write(string.Join(between, row.Select(term => term is null ? "" : field(term))) + end);
    }

    static string CsvField(Term term) => new CsvFormatter().Format(
        Nodes.Of(Term.Literal(term.Kind == TermKind.Blank ? term.ToString() : term.Text)));

    // Prevents formula injection.
    static string SpreadsheetField(Term term)
    {
        var isFormula = term.Text.TrimStart() is ['=' or '+' or '-' or '@', _, ..]
            && !double.TryParse(term.Text, NumberStyles.Float, CultureInfo.InvariantCulture, out _);
        return CsvField(isFormula ? Term.Literal("'" + term.Text) : term);
    }

    // N-Triples is Turtle too.
    static void Lines(IEnumerable<Quad> quads, bool isTriG, TextWriter output)
    {
        var terms = new Exact();
        foreach (var (subject, predicate, value, graph) in quads)
        {
            var triple = $"{terms.Format(subject)} {terms.Format(predicate)} {terms.Format(value)}";
            output.Write(graph.IsDefaultGraph ? $"{triple} .\n"
                : isTriG ? $"{terms.Format(graph)} {{ {triple} . }}\n"
                : $"{triple} {terms.Format(graph)} .\n");
        }
    }

    // Wrapping rdf:rest stops the library from folding cells that another page may reference into a @list.
    static string JsonLd(List<Quad> quads)
    {
        using var store = new TripleStore();
        foreach (var named in quads.GroupBy(static quad => quad.Graph))
        {
            var graph = new Graph(named.Key.IsDefaultGraph ? null : (IRefNode)Nodes.Of(named.Key));
            graph.Assert(
                named.Select(static quad => new Triple(Node(quad.Subject), Node(quad.Predicate), Node(quad.Object))));
            store.Add(graph);
        }
        return Nodes.Unwrapped(new JsonLdWriter().SerializeStore(store).ToString(), InJson);

        static INode Node(Term term) => term.Equals(RdfNames.Rest) || term.Equals(RdfNames.Nil)
            ? new UriNode(new Uri(Nodes.Wrapped(term.Text)))
            : Guarded(term);
    }

    static void RdfXml(IEnumerable<Quad> quads, TextWriter output)
    {
        var xml = new RdfXmlFormatter();
        output.Write(xml.FormatGraphHeader() + "\n");
        foreach (var (subject, predicate, value, _) in quads)
        {
            var name = ElementName.Match(predicate.Text);
            if (!name.Success)
            {
                throw new GraphException(GraphFault.Format,
                    $"RDF/XML cannot name the predicate <{GraphException.Excerpt(predicate.Text)}>", "ask for Turtle");
            }
            var element = new UriNode(new Uri(Nodes.Wrapped(predicate.Text[..name.Index]) + name.Value));
            output.Write(
                Nodes.Unwrapped(xml.Format(new Triple(Guarded(subject), element, Guarded(value))), InXml) + "\n");
        }
        output.Write(xml.FormatGraphFooter() + "\n");
    }

    [GeneratedRegex(@"[&\p{Cc}\uFFFE\uFFFF]|" + Nodes.Wrapper)]
    static partial Regex Delicate { get; }

    [GeneratedRegex(@"[\x00-\x08\x0B\x0C\x0E-\x1F\uFFFE\uFFFF]")]
    static partial Regex NotXml { get; }

    [GeneratedRegex(@"[A-Za-z_][A-Za-z0-9_-]*\z", RegexOptions.RightToLeft)]
    static partial Regex ElementName { get; }

    /// <summary>Formats IRIs and labels exactly as stored. The base class would retain every label it writes.</summary>
    sealed class Exact : NTriples11Formatter
    {
        public string Format(Term term) => term.Kind == TermKind.Literal ? Format(Nodes.Of(term)) : term.ToString();

        public override string FormatUri(Uri u) => Nodes.TermOf(u).Text;
    }

    /// <summary>XML declares the encoding of its writer.</summary>
    sealed class Utf8Text() : System.IO.StringWriter(CultureInfo.InvariantCulture)
    {
        public override System.Text.Encoding Encoding => SavedText.Utf8;
    }
}
