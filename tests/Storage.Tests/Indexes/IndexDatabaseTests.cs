using System.Text;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Indexes;

namespace QuilActors.Storage.Tests.Indexes;

public sealed class IndexDatabaseTests : IDisposable
{
    const int Rows = 3000;

    readonly string _root = Directory.CreateTempSubdirectory("quil-index-").FullName;
    IndexDatabase _database;
    bool _isFull;

    public IndexDatabaseTests() => _database = Open();

    string FilePath => Path.Combine(_root, "test-0.db");

    IndexFolder Folder => field ??= new(_root) { SpareBytes = _ => _isFull ? 0 : long.MaxValue };

    OrderedIndex Table => _database.Table("rows");

    public void Dispose()
    {
        _database.Close();
        Directory.Delete(_root, recursive: true);
    }

    [Theory]
    [InlineData(1, 3)]
    [InlineData(2, 5000)]
    public void A_table_behaves_like_a_sorted_dictionary_while_the_disk_fills_and_empties(int seed, int valueBytesMax)
    {
        var (random, expected) = (new Random(seed), new SortedDictionary<string, string>(StringComparer.Ordinal));
        for (var step = 1; step <= 3000; step++)
        {
            var (key, value) = (AnyKey(), new string((char)('a' + step % 26), random.Next(valueBytesMax)));
            var (before, isPut) = (expected.GetValueOrDefault(key), random.Next(4000) > step);
            Assert.Equal(before, Text(Table.Find(Bytes(key))));
            Assert.Equal(before, Text(isPut ? Table.Put(Bytes(key), Bytes(value)) : Table.Remove(Bytes(key))));
            if (isPut) expected[key] = value;
            else expected.Remove(key);
            if (step == 1550)
            {
                Table.Clear();
                expected.Clear();
            }
            if (step % 100 != 0)
                continue;
            AssertScans(expected, prefix: random.Next(2) == 0 ? "" : $"{random.Next(10)}", from: AnyKey());
            _isFull = random.Next(3) == 0;
            _database.Commit([1]);
            _database = _isFull ? _database : Open();
        }

        string AnyKey() => $"{random.Next(500):#}";
    }

    [Fact]
    public void A_scan_returns_each_row_once_while_they_are_removed_and_the_space_returns()
    {
        Fill();
        Assert.Equal(Enumerable.Range(0, Rows), Table.Scan([]).Select(row => Table.RemoveRow<int>(row.Key)!.Value));
        _database.Commit([2]);
        _database.Close();
        Assert.InRange(new FileInfo(FilePath).Length, 1, 16 << 10);
    }

    [Fact]
    public void A_restart_finds_the_last_commit_and_nothing_after_an_unfinished_large_change()
    {
        Fill();
        Table.Remove(KeyOf(5));
        _database = Open();
        Assert.Equal([1], _database.Mark);
        Assert.Equal((Rows, 5), ((int)Table.Count, Table.FindRow<int>(KeyOf(5))!.Value));
        Table.Put([1], new byte[1 << 20]);
        _database = Open();
        Assert.Equal((null, 0L), (_database.Mark, Table.Count));
    }

    [Theory]
    [InlineData("copied")]
    [InlineData("overwritten")]
    [InlineData("another key")]
    public void An_unusable_file_is_deleted(string how)
    {
        Fill();
        _database.Close();
        var bytes = File.ReadAllBytes(FilePath);
        Assert.Equal(-1, bytes.AsSpan().IndexOf(KeyOf(5)));
        if (how == "copied")
            File.Move(FilePath, FilePath + ".original");
        File.WriteAllBytes(FilePath, how == "overwritten" ? new byte[bytes.Length] : bytes);
        _database = Open(how == "another key" ? new StorageKey([1]) : null);
        Assert.Equal((null, false), (_database.Mark, File.Exists(FilePath)));
    }

    [Fact]
    [Trait("wrong-bit", "Indexes")]
    public void A_flipped_bit_is_noticed_and_nothing_more_is_committed()
    {
        Fill();
        _database.Close();
        var bytes = File.ReadAllBytes(FilePath);
        bytes[^100] ^= 1;
        File.WriteAllBytes(FilePath, bytes);
        _database = Open();
        Assert.Throws<IndexDamagedException>(() => Table.Scan([]).Count());
        Assert.Throws<IndexDamagedException>(() => _database.Commit([2]));
        Assert.False(File.Exists(FilePath));
    }

    static byte[] KeyOf(int number) => Bytes($"secret-{number:d5}");

    static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    static string? Text(byte[]? bytes) => bytes is null ? null : Encoding.UTF8.GetString(bytes);

    IndexDatabase Open(StorageKey? key = null)
        => new((key is null ? Folder : new IndexFolder(_root, key)).Open(new("test")), 64 << 10);

    void Fill()
    {
        foreach (var number in Enumerable.Range(0, Rows).Select(static i => i * 7919 % Rows))
            Table.PutRow(KeyOf(number), number);
        _database.Commit([1]);
    }

    void AssertScans(SortedDictionary<string, string> expected, string prefix, string from)
    {
        var range = ScanRange.Under(Bytes(prefix), Bytes(from));
        var keys = expected.Keys.Where(key
            => key.StartsWith(prefix, StringComparison.Ordinal) && string.CompareOrdinal(key, from) >= 0);
        Assert.Equal(expected.Count, Table.Count);
        Assert.Equal(keys, Table.Scan(range).Select(static row => Text(row.Key)));
        Assert.Equal(keys.Reverse(), Table.Scan(range with { IsDescending = true }).Select(row => Text(row.Key)));
    }
}
