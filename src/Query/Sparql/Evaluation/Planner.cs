using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Indexing;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>Compiles patterns to a pipeline of index nested-loop joins. Each step extends an input row, so bound values
/// narrow each lookup and a LIMIT stops the whole pipeline. The <c>bound</c> sets only guide the join order and never
/// affect results.</summary>
/// <param name="graph">The graph that the steps will run in; null if unknown.</param>
sealed class Planner(QueryRun run, Term? graph)
{
    readonly JoinOrder _order = new(run, graph);
    readonly PlanText _text = new(run.Names);

    /// <summary>Plans a SELECT without the final projection.</summary>
    public Step Select(SelectPattern select)
    {
        var counted = IndexCounts.Plan(select, _text);
        var plan = counted ?? Group(select is { IsGrouped: false, Values: { } early }
            ? new GroupPattern([early, select.Where], [])
            : select.Where, default);
        if (select.IsGrouped && counted is null)
        {
            Then(() => "group " + string.Join(", ",
                    select.GroupBy.Select(_text.Of).Concat(select.Aggregates.Select(_text.Of))),
                (rows, scope) => Modifiers.Grouped(rows, select, scope),
                [.. select.GroupBy.Select(key => key.Value), .. select.Aggregates.Select(one => one.Value)]);
        }
        var bound = select.Where.InScope;
        plan = Joined([plan, .. select.Having.Select(condition => Filter(condition, bound)),
            .. select is { IsGrouped: true, Values: { } late } ? [Values(late)] : (Step[])[],
            .. select.Computed.Count > 0 ? [Bind(select.Computed, bound)] : (Step[])[]]);
        if (select.OrderBy.Count > 0)
        {
            var wanted = select.IsDistinct ? null : (long?)select.Limit + select.Offset;
            Then(() => "order by " + string.Join(", ", select.OrderBy.Select(
                        order => _text.Of(order.Key) + (order.IsDescending ? " descending" : "")))
                    + (wanted is null ? "" : $"  (holds {wanted} rows)"),
                (rows, scope) => Modifiers.Ordered(rows, select, wanted ?? long.MaxValue, scope),
                [.. select.OrderBy.Select(order => order.Key)]);
        }
        if (select.IsDistinct)
            Then(() => "distinct", (rows, scope) => Modifiers.Distinct(rows, select.Columns, scope));
        Then(() => $"select {_text.Of(select.Columns)}" + (select.Offset > 0 ? $" offset {select.Offset}" : "")
                + (select.Limit is null ? "" : $" limit {select.Limit}"),
            (rows, _) => rows.Skip(select.Offset).Take(select.Limit ?? int.MaxValue));
        return plan;

        void Then(
            Func<string> title, Func<IEnumerable<Term?[]>, Scope, IEnumerable<Term?[]?>> modify,
            params Expression?[] used)
        {
            var before = plan;
            plan = new Step(title, (row, scope) => modify(before.Run(row, scope), scope),
                [before, .. used.SelectMany(expression => Tests(expression, select.Where.InScope))]);
        }
    }

    public Step Group(GroupPattern group, Variables bound)
    {
        var own = OwnVariables(group);
        var (steps, certain) = (new List<Step>(), default(Variables));
        var (lookups, filters) = PushFilters(group, own);
        bound -= own;
        foreach (var part in _order.Of([.. lookups, .. group.Parts], bound))
        {
            steps.Add(Part(part, bound));
            (bound, certain) = (bound | part.InScope, certain | part.Certain);
            var isReady = filters.ToLookup(
                filter => (filter.Mentioned & (group.InScope - certain)).IsEmpty && !IsRandom(filter));
            steps.AddRange(isReady[true].Select(filter => Filter(filter, bound)));
            filters = [.. isReady[false]];
        }
        steps.AddRange(filters.Select(filter => Filter(filter, bound)));
        return Joined(steps, own.ToArray());
    }

    /// <summary>The variables that a FILTER, OPTIONAL, MINUS or BIND reads before the group is certain to bind them.
    /// Pushing an outer value in would change the result, so it is joined afterwards.</summary>
    static Variables OwnVariables(GroupPattern group)
    {
        var (own, certain) = (default(Variables), default(Variables));
        foreach (var part in group.Parts)
        {
            if (part.IsJoined) certain |= part.Certain;
            else own |= part.Mentioned - certain;
        }
        return own | (Variables.Of(group.Filters, static filter => filter.Mentioned) - certain);
    }

    static IEnumerable<Expression> Conjuncts(Expression filter)
        => filter is Call { Function.Name: "&&" } all ? all.Arguments.SelectMany(Conjuncts) : [filter];

    static bool IsRandom(Expression expression)
        => expression is Call call && (call.Function.IsRandom || call.Arguments.Any(IsRandom));

    static Step Joined(List<Step> steps, params int[] own)
    {
        return steps.Count == 1 && own.Length == 0 ? steps[0] : new Step(() => "join", (row, scope) =>
        {
            if (Array.TrueForAll(own, variable => row[variable] is null))
                return All(row, scope);
            Term?[] start = [.. row], outer = Rows.Pick(row, own);
            foreach (var variable in own)
                start[variable] = scope.Fixed[variable];
            return All(start, scope).Select(found => Rows.With(found, own, outer));
        }, steps);

        IEnumerable<Term?[]> All(Term?[] start, Scope scope)
            => Rows.Nest(start, steps.Count, (step, row) => steps[step].Run(row, scope));
    }

    static IEnumerable<Term?[]?> Match(TriplePattern triple, ValueRanges? ranges, Term?[] row, Scope scope)
    {
        var (subject, predicate, value) = triple;
        var quads = ranges is not null && (subject.In(row) ?? value.In(row)) is null && predicate.In(row) is { } known
            ? scope.MatchRanges(known, ranges)
            : scope.Match(subject.In(row), predicate.In(row), value.In(row));
        foreach (var quad in quads)
        {
            yield return Rows.With(row, [subject.Variable, predicate.Variable, value.Variable],
                [quad.Subject, quad.Predicate, quad.Object]);
        }
    }

    /// <returns>The VALUES that replace filters, and the filters that remain.</returns>
    (List<Pattern> Lookups, List<Expression> Filters) PushFilters(GroupPattern group, Variables own)
    {
        run.Ranges.Push(group);
        var (lookups, filters) = (new List<Pattern>(), new List<Expression>());
        foreach (var filter in group.Filters.SelectMany(Conjuncts))
        {
            if (LookupFilters.Rewrite(filter, group, own) is not { } list)
            {
                filters.Add(filter);
                continue;
            }
            _order.Weigh(list, group);
            lookups.Add(list);
        }
        return (lookups, filters);
    }

    Step Part(Pattern part, Variables bound)
    {
        run.Budget.CheckTime();
        return part switch
        {
            TriplePattern triple => Triple(triple, bound),
            PathPattern path
                => new Step(() => "walk " + _text.Of(path), (row, scope) => new PathWalk(scope).Join(path, row)),
            GroupPattern group => Group(group, bound),
            UnionPattern union => Union(union, bound),
            OptionalPattern optional => Optional(optional.Group, bound),
            MinusPattern minus => Minus(minus.Group),
            GraphPattern named => Graph(named, bound),
            BindPattern bind => Bind([bind], bound),
            ValuesPattern values => Values(values),
            SelectPattern select => Subquery(select),
            ServicePattern { IsSilent: true } => new Step(() => "service, not called", (row, _) => [row]),
            _ => throw new GraphException(GraphFault.Denied, "SERVICE is refused: a node does not query other hosts",
                "import the other endpoint's results with `quil hg load`"),
        };
    }

    Step Triple(TriplePattern triple, Variables bound)
    {
        var ranges = run.Ranges.Of(triple);
        return new Step(() => "match " + _text.Of(triple, bound, _order.Count(triple), ranges is not null),
            (row, scope) => Match(triple, ranges, row, scope))
        { MakesRows = true };
    }

    Step Union(UnionPattern union, Variables bound)
    {
        Step[] branches = [.. union.Branches.Select(branch => Group(branch, bound))];
        return new Step(() => "union", (row, scope) => branches.SelectMany(branch => branch.Run(row, scope)), branches);
    }

    // Its filters see the row that it extends.
    Step Optional(GroupPattern group, Variables bound)
    {
        run.Ranges.Push(group);
        var inner = Joined([Group(new GroupPattern(group.Parts, []), bound),
            .. group.Filters.Select(filter => Filter(filter, bound | group.InScope))]);
        return new Step(() => "optional", (row, scope) => inner.Run(row, scope).DefaultIfEmpty(row), inner);
    }

    Step Minus(GroupPattern group)
    {
        var inner = Group(group, default);
        var table = HashJoinTable.Of(inner, group.InScope.ToArray());
        return new Step(() => "minus", (row, scope) => table(scope).Removes(row) ? [] : [row], inner);
    }

    Step Graph(GraphPattern pattern, Variables bound)
    {
        var inner = new Planner(run, pattern.Name.Term).Group(pattern.Group, bound);
        var graphs = new GraphCandidates(run, pattern);
        return new Step(() => "graph " + _text.Of(pattern.Name), (row, scope) => graphs.For(row).SelectMany(name
            => inner.Run(Rows.With(row, [pattern.Name.Variable], [name])!, scope with { Graphs = [name] })), inner);
    }

    Step Bind(IReadOnlyList<BindPattern> binds, Variables bound)
        => new(() => "bind " + string.Join(", ", binds.Select(_text.Of)),
            (row, scope) => Modifiers.Computed(row, binds, scope),
            [.. binds.SelectMany(bind => Tests(bind.Value, bound))]);

    Step Filter(Expression condition, Variables bound) => new(() => "filter " + _text.Of(condition),
        (row, scope) => scope.Holds(condition, row) ? [row] : [], [.. Tests(condition, bound)]);

    Step Values(ValuesPattern values)
    {
        var table = new HashJoinTable(values.Columns, values.Rows, run.Budget);
        return new Step(() => $"values {_text.Of(values.Columns)}  ({values.Rows.Count} given)",
            (row, _) => table.Join(row))
        { MakesRows = true };
    }

    // As the first step it runs once, so it is streamed rather than materialised.
    Step Subquery(SelectPattern select)
    {
        var inner = Select(select);
        var table = HashJoinTable.Of(inner, select.Columns);
        return new Step(() => "subquery", (row, scope) => ReferenceEquals(row, run.Nothing)
            ? inner.Run(row, scope).Select(found => Rows.With(row, select.Columns, Rows.Pick(found, select.Columns)))
            : table(scope).Join(row), inner)
        { MakesRows = true };
    }

    /// <summary>Plans each EXISTS in an expression.</summary>
    IEnumerable<Step> Tests(Expression? expression, Variables bound) => expression switch
    {
        Exists test => [run.Tests[test] = Group(test.Group, bound)],
        Call call => call.Arguments.SelectMany(argument => Tests(argument, bound)),
        _ => [],
    };
}
