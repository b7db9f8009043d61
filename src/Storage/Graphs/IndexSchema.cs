using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Storage.Graphs;

/// <summary>The tables of the index. <c>terms</c> numbers each term, <c>quads</c> has the statements by those numbers
/// in an order for every pattern, and <c>atoms</c> says which quads came from which atom in which state.</summary>
static class IndexSchema
{
    /// <summary>A file of another one is built anew.</summary>
    public const int Version = 2;

    public const long DefaultGraph = 0;

    /// <summary>Apart from the tables: in a new file one sort at the end is faster than keeping them all along.
    /// </summary>
    public const string Orders = """
        CREATE INDEX IF NOT EXISTS by_predicate ON quads(p, o, s, g);
        CREATE INDEX IF NOT EXISTS by_object ON quads(o, s, p, g);
        CREATE INDEX IF NOT EXISTS by_graph ON quads(g, p, o, s) WHERE g > 0;
        """;

    const string Tables = """
        CREATE TABLE terms(id INTEGER PRIMARY KEY, packed BLOB NOT NULL UNIQUE);
        CREATE TABLE quads(s INTEGER, p INTEGER, o INTEGER, g INTEGER, PRIMARY KEY(s, p, o, g)) WITHOUT ROWID;
        CREATE TABLE atoms(place BLOB PRIMARY KEY, mark INTEGER NOT NULL, quads BLOB NOT NULL) WITHOUT ROWID;
        """;

    /// <summary>Makes the tables of a new file, or looks at those that are there.</summary>
    /// <param name="connection">The one that writes.</param>
    /// <param name="check">Read all of it. Each term and quad is there twice, so one wrong bit shows.</param>
    /// <exception cref="InvalidDataException">It cannot be used.</exception>
    public static void Bring(IndexConnection connection, bool check)
    {
        // A commit that a power cut takes back is made again from the shards.
        connection.Execute("""
            PRAGMA page_size = 8192; PRAGMA auto_vacuum = INCREMENTAL; PRAGMA journal_mode = WAL;
            PRAGMA synchronous = NORMAL; PRAGMA journal_size_limit = 8388608;
            """);
        if (connection.Run("SELECT 1 FROM sqlite_schema") is null)
        {
            connection.Execute($"BEGIN; {Tables} PRAGMA user_version = {Version}; COMMIT;");
            return;
        }
        if (connection.Run("PRAGMA user_version") is not Version and var other)
            throw new InvalidDataException($"it is of version {other}, not {Version}");
        if (check && connection.Run("SELECT integrity_check = 'ok' FROM pragma_integrity_check") != 1)
            throw new InvalidDataException("its pages contradict each other");
        connection.Execute(Orders);
    }

    /// <summary>As bytes, since the texts of SQLite end at U+0000 for some of its functions.</summary>
    public static byte[] Pack(Term term) => Encoding.UTF8.GetBytes(term.Pack());

    public static long? Find(IndexConnection connection, ReadOnlySpan<byte> packed)
        => connection.Open("SELECT id FROM terms WHERE packed = ?").With(1, packed).Finish();
}
