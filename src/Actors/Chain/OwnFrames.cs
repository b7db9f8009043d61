using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>The frames that this node has signed on parents that can still be extended. It prevents equivocation: two
/// frames on one parent.</summary>
sealed class OwnFrames
{
    readonly SortedDictionary<(ulong Number, Bytes32 Parent), (Frame Frame, long Row)> _all = [];

    public int Count => _all.Count;

    public IEnumerable<Frame> All => _all.Values.Select(own => own.Frame);

    /// <summary>Adds a frame, unless there is already one on its parent.</summary>
    /// <param name="row">Number of its event in the chain's journal; 0 when it is known from a snapshot.</param>
    public void Add(Frame frame, long row) => _all.TryAdd(SlotOf(frame), (frame, row));

    /// <summary>This node's frame on the given parent, if any.</summary>
    public Frame? On(Bytes32 parent, ulong parentNumber)
        => _all.TryGetValue((parentNumber + 1, parent), out var own) ? own.Frame : null;

    /// <summary>The sequence number of the event that holds exactly this frame; 0 for none.</summary>
    public long RowOf(Frame frame)
        => _all.TryGetValue(SlotOf(frame), out var own)
            && (ReferenceEquals(own.Frame, frame) || own.Frame.Header.HeaderHash() == frame.Header.HeaderHash())
            ? own.Row : 0;

    /// <summary>Forgets those up to this number.</summary>
    public void Forget(ulong number)
    {
        while (_all.Count > 0 && _all.Keys.First() is var oldest && oldest.Number <= number)
            _all.Remove(oldest);
    }

    static (ulong, Bytes32) SlotOf(Frame frame) => (frame.Header.Number, frame.Header.ParentSelector);
}
