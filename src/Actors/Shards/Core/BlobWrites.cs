using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>The copies of other members' blobs that are being stored. A blob can arrive twice, and on a slow disk the
/// second copy may be stored only after the first was deleted. Thread-safe.</summary>
sealed class BlobWrites
{
    readonly Lock _gate = new();
    readonly Dictionary<Bytes32, (int Writers, Action<Bytes32>? DeleteAgain)> _open = [];

    /// <returns>To be disposed when the write has ended.</returns>
    public IDisposable Begin(params Bytes32[] hashes)
    {
        lock (_gate)
        {
            foreach (var hash in hashes)
            {
                var (writers, deleteAgain) = _open.GetValueOrDefault(hash);
                _open[hash] = (writers + 1, deleteAgain);
            }
        }
        return new OpenWrite(this, hashes);
    }

    /// <param name="deleteAgain">Called after each write of the blob that is still under way.</param>
    public void OnDeleting(Bytes32 hash, Action<Bytes32> deleteAgain)
    {
        lock (_gate)
        {
            if (_open.TryGetValue(hash, out var open))
                _open[hash] = (open.Writers, deleteAgain);
        }
    }

    void Finish(Bytes32 hash)
    {
        (int Writers, Action<Bytes32>? DeleteAgain) open;
        lock (_gate)
        {
            _open.Remove(hash, out open);
            if (open.Writers > 1)
                _open[hash] = (open.Writers - 1, open.DeleteAgain);
        }
        open.DeleteAgain?.Invoke(hash);
    }

    sealed class OpenWrite(BlobWrites writes, Bytes32[] hashes) : IDisposable
    {
        public void Dispose() => Array.ForEach(hashes, writes.Finish);
    }
}
