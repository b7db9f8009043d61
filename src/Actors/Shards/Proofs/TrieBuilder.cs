using Akka.Actor;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>Move the trie to another cut. Answer: <see cref="ContentHashed"/>.</summary>
sealed record MoveTrie(BlobChanges Changes, IReadOnlySet<Bytes32> Unheld);

/// <summary>No challenge needs an earlier version of the trie.</summary>
sealed record TrimTrie(long Version);

/// <summary>The only writer of a shard's <see cref="BlobTrie"/>. It reads and hashes each blob once, outside the shard
/// actor.</summary>
sealed class TrieBuilder : ReceiveActor
{
    readonly BlobTrie _trie;

    public TrieBuilder(BlobTrie trie, ShardSettings settings, IActorRef blobs)
    {
        _trie = trie;
        Receive<TrimTrie>(Trim);
        ReceiveAsync(Background.Handler<MoveTrie>(async move =>
        {
            var sender = Sender;
            var failure = await MoveAsync(move, new BlobHashing(settings, blobs));
            var version = failure is null ? trie.Current : null;
            sender.Tell(new ContentHashed(move.Changes.To.Cut, version, failure ?? "") { IsTrie = true });
        }));
    }

    public static Props Props(BlobTrie trie, ShardSettings settings, IActorRef blobs)
        => NodeProps.Of(() => new TrieBuilder(trie, settings, blobs));

    /// <returns>Why it failed, or null.</returns>
    async Task<string?> MoveAsync(MoveTrie move, BlobHashing hashing)
    {
        try
        {
            _trie.Stage(move.Changes, move.Unheld);
            var missing = await ApplyStagedAsync(hashing);
            _trie.Commit();
            return missing is { } hash ? $"block {hash.ToShortString()} is missing" : null;
        }
        catch (Exception e) when (e is IndexDamagedException or InvalidDataException)
        {
            return e.Message;
        }
    }

    /// <returns>The first blob that is unavailable, if any.</returns>
    async Task<Bytes32?> ApplyStagedAsync(BlobHashing hashing)
    {
        for (Bytes32? last = null; _trie.StagedAfter(last) is [_, ..] staged; last = staged[^1].Change.Key)
        {
            var edits = new List<BlobLeaf>();
            foreach (var ((key, blob), needsTree) in staged)
            {
                Background.Stopping.ThrowIfCancellationRequested();
                var tree = needsTree ? await hashing.TreeOfAsync(blob) : null;
                if (needsTree && tree is null)
                    break;
                edits.Add(new BlobLeaf(key, blob, tree));
            }
            _trie.Apply(edits);
            if (edits.Count < staged.Count)
                return staged[edits.Count].Change.Blob.Hash;
        }
        return null;
    }

    void Trim(TrimTrie trim)
    {
        try
        {
            _trie.FreeBefore(trim.Version);
        }
        catch (IndexDamagedException)
        {
            // The next move rebuilds it.
        }
    }
}
