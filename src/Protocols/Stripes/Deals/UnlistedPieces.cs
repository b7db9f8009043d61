using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Tracks a holder's pieces that its deal does not list: those being written, those that wait for an
/// amendment, and those to delete. It is not durable; the scrub finds them again after a restart.</summary>
sealed class UnlistedPieces
{
    public static readonly TimeSpan KeptFor = TimeSpan.FromHours(1);

    readonly Dictionary<Bytes32, (int Length, Instant Until, bool IsVerified)> _waiting = [];
    readonly Queue<(Bytes32 Root, Instant Until)> _expiries = new();
    readonly List<Bytes32> _writing = [];
    readonly SortedSet<Bytes32> _garbage = [];
    Instant? _firstWrite;

    /// <summary>The size of those that are being written or wait.</summary>
    public long Bytes { get; private set; }

    public int Count => _waiting.Count + _writing.Count;

    public bool Contains(Bytes32 root) => _waiting.ContainsKey(root);

    /// <summary>Whether a member has put exactly this piece, so that an amendment may list it.</summary>
    public bool CanList(PieceEntry piece)
        => _waiting.TryGetValue(piece.Root, out var waiting) && waiting.IsVerified && waiting.Length == piece.Length;

    /// <summary>Nothing expires until the account shows that it is running: if the list was lost or rolled back, a
    /// restore may need the pieces that it lacks.</summary>
    public void OnWriteRequest(Instant now) => _firstWrite ??= now;

    public void BeginWrite(PieceEntry piece)
    {
        _writing.Add(piece.Root);
        Bytes += piece.Length;
    }

    public void EndWrite(PieceEntry piece)
    {
        _writing.Remove(piece.Root);
        Bytes -= piece.Length;
    }

    public void Add(PieceEntry piece, Instant now, bool isVerified)
    {
        if (!isVerified && (Contains(piece.Root) || _garbage.Contains(piece.Root)))
            return;
        Remove(piece.Root);
        _waiting.Add(piece.Root, (piece.Length, now + KeptFor, isVerified));
        _expiries.Enqueue((piece.Root, now + KeptFor));
        Bytes += piece.Length;
    }

    public void Remove(Bytes32 root)
    {
        _garbage.Remove(root);
        if (_waiting.Remove(root, out var waiting))
            Bytes -= waiting.Length;
    }

    public void Discard(Bytes32 root)
    {
        Remove(root);
        _garbage.Add(root);
    }

    /// <summary>A piece to delete before any further write begins.</summary>
    public Bytes32? TakeGarbage(Instant now)
    {
        while (now - _firstWrite >= KeptFor && _expiries.TryPeek(out var next) && next.Until <= now)
        {
            _expiries.Dequeue();
            if (_waiting.TryGetValue(next.Root, out var waiting) && waiting.Until <= now)
                Discard(next.Root);
        }
        var found = _garbage.Where(root => !_writing.Contains(root)).Cast<Bytes32?>().FirstOrDefault();
        if (found is { } garbage)
            _garbage.Remove(garbage);
        return found;
    }
}
