using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Sessions;

/// <summary>A message fragment, carried by one packet. Fragments are numbered independently of the ratchet, so their
/// order survives a new handshake.</summary>
sealed record MessageFragment(byte Type, bool IsFirst, bool IsLast, byte[] Data)
{
    /// <summary>The type of an empty message that only advances the ratchet.</summary>
    public const byte Pong = 2;

    /// <summary>The wire header: number, count of earlier unacknowledged fragments, and two flags.</summary>
    public const int HeadBytes = sizeof(long) + 3;

    /// <summary>Low enough that additions cannot overflow.</summary>
    const long NumberMax = long.MaxValue / 2;

    public static long ReadNumber(ref CanonicalReader reader)
    {
        var number = reader.I64();
        if (number is < 0 or > NumberMax)
            reader.Fail();
        return number;
    }

    public static MessageFragment Read(byte type, ref CanonicalReader reader)
        => new(type, reader.Flag(), reader.Flag(), reader.Raw(reader.Remaining).ToArray());

    public static MessageFragment OfStored(byte[] stored)
        => Fields.Split(stored, static (ref r) => Read(r.U8(), ref r));

    public byte[] ToStored() => [Type, IsFirst ? (byte)1 : (byte)0, IsLast ? (byte)1 : (byte)0, .. Data];

    public byte[] ToSent(long number, int open) => Fields.Join(writer =>
    {
        writer.I64(number);
        writer.U8((byte)open);
        writer.Flag(IsFirst);
        writer.Flag(IsLast);
        writer.Raw(Data);
    });
}
