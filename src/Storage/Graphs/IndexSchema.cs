namespace QuilActors.Storage.Graphs;

/// <summary>The tables of the index. <c>terms</c> has each term by its number, and as number 0 the salt of
/// <see cref="TermNumbers"/>; <c>quads</c> has the statements by those numbers in an order for every pattern, and
/// <c>atoms</c> says which quads came from which atom in which state.</summary>
static class IndexSchema
{
    /// <summary>A file of another one is built anew.</summary>
    public const int Version = 3;

    public const long DefaultGraph = 0;

    public const string Term = "SELECT packed FROM terms WHERE id = ?";

    /// <summary>Apart from the tables: one sort at the end is faster than keeping them all along.</summary>
    const string Orders = """
        CREATE INDEX by_predicate ON quads(p, o, s, g);
        CREATE INDEX by_object ON quads(o, s, p, g);
        CREATE INDEX by_graph ON quads(g, p, o, s) WHERE g > 0;
        """;

    const string Tables = """
        CREATE TABLE terms(id INTEGER PRIMARY KEY, packed BLOB NOT NULL);
        CREATE TABLE quads(s INTEGER, p INTEGER, o INTEGER, g INTEGER, PRIMARY KEY(s, p, o, g)) WITHOUT ROWID;
        CREATE TABLE atoms(place BLOB PRIMARY KEY, mark INTEGER NOT NULL, quads BLOB NOT NULL) WITHOUT ROWID;
        """;

    // A commit that a power cut takes back is made again from the shards.
    const string InUse = """
        PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA journal_size_limit = 8388608;
        """;

    /// <summary>Begins an empty file. It has no log and no version until <see cref="Complete"/>.</summary>
    public static TermNumbers Begin(IndexConnection connection, byte[] salt)
    {
        connection.Execute($"""
            PRAGMA page_size = 4096; PRAGMA auto_vacuum = INCREMENTAL; PRAGMA journal_mode = OFF;
            PRAGMA synchronous = OFF; {Tables}
            """);
        connection.Open("INSERT INTO terms VALUES (0, ?)").With(1, salt).Finish();
        return new TermNumbers(salt);
    }

    public static void Complete(IndexConnection connection)
        => connection.Execute($"{Orders} PRAGMA user_version = {Version}; {InUse}");

    /// <summary>Looks at a file that is there.</summary>
    /// <param name="connection">The one that writes.</param>
    /// <param name="check">Read all of it. Each quad is there thrice and each term has its hash, so one wrong bit
    /// shows.</param>
    /// <returns>Null for one that was never completed.</returns>
    /// <exception cref="InvalidDataException">It cannot be used.</exception>
    public static TermNumbers? Open(IndexConnection connection, bool check)
    {
        var version = connection.Run("PRAGMA user_version");
        if (version != Version)
            return version == 0 ? null : throw new InvalidDataException($"it is of version {version}, not {Version}");
        connection.Execute(InUse);
        if (check && connection.Run("SELECT integrity_check = 'ok' FROM pragma_integrity_check") != 1)
            throw new InvalidDataException("its pages contradict each other");
        using var terms = connection.Open("SELECT id, packed FROM terms ORDER BY id");
        if (!terms.Next() || terms.Number(0) != 0 || terms.Bytes(1).Length != TermNumbers.SaltBytes)
            throw new InvalidDataException("it has no salt");
        var numbers = new TermNumbers(terms.Bytes(1).ToArray());
        while (check && terms.Next())
        {
            if (numbers.Of(terms.Bytes(1)) != terms.Number(0))
                throw new InvalidDataException("a term has another number than its own");
        }
        return numbers;
    }
}
