using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Rdf;
using QuilActors.Query.Sparql.Evaluation;

namespace QuilActors.Query.Sparql.Parsing;

/// <summary>Parses triples with their abbreviations, for both patterns and templates.</summary>
/// <param name="blank">Gives the node for a blank node label, or a new one for any other token.</param>
/// <param name="add">Receives each triple or path.</param>
sealed class TripleParser(SparqlReader input, Func<Token, TermOrVariable> blank, Action<Pattern> add)
{
    public bool AllowsPaths { get; init; }

    bool AtVerb => input.AtVariable || PathParser.AtPredicate(input) || input.Next.IsAny("^", "!", "(");

    public static TermOrVariable VariableOrIri(SparqlReader input)
        => input.AtVariable ? new TermOrVariable(null, input.ReadVariable()) : new TermOrVariable(input.ReadIri());

    /// <summary>Parses one subject with all its properties.</summary>
    public void Triples()
    {
        var (subject, hasTriples) = Node("a subject or '}'");
        if (!hasTriples || AtVerb)
            Properties(subject);
    }

    void Properties(TermOrVariable subject)
    {
        Property(subject);
        while (input.Accept(";"))
        {
            if (AtVerb)
                Property(subject);
        }
    }

    void Property(TermOrVariable subject)
    {
        var path = input.AtVariable ? null
            : AllowsPaths ? PathParser.Path(input) : new LinkPath(PathParser.Predicate(input));
        var predicate = path is null ? VariableOrIri(input) : new TermOrVariable((path as LinkPath)?.Predicate);
        do
        {
            var value = Node("an object").Value;
            if (path is null or LinkPath) add(new TriplePattern(subject, predicate, value));
            else add(new PathPattern(subject, path, value));
        }
        while (input.Accept(","));
    }

    (TermOrVariable Value, bool HasTriples) Node(string expected)
    {
        var start = input.Next;
        if (input.AtVariable)
            return (VariableOrIri(input), false);
        if (start.Kind == TokenKind.Blank)
            return (blank(input.Take()), false);
        if (input.Accept("("))
            return input.Accept(")") ? (new TermOrVariable(RdfNames.Nil), false) : (Collection(start), true);
        if (!input.Accept("["))
            return (new TermOrVariable(input.ReadTerm(expected)), false);
        var (node, hasTriples) = (blank(start), !input.Next.Is("]"));
        if (hasTriples)
            Properties(node);
        input.Expect("]");
        return (node, hasTriples);
    }

    TermOrVariable Collection(Token start)
    {
        var (head, end) = (blank(start), new TermOrVariable(RdfNames.Nil));
        var cell = head;
        while (cell != end)
        {
            add(new TriplePattern(cell, new TermOrVariable(RdfNames.First), Node("a list item or ')'").Value));
            var rest = input.Accept(")") ? end : blank(start);
            add(new TriplePattern(cell, new TermOrVariable(RdfNames.Rest), rest));
            cell = rest;
        }
        return head;
    }
}
