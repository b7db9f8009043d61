using System.Runtime.CompilerServices;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Rdf;
using QuilActors.Query.Sparql.Indexing;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>The evaluation context of a step.</summary>
/// <param name="Graphs">The active graph is the merge of these.</param>
/// <param name="Fixed">Inside EXISTS, the outer row, whose values act as constants.</param>
sealed record Scope(QueryRun Run, IReadOnlyList<Term> Graphs, Term?[] Fixed)
{
    public IEnumerable<Quad> Match(Term? subject, Term? predicate, Term? value)
        => Graphs is [var only] ? Run.Source.Match(subject, predicate, value, only) : Merged(subject, predicate, value);

    /// <inheritdoc cref="IIndexedSource.MatchRanges"/>
    public IEnumerable<Quad> MatchRanges(Term predicate, ValueRanges ranges)
        => Merged(graph => Run.Source.MatchRanges(predicate, ranges, graph));

    /// <summary>Null for an error.</summary>
    public Term? Value(Expression expression, Term?[] row)
    {
        Run.Budget.CheckTime();
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack())
            throw PreparedText.TooDeep();
        return expression switch
        {
            VariableUse use => row[use.Variable],
            Constant constant => constant.Term,
            Call call => call.Function.Apply(new Arguments(call.Arguments, row, this)),
            Exists test => Term.Of(Run.Tests[test].Run(row, this with { Fixed = row }).Any() == test.MustExist),
            _ => throw new System.Diagnostics.UnreachableException(),
        };
    }

    public bool Holds(Expression condition, Term?[] row) => Functions.Truth(Value(condition, row)) == true;

    /// <summary>Evaluates and charges a retained value; a thousand long strings in one row would take
    /// gigabytes.</summary>
    public Term? Value(Expression expression, Term?[] row, MemoryReservation memory)
    {
        var value = Value(expression, row);
        memory.Add(value is { Source: null } ? value.Bytes : 0);
        return value;
    }

    IEnumerable<Quad> Merged(Term? subject, Term? predicate, Term? value)
        => Merged(graph => Run.Source.Match(subject, predicate, value, graph));

    // A triple that several graphs have comes from the first of them.
    IEnumerable<Quad> Merged(Func<Term, IEnumerable<Quad>> match) => Graphs.SelectMany((graph, before) =>
    {
        Run.Budget.CheckTime();
        return match(graph).Where(quad => !IsInFirst(before, quad));
    });

    bool IsInFirst(int graphs, Quad quad)
    {
        for (var i = 0; i < graphs; i++)
        {
            Run.Budget.CheckTime();
            if (Run.Source.Match(quad.Subject, quad.Predicate, quad.Object, Graphs[i]).Any())
                return true;
        }
        return false;
    }
}
