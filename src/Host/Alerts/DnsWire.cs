using System.Text;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Alerts;

/// <summary>The parts of a DNS message (RFC 1035) that an update needs.</summary>
static class DnsWire
{
    public const int HeaderBytes = 12;

    const byte Pointer = 0xc0;

    /// <summary>In canonical form: lower case and uncompressed.</summary>
    public static byte[] Name(string name) => [.. name.ToLowerInvariant().Split('.')
        .SelectMany(static label => Encoding.ASCII.GetBytes(label).Prepend((byte)label.Length)), 0];

    public static byte[] Counted(ReadOnlySpan<byte> data) => [(byte)(data.Length >> 8), (byte)data.Length, .. data];

    public static byte[] Record(string name, ushort type, ushort @class, int ttl, byte[] data) => Fields.Join(writer =>
    {
        writer.Raw(Name(name));
        writer.U16(type);
        writer.U16(@class);
        writer.U32((uint)ttl);
        writer.Raw(Counted(data));
    });

    public static void SkipName(ref CanonicalReader reader)
    {
        byte length;
        while ((length = reader.U8()) is > 0 and < Pointer)
            reader.Raw(length);
        if (length >= Pointer)
            reader.U8();
    }

    /// <returns>Its offset and its data; null if the message is malformed or has no record.</returns>
    public static (int Offset, byte[] Data)? LastRecord(byte[] message)
    {
        var reader = new CanonicalReader(message);
        reader.U32();
        var (questions, records) = (reader.U16(), reader.U16() + reader.U16() + reader.U16());
        (int, byte[])? last = null;
        for (var index = 0; index < questions + records && !reader.Failed; index++)
        {
            var offset = message.Length - reader.Remaining;
            SkipName(ref reader);
            reader.Raw(index < questions ? 4 : 8);
            if (index >= questions)
                last = (offset, reader.Raw(reader.U16()).ToArray());
        }
        return reader.Complete ? last : null;
    }
}
