using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Rdf;
using QuilActors.Query.Sparql.Evaluation;

namespace QuilActors.Query.Sparql.Parsing;

/// <summary>Parses property paths.</summary>
static class PathParser
{
    public static PropertyPath Path(SparqlReader input)
    {
        List<PropertyPath> choices = [Sequence(input)];
        while (input.AcceptOperator("|"))
            choices.Add(Sequence(input));
        return choices is [var only] ? only : new ChoicePath(choices);
    }

    public static bool AtPredicate(SparqlReader input)
        => input.AtIri || input.Next is { Kind: TokenKind.Word, Text: "a" };

    public static Term Predicate(SparqlReader input)
        => !AtPredicate(input) ? throw input.Expected("a predicate, such as an IRI")
            : input.Accept("a") ? RdfNames.Type
            : input.ReadIri();

    static PropertyPath Sequence(SparqlReader input)
    {
        var steps = new List<PropertyPath>();
        do
        {
            steps.Add(input.AcceptOperator("^") ? new InversePath(Repeated(input)) : Repeated(input));
        }
        while (input.AcceptOperator("/"));
        return steps is [var only] ? only : new SequencePath(steps);
    }

    static PropertyPath Repeated(SparqlReader input)
    {
        var path = Primary(input);
        return input.AcceptOperator("?") ? new RepeatedPath(path, MayBeEmpty: true, MayRepeat: false)
            : input.AcceptOperator("*") ? new RepeatedPath(path, MayBeEmpty: true, MayRepeat: true)
            : input.AcceptOperator("+") ? new RepeatedPath(path, MayBeEmpty: false, MayRepeat: true)
            : path;
    }

    static PropertyPath Primary(SparqlReader input)
    {
        if (input.AcceptOperator("!"))
            return Negated(input);
        if (!input.Accept("("))
            return new LinkPath(Predicate(input));
        var path = Path(input);
        input.Expect(")");
        return path;
    }

    static PropertyPath Negated(SparqlReader input)
    {
        var (forward, backward, isList) = (new OtherLinkPath([]), new OtherLinkPath([]), input.Accept("("));
        for (var more = !(isList && input.Next.Is(")")); more; more = isList && input.AcceptOperator("|"))
            (input.Accept("^") ? backward : forward).Predicates.Add(Predicate(input));
        if (isList)
            input.Expect(")");
        if (backward.Predicates.Count == 0)
            return forward;
        var inverse = new InversePath(backward);
        return forward.Predicates.Count == 0 ? inverse : new ChoicePath([forward, inverse]);
    }
}
