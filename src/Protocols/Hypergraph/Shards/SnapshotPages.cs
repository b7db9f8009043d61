using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>A snapshot reader: produces the pages of a shard snapshot lazily and in order. Later writes to the shard do
/// not affect it.</summary>
/// <param name="past">The snapshot header, without ops.</param>
/// <param name="atoms">The atoms at its cut.</param>
sealed class SnapshotPages(ShardSnapshot past, AtomMap atoms)
{
    readonly IEnumerator<Op> _ops = atoms.All().SelectMany(static atom => atom.Ops).GetEnumerator();
    bool? _hasMore;

    public VersionVector Versions { get; } = past.Versions;

    /// <summary>Ops in the pages so far.</summary>
    public uint Told { get; private set; }

    public bool HasMore => _hasMore ??= _ops.MoveNext();

    /// <summary>The next page: about as many ops as fit, but at least one if any is left.</summary>
    public ShardSnapshot Next(int bytesMax) => past with { Ops = OpSequence.Of(Take(bytesMax)) };

    IEnumerable<Op> Take(long bytesMax)
    {
        for (var bytes = 0L; HasMore; Told++, _hasMore = null)
        {
            var size = _ops.Current.Body.Size + Bytes32.Length + Op.CoveredBytesMin;
            if (bytes > 0 && bytes + size > bytesMax)
                break;
            bytes += size;
            yield return _ops.Current;
        }
    }
}
