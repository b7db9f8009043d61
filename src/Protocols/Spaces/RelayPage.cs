using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Spaces;

/// <summary>The relay's answer to a read. A device takes none of it on trust.</summary>
/// <param name="End">The next free position.</param>
/// <param name="Floor">The floor of the last entry.</param>
/// <param name="Hash">The hash of the last entry.</param>
sealed record RelayPage(
    long End, long Floor, Bytes32 Hash, long BytesUsed, long BytesAllowed, IReadOnlyList<byte[]> Entries)
{
    /// <summary>The size of a page without entries. Each entry adds its length and four bytes.</summary>
    public const int EmptyBytes = (4 * sizeof(long)) + Bytes32.Length + sizeof(uint);

    public static RelayPage? Decode(ReadOnlySpan<byte> bytes) => bytes.Length > SpaceLimits.PageBytesMax
        ? null
        : SpaceFields.Decode(bytes, static (ref reader) => new RelayPage(
            reader.Number(), reader.Number(), reader.B32(), reader.Number(), reader.Number(),
            reader.List(int.MaxValue, sizeof(uint),
                static (ref one) => one.Bytes(SpaceLimits.EntryBytesMax).ToArray())));

    public byte[] Encode() => Fields.Join(writer =>
    {
        writer.I64(End);
        writer.I64(Floor);
        writer.B32(Hash);
        writer.I64(BytesUsed);
        writer.I64(BytesAllowed);
        writer.Count(Entries.Count);
        foreach (var entry in Entries)
            writer.Bytes(entry);
    });
}
