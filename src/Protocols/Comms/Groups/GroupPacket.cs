using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>A group's payload in one private message: version, group id, then protocol messages to the end.</summary>
static class GroupPacket
{
    internal const int BytesMax = 64 * 1024;
    const byte Version = 1;
    const int HeadBytes = 1 + Bytes32.Length;

    /// <summary>Null if the bytes are not a group packet.</summary>
    public static Bytes32? GroupOf(ReadOnlySpan<byte> packet)
        => packet is [Version, ..] and { Length: > HeadBytes and <= BytesMax } ? new(packet[1..HeadBytes]) : null;

    /// <summary>Whether the packet starts with the group's signed charter, as each member's first packet
    /// does.</summary>
    public static bool Invites(ReadOnlySpan<byte> packet) => CharterOf(packet) is not null;

    /// <summary>The answer of a node that does not know the group; null where the sender does not either.</summary>
    public static byte[]? AskBack(ReadOnlySpan<byte> packet)
        => FirstOf(packet) is null or GroupStateLost or Charter
            ? null : [.. packet[..HeadBytes], .. new GroupStateLost().Encode()];

    internal static Charter? CharterOf(ReadOnlySpan<byte> packet)
        => FirstOf(packet) is Charter charter && charter.Id == GroupOf(packet) && charter.IsValid ? charter : null;

    internal static byte[] Join(Bytes32 group, IEnumerable<byte[]> letters) => Fields.Join(writer =>
    {
        writer.U8(Version);
        writer.B32(group);
        foreach (var letter in letters)
            writer.Raw(letter);
    });

    /// <summary>Null if any message is malformed.</summary>
    internal static List<QtrMessage>? LettersOf(ReadOnlySpan<byte> packet)
    {
        var reader = new CanonicalReader(packet[HeadBytes..]);
        List<QtrMessage> letters = [];
        while (reader.Remaining > 0)
            letters.Add(QtrMessage.Decode(ref reader));
        return reader.Failed ? null : letters;
    }

    static QtrMessage? FirstOf(ReadOnlySpan<byte> packet)
    {
        var reader = new CanonicalReader(GroupOf(packet) is null ? [] : packet[HeadBytes..]);
        var letter = QtrMessage.Decode(ref reader);
        return reader.Failed ? null : letter;
    }
}
