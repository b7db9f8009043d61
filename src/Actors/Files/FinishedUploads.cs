using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>A FIFO cache of the responses to finished uploads, which makes completion idempotent without keeping the
/// upload.</summary>
sealed class FinishedUploads
{
    /// <summary>Clients retry within seconds; at most this many uploads finish in that time.</summary>
    public const int Max = 1024;

    readonly Dictionary<Bytes32, object> _answers = [];
    readonly Queue<Bytes32> _order = new();

    public int Count => _order.Count;

    public void Add(Bytes32 uploadId, object answer)
    {
        if (!_answers.TryAdd(uploadId, answer))
            return;
        _order.Enqueue(uploadId);
        if (_order.Count > Max)
            _answers.Remove(_order.Dequeue());
    }

    public object? Find(Bytes32 uploadId) => _answers.GetValueOrDefault(uploadId);
}
