using QuilActors.Hocon;

namespace QuilActors.Host.Settings;

sealed record HgSettings(QuerySettings Query);

/// <summary>Budgets of one SPARQL query or update.</summary>
/// <param name="Memory">In bytes, like <paramref name="Text"/>.</param>
/// <param name="AtOnce">The maximum number of concurrent requests.</param>
sealed record QuerySettings(
    TimeSpan Time, long Rows, long ResultRows, long Memory, int Text, TimeSpan Regex, int AtOnce);

/// <summary>Reads <c>quil.hg</c>.</summary>
static class GraphReader
{
    public static HgSettings Read(HoconReader hg)
    {
        var c = hg.Child("query");
        var settings = new QuerySettings(
            c.Duration("time", TimeSpan.FromMilliseconds(10), TimeSpan.FromDays(1)),
            c.Long("rows", atLeast: 1, atMost: 1_000_000_000),
            c.Long("result-rows", atLeast: 1, atMost: 1_000_000_000),
            c.Bytes("memory", atLeast: 16 << 20),
            (int)c.Bytes("text", atLeast: 1 << 10, atMost: 64 << 20),
            c.Duration("regex", TimeSpan.FromMilliseconds(10), TimeSpan.FromMinutes(1)),
            c.Int("at-once", atLeast: 1, atMost: 256));
        c.Done();
        hg.Done();
        return new HgSettings(settings);
    }
}
