using System.Collections.Immutable;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>A contiguous window of the master clock's newest pulses, plus pulse 0. It is immutable: the clock publishes
/// a new one when it advances.</summary>
sealed class PulseWindow : IPulses
{
    readonly MasterFrame? _first;
    readonly ImmutableList<MasterFrame> _frames;

    PulseWindow(uint difficulty, MasterFrame? first, ImmutableList<MasterFrame> frames)
    {
        Difficulty = difficulty;
        _first = first;
        _frames = frames;
    }

    public uint Difficulty { get; }

    public bool IsEmpty => _frames.IsEmpty;

    /// <summary>Pulse 0; there must be one.</summary>
    public MasterFrame First => _first!;

    /// <summary>The oldest pulse of the window, which must not be empty.</summary>
    public MasterFrame Oldest => _frames[0];

    /// <summary>The newest pulse of the window, which must not be empty.</summary>
    public MasterFrame Newest => _frames[^1];

    /// <summary>Number of the pulse that comes next.</summary>
    public ulong Next => IsEmpty ? 0 : Newest.Number + 1;

    public static PulseWindow Empty(uint difficulty) => new(difficulty, null, []);

    /// <summary>A window that starts at a pulse whose predecessors are not held.</summary>
    public static PulseWindow From(MasterFrame first, MasterFrame oldest) => new(first.Difficulty, first, [oldest]);

    public bool TryGetY(ulong number, out ReadOnlyMemory<byte> y)
    {
        var frame = number == 0 ? _first : Holds(number) ? this[number] : null;
        y = frame?.Y ?? default;
        return frame is not null;
    }

    /// <summary>Whether a pulse is in the window.</summary>
    public bool Holds(ulong number) => number < Next && number >= Oldest.Number;

    /// <summary>A pulse of the window.</summary>
    public MasterFrame this[ulong number] => _frames[(int)(number - Oldest.Number)];

    /// <summary>VDF input of the pulse that comes next.</summary>
    /// <param name="seed">The genesis seed.</param>
    public Bytes32 NextInput(ReadOnlyMemory<byte> seed)
        => IsEmpty ? MasterFrame.FirstInput(seed) : MasterFrame.InputAfter(Next, Difficulty, Newest.Y);

    /// <summary>Whether this pulse can be appended. Its VDF proof is not checked.</summary>
    public bool Fits(MasterFrame frame, int outputBytes)
        => IsEmpty
            ? frame.Number == 0 && frame.Difficulty == Difficulty && frame.VdfOutput.Length == outputBytes
                && frame.ParentSelector.IsZero
            : frame.Follows(Newest, outputBytes);

    /// <summary>Appends the next pulse, whose VDF proof has been verified.</summary>
    public PulseWindow With(MasterFrame frame)
    {
        Invariant.Require(frame.Number == Next, "pulses are appended in order");
        return new PulseWindow(Difficulty, _first ?? frame, _frames.Add(frame));
    }

    /// <summary>Prepends older pulses.</summary>
    public PulseWindow After(IReadOnlyList<MasterFrame> older)
    {
        Invariant.Require(older[^1].Number + 1 == Oldest.Number, "the pulses are contiguous");
        return new PulseWindow(Difficulty, _first, _frames.InsertRange(0, older));
    }

    /// <summary>Drops the pulses before this one, which must be in the window.</summary>
    public PulseWindow Behind(ulong number)
        => new(Difficulty, _first, _frames.RemoveRange(0, (int)(number - Oldest.Number)));
}
