using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>Operations on solution rows: arrays with one slot per variable, null if unbound. A row is never modified
/// after it is passed on.</summary>
static class Rows
{
    const int OverheadBytes = 64;

    public static IEqualityComparer<Term?[]> Equality { get; } = EqualityComparer<Term?[]>.Create(
        static (left, right) => left.AsSpan().SequenceEqual(right, comparer: null),
        static row => row.Aggregate(0, static (hash, term) => HashCode.Combine(hash, term)));

    public static long Bytes(Term?[] row)
    {
        long bytes = OverheadBytes;
        foreach (var term in row)
            bytes += IntPtr.Size + (term?.Bytes ?? 0);
        return bytes;
    }

    /// <summary>Returns false if the variable is bound to another value. A negative index is ignored.</summary>
    public static bool TryBind(Term?[] row, int variable, Term? value)
        => variable < 0 || value is null || ((row[variable] ??= value) is var held
            && (ReferenceEquals(held, value) || held.Equals(value)));

    /// <summary>The row with more values; null when they contradict it.</summary>
    public static Term?[]? With(Term?[] row, ReadOnlySpan<int> variables, ReadOnlySpan<Term?> values)
    {
        Term?[] joined = [.. row];
        for (var i = 0; i < variables.Length; i++)
        {
            if (!TryBind(joined, variables[i], values[i]))
                return null;
        }
        return joined;
    }

    public static Term?[] Pick(Term?[] row, int[] variables)
    {
        var values = new Term?[variables.Length];
        for (var i = 0; i < values.Length; i++)
            values[i] = row[variables[i]];
        return values;
    }

    /// <summary>Runs nested loops of any depth without recursion: each step extends each result of the previous
    /// one.</summary>
    public static IEnumerable<T> Nest<T>(T start, int steps, Func<int, T, IEnumerable<T>> step)
    {
        if (steps == 0)
        {
            yield return start;
            yield break;
        }
        var loops = new Stack<IEnumerator<T>>();
        try
        {
            loops.Push(step(0, start).GetEnumerator());
            while (loops.TryPeek(out var loop))
            {
                if (!loop.MoveNext()) loops.Pop().Dispose();
                else if (loops.Count == steps) yield return loop.Current;
                else loops.Push(step(loops.Count, loop.Current).GetEnumerator());
            }
        }
        finally
        {
            foreach (var loop in loops)
                loop.Dispose();
        }
    }
}
