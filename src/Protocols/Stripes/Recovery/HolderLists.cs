using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The piece lists of the holders that answered a restore.</summary>
sealed class HolderLists
{
    readonly SortedDictionary<Bytes32, (PieceList Pieces, HashSet<Bytes32> Damaged)> _lists = [];

    public void Add(Bytes32 holder, PieceList pieces, IEnumerable<Bytes32> damaged)
        => _lists[holder] = (pieces, [.. damaged]);

    public bool Contains(Bytes32 holder) => _lists.ContainsKey(holder);

    /// <summary>Whether the holder answered, and its list lacks the piece.</summary>
    public bool Omits(Bytes32 holder, Bytes32 root)
        => _lists.TryGetValue(holder, out var list) && !list.Pieces.Contains(root);

    /// <summary>For each piece, a holder that lists it as intact; the recorded one if possible.</summary>
    public Bytes32?[] Locate(Stripe stripe) => [.. stripe.Roots.Zip(stripe.Holders!, (root, recorded) => _lists.Keys
        .Prepend(recorded).Where(holder => Serves(holder, root)).Cast<Bytes32?>().FirstOrDefault())];

    public bool CanRead(Stripe stripe) => Locate(stripe).Count(static holder => holder is not null) >= stripe.K;

    bool Serves(Bytes32 holder, Bytes32 root)
        => _lists.TryGetValue(holder, out var list) && list.Pieces.Contains(root) && !list.Damaged.Contains(root);
}
