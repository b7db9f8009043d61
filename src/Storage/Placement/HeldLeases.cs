using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Placement;

/// <summary>Tracks one holder's leases and their expiry on its monotonic clock. Thread-safe; loss callbacks run outside
/// the lock.</summary>
sealed class HeldLeases
{
    readonly Lock _gate = new();
    readonly SortedDictionary<int, Held> _held = [];
    TimeSpan _renewed;

    /// <summary>The leases still held, in shard order.</summary>
    public IReadOnlyList<Lease> All
    {
        get
        {
            lock (_gate)
                return [.. _held.Values.Select(static held => held.Lease)];
        }
    }

    /// <summary>When they count as lost unless renewed before; null when there is none.</summary>
    public TimeSpan? LostAt
    {
        get
        {
            lock (_gate)
                return _held.Count == 0 ? null : _renewed + LeaseTimes.LostAfter;
        }
    }

    /// <summary>Records an acquired lease. Any older lease of the shard is lost.</summary>
    /// <param name="shard">The shard.</param>
    /// <param name="epoch">The lease epoch.</param>
    /// <param name="owner">The holder's name.</param>
    /// <param name="begun">When the request was sent.</param>
    public Lease Add(ShardId shard, long epoch, string owner, TimeSpan begun)
    {
        var lost = new CancellationTokenSource();
        var lease = new Lease(shard, epoch, owner, lost.Token);
        Held? older;
        lock (_gate)
        {
            _held.Remove(shard.Number, out older);
            if (_held.Count == 0)
                _renewed = begun;
            _held.Add(shard.Number, new Held(lease, lost));
        }
        older?.Lost.Cancel();
        return lease;
    }

    /// <summary>Records the result of a renewal.</summary>
    /// <param name="asked">The leases in the request.</param>
    /// <param name="prolonged">The renewed shards; the others are lost.</param>
    /// <param name="begun">When the request was sent.</param>
    public void Renewed(IReadOnlyList<Lease> asked, IReadOnlySet<ShardId> prolonged, TimeSpan begun)
    {
        foreach (var lease in asked)
        {
            if (!prolonged.Contains(lease.Shard))
                Lose(lease);
        }
        lock (_gate)
            _renewed = begun > _renewed ? begun : _renewed;
    }

    /// <summary>Drops all leases if the last successful renewal is too old.</summary>
    public void Expire(TimeSpan now)
    {
        if (LostAt <= now)
            LoseAll();
    }

    /// <returns>False when it was lost before.</returns>
    public bool Lose(Lease lease)
    {
        Held? held;
        lock (_gate)
        {
            if (!_held.TryGetValue(lease.Shard.Number, out held) || held.Lease.Epoch != lease.Epoch)
                return false;
            _held.Remove(lease.Shard.Number);
        }
        held.Lost.Cancel();
        return true;
    }

    /// <summary>Nothing is held from now on.</summary>
    public void LoseAll()
    {
        foreach (var lease in All)
            Lose(lease);
    }

    sealed record Held(Lease Lease, CancellationTokenSource Lost);
}
