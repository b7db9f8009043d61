using Akka.Actor;
using QuilActors.Protocols.Hypergraph;

namespace QuilActors.Actors.Shards;

/// <summary>One pass over the blobs that the serving shards reference. It holds no shard state between pages, and
/// begins again after a split or merge. One call at a time.</summary>
sealed class BlobWalk(ShardSettings settings, IActorRef region, uint shard = 0, ulong position = 0)
{
    readonly Queue<(uint Shard, ulong Position, BlobRef Blob)> _page = new();
    (uint Shard, ulong Position)? _next = (shard, position);

    /// <summary>Where to resume; null at the end.</summary>
    public (uint Shard, ulong Position)? Cursor => _page.TryPeek(out var first) ? (first.Shard, first.Position) : _next;

    /// <summary>The rest of the current page, which may be empty; null while its shard does not run.</summary>
    /// <exception cref="AskTimeoutException">The shard did not answer.</exception>
    public async Task<IEnumerable<BlobRef>?> PeekAsync()
    {
        if (_page.Count == 0 && _next is var (number, from))
        {
            switch (await region.Ask<object>(new GetAtomMap(number), settings.RequestDeadline))
            {
                case ShardRedirect others:
                    _next = (others.Placement.First, 0);
                    break;
                case AtomMap atoms:
                    var page = BlobPage.Of(atoms, settings.Rules, from);
                    foreach (var (at, blob) in page.Blobs)
                        _page.Enqueue((number, at, blob));
                    _next = page.Next is { } next ? (number, next)
                        : settings.Placement().Around(number).Has(number + 1) ? (number + 1, 0UL) : null;
                    break;
                default:
                    return null;
            }
        }
        return _page.Select(static one => one.Blob);
    }

    public void Advance(int blobs)
    {
        for (var i = 0; i < blobs; i++)
            _page.Dequeue();
    }
}
