namespace QuilActors.Storage.Graphs;

/// <summary>The positions that a lookup binds.</summary>
[Flags]
enum Given
{
    Subject = 1,
    Predicate = 2,
    Object = 4,
    Graph = 8,
    IsNamed = 16,
}

/// <summary>The SQL that reads an index file. The arrays are indexed by <see cref="Given"/>. Each statement names its
/// index, because without statistics SQLite considers a graph as selective as a subject.</summary>
static class IndexQueries
{
    public const string NextGraph = "SELECT g FROM quads INDEXED BY by_graph WHERE g <> 0 AND g > ? ORDER BY g";

    public const string Range
        = "SELECT s, o FROM quads INDEXED BY by_value WHERE v <> 0 AND p = ? AND g = ? AND v BETWEEN ? AND ?";

    public static readonly string[] Matches = ForEach(static given => $"SELECT s, p, o {From(given)}");

    public static readonly string[] Values = ForEach(static given => $"SELECT s, p, o, literal {From(given)}");

    public static readonly string[] Counts
        = ForEach(static given => $"SELECT count(*) FROM (SELECT 1 {From(given)} LIMIT ?)");

    public static readonly string[] Graphs = ForEach(static given => $"SELECT DISTINCT g {From(given)} AND +g > 0");

    /// <summary>Only for lookups without a subject and an object, whose groups are adjacent in the index.</summary>
    public static readonly string[] Groups = ForEach(static given
        => $"SELECT {(given.HasFlag(Given.Predicate) ? 'o' : 'p')}, count(*) "
            + $"FROM quads INDEXED BY {IndexFor(given | Given.Predicate)}{Conditions(given)} GROUP BY 1");

    static string[] ForEach(Func<Given, string> statement)
        => [.. Enumerable.Range(0, 2 * (int)Given.IsNamed).Select(given => statement((Given)given))];

    static string From(Given given) => $"FROM quads INDEXED BY {IndexFor(given)}{Conditions(given)}";

    static string Conditions(Given given)
        => string.Concat("spog".Where((_, place) => ((int)given >> place & 1) != 0).Select(c => $" AND {c} = ?"));

    static string IndexFor(Given given) => (given & ~(Given.Graph | Given.IsNamed)) switch
    {
        0 or Given.Predicate or (Given.Predicate | Given.Object) when given.HasFlag(Given.IsNamed)
            => "by_graph WHERE g <> 0",
        Given.Predicate or (Given.Predicate | Given.Object) => "by_predicate WHERE 1",
        (Given.Subject | Given.Predicate | Given.Object) when !given.HasFlag(Given.Graph) => "by_predicate WHERE 1",
        Given.Object => "by_object WHERE 1",
        (Given.Subject | Given.Object) when given.HasFlag(Given.Graph) => "by_object WHERE 1",
        _ => "sqlite_autoindex_quads_1 WHERE 1",
    };
}
