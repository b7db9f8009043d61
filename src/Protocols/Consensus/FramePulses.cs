using System.Collections.Immutable;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Outputs of the master clock, by pulse number.</summary>
interface IPulses
{
    /// <summary>y of a pulse, if it is known.</summary>
    bool TryGetY(ulong number, out ReadOnlyMemory<byte> y);
}

/// <summary>The pulses needed to validate a frame: the one it references, and those that order the requests executed
/// with it. They are stored with the frame, so a replay does not need the master clock.</summary>
sealed class FramePulses : IPulses, ICanonical<FramePulses>
{
    /// <summary>A frame needs at most the order delay plus one.</summary>
    const int PulsesMax = 64;

    readonly ImmutableSortedDictionary<ulong, ReadOnlyMemory<byte>> _outputs;

    internal FramePulses(ImmutableSortedDictionary<ulong, ReadOnlyMemory<byte>> outputs) => _outputs = outputs;

    public static FramePulses None { get; } = new(ImmutableSortedDictionary<ulong, ReadOnlyMemory<byte>>.Empty);

    public bool IsEmpty => _outputs.IsEmpty;

    public bool TryGetY(ulong number, out ReadOnlyMemory<byte> y) => _outputs.TryGetValue(number, out y);

    public void Write(CanonicalWriter writer)
    {
        writer.Count(_outputs.Count);
        foreach (var (number, y) in _outputs)
        {
            writer.U64(number);
            writer.Bytes(y.Span);
        }
    }

    public static FramePulses Read(ref CanonicalReader reader)
    {
        var outputs = ImmutableSortedDictionary.CreateBuilder<ulong, ReadOnlyMemory<byte>>();
        for (var left = reader.Count(PulsesMax, 8 + 4); left > 0; left--)
            outputs[reader.U64()] = reader.Bytes(FrameLimits.VdfOutputBytesMax).ToArray();
        return new FramePulses(outputs.ToImmutable());
    }
}
