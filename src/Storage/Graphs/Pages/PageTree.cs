using System.Buffers.Binary;

namespace QuilActors.Storage.Graphs.Pages;

/// <summary>Bulk-loads an empty SQLite B-tree bottom-up from sorted rows. Unlike INSERT, it never searches for a row or
/// writes a page twice.</summary>
/// <param name="root">The root page from <c>sqlite_schema</c>.</param>
/// <param name="hasRowids">False for an index or a WITHOUT ROWID table.</param>
sealed class PageTree(PageFile file, uint root, bool hasRowids)
{
    /// <summary>Up to this size, every length in an index row fits one byte.</summary>
    public const int KeyBlobBytesMax = 56;

    const int PageBytes = PageFile.PageBytes, LinkBytes = sizeof(uint), VarintBytesMax = 9;

    /// <summary>Serial types in a record header.</summary>
    const byte Null = 0, EightBytes = 6, Zero = 8, EmptyBlob = 12;

    /// <summary>How much of a record is stored in its leaf; the rest goes to overflow pages.</summary>
    readonly int _localMax = file.UsableBytes - 35, _localMin = (file.UsableBytes - 12) * 32 / 255 - 23;

    /// <summary>The page that is being filled on each level, the leaf first.</summary>
    readonly List<Page> _levels = [new(file.UsableBytes, hasRowids, isLeaf: true)];
    byte[] _cell = new byte[256];
    long _lastRowid;

    /// <summary>Appends a row to an index.</summary>
    /// <param name="numbers">At most 7.</param>
    /// <param name="blob">An extra column; omitted, and therefore NULL, if empty.</param>
    public void Add(ReadOnlySpan<long> numbers, ReadOnlySpan<byte> blob)
    {
        var (cell, end) = (_cell, 2 + numbers.Length);
        if (!blob.IsEmpty)
            cell[end++] = (byte)(EmptyBlob + 2 * blob.Length);
        cell[1] = (byte)(end - 1);
        for (var i = 0; i < numbers.Length; i++)
        {
            cell[2 + i] = numbers[i] == 0 ? Zero : EightBytes;
            BinaryPrimitives.WriteInt64BigEndian(cell.AsSpan(end), numbers[i]);
            end += numbers[i] == 0 ? 0 : sizeof(long);
        }
        blob.CopyTo(cell.AsSpan(end));
        cell[0] = (byte)((end += blob.Length) - 1);
        var leaf = _levels[0];
        if (!leaf.HasRoom(end))
        {
            // An index stores each row once, in either a leaf or an interior page.
            var last = leaf.TakeLast();
            AddAbove(1, file.Add(leaf.Finish(0)), last);
        }
        leaf.Add(cell.AsSpan(0, end));
    }

    /// <summary>Appends a row to a table of rowid and blob.</summary>
    public void Add(long rowid, ReadOnlySpan<byte> blob)
    {
        Span<byte> type = stackalloc byte[VarintBytesMax];
        type = type[..Varint(type, EmptyBlob + 2 * (ulong)blob.Length)];
        var recordBytes = 2 + type.Length + blob.Length;
        if (_cell.Length < 2 * VarintBytesMax + recordBytes)
            _cell = new byte[2 * (VarintBytesMax + recordBytes)];
        var at = Varint(_cell, (ulong)recordBytes);
        at += Varint(_cell.AsSpan(at), (ulong)rowid);
        var record = _cell.AsSpan(at, recordBytes);
        (record[0], record[1]) = ((byte)(2 + type.Length), Null);
        type.CopyTo(record[2..]);
        blob.CopyTo(record[(2 + type.Length)..]);
        var end = at + (recordBytes <= _localMax ? recordBytes : Overflow(record));
        var leaf = _levels[0];
        if (!leaf.HasRoom(end))
        {
            Span<byte> last = stackalloc byte[VarintBytesMax];
            AddAbove(1, file.Add(leaf.Finish(0)), last[..Varint(last, (ulong)_lastRowid)]);
        }
        leaf.Add(_cell.AsSpan(0, end));
        _lastRowid = rowid;
    }

    public void Complete()
    {
        var below = 0u;
        foreach (var page in _levels.SkipLast(1))
            below = file.Add(page.Finish(below));
        file.Write(root, _levels[^1].Finish(below));
    }

    /// <summary>Seven bits a byte, the highest first; a ninth byte has eight.</summary>
    static int Varint(Span<byte> output, ulong value)
    {
        var length = Math.Min(VarintBytesMax, (int)ulong.Log2(value) / 7 + 1);
        var last = length == VarintBytesMax ? 8 : 7;
        output[length - 1] = (byte)(value & ((1u << last) - 1));
        value >>= last;
        for (var at = length - 2; at >= 0; at--, value >>= 7)
            output[at] = (byte)(value | 0x80);
        return length;
    }

    /// <summary>Moves the tail of a long record to overflow pages and links to them.</summary>
    /// <returns>How many bytes stay in the leaf.</returns>
    int Overflow(Span<byte> record)
    {
        var each = file.UsableBytes - LinkBytes;
        var filling = _localMin + (record.Length - _localMin) % each;
        var local = filling <= _localMax ? filling : _localMin;
        var (first, page) = (file.Next, new byte[PageBytes]);
        for (var at = local; at < record.Length; at += each)
        {
            var isLast = at + each >= record.Length;
            BinaryPrimitives.WriteUInt32BigEndian(page, isLast ? 0 : PageFile.After(file.Next));
            (isLast ? record[at..] : record.Slice(at, each)).CopyTo(page.AsSpan(LinkBytes));
            file.Add(page);
        }
        BinaryPrimitives.WriteUInt32BigEndian(record[local..], first);
        return local + LinkBytes;
    }

    /// <param name="key">No row of that child comes after it.</param>
    void AddAbove(int level, uint child, ReadOnlySpan<byte> key)
    {
        if (level == _levels.Count)
            _levels.Add(new Page(file.UsableBytes, hasRowids, isLeaf: false));
        Span<byte> cell = stackalloc byte[LinkBytes + key.Length];
        BinaryPrimitives.WriteUInt32BigEndian(cell, child);
        key.CopyTo(cell[LinkBytes..]);
        var page = _levels[level];
        if (!page.HasRoom(cell.Length))
        {
            var last = page.TakeLast();
            AddAbove(level + 1, file.Add(page.Finish(BinaryPrimitives.ReadUInt32BigEndian(last))), last[LinkBytes..]);
        }
        page.Add(cell);
    }

    /// <summary>A B-tree page: header, cell pointer array, and cells growing down from the end.</summary>
    sealed class Page(int usableBytes, bool hasRowids, bool isLeaf)
    {
        const int CountAt = 3, ContentAt = 5, LastChildAt = 8;

        readonly byte[] _bytes = new byte[PageBytes];
        readonly int _usableBytes = usableBytes;
        readonly int _headBytes = LastChildAt + (isLeaf ? 0 : LinkBytes);
        int _count, _content = usableBytes, _lastBytes;

        public bool HasRoom(int bytes) => _headBytes + (_count + 1) * sizeof(ushort) + bytes <= _content;

        public void Add(ReadOnlySpan<byte> cell)
        {
            cell.CopyTo(_bytes.AsSpan(_content -= _lastBytes = cell.Length));
            Write(_headBytes + _count++ * sizeof(ushort), _content);
        }

        /// <summary>Valid until the next <see cref="Add"/>.</summary>
        public ReadOnlySpan<byte> TakeLast()
        {
            _count--;
            return _bytes.AsSpan((_content += _lastBytes) - _lastBytes, _lastBytes);
        }

        /// <summary>Returns the page, valid until the next <see cref="Add"/>, and resets it.</summary>
        /// <param name="lastChild">The rightmost child; ignored for a leaf.</param>
        public ReadOnlySpan<byte> Finish(uint lastChild)
        {
            _bytes[0] = (byte)((hasRowids ? 5 : 2) + (isLeaf ? 8 : 0));
            Write(CountAt, _count);
            Write(ContentAt, _content);
            if (!isLeaf)
                BinaryPrimitives.WriteUInt32BigEndian(_bytes.AsSpan(LastChildAt), lastChild);
            (_count, _content) = (0, _usableBytes);
            return _bytes;
        }

        void Write(int at, int value) => BinaryPrimitives.WriteUInt16BigEndian(_bytes.AsSpan(at), (ushort)value);
    }
}
