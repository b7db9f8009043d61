using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A steward's copy of a holder's piece list, and what it knows about the state of those pieces.</summary>
sealed class HolderInventory
{
    const int SuspectsMax = 4;

    readonly SortedSet<Bytes32> _failed = [];
    HashSet<Bytes32> _reported = [];
    Queue<IEnumerable<Bytes32>> _changed = new();
    Queue<PieceEntry> _unverified = new();

    public Deal Deal { get; private set; } = Deal.None;

    public bool IsKnown { get; private set; }

    public long Bytes => Deal.Pieces.Bytes;

    public int DamagedCount => Math.Max(_failed.Count, _reported.Count);

    public int UnverifiedCount => _unverified.Count;

    /// <summary>The pieces that failed a read or an audit.</summary>
    public IReadOnlyCollection<Bytes32> Failed => _failed;

    /// <summary>The pieces that the holder itself considers damaged.</summary>
    public IReadOnlyCollection<Bytes32> Reported => _reported;

    /// <summary>Pieces to read at the next poll, because reading them timed out or a reader complained.</summary>
    public SortedSet<Bytes32> Suspects { get; } = [];

    /// <summary>Listed pieces that belong to no stripe of the catalog.</summary>
    public SortedSet<Bytes32> Unknown { get; } = [];

    /// <summary>Pieces of no known stripe that the holder says it keeps outside its list.</summary>
    public SortedSet<Bytes32> Unlisted { get; } = [];

    /// <summary>Pieces of removed stripes, and unlisted ones that are damaged.</summary>
    public SortedSet<Bytes32> Leftovers { get; } = [];

    /// <summary>The unknown and unlisted pieces that an operator has given up.</summary>
    public SortedSet<Bytes32> Pruned { get; } = [];

    /// <summary>The signed list has pieces that another state of the account may need.</summary>
    public bool HasUnexplained => !Unknown.All(Pruned.Contains);

    public bool Contains(Bytes32 root) => Deal.Pieces.Contains(root);

    public bool IsDamaged(Bytes32 root) => _failed.Contains(root) || _reported.Contains(root);

    /// <summary>Those of the roots that are listed.</summary>
    public PieceEntry[] EntriesOf(IEnumerable<Bytes32> roots)
        => [.. roots.Where(Contains).Select(root => new PieceEntry(root, Deal.Pieces.LengthOf(root)!.Value))];

    public void OnListed(Deal deal, IReadOnlyList<Bytes32> damaged)
    {
        var before = Deal;
        (Deal, IsKnown) = (deal, true);
        if (deal.Manifest != before.Manifest)
        {
            _changed.Enqueue(Difference(deal.Pieces, before.Pieces));
            Forget([.. Difference(before.Pieces, deal.Pieces)]);
        }
        _reported.SymmetricExceptWith(damaged);
        if (_reported.Count > 0)
            _changed.Enqueue(_reported);
        _reported = [.. damaged];
    }

    public void OnAmended(Deal deal, PieceChanges changes)
    {
        Deal = deal;
        Forget([.. changes.Added.Select(static piece => piece.Root), .. changes.Dropped]);
    }

    /// <returns>False if the piece is not listed, or has failed before.</returns>
    public bool MarkDamaged(Bytes32 root)
    {
        if (!Contains(root) || !_failed.Add(root))
            return false;
        _changed.Enqueue([root]);
        return true;
    }

    public void MarkIntact(Bytes32 root)
    {
        if (_failed.Remove(root))
            _changed.Enqueue([root]);
    }

    public void Suspect(Bytes32 root)
    {
        if (Suspects.Count < SuspectsMax && !IsDamaged(root))
            Suspects.Add(root);
    }

    /// <summary>Schedules a read of every piece, unless one is under way.</summary>
    public void VerifyAll()
    {
        if (_unverified.Count == 0)
            _unverified = new(Deal.Pieces);
    }

    public IEnumerable<PieceEntry> Unverified() => _unverified;

    public void OnVerified(int count)
    {
        for (; count > 0; count--)
            _unverified.Dequeue();
        if (_unverified.Count == 0)
            _unverified.TrimExcess();
    }

    /// <summary>These pieces have a stripe, or are gone.</summary>
    public void OnExplained(IReadOnlyList<Bytes32> roots)
    {
        Unknown.ExceptWith(roots);
        Unlisted.ExceptWith(roots);
        Pruned.ExceptWith(roots);
        Leftovers.ExceptWith(roots);
    }

    public void TouchAll() => _changed.Enqueue(Difference(Deal.Pieces, PieceList.Empty));

    /// <summary>The pieces that came, went, failed or recovered since the last call.</summary>
    public IEnumerable<Bytes32> TakeChanged()
    {
        (var changed, _changed) = (_changed, new());
        return changed.SelectMany(static roots => roots);
    }

    static IEnumerable<Bytes32> Difference(PieceList list, PieceList other)
        => list.Root == other.Root ? [] : list.Select(static piece => piece.Root).Where(root => !other.Contains(root));

    void Forget(Bytes32[] roots)
    {
        _failed.ExceptWith(roots);
        _reported.ExceptWith(roots);
        OnExplained(roots);
        _changed.Enqueue(roots);
    }
}
