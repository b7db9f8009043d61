using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Orders;

/// <summary>Decides when a pending request is sent: at once, and again whenever it should have taken effect.</summary>
sealed class ResendTimer(ulong frames)
{
    Dictionary<Bytes32, ulong> _dueAt = [];

    public List<Request> Due(IEnumerable<Request> pending, ulong frame)
    {
        var (due, next) = (new List<Request>(), new Dictionary<Bytes32, ulong>());
        foreach (var request in pending.Where(request => request.Expires > frame))
        {
            var hash = request.RequestHash();
            next[hash] = _dueAt.GetValueOrDefault(hash);
            if (next[hash] > frame)
                continue;
            next[hash] = frame + frames;
            due.Add(request);
        }
        _dueAt = next;
        return due;
    }

    /// <summary>No node has taken the request, so it is due at the next frame.</summary>
    public void OnFailed(Bytes32 hash, ulong frame) => _dueAt[hash] = frame + 1;
}
