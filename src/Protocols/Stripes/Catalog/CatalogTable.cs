using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The tables that share the catalog's index. Each value is the first byte of its keys.</summary>
enum CatalogRow : byte
{
    /// <summary>Block hash and atom address; the value is the atom's timestamp, or empty once it is marked.</summary>
    BlockAtom,

    /// <summary>Timestamp, block hash and atom address; the value is the size.</summary>
    Unstriped,
    StripeOfBlock,
    StripeOfPiece,
    Changed,
    Stripe,
}

/// <summary>The rows of one kind in an index.</summary>
readonly struct CatalogTable(IndexDatabase database, CatalogRow kind)
{
    readonly OrderedIndex _rows = database.Table("catalog");

    public static byte[] Pair(Bytes32 first, Bytes32 second) => [.. first.ToArray(), .. second.ToArray()];

    public byte[]? Get(byte[] key) => _rows.Find([(byte)kind, .. key]);

    public void Set(byte[] key, byte[] value) => _rows.Put([(byte)kind, .. key], value);

    public void Remove(byte[] key) => _rows.Remove([(byte)kind, .. key]);

    /// <summary>The rows with a prefix, which the returned keys and <paramref name="from"/> omit.</summary>
    public IEnumerable<(byte[] Key, byte[] Value)> Under(byte[] prefix, byte[]? from = null)
    {
        byte[] start = [(byte)kind, .. prefix];
        return _rows.Scan(start, from is null ? null : [.. start, .. from])
            .Select(row => (row.Key[start.Length..], row.Value));
    }
}
