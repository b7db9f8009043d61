using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>Evaluates a property path from its bound end. Repetition visits each node once, so cycles
/// terminate.</summary>
sealed class PathWalk(Scope scope)
{
    QueryBudget Budget => scope.Run.Budget;

    /// <summary>A breadth-first search from these nodes.</summary>
    public static IEnumerable<Term> Reach(
        QueryBudget budget, IEnumerable<Term> first, Func<Term, IEnumerable<Term>>? next = null,
        TermEquality? equality = null)
    {
        using var memory = new MemoryReservation(budget);
        var (seen, open) = (new HashSet<Term>(equality), new Queue<Term>());
        for (var nodes = first; nodes is not null; nodes = open.TryDequeue(out var from) ? next?.Invoke(from) : null)
        {
            foreach (var node in nodes.Where(seen.Add))
            {
                budget.CheckTime();
                memory.Add(node.Bytes);
                open.Enqueue(node);
                yield return node;
            }
        }
    }

    /// <summary>Whether the path can have length zero.</summary>
    public static bool MayBeEmpty(PropertyPath path) => path switch
    {
        InversePath inverse => MayBeEmpty(inverse.Path),
        SequencePath sequence => sequence.Steps.All(MayBeEmpty),
        ChoicePath choice => choice.Choices.Any(MayBeEmpty),
        RepeatedPath repeated => repeated.MayBeEmpty || MayBeEmpty(repeated.Path),
        _ => false,
    };

    public IEnumerable<Term?[]?> Join(PathPattern pattern, Term?[] row)
    {
        var isBackward = pattern.Subject.In(row) is null && pattern.Object.In(row) is not null;
        var (near, far) = isBackward ? (pattern.Object, pattern.Subject) : (pattern.Subject, pattern.Object);
        // A zero-length path matches any constant, but between two variables only nodes of the graph.
        var starts = near.In(row) is not { } known ? Visit(Starts(pattern.Path))
            : (near.In(scope.Fixed) ?? far.In(scope.Fixed)) is not null || !MayBeEmpty(pattern.Path) || IsNode(known)
                ? [known]
                : [];
        return starts.SelectMany(start =>
        {
            var rows = From(start, pattern.Path, isBackward)
                .Select(end => Rows.With(row, [near.Variable, far.Variable], [start, end]) is { } joined
                    && far.Term?.Equals(end) != false ? joined : null).OfType<Term?[]>();
            return pattern.Path is RepeatedPath && far.In(row) is not null ? rows.Take(1) : rows;
        });
    }

    IEnumerable<Term> Visit(IEnumerable<Term> first, Func<Term, IEnumerable<Term>>? next = null)
        => Reach(Budget, first, next, scope.Run.Equality);

    bool IsNode(Term term) => scope.Match(term, null, null).Any() || scope.Match(null, null, term).Any();

    /// <summary>A superset of the nodes at which the path can start.</summary>
    IEnumerable<Term> Starts(PropertyPath path) => path switch
    {
        LinkPath link => Links(null, link.Predicate, false).Select(static quad => quad.Subject),
        InversePath { Path: LinkPath link } => Links(null, link.Predicate, false).Select(static quad => quad.Object),
        SequencePath sequence => Starts(sequence.Steps[0]),
        ChoicePath choice => choice.Choices.SelectMany(Starts),
        RepeatedPath { MayBeEmpty: false } repeated => Starts(repeated.Path),
        _ => Links(null, null, false).SelectMany(static quad => (Term[])[quad.Subject, quad.Object]),
    };

    IEnumerable<Term> From(Term node, PropertyPath path, bool isBackward)
    {
        Budget.CheckTime();
        return path switch
        {
            LinkPath link => Links(node, link.Predicate, isBackward).Select(FarEnd),
            OtherLinkPath other => Links(node, null, isBackward)
                .Where(quad => !other.Predicates.Contains(quad.Predicate)).Select(FarEnd),
            InversePath inverse => From(node, inverse.Path, !isBackward),
            ChoicePath choice => choice.Choices.SelectMany(one => From(node, one, isBackward)),
            SequencePath { Steps: var steps } => Rows.Nest(node, steps.Count,
                (step, from) => From(from, steps[isBackward ? steps.Count - 1 - step : step], isBackward)),
            RepeatedPath { MayRepeat: false } once => Visit(From(node, once.Path, isBackward).Prepend(node)),
            RepeatedPath many => Visit(many.MayBeEmpty ? [node] : From(node, many.Path, isBackward),
                from => From(from, many.Path, isBackward)),
            _ => throw new System.Diagnostics.UnreachableException(),
        };

        Term FarEnd(Quad quad) => isBackward ? quad.Subject : quad.Object;
    }

    IEnumerable<Quad> Links(Term? node, Term? predicate, bool isBackward)
    {
        foreach (var quad in isBackward ? scope.Match(null, predicate, node) : scope.Match(node, predicate, null))
        {
            Budget.CountRow();
            yield return quad;
        }
    }
}
