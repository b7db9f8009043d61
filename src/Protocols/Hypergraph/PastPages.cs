using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>A shard at a cut, told from beginning to end in pages that are made when their turn comes. It stays as it
/// was while the shard goes on.</summary>
/// <param name="past">Without ops.</param>
/// <param name="atoms">At its cut.</param>
public sealed class PastPages(ShardPast past, AtomMap atoms)
{
    readonly IEnumerator<Op> _ops = atoms.All().SelectMany(static atom => atom.Ops).GetEnumerator();
    bool? _hasMore;

    public VersionVector Versions { get; } = past.Versions;

    /// <summary>Ops in the pages so far.</summary>
    public uint Told { get; private set; }

    public bool HasMore => _hasMore ??= _ops.MoveNext();

    /// <summary>About as many ops as fit, at least one when there is one.</summary>
    public ShardPast Next(int bytesMax) => past with { Ops = OpSequence.Of(Take(bytesMax)) };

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
