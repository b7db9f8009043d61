using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Storage.Rdf;
using QuilActors.Storage.Sparql.Evaluation;
using VDS.RDF;
using VDS.RDF.Parsing.Tokens;
using VDS.RDF.Query;
using VDS.RDF.Query.Aggregates;
using VDS.RDF.Query.Aggregates.Sparql;
using VDS.RDF.Query.Expressions;
using VDS.RDF.Query.Expressions.Functions.Sparql.Boolean;
using VDS.RDF.Query.Expressions.Primary;
using Parsed = VDS.RDF.Query.Patterns;
using Paths = VDS.RDF.Query.Paths;

namespace QuilActors.Storage.Sparql.Parsing;

/// <summary>Converts dotNetRdf's syntax tree to patterns for the planner: assigns each variable a row slot, converts
/// nodes to terms and computes what each part binds. It avoids the library's ToAlgebra, which moves a FILTER out of its
/// GRAPH.</summary>
sealed class Binder(QueryBudget budget, Dictionary<string, Term> parameters)
{
    const int PatternsMax = 4096;
    const int ValuesRowsMax = 100_000;

    readonly Dictionary<string, int> _places = [];
    int _patterns;

    /// <summary>Variable names by slot. Those visible to the query begin with <c>?</c>.</summary>
    public List<string> Names { get; } = [];

    public SelectPattern Select(SparqlQuery query)
    {
        var where = query.RootGraphPattern is { } root ? Group(root) : new GroupPattern([], []);
        var aggregates = new List<Aggregate>();
        var asked = query.QueryType is SparqlQueryType.Select or SparqlQueryType.SelectDistinct
            or SparqlQueryType.SelectReduced ? query.Variables.Where(one => one.IsResultVariable).ToList() : null;
        BindPattern[] groupBy = [.. Chain(query.GroupBy, key => key.Child).Select(key => new BindPattern(
            Of(key.Expression), (key.AssignVariable ?? (key.Expression as VariableTerm)?.Name) is { } name
                ? Variable(name) : Unnamed()))];
        BindPattern[] computed = [.. (asked ?? []).Where(one => one.IsAggregate || one.IsProjection).Select(one
            => new BindPattern(one.IsAggregate ? Of(one.Aggregate, aggregates) : Of(one.Projection, aggregates),
                Variable(one.Name)))];
        Expression[] having = query.Having is { } condition ? [Of(condition.Expression, aggregates)] : [];
        var orderBy = Chain(query.OrderBy, key => key.Child)
            .Select(key => (Of(key.Expression, aggregates), key.Descending)).ToList();
        var values = query.Bindings is { } given ? Values(given) : null;
        var known = (values?.InScope ?? default) | (groupBy.Length + aggregates.Count > 0
            ? Variables.Of(groupBy.Select(key => key.Variable))
            : where.InScope);
        foreach (var bind in computed)
            RequireNew(bind, known);
        int[] columns = [.. asked?.Select(one => Variable(one.Name))
            ?? known.ToArray().Where(one => Names[one][0] == '?')];
        return new SelectPattern(where, columns, where.Certain & known & Variables.Of(columns))
        {
            GroupBy = groupBy,
            Aggregates = aggregates,
            Having = having,
            Values = values,
            Computed = computed,
            OrderBy = orderBy,
            IsDistinct = query.HasDistinctModifier
                || query.QueryType is SparqlQueryType.SelectReduced or SparqlQueryType.SelectAllReduced,
            Offset = Math.Max(0, query.Offset),
            Limit = query.Limit < 0 ? null : query.Limit,
        };
    }

    public GroupPattern Group(Parsed.GraphPattern group)
    {
        var (parts, known) = (new List<Pattern>(), default(Variables));
        foreach (var part in Parts(group))
        {
            Count();
            if (part is BindPattern bind)
                RequireNew(bind, known);
            known |= part.InScope;
            parts.Add(part);
        }
        // In an update's subquery the library places filters among the triples, even with optimisation off.
        var placed = group.TriplePatterns.OfType<Parsed.FilterPattern>().Select(static one => one.Filter);
        return new GroupPattern(
            parts, [.. group.UnplacedFilters.Concat(placed).Select(filter => Of(filter.Expression))]);
    }

    /// <summary>Binds a CONSTRUCT, INSERT or DELETE template.</summary>
    public List<QuadTemplate> Template(Parsed.GraphPattern group, TermOrVariable graph)
    {
        if (group.IsFiltered || group.HasInlineData || group.UnplacedAssignments.Any()
            || !group.TriplePatterns.TrueForAll(static one => one is Parsed.TriplePattern))
            throw new GraphException(GraphFault.Syntax, "a template may contain only triples");
        graph = group.IsGraph ? Of(group.GraphSpecifier) : graph;
        return [.. group.TriplePatterns.Cast<Parsed.TriplePattern>().Where(static triple => MarkOf(triple) is null)
                .Select(triple
                    => new QuadTemplate(new(In(triple.Subject), Predicate(triple), In(triple.Object)), graph)),
            .. group.ChildGraphPatterns.SelectMany(inner => Template(inner, graph))];

        TermOrVariable In(Parsed.PatternItem item)
            => item is Parsed.BlankNodePattern blank ? new(Term.Blank(blank.ID)) : Of(item);
    }

    public TermOrVariable Of(IToken name) => name is VariableToken
        ? new TermOrVariable(null, Variable(name.Value[1..]))
        : new TermOrVariable(Term.Iri(Nodes.Unwrapped(name.Value)));

    static string? MarkOf(Parsed.ITriplePattern pattern)
        => pattern is Parsed.TriplePattern { Subject: Parsed.NodeMatchPattern { Node: IUriNode node } }
            && node.Uri.OriginalString is (SparqlText.GroupMark or SparqlText.BindMark) and var mark ? mark : null;

    static bool IsUsers(Parsed.GraphPattern group)
        => group.TriplePatterns.Exists(static one => MarkOf(one) == SparqlText.GroupMark);

    static PropertyPath Of(Paths.ISparqlPath path) => path switch
    {
        Paths.Property link => new LinkPath(Nodes.TermOf(link.Predicate)),
        Paths.InversePath inverse => new InversePath(Of(inverse.Path)),
        Paths.SequencePath both => new SequencePath([Of(both.LhsPath), Of(both.RhsPath)]),
        Paths.AlternativePath either => new ChoicePath([Of(either.LhsPath), Of(either.RhsPath)]),
        Paths.Cardinality many and (Paths.ZeroOrMore or Paths.OneOrMore or Paths.ZeroOrOne)
            => new RepeatedPath(Of(many.Path), many is not Paths.OneOrMore, many is not Paths.ZeroOrOne),
        Paths.NegatedSet set when !set.InverseProperties.Any() => Other(set.Properties),
        Paths.NegatedSet set when !set.Properties.Any() => new InversePath(Other(set.InverseProperties)),
        Paths.NegatedSet set => new ChoicePath([Other(set.Properties), new InversePath(Other(set.InverseProperties))]),
        _ => throw Foreign("this kind of property path"),
    };

    static OtherLinkPath Other(IEnumerable<Paths.Property> links)
        => new([.. links.Select(one => Nodes.TermOf(one.Predicate))]);

    static GraphException Foreign(string what) => new(GraphFault.Syntax, $"{what} is not SPARQL 1.1");

    IEnumerable<T> Chain<T>(T? first, Func<T, T?> next) where T : class
    {
        for (var one = first; one is not null; one = next(one), Count())
            yield return one;
    }

    /// <summary>In the order of the text.</summary>
    IEnumerable<Pattern> Parts(Parsed.GraphPattern group)
        => group.TriplePatterns.Where(static one => one is not Parsed.FilterPattern && MarkOf(one) is null)
            .Concat(group.UnplacedAssignments).Select(Of)
            .Concat(group.HasInlineData ? [Values(group.InlineData)] : [])
            .Concat(group.ChildGraphPatterns.SelectMany(inner => inner switch
            {
                { IsUnion: true } => [new UnionPattern([.. inner.ChildGraphPatterns.Select(Branch)])],
                { IsOptional: true } => [new OptionalPattern(Group(inner))],
                { IsMinus: true } => [new MinusPattern(Group(inner))],
                { IsGraph: true } => [new GraphPattern(Of(inner.GraphSpecifier), Group(inner))],
                { IsService: true } => [new ServicePattern(inner.IsSilent, Group(inner))],
                _ => IsUsers(inner) ? [Group(inner)] : Parts(inner),
            }));

    GroupPattern Branch(Parsed.GraphPattern branch)
    {
        Count();
        return !branch.HasModifier && IsUsers(branch)
            ? Group(branch)
            : throw new GraphException(GraphFault.Syntax, "UNION must be between two groups", "put each side in { }");
    }

    Pattern Of(Parsed.ITriplePattern pattern) => pattern switch
    {
        Parsed.TriplePattern triple => new TriplePattern(Of(triple.Subject), Predicate(triple), Of(triple.Object)),
        Parsed.PropertyPathPattern path => new PathPattern(Of(path.Subject), Of(path.Path), Of(path.Object)),
        Parsed.BindPattern bind => new BindPattern(Of(bind.AssignExpression), Variable(bind.VariableName)),
        Parsed.SubQueryPattern inner => Select(inner.SubQuery),
        _ => throw Foreign($"{pattern.PatternType}"),
    };

    TermOrVariable Predicate(Parsed.TriplePattern triple)
        => triple.Predicate is Parsed.VariablePattern or Parsed.NodeMatchPattern { Node: IUriNode }
            ? Of(triple.Predicate)
            : throw new GraphException(GraphFault.Syntax, "a predicate must be an IRI or a variable");

    TermOrVariable Of(Parsed.PatternItem item) => item switch
    {
        Parsed.NodeMatchPattern constant => new TermOrVariable(Nodes.TermOf(constant.Node)),
        Parsed.VariablePattern variable => new TermOrVariable(null, Variable(variable.VariableName)),
        Parsed.BlankNodePattern blank => new TermOrVariable(null, PlaceOf(blank.ID)),
        _ => throw Foreign("a statement about a statement"),
    };

    ValuesPattern Values(Parsed.BindingsPattern values) => values.Tuples.Count() > ValuesRowsMax
        ? throw GraphException.Over("values", $"{ValuesRowsMax} rows", "store them in a graph, and join that")
        : new ValuesPattern([.. values.Variables.Select(Variable)], [.. values.Tuples.Select(
            row => values.Variables.Select(name => row[name] is { } node ? Nodes.TermOf(node) : null).ToArray())]);

    /// <param name="aggregates">Collects the expression's aggregates; null where none are allowed.</param>
    Expression Of(ISparqlExpression? expression, List<Aggregate>? aggregates = null) => expression switch
    {
        _ when !System.Runtime.CompilerServices.RuntimeHelpers.TryEnsureSufficientExecutionStack()
            => throw PreparedText.TooDeep(),
        null => throw Foreign("an empty expression"),
        VariableTerm named when parameters.TryGetValue(named.Name, out var given) => new Constant(given),
        VariableTerm variable => new VariableUse(Variable(variable.Name)),
        ConstantTerm constant => new Constant(Nodes.TermOf(constant.Node)),
        ExistsFunction test => new Exists(Group(test.Pattern), test.MustExist),
        AggregateTerm term => Of(term.Aggregate, aggregates ?? throw Foreign("an aggregate in this place")),
        // CONCAT() has a null for its argument.
        _ => new Call(Functions.Of(expression),
            [.. expression.Arguments.Where(static one => one is not null).Select(one => Of(one, aggregates))]),
    };

    VariableUse Of(ISparqlAggregate aggregate, List<Aggregate> aggregates)
    {
        if (aggregate.GetType().Namespace != typeof(SumAggregate).Namespace)
            throw Foreign($"the aggregate {aggregate.Functor}");
        aggregates.Add(new Aggregate(aggregate.Functor.ToUpperInvariant(),
            aggregate is CountAllAggregate or CountAllDistinctAggregate ? null : Of(aggregate.Expression),
            aggregate is CountDistinctAggregate or CountAllDistinctAggregate or BaseAggregate { Distinct: true },
            aggregate is GroupConcatAggregate { SeparatorExpression: ConstantTerm between }
                ? between.Node.AsString() : " ",
            Unnamed()));
        return new VariableUse(aggregates[^1].Variable);
    }

    void RequireNew(BindPattern bind, Variables known)
    {
        if (known.Has(bind.Variable))
            throw new GraphException(GraphFault.Syntax, $"AS needs a new variable, not {Names[bind.Variable]}");
    }

    void Count()
    {
        budget.CheckTime();
        if (++_patterns > PatternsMax)
            throw GraphException.Over("patterns", $"{PatternsMax}", "list many terms with VALUES");
    }

    int Variable(string name) => PlaceOf("?" + name);

    int Unnamed() => PlaceOf($"[{Names.Count}]");

    int PlaceOf(string name)
    {
        if (_places.TryAdd(name, Names.Count))
            Names.Add(name);
        return Names.Count <= SparqlText.VariablesMax ? _places[name] : throw SparqlText.TooManyVariables();
    }
}
