using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Tracks a holder's pieces that its deal does not list: those being written, those that wait for an
/// amendment, those bound for the trash, and those that it cannot explain. It is not durable; the scrub finds them
/// again after a restart.</summary>
sealed class UnlistedPieces(HolderLog log)
{
    static readonly TimeSpan AmendmentWait = TimeSpan.FromHours(1);

    readonly Dictionary<Bytes32, (int Length, Instant Until, bool IsUpload)> _waiting = [];
    readonly Queue<(Bytes32 Root, Instant Until)> _expiries = new();
    readonly List<Bytes32> _writing = [];
    readonly SortedSet<Bytes32> _garbage = [.. log.Dropped];
    long _waitingBytes;

    /// <summary>Files without a record. The list may be old, so they stay until someone lists or drops them.</summary>
    public PieceList Kept { get; private set; } = PieceList.Empty;

    public long WritingBytes { get; private set; }

    /// <summary>The size of all that are not bound for the trash.</summary>
    public long Bytes => WritingBytes + _waitingBytes + Kept.Bytes;

    public int Count => _waiting.Count + _writing.Count + Kept.Count;

    public bool Contains(Bytes32 root) => _waiting.ContainsKey(root) || Kept.Contains(root);

    /// <summary>Whether exactly this piece was verified for a member, so that an amendment may list it.</summary>
    public bool CanList(PieceEntry piece)
        => _waiting.TryGetValue(piece.Root, out var waiting) && waiting.Length == piece.Length;

    public void BeginWrite(PieceEntry piece)
    {
        _writing.Add(piece.Root);
        WritingBytes += piece.Length;
    }

    public void EndWrite(PieceEntry piece)
    {
        _writing.Remove(piece.Root);
        WritingBytes -= piece.Length;
    }

    /// <param name="isUpload">The file is new, so no list has ever promised it.</param>
    public void AwaitAmendment(PieceEntry piece, Instant now, bool isUpload)
    {
        isUpload |= _waiting.GetValueOrDefault(piece.Root).IsUpload;
        Remove(piece.Root);
        _waiting.Add(piece.Root, (piece.Length, now + AmendmentWait, isUpload));
        _expiries.Enqueue((piece.Root, now + AmendmentWait));
        _waitingBytes += piece.Length;
    }

    /// <summary>Keeps those of these files that nothing else accounts for.</summary>
    public void Keep(IEnumerable<PieceEntry> files) => Kept = Kept.With(new PieceChanges([.. files.Where(file
        => file.Length is > 0 and <= PieceEntry.BytesMax && !log.Keeps(file.Root) && !_waiting.ContainsKey(file.Root)
            && !_garbage.Contains(file.Root) && !_writing.Contains(file.Root))], []));

    public void Remove(Bytes32 root)
    {
        _garbage.Remove(root);
        if (_waiting.Remove(root, out var waiting))
            _waitingBytes -= waiting.Length;
        if (Kept.Contains(root))
            Kept = Kept.With(new PieceChanges([], [root]));
    }

    public void Discard(Bytes32 root)
    {
        Remove(root);
        _garbage.Add(root);
    }

    public void DiscardKept()
    {
        _garbage.UnionWith(Kept.Select(static piece => piece.Root));
        Kept = PieceList.Empty;
    }

    /// <summary>A piece to move to the trash before any further write begins.</summary>
    public Bytes32? TakeGarbage(Instant now)
    {
        while (_expiries.TryPeek(out var next) && next.Until <= now)
        {
            _expiries.Dequeue();
            if (!_waiting.TryGetValue(next.Root, out var waiting) || waiting.Until > now)
                continue;
            Remove(next.Root);
            if (waiting.IsUpload)
                _garbage.Add(next.Root);
            else
                Keep([new PieceEntry(next.Root, waiting.Length)]);
        }
        var found = _garbage.Where(root => !_writing.Contains(root)).Cast<Bytes32?>().FirstOrDefault();
        if (found is { } garbage)
            _garbage.Remove(garbage);
        return found;
    }
}
