using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>Selects the live atoms of a shard for a listing, and stops when it has enough. The trie is ordered by a
/// hash of the address, so a search by address may read every key, but it decodes only the matching atoms.</summary>
static class AtomListing
{
    /// <summary>For a shard with more atoms, a listing is a sample rather than the lowest keys.</summary>
    const int SortedMax = 1024;

    /// <param name="addressPrefix">Up to 64 hex digits.</param>
    /// <returns>Up to <paramref name="count"/> atoms, sorted by key.</returns>
    public static List<AtomHistory> Take(AtomMap atoms, string typePrefix, string addressPrefix, int count)
    {
        var filter = Statements.Type.StartsWith(typePrefix, StringComparison.Ordinal)
            ? AtomFilter.All
            : AtomFilter.NoStatements;
        var (low, high) = (Padded(addressPrefix, '0'), Padded(addressPrefix, 'f'));
        var found = atoms.Top.Atoms(atoms.Words, filter)
            .Where(atom => atom.Key.Id.Data.CompareTo(low) >= 0 && atom.Key.Id.Data.CompareTo(high) <= 0)
            .Select(atom => atom.Read(atoms.Words))
            .Where(atom => atom.IsAlive && atom.Content!.TypeIri.StartsWith(typePrefix, StringComparison.Ordinal));
        var sample = atoms.Top.Counts[filter] <= SortedMax ? found : found.Take(count);
        return [.. sample.OrderBy(static atom => atom.Key).Take(count)];
    }

    static Bytes32 Padded(string prefix, char digit) => new(Convert.FromHexString(prefix.PadRight(64, digit)));
}
