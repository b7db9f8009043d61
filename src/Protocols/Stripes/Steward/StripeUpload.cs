using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Some pieces of a stripe on their way to holders.</summary>
/// <param name="holders">Where each piece is now.</param>
/// <param name="indexes">The pieces that need a holder.</param>
sealed class StripeUpload(Stripe stripe, IEnumerable<Bytes32> holders, IEnumerable<int> indexes)
{
    readonly SortedSet<int> _open = [.. indexes];

    public Stripe Stripe => stripe;

    /// <summary>The next value of the holders register.</summary>
    public Bytes32[] Holders { get; } = [.. holders];

    /// <summary>The chosen holders of pieces that are not stored yet.</summary>
    public SortedDictionary<int, Bytes32> Targets { get; } = [];

    /// <summary>The verified content of pieces, by index.</summary>
    public SortedDictionary<int, ReadOnlyMemory<byte>> Pieces { get; } = [];

    public bool IsComplete => _open.Count == 0;

    /// <summary>The holders that have or will have one of the other pieces.</summary>
    public Bytes32[] Occupied => [.. Holders.Where((_, index) => !_open.Contains(index)), .. Targets.Values];

    /// <summary>Encodes a new stripe.</summary>
    public static StripeUpload Create(
        Stripe blank, PieceMask mask, IReadOnlyList<ReadOnlyMemory<byte>> blocks, IReadOnlyList<Bytes32> targets)
    {
        var pieces = StripeCodec.Encode(new ErasureCode(blank.K, targets.Count), mask, blocks);
        var upload = new StripeUpload(
            blank with { PieceLength = pieces[0].Length, Roots = [.. pieces.Select(one => StripeCodec.RootOf(one))] },
            targets, Enumerable.Range(0, pieces.Length));
        for (var index = 0; index < pieces.Length; index++)
            (upload.Targets[index], upload.Pieces[index]) = (targets[index], pieces[index]);
        return upload;
    }

    public PieceEntry EntryOf(int index) => new(stripe.Roots[index], stripe.PieceLength);

    /// <summary>Chooses holders for as many open pieces as possible.</summary>
    public void Assign(PiecePlacement placement, PiecePurpose purpose)
    {
        Targets.Clear();
        foreach (var index in _open)
        {
            if (placement.Take(stripe.Code, stripe.PieceLength, Occupied, purpose) is { } target)
                Targets[index] = target;
        }
    }

    public Shortfall? Shortage(PiecePlacement placement, PiecePurpose purpose)
        => placement.Shortage(stripe.Code, stripe.PieceLength, Occupied, purpose);

    /// <summary>Computes the open pieces if k others were read. Only pieces with the right root are kept.</summary>
    public void Rebuild(PieceMask mask)
    {
        if (Pieces.Count < stripe.K)
            return;
        int[] wanted = [.. _open];
        var rebuilt = StripeCodec.Rebuild(mask, [.. Pieces.Take(stripe.K).Select(one => (one.Key, one.Value))], wanted);
        Pieces.Clear();
        foreach (var (index, piece) in wanted.Zip(rebuilt))
        {
            if (StripeCodec.RootOf(piece) == stripe.Roots[index])
                Pieces[index] = piece;
        }
    }

    /// <summary>The piece's target has signed a list that contains it.</summary>
    public void OnStored(int index)
    {
        Targets.Remove(index, out Holders[index]);
        _open.Remove(index);
    }
}
