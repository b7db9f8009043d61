using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Orders;

/// <summary>A wallet's open orders and the newest that have ended. Requests are signed one at a time, oldest order
/// first, since two could take the same coin.</summary>
sealed class OrderBook : ICanonical<OrderBook>
{
    const int WaitingMax = 64, OpenMax = 1_024, EndedMax = 256;

    readonly List<TrackedOrder> _orders = [];
    ulong _nonce;

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<TrackedOrder> Orders => _orders;

    public IEnumerable<TrackedOrder> Open => _orders.Where(static order => order.IsOpen);

    public IEnumerable<TrackedOrder> Waiting => _orders.Where(static order => order.Status == OrderStatus.Waiting);

    /// <summary>Null while another order can be added.</summary>
    public string? WhyFull => Waiting.Count() >= WaitingMax ? $"{WaitingMax} orders are waiting; try again later"
        : Open.Count() >= OpenMax ? $"{OpenMax} orders are not final yet; `quil status` says what finality waits for"
        : null;

    public TrackedOrder Add(string description, OrderGoal goal)
    {
        _orders.Add(new((_orders.LastOrDefault()?.Id ?? 0) + 1, description, goal));
        foreach (var old in _orders.Where(static order => !order.IsOpen).SkipLast(EndedMax).ToList())
            _orders.Remove(old);
        return _orders[^1];
    }

    /// <returns>A request to sign and submit once the book is stored.</returns>
    public Request? Advance(BranchView view, Bytes32 filter, Bytes32 publicKey, Instant now)
    {
        foreach (var order in Open)
            order.Follow(view);
        if (Waiting.SelectMany(static order => order.Steps).Any(step => step.IsPending(view)))
            return null;
        foreach (var order in Waiting)
        {
            if (order.Plan(view) is not { } next)
                continue;
            _nonce = Math.Max(_nonce + 1, (ulong)now.UnixMilliseconds);
            var from = next.Body is Claim claim ? claim.Proof.Target.Number : view.ExecutedUpTo;
            var request = next.ToRequest(filter, _nonce, from + TrackedOrder.ExpiryFrames, publicKey);
            order.OnSigned(next, request, view);
            return request;
        }
        return null;
    }

    /// <summary>The request never left this node.</summary>
    public void OnRefused(Bytes32 hash, string reason) => _orders.ForEach(order => order.OnRefused(hash, reason));

    public static OrderBook Read(ref CanonicalReader reader)
    {
        var book = new OrderBook();
        book._orders.AddRange(Canonical.ReadList<TrackedOrder>(ref reader, int.MaxValue, sizeof(long)));
        return book;
    }

    public void Write(CanonicalWriter writer) => Canonical.WriteList(writer, _orders);
}
