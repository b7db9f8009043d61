using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>One position in a pattern: a term, or a variable if the term is null.</summary>
readonly record struct TermOrVariable(Term? Term, int Variable = -1)
{
    public Variables Variables => Term is null ? Variables.Of(Variable) : default;

    public Term? In(Term?[] row) => Term ?? row[Variable];
}

/// <summary>A part of a WHERE clause.</summary>
/// <param name="Certain">Bound in each of its solutions.</param>
/// <param name="InScope">Possibly bound.</param>
/// <param name="Mentioned">Bound or read.</param>
abstract record Pattern(Variables Certain, Variables InScope, Variables Mentioned)
{
    protected Pattern(Variables all) : this(all, all, all)
    {
    }

    /// <summary>It is joined with its neighbours, so they may run in any order.</summary>
    public bool IsJoined => this is not (OptionalPattern or MinusPattern or BindPattern);
}

sealed record TriplePattern(TermOrVariable Subject, TermOrVariable Predicate, TermOrVariable Object)
    : Pattern(Subject.Variables | Predicate.Variables | Object.Variables);

sealed record PathPattern(TermOrVariable Subject, PropertyPath Path, TermOrVariable Object)
    : Pattern(Subject.Variables | Object.Variables);

sealed record GroupPattern(IReadOnlyList<Pattern> Parts, IReadOnlyList<Expression> Filters) : Pattern(
    Variables.Of(Parts, static part => part.Certain), Variables.Of(Parts, static part => part.InScope),
    Variables.Of(Parts, static part => part.Mentioned) | Variables.Of(Filters, static filter => filter.Mentioned));

sealed record UnionPattern(IReadOnlyList<GroupPattern> Branches) : Pattern(
    Branches.Select(static branch => branch.Certain).Aggregate(static (all, one) => all & one),
    Variables.Of(Branches, static branch => branch.InScope), Variables.Of(Branches, static branch => branch.Mentioned));

sealed record OptionalPattern(GroupPattern Group) : Pattern(default, Group.InScope, Group.Mentioned);

sealed record MinusPattern(GroupPattern Group) : Pattern(default, default, Group.Mentioned);

sealed record GraphPattern(TermOrVariable Name, GroupPattern Group)
    : Pattern(Group.Certain | Name.Variables, Group.InScope | Name.Variables, Group.Mentioned | Name.Variables);

sealed record ServicePattern(bool IsSilent, GroupPattern Group) : Pattern(default, Group.InScope, Group.Mentioned);

sealed record BindPattern(Expression Value, int Variable)
    : Pattern(default, Variables.Of(Variable), Value.Mentioned | Variables.Of(Variable));

sealed record ValuesPattern(int[] Columns, IReadOnlyList<Term?[]> Rows) : Pattern(
    Variables.Of(Columns.Where((_, column) => Rows.All(row => row[column] is not null))),
    Variables.Of(Columns), Variables.Of(Columns));

/// <summary>A WHERE clause with its solution modifiers, which apply in the order of these properties.</summary>
sealed record SelectPattern(GroupPattern Where, int[] Columns, Variables Certain)
    : Pattern(Certain, Variables.Of(Columns), Variables.Of(Columns))
{
    public IReadOnlyList<BindPattern> GroupBy { get; init; } = [];

    public IReadOnlyList<Aggregate> Aggregates { get; init; } = [];

    public IReadOnlyList<Expression> Having { get; init; } = [];

    public ValuesPattern? Values { get; init; }

    public IReadOnlyList<BindPattern> Computed { get; init; } = [];

    public IReadOnlyList<(Expression Key, bool IsDescending)> OrderBy { get; init; } = [];

    public bool IsDistinct { get; init; }

    public int Offset { get; init; }

    public int? Limit { get; init; }

    public bool IsGrouped => GroupBy.Count > 0 || Aggregates.Count > 0;
}

/// <summary>A statement with variables. Its blank nodes are new ones for each solution.</summary>
sealed record QuadTemplate(TriplePattern Triple, TermOrVariable Graph);

/// <summary>A SPARQL property path.</summary>
abstract record PropertyPath;

sealed record LinkPath(Term Predicate) : PropertyPath;

/// <summary>A negated property set: one step along any other predicate.</summary>
sealed record OtherLinkPath(HashSet<Term> Predicates) : PropertyPath;

sealed record InversePath(PropertyPath Path) : PropertyPath;

sealed record SequencePath(IReadOnlyList<PropertyPath> Steps) : PropertyPath;

sealed record ChoicePath(IReadOnlyList<PropertyPath> Choices) : PropertyPath;

/// <summary>With <c>?</c>, <c>*</c> or <c>+</c>.</summary>
sealed record RepeatedPath(PropertyPath Path, bool MayBeEmpty, bool MayRepeat) : PropertyPath;
