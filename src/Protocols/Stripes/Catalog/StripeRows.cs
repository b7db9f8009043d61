using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The catalog's rows of stripes, with reverse indexes from their blocks and pieces.</summary>
sealed class StripeRows(IndexDatabase index)
{
    readonly CatalogTable _stripes = new(index, CatalogRow.Stripe);
    readonly CatalogTable _blocks = new(index, CatalogRow.StripeOfBlock);
    readonly CatalogTable _pieces = new(index, CatalogRow.StripeOfPiece);
    readonly IndexCounter _count = index.Counter("stripes");

    public long Count => _count.Value;

    public Stripe? Find(Bytes32 id) => _stripes.Get(id.ToArray()) is { } row ? Decode(row) : null;

    public IEnumerable<Stripe> After(Bytes32? id)
        => _stripes.Under([], id is { } last ? [.. last.ToArray(), 0] : []).Select(static row => Decode(row.Value));

    public IEnumerable<Bytes32> Listing(Bytes32 block)
        => _blocks.Under(block.ToArray()).Select(static row => new Bytes32(row.Key));

    public Bytes32? OfPiece(Bytes32 root)
        => _pieces.Under(root.ToArray()).Select(static row => (Bytes32?)new Bytes32(row.Key)).FirstOrDefault();

    /// <param name="stripe">Null to remove it.</param>
    /// <returns>Whether anything changed.</returns>
    public bool Set(Bytes32 id, Stripe? stripe, out Stripe? before)
    {
        var (old, row) = (_stripes.Get(id.ToArray()), stripe is null ? null : Fields.Join(stripe.Write));
        before = old is null ? null : Decode(old);
        if (old.AsSpan().SequenceEqual(row))
            return false;
        if (row is null) _stripes.Remove(id.ToArray());
        else _stripes.Set(id.ToArray(), row);
        if (before is null || stripe is null)
            Link(stripe ?? before!, isAdded: before is null);
        return true;
    }

    void Link(Stripe stripe, bool isAdded)
    {
        _count.Value += isAdded ? 1 : -1;
        foreach (var (table, name) in stripe.Blocks.Select(block => (_blocks, block.Hash))
            .Concat(stripe.Roots.Select(root => (_pieces, root))))
        {
            if (isAdded) table.Set(CatalogTable.Pair(name, stripe.Id), []);
            else table.Remove(CatalogTable.Pair(name, stripe.Id));
        }
    }

    static Stripe Decode(byte[] row) => Fields.Split(row, Stripe.Read);
}
