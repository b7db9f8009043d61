using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>One proof of a seed's VDF. An input has only one valid y, so it does not matter who submits it.</summary>
/// <param name="Output">y || pi.</param>
sealed record SeedStep(Bytes32 Input, ReadOnlyMemory<byte> Output) : IRequestBody, ICanonical<SeedStep>
{
    public RequestKind Kind => RequestKind.SeedStep;

    public static bool IsKindOf(Request request) => request.Kind == (byte)RequestKind.SeedStep;

    /// <summary>The step in a frame, which has at most one.</summary>
    public static SeedStep? In(FrameBody body) => body.Requests.FirstOrDefault(IsKindOf)?.BodyAs<SeedStep>();

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Input);
        writer.Bytes(Output.Span);
    }

    public static SeedStep Read(ref CanonicalReader reader)
        => new(reader.B32(), reader.Bytes(FrameLimits.VdfOutputBytesMax).ToArray());
}
