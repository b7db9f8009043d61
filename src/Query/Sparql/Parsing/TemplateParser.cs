using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Rdf;
using QuilActors.Query.Sparql.Evaluation;

namespace QuilActors.Query.Sparql.Parsing;

/// <summary>Parses the templates of CONSTRUCT, INSERT and DELETE.</summary>
sealed class TemplateParser(SparqlReader input)
{
    int _blanks;

    /// <param name="check">Sees each blank node, and throws if it is not allowed.</param>
    public List<QuadTemplate> Template(TermOrVariable graph, bool allowsGraphs, Action<Token>? check = null)
    {
        var quads = new List<QuadTemplate>();
        var triples = new TripleParser(input, Blank, one => quads.Add(new QuadTemplate((TriplePattern)one, graph)));
        input.Expect("{");
        while (!input.Accept("}"))
        {
            var isGraph = allowsGraphs && input.Accept("GRAPH");
            if (isGraph) quads.AddRange(Template(TripleParser.VariableOrIri(input), allowsGraphs: false, check));
            else triples.Triples();
            if (!input.Accept(".") && !isGraph && !input.Next.IsAny("}", "GRAPH"))
                throw input.Expected("'.' or '}' in a template, which may contain only triples");
        }
        return quads;

        TermOrVariable Blank(Token token)
        {
            check?.Invoke(token);
            return new TermOrVariable(Term.Blank(token.Kind == TokenKind.Blank ? token.Text : $"[{_blanks++}]"));
        }
    }

    /// <summary>The WHERE clause of the short forms CONSTRUCT WHERE and DELETE WHERE.</summary>
    public GroupPattern AsPattern(List<QuadTemplate> template)
    {
        var parts = new List<Pattern>();
        foreach (var graph in template.GroupBy(static quad => quad.Graph, quad => Matching(quad.Triple)))
        {
            if (graph.Key.Term is { IsDefaultGraph: true }) parts.AddRange(graph);
            else parts.Add(new GraphPattern(graph.Key, new GroupPattern([.. graph], [])));
        }
        return new GroupPattern(parts, []);
    }

    TriplePattern Matching(TriplePattern triple)
    {
        input.CountPattern();
        return new TriplePattern(Matching(triple.Subject), triple.Predicate, Matching(triple.Object));
    }

    TermOrVariable Matching(TermOrVariable place) => place.Term is { Kind: TermKind.Blank } blank
        ? new TermOrVariable(null, input.Slots.Blank(blank.Text))
        : place;
}
