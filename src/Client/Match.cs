using System.Globalization;
using System.Linq.Expressions;
using QuilActors.Client.Linq;

namespace QuilActors.Client;

/// <summary>A query that has not run yet. It is never changed, and reads captured variables each time that it runs. An
/// expression that SPARQL cannot say is refused then, by a <see cref="NotSupportedException"/>.</summary>
public class Selection<T>
{
    internal Selection(Graph graph, Question question) => (Graph, Question) = (graph, question);

    internal Graph Graph { get; }

    internal Question Question { get; }

    public virtual Selection<T> Skip(int count) => new(Graph, Question.Skip(count));

    public virtual Selection<T> Take(int count) => new(Graph, Question.Take(count));

    /// <summary>What is sent, as <c>quil hg explain</c> takes it.</summary>
    public string ToSparql() => Question.Rows(Graph.From).Text;

    public async Task<List<T>> ToListAsync(CancellationToken cancel = default)
    {
        var (text, read) = Question.Rows(Graph.From);
        return (await Graph.SelectAsync(text, cancel)).ConvertAll(row => (T)read(row)!);
    }

    public async Task<T?> FirstOrDefaultAsync(CancellationToken cancel = default)
        => (await Take(1).ToListAsync(cancel)).FirstOrDefault();

    public async Task<long> CountAsync(CancellationToken cancel = default)
        => Question.OfPage(long.Parse(
            (await Graph.SelectAsync(Question.Count(Graph.From), cancel))[0][0]!.Text, CultureInfo.InvariantCulture));
}

/// <summary>Records of one class.</summary>
public sealed class Match<T> : Selection<T> where T : class, IRecord
{
    internal Match(Graph graph, Question question) : base(graph, question)
    {
    }

    public Match<T> Where(Expression<Func<T, bool>> condition) => new(Graph, Question.Where(condition));

    /// <summary>In place of any order before it.</summary>
    public Match<T> OrderBy<TKey>(Expression<Func<T, TKey>> key) => new(Graph, Question.OrderBy(key, false, true));

    public Match<T> OrderByDescending<TKey>(Expression<Func<T, TKey>> key)
        => new(Graph, Question.OrderBy(key, true, true));

    public Match<T> ThenBy<TKey>(Expression<Func<T, TKey>> key) => new(Graph, Question.OrderBy(key, false, false));

    public Match<T> ThenByDescending<TKey>(Expression<Func<T, TKey>> key)
        => new(Graph, Question.OrderBy(key, true, false));

    public override Match<T> Skip(int count) => new(Graph, Question.Skip(count));

    public override Match<T> Take(int count) => new(Graph, Question.Take(count));

    /// <summary>Only the fields that it names are fetched. It runs in this process, so it may be any expression.
    /// </summary>
    public Selection<TResult> Select<TResult>(Expression<Func<T, TResult>> result)
        => new(Graph, Question with { Result = result });
}
