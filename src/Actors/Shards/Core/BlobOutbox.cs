using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>The newest blobs that this node has staged, which travel with the batches that name them. A replica asks
/// for one that has been evicted. Thread-safe.</summary>
sealed class BlobOutbox
{
    const int BytesMax = 2 << 20;

    readonly Lock _gate = new();
    readonly Dictionary<Bytes32, ReadOnlyMemory<byte>> _blobs = [];
    readonly Queue<SmallBlob> _inOrder = new();
    readonly HashSet<Bytes32> _full = [];
    int _bytes;

    public void Add(SmallBlob blob)
    {
        lock (_gate)
        {
            _blobs[blob.Hash] = blob.Data;
            _inOrder.Enqueue(blob);
            _bytes += blob.Data.Length;
            while (_bytes > BytesMax || _inOrder.Count > FencedAppend.BlobsMax)
            {
                var oldest = _inOrder.Dequeue();
                _blobs.Remove(oldest.Hash);
                _bytes -= oldest.Data.Length;
            }
        }
    }

    public List<ReadOnlyMemory<byte>> Of(IEnumerable<Batch> batches)
    {
        var named = batches.SelectMany(static batch => batch.Blobs).Select(static blob => blob.Hash).Distinct();
        lock (_gate)
            return [.. named.Where(_blobs.ContainsKey).Select(hash => _blobs[hash])];
    }

    /// <summary>False while one of these replicas lacks disk space. A batch whose blob they refuse would block all
    /// later ones, including deletions, so a majority must then store each blob first.</summary>
    public bool MaySendTo(IEnumerable<Bytes32> replicas)
    {
        lock (_gate)
            return !_full.Overlaps(replicas);
    }

    public void OnFull(Bytes32 replica)
    {
        lock (_gate)
            _full.Add(replica);
    }

    public void OnRoom(Bytes32 replica)
    {
        lock (_gate)
            _full.Remove(replica);
    }
}
