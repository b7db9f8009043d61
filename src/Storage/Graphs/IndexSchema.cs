using System.Text;
using QuilActors.Protocols.Wire;
using QuilActors.Query.Sparql.Indexing;
using QuilActors.Storage.Graphs.Pages;
using QuilActors.Storage.Indexes;

namespace QuilActors.Storage.Graphs;

/// <summary>The schema of an index file. <c>quads</c> holds statements as term numbers, with an index for every access
/// pattern. <c>terms</c> maps numbers to terms; row 0 is the salt of <see cref="TermNumbers"/>.
/// Column <c>v</c> is the object's <see cref="ValueKey"/>. The graph directly follows a subject or object in a key, so
/// a lookup in one graph does not read what other graphs state about the same node.
/// <see cref="IndexBuilder"/> writes these tables without SQL and must change with them.</summary>
static class IndexSchema
{
    /// <summary>A file of any other version is rebuilt.</summary>
    public const int Version = 5;

    public const long DefaultGraph = 0;

    public const string Term = "SELECT packed FROM terms WHERE id = ?";

    public const string Rows = "SELECT s, p, o, g FROM quads INDEXED BY sqlite_autoindex_quads_1";

    // The partial indexes test with <>, which SQLite cannot choose as the bound of a range scan.
    const string Tables = """
        CREATE TABLE terms(id INTEGER PRIMARY KEY, packed BLOB NOT NULL);
        CREATE TABLE quads(s INTEGER, p INTEGER, o INTEGER, g INTEGER, v INTEGER, literal BLOB, PRIMARY KEY(s, g, p, o))
            WITHOUT ROWID;
        CREATE INDEX by_predicate ON quads(p, o, s, g);
        CREATE INDEX by_object ON quads(o, g, s, p);
        CREATE INDEX by_graph ON quads(g, p, o, s) WHERE g <> 0;
        CREATE INDEX by_value ON quads(p, g, v, o, s) WHERE v <> 0;
        """;

    const string Unlogged = "PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF;";

    // A commit lost in a power failure is redone from the shards.
    const string InUse = "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;";

    /// <summary>The packed object of a statement if it is a short literal; otherwise empty. It is inlined in the row,
    /// so reading a property takes one lookup instead of two.</summary>
    public static ReadOnlySpan<byte> LiteralOf(ReadOnlySpan<byte> statement)
        => ObjectOf(statement) is [not ((byte)'<' or (byte)'_'), ..] literal
            && literal.Length <= PageTree.KeyBlobBytesMax ? literal : default;

    /// <summary>The <see cref="ValueKey"/> of a statement's object. Only XML Schema datatypes have one.</summary>
    public static long ValueOf(ReadOnlySpan<byte> statement)
        => ObjectOf(statement) is [(byte)'#', ..] packed && TermNumbers.Unpack(packed) is { } term
            ? ValueKey.Of(term)
            : ValueKey.None;

    /// <summary>Begins an empty file. It has no log and no version until <see cref="Complete"/>.</summary>
    /// <returns>The root page of each table and index, by name.</returns>
    public static Dictionary<string, uint> Begin(IndexConnection connection)
    {
        connection.Execute($"PRAGMA page_size = {PageFile.PageBytes}; PRAGMA auto_vacuum = NONE; {Unlogged} {Tables}");
        using var trees = connection.Open("SELECT name, rootpage FROM sqlite_schema");
        var roots = new Dictionary<string, uint>();
        while (trees.Next())
            roots.Add(Encoding.UTF8.GetString(trees.Bytes(0)), (uint)trees.Number(1));
        return roots;
    }

    // The SELECT opens the WAL; SQLite removes it on close only if the writer has it open.
    public static void Complete(IndexConnection connection)
        => connection.Execute($"{Unlogged} PRAGMA user_version = {Version}; {InUse} SELECT 1 FROM terms LIMIT 1");

    /// <summary>Checkpoints the WAL at this size and truncates it to twice this size.</summary>
    public static void LimitLog(IndexConnection connection, int bytes) => connection.Execute(
        $"PRAGMA wal_autocheckpoint = {bytes / PageFile.PageBytes}; PRAGMA journal_size_limit = {2 * bytes}");

    /// <summary>Validates an existing file and reads its salt.</summary>
    /// <param name="connection">The one that writes.</param>
    /// <returns>Null for one that was never completed.</returns>
    /// <exception cref="InvalidDataException">It cannot be used.</exception>
    public static TermNumbers? Open(IndexConnection connection)
    {
        var version = connection.Run("PRAGMA user_version");
        if (version != Version)
            return version == 0 ? null : throw new InvalidDataException($"it has version {version}, not {Version}");
        connection.Execute(InUse);
        using var salt = connection.Open(Term, 0);
        return salt.Next() && salt.Bytes(0).Length == TermNumbers.SaltBytes
            ? new TermNumbers(salt.Bytes(0).ToArray()) : throw new InvalidDataException("it has no salt");
    }

    /// <summary>Verifies the whole file. Each quad is stored three times and each term under its hash, so a single
    /// flipped bit is detected.</summary>
    /// <exception cref="InvalidDataException">It is damaged.</exception>
    public static void Check(IndexConnection connection, TermNumbers numbers)
    {
        // SQLite's integrity_check would look up every row in every index.
        var sums = Sums(connection, Rows);
        if (connection.Run("SELECT quick_check = 'ok' FROM pragma_quick_check") != 1
            || sums != Sums(connection, "SELECT s, p, o, g FROM quads INDEXED BY by_predicate")
            || sums != Sums(connection, "SELECT s, p, o, g FROM quads INDEXED BY by_object")
            || sums.Named != Sums(connection, "SELECT s, p, o, g FROM quads INDEXED BY by_graph WHERE g <> 0").All
            || ValueSum(connection, "SELECT s, p, o, g, v FROM quads INDEXED BY by_value WHERE v <> 0") != ValueSum(
                connection, "SELECT s, p, o, g, v FROM quads INDEXED BY sqlite_autoindex_quads_1 WHERE v <> 0"))
            throw new InvalidDataException("its pages are inconsistent");
        using var terms = connection.Open(
            "SELECT id, packed FROM terms WHERE id <> 0 UNION ALL SELECT o, literal FROM quads WHERE literal > x''");
        while (terms.Next())
        {
            if (numbers.Of(terms.Bytes(1)) != terms.Number(0))
                throw new InvalidDataException("a term does not match its hash");
        }
    }

    static ReadOnlySpan<byte> ObjectOf(ReadOnlySpan<byte> statement)
    {
        var terms = new CanonicalReader(statement[1..]);
        terms.Bytes(int.MaxValue);
        terms.Bytes(int.MaxValue);
        return terms.Bytes(int.MaxValue);
    }

    static ulong ValueSum(IndexConnection connection, string order)
    {
        var sum = 0ul;
        using var rows = connection.Open(order);
        while (rows.Next())
            sum += IndexRow.Mix(IndexRow.At(rows).Sum + (ulong)rows.Number(4));
        return sum;
    }

    static (ulong All, ulong Named) Sums(IndexConnection connection, string order)
    {
        var (all, named) = (0ul, 0ul);
        using var rows = connection.Open(order);
        while (rows.Next())
        {
            var row = IndexRow.At(rows);
            (all, named) = (all + row.Sum, named + (row.G == DefaultGraph ? 0 : row.Sum));
        }
        return (all, named);
    }
}
