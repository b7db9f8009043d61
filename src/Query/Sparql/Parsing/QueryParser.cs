using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Evaluation;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Query.Sparql.Parsing;

/// <param name="Keyword">SELECT, ASK, CONSTRUCT or DESCRIBE, in any case.</param>
/// <param name="Described">Empty for <c>DESCRIBE *</c>.</param>
sealed record ParsedQuery(
    string Keyword, SelectPattern Select, Dataset? Dataset, List<QuadTemplate>? Template,
    List<TermOrVariable> Described);

/// <summary>Parses a SPARQL 1.1 query by recursive descent.</summary>
static class QueryParser
{
    public static ParsedQuery Parse(SparqlReader input)
    {
        input.ReadPrologue();
        var form = input.AtQuery ? input.Take() : throw NoQuery(input);
        var (patterns, templates) = (new PatternParser(input), new TemplateParser(input));
        var select = new SelectParser(input, patterns);
        if (form.Is("SELECT"))
            select.Projection();
        var template = form.Is("CONSTRUCT") && input.Next.Is("{") ? Triples(templates) : null;
        var described = form.Is("DESCRIBE") && !input.Accept("*") ? Resources(input) : [];
        var dataset = DatasetClauses(input, "FROM");
        var where = new GroupPattern([], []);
        if (form.Is("CONSTRUCT") && template is null)
        {
            input.Expect("WHERE");
            template = Triples(templates);
            where = templates.AsPattern(template);
        }
        else if (!form.Is("DESCRIBE") || input.Next.IsAny("WHERE", "{"))
        {
            where = patterns.WhereClause();
        }
        var query = new ParsedQuery(form.Text, select.Finish(where), dataset, template, described);
        return input.AtEnd ? query : throw input.Expected("the end of the query");
    }

    /// <param name="keyword">FROM or USING.</param>
    public static Dataset? DatasetClauses(SparqlReader input, string keyword)
    {
        var (merged, named) = (new List<Term>(), new List<Term>());
        while (input.Accept(keyword))
            (input.Accept("NAMED") ? named : merged).Add(input.ReadIri());
        return Dataset.Of(merged, named);
    }

    static List<QuadTemplate> Triples(TemplateParser templates)
        => templates.Template(new TermOrVariable(Term.DefaultGraph), allowsGraphs: false);

    static List<TermOrVariable> Resources(SparqlReader input)
    {
        List<TermOrVariable> resources = [TripleParser.VariableOrIri(input)];
        while (input.AtVariable || input.AtIri)
            resources.Add(TripleParser.VariableOrIri(input));
        return resources;
    }

    static GraphException NoQuery(SparqlReader input) => input.AtUpdate
        ? input.Next.Fault("this is an update, not a query", "use `quil hg update`, or POST it as update=")
        : input.AtEnd ? input.Next.Fault("the text has no query")
        : input.Expected("SELECT, ASK, CONSTRUCT or DESCRIBE");
}
