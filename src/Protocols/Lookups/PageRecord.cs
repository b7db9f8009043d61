using System.Buffers.Binary;
using System.Text;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Lookups;

/// <summary>A named value in a page: 1 u8 || SHA-256 of the name || length u32 || value. Zeros fill a page.</summary>
readonly record struct PageRecord(Bytes32 Name, byte[] Value)
{
    /// <summary>Greater than every hash. It marks an unused page in a directory.</summary>
    public const ulong NoHash = 1ul << 63;

    const int HeadBytes = 1 + Bytes32.Length + sizeof(uint);

    static readonly TaggedHash Names = new("qa/oq/name");

    public ulong Hash => HashOf(Name);

    public int Bytes => HeadBytes + Value.Length;

    public static Bytes32 NameOf(string text) => Names.Of(Encoding.UTF8.GetBytes(text));

    /// <summary>It has 63 bits, so that the top bit of a difference compares two hashes.</summary>
    public static ulong HashOf(Bytes32 name) => name.Prefix >> 1;

    /// <summary>False if the page is malformed; true with null if it has no such name.</summary>
    public static bool TryFind(ReadOnlySpan<byte> page, Bytes32 name, out byte[]? value)
    {
        value = null;
        var reader = new CanonicalReader(page);
        while (!reader.Failed && reader.Remaining > 0 && reader.Flag())
        {
            var found = reader.B32();
            var bytes = reader.Bytes(page.Length);
            if (found == name)
                value = bytes.ToArray();
        }
        return !reader.Failed;
    }

    public void CopyTo(Span<byte> destination)
    {
        destination[0] = 1;
        Name.CopyTo(destination.Slice(1, Bytes32.Length));
        BinaryPrimitives.WriteInt32BigEndian(destination[(1 + Bytes32.Length)..], Value.Length);
        Value.AsSpan().CopyTo(destination[HeadBytes..]);
    }
}
