using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Replication;

/// <summary>A replica's table of advisory locks: one writer at a time has an atom. It is in memory only, and serves to
/// keep fenced writes from aborting each other.</summary>
sealed class AtomLockTable
{
    /// <summary>The expiry of a lock that is never released. A write holds one for seconds at most.</summary>
    public static readonly TimeSpan HeldMax = TimeSpan.FromSeconds(60);

    /// <summary>Claims at once; more are refused.</summary>
    public const int ClaimsMax = 4096;

    readonly SortedDictionary<Bytes32, Claim> _claims = [];

    public int Count => _claims.Count;

    /// <summary>Tries to lock the atom for a writer. Idempotent.</summary>
    /// <param name="atom">Data address of the atom.</param>
    /// <param name="writer">Key of the member that wants to write.</param>
    /// <param name="ticket">Identifies the write.</param>
    /// <param name="now">Local time.</param>
    public bool TryClaim(Bytes32 atom, Bytes32 writer, ulong ticket, Instant now)
    {
        if (_claims.TryGetValue(atom, out var held) && now < held.Until)
            return held.Writer == writer && held.Ticket == ticket;
        if (_claims.Count >= ClaimsMax)
            DropOld(now);
        if (_claims.Count >= ClaimsMax && held is null)
            return false;
        _claims[atom] = new Claim(writer, ticket, now + HeldMax);
        return true;
    }

    /// <summary>Grants or renews a claim that ends after the lease, on a monotonic clock.</summary>
    internal bool TryLease(Bytes32 atom, Bytes32 writer, ulong ticket, Instant now, TimeSpan lease)
    {
        if (!TryClaim(atom, writer, ticket, now))
            return false;
        _claims[atom] = new Claim(writer, ticket, now + lease);
        return true;
    }

    /// <summary>Releases a lock.</summary>
    /// <returns>Whether it was held until now.</returns>
    public bool Release(Bytes32 atom, Bytes32 writer, ulong ticket, Instant now)
    {
        if (!_claims.TryGetValue(atom, out var held) || held.Writer != writer || held.Ticket != ticket)
            return false;
        _claims.Remove(atom);
        return now < held.Until;
    }

    void DropOld(Instant now)
    {
        foreach (var (atom, _) in _claims.Where(pair => pair.Value.Until <= now).ToList())
            _claims.Remove(atom);
    }

    sealed record Claim(Bytes32 Writer, ulong Ticket, Instant Until);
}
