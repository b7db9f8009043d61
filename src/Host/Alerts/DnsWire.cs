using System.Text;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Alerts;

/// <summary>The parts of a DNS message (RFC 1035) that updates and their queries need.</summary>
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

    /// <returns>Those of all sections; null if the message is malformed.</returns>
    public static List<ResourceRecord>? Records(byte[] message)
    {
        var reader = new CanonicalReader(message);
        reader.U32();
        var (questions, count) = (reader.U16(), reader.U16() + reader.U16() + reader.U16());
        var records = new List<ResourceRecord>();
        for (var index = 0; index < questions + count && !reader.Failed; index++)
        {
            var offset = message.Length - reader.Remaining;
            SkipName(ref reader);
            var type = reader.U16();
            reader.Raw(index < questions ? 2 : 6);
            if (index >= questions)
                records.Add(new(offset, type, reader.Raw(reader.U16()).ToArray()));
        }
        return reader.Complete ? records : null;
    }

    /// <returns>In lower case; null if it is malformed.</returns>
    public static string? NameAt(byte[] message, int offset)
    {
        var labels = new List<string>();
        for (var steps = 0; steps < byte.MaxValue && offset < message.Length - 1; steps++)
        {
            var length = message[offset++];
            if (length == 0)
                return string.Join('.', labels).ToLowerInvariant();
            if (length < Pointer)
                labels.Add(Encoding.ASCII.GetString(message, offset, Math.Min(length, message.Length - offset)));
            offset = length < Pointer ? offset + length : ((length - Pointer) << 8) | message[offset];
        }
        return null;
    }
}

/// <param name="Offset">Where it begins in its message, with its name.</param>
readonly record struct ResourceRecord(int Offset, ushort Type, byte[] Data);
