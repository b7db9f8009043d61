using System.Runtime.CompilerServices;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Rdf;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>Yields the solutions that extend a row, and null for each rejected candidate.</summary>
delegate IEnumerable<Term?[]?> Extend(Term?[] row, Scope scope);

/// <summary>A node of a plan. Every row of a query goes through here, so no step can escape the budget.</summary>
/// <param name="title">For EXPLAIN.</param>
/// <param name="extend">What it does.</param>
/// <param name="inner">The steps that it runs.</param>
sealed class Step(Func<string> title, Extend extend, params IReadOnlyList<Step> inner)
{
    long _runs;
    long _rows;

    /// <summary>Whether it produces rows, rather than passing on those of other steps.</summary>
    public bool MakesRows { get; init; }

    public IEnumerable<Term?[]> Run(Term?[] row, Scope scope)
    {
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack())
            throw PreparedText.TooDeep();
        var budget = scope.Run.Budget;
        budget.CheckTime();
        _runs++;
        foreach (var next in extend(row, scope))
        {
            if (MakesRows) budget.CountRow();
            else budget.CheckTime();
            if (next is null)
                continue;
            _rows++;
            yield return next;
        }
    }

    public void Explain(TextWriter output, bool hasRun, int depth)
    {
        output.Write($"{new string(' ', 2 * depth)}{title()}{(hasRun ? $"  [runs {_runs}, rows {_rows}]" : "")}\n");
        foreach (var step in inner)
            step.Explain(output, hasRun, depth + 1);
    }
}
