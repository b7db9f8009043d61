using System.Buffers.Binary;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Oblivious;

/// <summary>The encoding of a record in a column: up to eight slots of tag 16 || encrypted page 256 || MAC 16. A page
/// is the record's length (u16) and a fragment of it. A slot's tag and key derive from the VOPRF output for the
/// record's key; without that output, the slot is indistinguishable from random bytes.</summary>
static class Slots
{
    public const int SlotBytes = TagBytes + PageBytes + Aead.TagBytes;
    public const int RecordBytesMax = 8 * PieceBytes;

    const int TagBytes = 16;
    const int PageBytes = 256;
    const int PieceBytes = PageBytes - sizeof(ushort);

    // A zero nonce suffices: each table is immutable and has a fresh id, so a key encrypts only one page.
    static ReadOnlySpan<byte> Nonce => [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];

    public static int CountFor(int recordBytes) => Math.Max(1, (recordBytes + PieceBytes - 1) / PieceBytes);

    /// <summary>The input of the VOPRF.</summary>
    public static byte[] InputOf(ulong key)
    {
        var input = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(input, key);
        return input;
    }

    public static void Seal(Bytes32 table, byte[] output, ReadOnlySpan<byte> record, Span<byte> slots)
    {
        Invariant.Require(record.Length <= RecordBytesMax, "a record fits its slots");
        Span<byte> page = stackalloc byte[PageBytes];
        for (var number = 0; number < CountFor(record.Length); number++)
        {
            var rest = record[(number * PieceBytes)..];
            page.Clear();
            BinaryPrimitives.WriteUInt16BigEndian(page, (ushort)record.Length);
            rest[..Math.Min(rest.Length, PieceBytes)].CopyTo(page[sizeof(ushort)..]);
            var (tag, key) = Derive(table, output, number);
            var slot = slots.Slice(number * SlotBytes, SlotBytes);
            tag.CopyTo(slot);
            Aead.Encrypt(key, Nonce, page, tag, slot[TagBytes..]);
        }
    }

    /// <summary>False if the record is damaged; true with null if there is none.</summary>
    public static bool TryOpen(Bytes32 table, byte[] output, ReadOnlySpan<byte> column, out byte[]? record)
    {
        record = null;
        Span<byte> page = stackalloc byte[PageBytes];
        for (var number = 0; number < CountFor(record?.Length ?? 0); number++)
        {
            var (tag, key) = Derive(table, output, number);
            var at = column.IndexOf(tag);
            if (at < 0)
                return number == 0;
            if (at % SlotBytes != 0 || !Aead.TryDecrypt(key, Nonce, column.Slice(at, SlotBytes)[TagBytes..], tag, page))
                return false;
            var length = BinaryPrimitives.ReadUInt16BigEndian(page);
            if (length > RecordBytesMax || (record ??= new byte[length]).Length != length)
                return false;
            var rest = record.AsSpan(number * PieceBytes);
            page.Slice(sizeof(ushort), Math.Min(rest.Length, PieceBytes)).CopyTo(rest);
        }
        return true;
    }

    static (byte[] Tag, byte[] Key) Derive(Bytes32 table, byte[] output, int number)
    {
        var both = Kdf.Mac(output, [.. "qa/oq/slot\0"u8, .. table.ToArray(), (byte)number], TagBytes + Aead.KeyBytes);
        return (both[..TagBytes], both[TagBytes..]);
    }
}
