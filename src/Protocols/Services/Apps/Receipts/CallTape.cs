using System.Collections.Immutable;
using System.Security.Cryptography;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>All the inputs of a fresh call, from which it can be replayed. Immutable, and secret.</summary>
/// <param name="Program">The <see cref="AppProgram.Id"/>.</param>
sealed record CallTape(Bytes32 Program, GuestMessage Event, AppLimits Limits, Bytes32 Seed, long StartedAt)
{
    /// <summary>The limit on the event and the responses together.</summary>
    public const int BytesMax = 16 << 20;

    /// <summary>Responses up to this size always fit, so that a completed write is not reported as failed.</summary>
    const int SmallResponseBytes = 8 << 10;

    public static GuestMessage Full { get; } = GuestMessage.Error(IAppObjects.TooLarge,
        $"a call with a receipt may receive at most {BytesMax >> 20} MiB; read less, or turn receipts off in app.conf");

    /// <summary>The hash of each host call, with its response.</summary>
    public ImmutableList<(Bytes32 Request, HostResponse Response)> HostCalls { get; init; } = [];

    int ResponseBytes { get; init; }

    public static CallTape Of(GuestCall call)
        => new(call.Program.Id, call.Event, call.Limits, call.Seed, call.StartedAt);

    public static Bytes32 HashOf(ReadOnlyMemory<byte> bytes) => new(SHA256.HashData(bytes.Span));

    public bool HasRoomFor(GuestMessage response) => response.Bytes.Length <= SmallResponseBytes
        || Event.Bytes.Length + ResponseBytes + response.Bytes.Length <= BytesMax;

    public CallTape Add(GuestMessage request, HostResponse response) => this with
    {
        HostCalls = HostCalls.Add((HashOf(request.Bytes), response)),
        ResponseBytes = ResponseBytes + response.Message.Bytes.Length,
    };

    public byte[] Encode() => Fields.Join(writer =>
    {
        writer.B32(Program);
        writer.Bytes(Event.Bytes.Span);
        writer.I64(Limits.Fuel);
        writer.I64(Limits.MemoryBytes);
        writer.I64(Limits.Time.Ticks);
        writer.B32(Seed);
        writer.I64(StartedAt);
        writer.Count(HostCalls.Count);
        foreach (var (request, response) in HostCalls)
        {
            writer.B32(request);
            writer.Bytes(response.Message.Bytes.Span);
            writer.I64(response.Time);
        }
    });

    /// <returns>Null if it is malformed, or has limits that no call can have.</returns>
    public static CallTape? Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var tape = new CallTape(reader.B32(), ReadMessage(ref reader),
            new AppLimits(reader.I64(), reader.I64(), TimeSpan.FromTicks(reader.I64())), reader.B32(), reader.I64())
        {
            HostCalls = [.. reader.List(AppLimits.HostCallsMax, Bytes32.Length, static (ref CanonicalReader item)
                => (item.B32(), new HostResponse(ReadMessage(ref item), item.I64())))],
        };
        var ((fuel, memory, time), highest) = (tape.Limits, AppLimits.Highest);
        return reader.Complete && fuel > 0 && fuel <= highest.Fuel && memory > 0 && memory <= highest.MemoryBytes
            && time > TimeSpan.Zero && time <= highest.Time ? tape : null;
    }

    static GuestMessage ReadMessage(ref CanonicalReader reader) => new(reader.Bytes(int.MaxValue).ToArray());
}
