using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>The in-memory index from recent frames, on any branch, to their journal sequence numbers, with a cache of
/// the newest frames. Entries that no reorg can undo move to the <see cref="BranchLog"/>.</summary>
/// <param name="root">The frame it begins with.</param>
/// <param name="row">Journal number of that frame.</param>
/// <param name="reelFrames">The maximum reorg depth, in frames.</param>
sealed class BranchIndex(FrameNode root, long row, int reelFrames)
{
    /// <summary>Frames answered from memory; older ones are read from the journal.</summary>
    public const int FramesHeld = 512;

    readonly List<Placed> _entries = [new(new BranchEntry(root.Selector, row), BytesOf(root.Frame))];
    readonly Dictionary<Bytes32, (ulong Number, Placed Placed, Frame? Frame)> _appended = [];
    readonly Dictionary<ulong, Frame> _frames = new() { [root.Number] = root.Frame };
    ulong _firstFrame = root.Number;

    /// <summary>Number of the first frame whose entry is held.</summary>
    public ulong First { get; private set; } = root.Number;

    /// <summary>Number of the oldest frame that the reel holds; it stays on the branch, with all before it.</summary>
    public ulong Oldest { get; private set; } = root.Number;

    public ulong Head => First + (ulong)_entries.Count - 1;

    public Bytes32 HeadSelector => _entries[^1].Entry.Selector;

    /// <summary>The estimated journal size of the indexed frames.</summary>
    public long Bytes => _entries.Sum(placed => (long)placed.Bytes);

    /// <summary>A frame was stored; it may join the branch now or by a later reorg.</summary>
    public void Append(Bytes32 selector, Frame frame, long row)
        => _appended[selector] = (
            frame.Header.Number, new Placed(new BranchEntry(selector, row), BytesOf(frame)), frame);

    public void Change(HeadChangeStored change)
    {
        foreach (var undone in change.Undone)
        {
            Invariant.Require(HeadSelector == undone, "a change undoes the head's branch from its end");
            // It stays known: a later reorg may bring it back.
            _frames.Remove(Head, out var frame);
            _appended[undone] = (Head, _entries[^1], frame);
            _entries.RemoveAt(_entries.Count - 1);
        }
        foreach (var applied in change.Applied)
        {
            var known = _appended.Remove(applied, out var appended);
            Invariant.Require(known && appended.Number == Head + 1, "a change applies stored frames in order");
            _entries.Add(appended.Placed);
            if (appended.Frame is not { } frame)
                continue;
            _frames[appended.Number] = frame;
            _firstFrame = Math.Min(_firstFrame, appended.Number);
        }
        if (Head > (ulong)reelFrames)
            Oldest = Math.Max(Oldest, Head - (ulong)reelFrames);
        Forget();
    }

    /// <summary>Null if the entry has moved to the log; a default entry if the number is above the head.</summary>
    public BranchEntry? Find(ulong number)
        => number < First ? null : number > Head ? default(BranchEntry) : _entries[(int)(number - First)].Entry;

    public Frame? FrameOf(ulong number) => _frames.GetValueOrDefault(number);

    /// <summary>The first entries that are held.</summary>
    public BranchPart Part(int frames)
        => new(First, [.. _entries[..frames].Select(placed => placed.Entry)], 0, _entries[..frames].Sum(placed =>
            (long)placed.Bytes));

    /// <summary>Drops the oldest entries, once they are in the log.</summary>
    public void Drop(int frames)
    {
        _entries.RemoveRange(0, frames);
        First += (ulong)frames;
    }

    /// <summary>The entries that a reorg could still undo.</summary>
    public void Write(CanonicalWriter writer)
    {
        foreach (var placed in _entries[(int)(Oldest - First)..])
            placed.Entry.Write(writer);
    }

    /// <summary>Estimates the disk space of a frame and its related events. Measured with pages of 4 KiB.</summary>
    static int BytesOf(Frame frame) => 2_300 + (180 * frame.Body.Work.Count)
        + frame.Body.Requests.Sum(request => 200 + request.Body.Length)
        + frame.Body.Mesh.Sum(report => 120 + (33 * report.Entries.Count));

    void Forget()
    {
        while (_firstFrame + FramesHeld <= Head)
            _frames.Remove(_firstFrame++);
        if (_appended.Count <= reelFrames)
            return;
        foreach (var (selector, _) in _appended.Where(pair => pair.Value.Number < Oldest).ToArray())
            _appended.Remove(selector);
    }

    /// <param name="Bytes">The frame's estimated size in the journal.</param>
    readonly record struct Placed(BranchEntry Entry, int Bytes);
}
