using System.Buffers.Binary;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>A leaf of an <see cref="OrderedIndex"/>: sorted entries of key length u16, value length i32, key and value.
/// Entries are addressed by their offsets, and can be used only while the page is loaded.</summary>
sealed class IndexPage(byte[] lowerBound)
{
    const int HeaderBytes = sizeof(ushort) + sizeof(int);

    /// <summary>At most its first key, and above all keys of earlier pages.</summary>
    public byte[] LowerBound => lowerBound;

    /// <summary>Null while the page is only in the file.</summary>
    public byte[]? Buffer { get; set; } = [];

    /// <summary>Null while the file has no current copy.</summary>
    public int? Handle { get; set; }

    public int Length { get; private set; }

    public int Count { get; private set; }

    public static int SizeOf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
        => HeaderBytes + key.Length + value.Length;

    public ReadOnlySpan<byte> KeyAt(int at) => Buffer.AsSpan(at + HeaderBytes, KeyLength(at));

    public ReadOnlySpan<byte> ValueAt(int at) => Buffer.AsSpan(at + HeaderBytes + KeyLength(at), ValueLength(at));

    public int After(int at) => at + HeaderBytes + KeyLength(at) + ValueLength(at);

    public int OffsetOf(int entry)
    {
        var at = 0;
        for (; entry > 0; entry--)
            at = After(at);
        return at;
    }

    /// <summary>Where a key is or would be, and the number of entries before it.</summary>
    public (int At, int Before, bool IsFound) Seek(ReadOnlySpan<byte> key)
    {
        for (var (at, before) = (0, 0); at < Length; at = After(at), before++)
        {
            if (KeyAt(at).SequenceCompareTo(key) is >= 0 and var order)
                return (at, before, order == 0);
        }
        return (Length, Count, false);
    }

    public void Insert(int at, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var keyLength = checked((ushort)key.Length);
        var entry = Open(at, SizeOf(key, value));
        BinaryPrimitives.WriteUInt16LittleEndian(entry, keyLength);
        BinaryPrimitives.WriteInt32LittleEndian(entry[sizeof(ushort)..], value.Length);
        key.CopyTo(entry[HeaderBytes..]);
        value.CopyTo(entry[(HeaderBytes + key.Length)..]);
        Count++;
    }

    /// <returns>The entry's value.</returns>
    public byte[] RemoveAt(int at)
    {
        var (value, next) = (ValueAt(at).ToArray(), After(at));
        Buffer.AsSpan(next..Length).CopyTo(Buffer.AsSpan(at));
        (Length, Count) = (Length - (next - at), Count - 1);
        return value;
    }

    /// <summary>Moves the upper half of at least two entries to a new page.</summary>
    public IndexPage Split()
    {
        var last = OffsetOf(Count / 2 - 1);
        var first = KeyAt(After(last));
        var upper = new IndexPage(first[..(first.CommonPrefixLength(KeyAt(last)) + 1)].ToArray());
        MoveTo(upper, kept: Count / 2);
        return upper;
    }

    /// <summary>Appends all entries but the first <paramref name="kept"/> to another page.</summary>
    public void MoveTo(IndexPage other, int kept)
    {
        var from = OffsetOf(kept);
        Buffer.AsSpan(from..Length).CopyTo(other.Open(other.Length, Length - from));
        other.Count += Count - kept;
        (Length, Count) = (from, kept);
    }

    Span<byte> Open(int at, int bytes)
    {
        var buffer = Buffer!;
        if (Length + bytes > buffer.Length)
            Array.Resize(ref buffer, Math.Max(Length + bytes, IPageFile.SlotBytes));
        buffer.AsSpan(at..Length).CopyTo(buffer.AsSpan(at + bytes));
        (Buffer, Length) = (buffer, Length + bytes);
        return buffer.AsSpan(at, bytes);
    }

    int KeyLength(int at) => BinaryPrimitives.ReadUInt16LittleEndian(Buffer.AsSpan(at));

    int ValueLength(int at) => BinaryPrimitives.ReadInt32LittleEndian(Buffer.AsSpan(at + sizeof(ushort)));
}
