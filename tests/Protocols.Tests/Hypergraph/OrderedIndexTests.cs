using System.Runtime.CompilerServices;
using System.Text;
using QuilActors.Protocols.Hypergraph;

namespace QuilActors.Protocols.Tests.Hypergraph;

public sealed class OrderedIndexTests
{
    const int Rows = 5000, RowBytes = 15;

    readonly MemoryPageFile _file = new();

    [Theory]
    [InlineData(1, 20)]
    [InlineData(2, 500)]
    [InlineData(3, 10_000)]
    public void It_behaves_like_a_sorted_dictionary_while_the_disk_fills_and_empties(int seed, int valueBytesMax)
    {
        var (random, index) = (new Random(seed), _file.Store.CreateIndex());
        var expected = new SortedDictionary<string, string>(StringComparer.Ordinal);
        for (var step = 1; step <= 6000; step++)
        {
            var (key, value) = (AnyKey(), new string((char)('a' + step % 26), random.Next(valueBytesMax)));
            var (before, isPut) = (expected.GetValueOrDefault(key), random.Next(6000) > step);
            Assert.Equal(before, Text(index.Find(Bytes(key))));
            Assert.Equal(before, Text(isPut ? index.Put(Bytes(key), Bytes(value)) : index.Remove(Bytes(key))));
            if (isPut) expected[key] = value;
            else expected.Remove(key);
            if (step % 200 != 0)
                continue;
            var (prefix, from) = (key[..random.Next(2)], AnyKey());
            Assert.Equal(expected.Count, index.Count);
            Assert.Equal(expected.Keys.Where(one => one.StartsWith(prefix, StringComparison.Ordinal)
                && string.CompareOrdinal(one, from) >= 0), index.Scan(Bytes(prefix), Bytes(from)).Select(KeyText));
            _file.IsFull = random.Next(3) == 0;
        }

        string AnyKey() => $"{random.Next(1500)}";
    }

    [Fact]
    public void A_scan_returns_each_entry_once_while_they_are_removed_and_the_space_is_freed()
    {
        var (index, seen) = (Fill(), new List<int>());
        foreach (var (key, row) in index.ScanRows<int>([]))
        {
            seen.Add(row);
            index.Remove(key);
        }
        Assert.Equal(Enumerable.Range(0, Rows), seen);
        Assert.Equal((0L, 0L), (index.Count, _file.Bytes));
    }

    [Fact]
    public void Entries_are_counted_and_found_by_position_across_pages()
    {
        var index = Fill();
        for (var position = 0; position < Rows - 100; position += 7)
        {
            Assert.Equal(position, index.CountBetween(KeyOf(100), KeyOf(100 + position)));
            Assert.Equal(100 + position, index.RowAt<int>(KeyOf(100), position));
        }
    }

    [Fact]
    public void Pages_leave_memory_once_the_disk_has_room_again()
    {
        _file.IsFull = true;
        var index = Fill();
        _file.IsFull = false;
        Assert.Equal(Rows, index.Scan([]).Count());
        Assert.Equal(Rows * RowBytes, _file.Bytes);
        GC.KeepAlive(index);
    }

    [Fact]
    public void Unreferenced_indexes_and_arrays_free_their_space()
    {
        Abandon();
        GC.Collect();
        GC.WaitForPendingFinalizers();
        Assert.NotEqual(0, _file.Writes);
        Assert.Equal(0, _file.Bytes);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    void Abandon() => _file.Store.Store<long>([Fill().Count]);

    OrderedIndex Fill()
    {
        var index = _file.Store.CreateIndex();
        foreach (var number in Enumerable.Range(0, Rows).Select(static i => i * 7919 % Rows))
            index.PutRow(KeyOf(number), number);
        return index;
    }

    static byte[] KeyOf(int number) => Bytes($"{number:d5}");

    static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    static string? Text(byte[]? bytes) => bytes is null ? null : Encoding.UTF8.GetString(bytes);

    static string KeyText((byte[] Key, byte[] Value) entry) => Text(entry.Key)!;
}
