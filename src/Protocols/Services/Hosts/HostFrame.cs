using System.Buffers.Binary;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Hosts;

/// <summary>The numbers are sent. An unknown request is refused, and an unknown notice is ignored.</summary>
enum HostFrameKind : byte
{
    Reply = 1,
    Refusal = 2,

    /// <summary>A part of an object or archive.</summary>
    Data = 3,

    /// <summary>Follows the reply to a join.</summary>
    Time = 4,

    // From a host, on its stream of calls.
    Hello = 16,
    Call = 17,
    Log = 18,
    Samples = 19,
    Settings = 20,

    // From a member, on that stream.
    Ping = 32,
    Hint = 33,
    Ask = 34,
    Survey = 35,

    // From a host, as the first frame of another stream.
    Join = 48,
    Get = 49,
    Put = 50,
    List = 51,
    Archive = 52,
    Room = 53,
}

/// <summary>A message between a host and a member: its kind, its id and the length of its body, and then that.
/// </summary>
/// <param name="Id">Pairs a response with its request. It is 0 for a notice, and on a stream of one request.</param>
readonly record struct HostFrame(HostFrameKind Kind, uint Id, ReadOnlyMemory<byte> Body)
{
    public const int HeadBytes = 9;

    const int TextBytesMax = 4 << 10;

    public int Bytes => HeadBytes + Body.Length;

    public static (HostFrameKind Kind, uint Id, uint Length) ReadHead(ReadOnlySpan<byte> head) => (
        (HostFrameKind)head[0], BinaryPrimitives.ReadUInt32BigEndian(head[1..]),
        BinaryPrimitives.ReadUInt32BigEndian(head[5..]));

    public static HostFrame Of(HostFrameKind kind, Action<CanonicalWriter> write) => new(kind, 0, Fields.Join(write));

    public static HostFrame Replying(ReadOnlyMemory<byte> body = default) => new(HostFrameKind.Reply, 0, body);

    public static HostFrame Refusing(Refusal refusal) => Of(HostFrameKind.Refusal, writer =>
    {
        writer.Text(refusal.Code);
        writer.Text(refusal.Message);
        writer.Text(refusal.Reason ?? "");
    });

    public static Refusal Malformed(HostFrameKind kind) => new(Refusal.Invalid, $"a message is malformed ({kind})");

    public void WriteHead(Span<byte> head)
    {
        head[0] = (byte)Kind;
        BinaryPrimitives.WriteUInt32BigEndian(head[1..], Id);
        BinaryPrimitives.WriteUInt32BigEndian(head[5..], (uint)Body.Length);
    }

    /// <summary>Ignores what follows the known fields, so that a later release can add some.</summary>
    /// <exception cref="Refusal">The body is malformed.</exception>
    public T Read<T>(CanonicalRead<T> read)
    {
        var reader = new CanonicalReader(Body.Span);
        var value = read(ref reader);
        return reader.Failed ? throw Malformed(Kind) : value;
    }

    /// <exception cref="Refusal">What it carries, unless it is of the expected kind.</exception>
    public HostFrame Expect(HostFrameKind kind = HostFrameKind.Reply) => Kind == kind ? this : throw ToRefusal();

    public Refusal ToRefusal()
    {
        var reader = new CanonicalReader(Body.Span);
        var (code, message, reason) = (reader.Text(TextBytesMax), reader.Text(TextBytesMax), reader.Text(TextBytesMax));
        return Kind != HostFrameKind.Refusal || reader.Failed || code.Length == 0 ? Malformed(Kind)
            : new(code, message) { Reason = reason.Length == 0 ? null : reason };
    }
}
