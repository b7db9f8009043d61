using Microsoft.Data.Sqlite;
using QuilActors.Storage.Graphs.Pages;
using QuilActors.Storage.Tests.Journal;

namespace QuilActors.Storage.Tests.Sparql;

/// <summary>SQLite itself judges the pages.</summary>
public sealed class PageTreeTests : IDisposable
{
    const uint Blobs = 2, Keys = 3;

    const string Tables = """
        CREATE TABLE blobs(id INTEGER PRIMARY KEY, bytes BLOB);
        CREATE TABLE keys(a INTEGER, b INTEGER, bytes BLOB, PRIMARY KEY(a, b)) WITHOUT ROWID;
        """;

    readonly TemporaryFolder _folder = new();

    string _pragmas = "";

    public PageTreeTests() => Ask(Tables);

    string File => Path.Combine(_folder.Path, "pages.db");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Rows_may_end_anywhere_in_a_leaf()
    {
        var empty = System.IO.File.ReadAllBytes(File);
        for (var count = 0; count < 190; count++)
        {
            System.IO.File.WriteAllBytes(File, empty);
            FillAndRead([.. Enumerable.Range(0, count).Select(static i => ((long)i, 40))]);
            Assert.Equal(["ok"], Ask("PRAGMA integrity_check"));
        }
    }

    [Fact]
    public void Trees_of_three_levels_are_read_and_changed_like_any_other()
    {
        var random = new Random(1);
        FillAndRead([.. Enumerable.Range(0, 60_000).Select(_ => random.NextInt64() >> random.Next(63)).Distinct()
            .Order().Select(id => (id, random.Next(100)))]);
        Assert.Equal(["ok"], Ask("""
            DELETE FROM blobs WHERE id % 3 = 0; INSERT OR IGNORE INTO blobs SELECT id / 2, bytes FROM blobs;
            DELETE FROM keys WHERE a % 3 = 0; INSERT OR IGNORE INTO keys SELECT a / 2, b, bytes FROM keys;
            PRAGMA integrity_check
            """));
    }

    [Fact]
    public void Long_blobs_go_on_in_chains_of_pages()
    {
        int[] around = [PageFile.PageBytes, PageFile.PageBytes + 489, 2 * PageFile.PageBytes, 16 * PageFile.PageBytes];
        FillAndRead([.. around.SelectMany(static bytes => Enumerable.Range(bytes - 50, 60))
            .Select(static (bytes, i) => ((long)i, bytes))]);
        Assert.Equal(["ok"], Ask("PRAGMA integrity_check"));
    }

    [Fact]
    public void Encrypted_pages_leave_room_for_their_nonce_and_tag()
    {
        System.IO.File.Delete(File);
        _pragmas = $"PRAGMA cipher = aegis; PRAGMA key = 'raw:{new string('7', 64)}';";
        Ask(Tables);
        FillAndRead([.. Enumerable.Range(3_950, 650).Append(70_000).Select(static (bytes, i) => ((long)i, bytes))]);
        Assert.Equal(["ok"], Ask("PRAGMA integrity_check"));
        _pragmas = "";
        Assert.Throws<SqliteException>(() => Ask("SELECT * FROM blobs"));
    }

    [Theory]
    [InlineData(50), InlineData(60_000)]
    public void The_page_at_one_gibibyte_is_left_out(int bytes)
    {
        using (var sparse = System.IO.File.OpenWrite(File))
            sparse.SetLength((1 << 30) - 3 * PageFile.PageBytes);
        FillAndRead([.. Enumerable.Range(0, 120_000 / bytes).Select(i => ((long)i, bytes))]);
    }

    void FillAndRead((long Id, int Bytes)[] rows)
    {
        var random = new Random(rows.Length);
        var blobs = rows.Select(row => random.GetItems<byte>([0, 7, 255], row.Bytes)).ToArray();
        var keyBlobs = blobs.Select(static blob => blob[..Math.Min(blob.Length, PageTree.KeyBlobBytesMax)]).ToArray();
        using (var connection = Connect())
        {
            var file = new PageFile(File, connection.Handle!);
            PageTree table = new(file, Blobs, hasRowids: true), index = new(file, Keys, hasRowids: false);
            for (var i = 0; i < rows.Length; i++)
            {
                table.Add(rows[i].Id, blobs[i]);
                index.Add([rows[i].Id, i % 2], keyBlobs[i]);
            }
            table.Complete();
            index.Complete();
            file.Complete();
        }
        Assert.Equal(rows.Select((row, i) => $"{row.Id} {Convert.ToHexString(blobs[i])}"),
            Ask("SELECT id || ' ' || hex(bytes) FROM blobs"));
        // Each is found from the root too.
        Assert.Equal(rows.Select((row, i) => $"{row.Id} {i % 2} {Convert.ToHexString(keyBlobs[i])}"),
            Ask("SELECT a || ' ' || b || ' ' || hex(keys.bytes) FROM blobs CROSS JOIN keys ON a = id"));
    }

    SqliteConnection Connect()
    {
        var connection = new SqliteConnection($"Data Source={File};Pooling=False");
        connection.Open();
        using var command = new SqliteCommand(_pragmas + "SELECT * FROM sqlite_schema", connection);
        command.ExecuteNonQuery();
        return connection;
    }

    List<string> Ask(string sql)
    {
        using var connection = Connect();
        using var command = new SqliteCommand("PRAGMA synchronous = OFF; " + sql, connection);
        using var reader = command.ExecuteReader();
        var lines = new List<string>();
        while (reader.Read())
            lines.Add(reader.GetString(0));
        return lines;
    }
}
