using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Oblivious;

/// <summary>The outcome of one request. The numeric values are part of the wire format.</summary>
public enum ObliviousStatus : byte
{
    Ok,
    Malformed,
    OtherVersion,
    NoSuchList,

    /// <summary>The server has dropped this table or session: begin again.</summary>
    Stale,
    OverQuota,

    /// <summary>A table is being built, or the server is full: retry the request.</summary>
    Busy,

    /// <summary>A proof, digest or tag is invalid.</summary>
    CheckFailed,

    /// <summary>The table would not fit the server's memory: ask for a <see cref="KeyRange"/> of more bits.</summary>
    TooLarge,
}

/// <summary>The keys of a table, which share a prefix. The server learns this prefix.</summary>
public readonly record struct KeyRange
{
    public const int BitsMax = 16;

    KeyRange(int bits, ulong first) => (Bits, First) = (bits, first);

    public static KeyRange All => default;

    public int Bits { get; }

    public ulong First { get; }

    public static KeyRange Around(ulong key, int bits)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)bits, (uint)BitsMax);
        return new(bits, key & ~(ulong.MaxValue >> bits));
    }

    public bool Has(ulong key) => Around(key, Bits) == this;
}

/// <summary>The client side of a multi-round exchange. The caller transports the bytes.</summary>
[Experimental(Experiments.Diagnostic)]
public interface IObliviousTalk
{
    /// <summary>What to send now; null at the end.</summary>
    byte[]? Request { get; }

    /// <summary>Advances if the reply is Ok. After Busy, resend the request; any other status ends the
    /// exchange.</summary>
    ObliviousStatus Take(ReadOnlySpan<byte> reply);
}

enum RequestKind : byte
{
    Hello = 1,
    Fetch,
    Lookup,
    OpenList,
    Extend,
    Transfer,
}

/// <summary>The wire format. request = version u8 || kind u8 || expected reply body length u32 || subject 32 || body;
/// reply = status u8 || body. A refusal is padded to the expected length, even if the table is gone.</summary>
static class Exchange
{
    public const byte Version = 1;
    public const int HeadBytes = 2 + sizeof(uint) + Bytes32.Length;
    public const int PartBytes = 512 << 10;
    public const int ExpectedBytesMax = 2 << 20;

    public static byte[] Request(RequestKind kind, int expectedBytes, Bytes32 subject, ReadOnlySpan<byte> body)
    {
        byte[] request = [Version, (byte)kind, 0, 0, 0, 0, .. subject.ToArray(), .. body];
        BinaryPrimitives.WriteInt32BigEndian(request.AsSpan(2), expectedBytes);
        return request;
    }

    public static byte[] Reply(ReadOnlySpan<byte> body) => [(byte)ObliviousStatus.Ok, .. body];

    /// <summary>The part of a download that the body of a fetch asks for; null if it is malformed.</summary>
    public static byte[]? Part(byte[] download, ReadOnlySpan<byte> body)
    {
        var reader = new CanonicalReader(body);
        var from = reader.U32();
        return reader.Complete && from < download.Length
            ? download[(int)from..Math.Min((int)from + PartBytes, download.Length)]
            : null;
    }

    public static byte[] Refusal(ObliviousStatus status, uint expectedBytes = 0)
        => [(byte)status, .. new byte[expectedBytes]];

    public static ObliviousStatus StatusOf(ReadOnlySpan<byte> reply, int? expectedBytes)
        => reply.IsEmpty || !Enum.IsDefined((ObliviousStatus)reply[0]) ? ObliviousStatus.Malformed
            : reply[0] == 0 && expectedBytes is { } bytes && reply.Length != 1 + bytes ? ObliviousStatus.Malformed
            : (ObliviousStatus)reply[0];
}
