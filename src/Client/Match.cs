using System.Globalization;
using System.Linq.Expressions;
using QuilActors.Client.Linq;

namespace QuilActors.Client;

/// <summary>An immutable, deferred query. Each execution reads captured variables again, and throws
/// <see cref="NotSupportedException"/> for an expression that cannot be translated to SPARQL.</summary>
public class Selection<T>
{
    internal Selection(Graph graph, QueryModel question) => (Graph, Question) = (graph, question);

    internal Graph Graph { get; }

    internal QueryModel Question { get; }

    public virtual Selection<T> Skip(int count) => new(Graph, Question.Skip(count));

    public virtual Selection<T> Take(int count) => new(Graph, Question.Take(count));

    /// <summary>The SPARQL text, which can be passed to <c>quil hg explain</c>.</summary>
    public string ToSparql() => Question.Rows(Graph.From).Text;

    public async Task<List<T>> ToListAsync(CancellationToken cancel = default)
    {
        var (text, read) = Question.Rows(Graph.From);
        return (await Graph.SelectAsync(text, cancel)).ConvertAll(row => (T)read(row)!);
    }

    public async Task<T?> FirstOrDefaultAsync(CancellationToken cancel = default)
        => (await Take(1).ToListAsync(cancel)).FirstOrDefault();

    public async Task<long> CountAsync(CancellationToken cancel = default)
        => Question.CountAfterPaging(long.Parse(
            (await Graph.SelectAsync(Question.Count(Graph.From), cancel))[0][0]!.Text, CultureInfo.InvariantCulture));
}

/// <summary>A LINQ-style query over the records of one class.</summary>
public sealed class Match<T> : Selection<T> where T : class, IRecord
{
    internal Match(Graph graph, QueryModel question) : base(graph, question)
    {
    }

    public Match<T> Where(Expression<Func<T, bool>> condition) => new(Graph, Question.Where(condition));

    /// <summary>Sorts by a key, replacing any earlier ordering.</summary>
    public Match<T> OrderBy<TKey>(Expression<Func<T, TKey>> key) => new(Graph, Question.OrderBy(key, false, true));

    public Match<T> OrderByDescending<TKey>(Expression<Func<T, TKey>> key)
        => new(Graph, Question.OrderBy(key, true, true));

    public Match<T> ThenBy<TKey>(Expression<Func<T, TKey>> key) => new(Graph, Question.OrderBy(key, false, false));

    public Match<T> ThenByDescending<TKey>(Expression<Func<T, TKey>> key)
        => new(Graph, Question.OrderBy(key, true, false));

    public override Match<T> Skip(int count) => new(Graph, Question.Skip(count));

    public override Match<T> Take(int count) => new(Graph, Question.Take(count));

    /// <summary>Projects each record, fetching only the fields used. The expression runs locally and need not be
    /// translatable.</summary>
    public Selection<TResult> Select<TResult>(Expression<Func<T, TResult>> result)
        => new(Graph, Question with { Result = result });
}
