using System.Buffers.Binary;
using System.Text;
using QuilActors.Protocols.Os;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Objects;

/// <summary>Maps a bucket's keys to Files, in UTF-8 order. There may be millions, so rows are packed into pages of a
/// few dozen: u16 length, key, File.</summary>
sealed class NameIndex
{
    /// <summary>Appended to a prefix, it skips nearly all keys with that prefix in one step: only keys that continue
    /// with this exact text sort later.</summary>
    public const string Beyond = "\U0010FFFF\U0010FFFF";

    const int RowsMax = 64;

    // No page is empty.
    readonly List<Page> _pages = [];

    public int Count { get; private set; }

    public void Set(string key, Bytes32? file)
    {
        var name = Encoding.UTF8.GetBytes(key);
        var at = PageOf(name);
        var page = at < 0 ? new Page([], 0) : _pages[at];
        var (from, isHere) = page.Find(name);
        var to = from + (isHere ? Row.Length(name) : 0);
        var rows = page.Rows.AsSpan();
        var changed = new Page([.. rows[..from], .. file is { } meant ? Row.Write(name, meant) : [], .. rows[to..]],
            page.Count - (isHere ? 1 : 0) + (file is null ? 0 : 1));
        Count += changed.Count - page.Count;
        if (at >= 0)
            _pages.RemoveAt(at);
        _pages.InsertRange(Math.Max(at, 0), changed.Count > RowsMax ? changed.Split()
            : changed.Count > 0 ? [changed] : []);
    }

    public Bytes32? Get(string key)
    {
        var name = Encoding.UTF8.GetBytes(key);
        return PageOf(name) is >= 0 and var at && _pages[at].Find(name) is (var from, true)
            ? Row.Read(_pages[at].Rows, ref from).File
            : null;
    }

    /// <summary>The first key after <paramref name="after"/> that begins with <paramref name="prefix"/>.</summary>
    public (string Key, Bytes32 File)? NextAfter(string after, string prefix)
    {
        var isAfter = Utf8Order.Instance.Compare(prefix, after) <= 0;
        var name = Encoding.UTF8.GetBytes(isAfter ? after : prefix);
        var at = Math.Max(PageOf(name), 0);
        if (at == _pages.Count)
            return null;
        var (from, isHere) = _pages[at].Find(name);
        if (isHere && isAfter)
            from += Row.Length(name);
        if (from == _pages[at].Rows.Length)
            (at, from) = (at + 1, 0);
        if (at == _pages.Count)
            return null;
        var next = Row.Read(_pages[at].Rows, ref from);
        return next.Key.StartsWith(Encoding.UTF8.GetBytes(prefix))
            ? (Encoding.UTF8.GetString(next.Key), next.File)
            : null;
    }

    public static string Later(string left, string right)
        => Utf8Order.Instance.Compare(left, right) >= 0 ? left : right;

    /// <summary>The last page whose first key is at or before this key; -1 if there is none.</summary>
    int PageOf(ReadOnlySpan<byte> name)
    {
        var (low, high) = (0, _pages.Count);
        while (low < high)
        {
            var (middle, first) = ((low + high) / 2, 0);
            if (Row.Read(_pages[middle].Rows, ref first).Key.SequenceCompareTo(name) <= 0) low = middle + 1;
            else high = middle;
        }
        return low - 1;
    }

    readonly record struct Page(byte[] Rows, int Count)
    {
        /// <summary>Where a key is, or would be.</summary>
        public (int From, bool IsHere) Find(ReadOnlySpan<byte> name)
        {
            for (var at = 0; at < Rows.Length;)
            {
                var from = at;
                var order = Row.Read(Rows, ref at).Key.SequenceCompareTo(name);
                if (order >= 0)
                    return (from, order == 0);
            }
            return (Rows.Length, false);
        }

        public IEnumerable<Page> Split()
        {
            var at = 0;
            for (var row = 0; row < Count / 2; row++)
                Row.Read(Rows, ref at);
            return [new Page(Rows[..at], Count / 2), new Page(Rows[at..], Count - Count / 2)];
        }
    }

    readonly ref struct Row(ReadOnlySpan<byte> key, Bytes32 file)
    {
        public ReadOnlySpan<byte> Key { get; } = key;

        public Bytes32 File => file;

        public static int Length(ReadOnlySpan<byte> key) => sizeof(ushort) + key.Length + Bytes32.Length;

        public static byte[] Write(ReadOnlySpan<byte> key, Bytes32 file)
        {
            var row = new byte[Length(key)];
            BinaryPrimitives.WriteUInt16BigEndian(row, (ushort)key.Length);
            key.CopyTo(row.AsSpan(sizeof(ushort)));
            file.CopyTo(row.AsSpan(sizeof(ushort) + key.Length));
            return row;
        }

        public static Row Read(ReadOnlySpan<byte> rows, ref int at)
        {
            var length = BinaryPrimitives.ReadUInt16BigEndian(rows[at..]);
            var key = rows.Slice(at + sizeof(ushort), length);
            at += Length(key);
            return new Row(key, new Bytes32(rows.Slice(at - Bytes32.Length, Bytes32.Length)));
        }
    }
}
