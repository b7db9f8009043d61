using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The accounts whose deals a holder reads at its next poll. The chain has no index by holder, so a holder
/// learns of a new deal when the account calls.</summary>
sealed class DealLookups
{
    public const int StrangersMax = 128;

    /// <summary>An account calls before its deal is final.</summary>
    const int LookupsPerStranger = 8;

    readonly SortedSet<Bytes32> _served = [];
    List<(Bytes32 Account, Bytes32 Caller, int Left)> _strangers = [];

    public bool IsEmpty => _served.Count + _strangers.Count == 0;

    public void Add(Bytes32 account) => _served.Add(account);

    /// <summary>Keys are free, so a caller has one entry, and the oldest entry gives way.</summary>
    public void AddStranger(Bytes32 account, Bytes32 caller)
    {
        _strangers.RemoveAll(one => one.Account == account || one.Caller == caller);
        if (_strangers.Count == StrangersMax)
            _strangers.RemoveAt(0);
        _strangers.Add((account, caller, LookupsPerStranger));
    }

    public Bytes32[] Take()
    {
        Bytes32[] accounts = [.. _served.Union(_strangers.Select(static one => one.Account))];
        _served.Clear();
        _strangers = [.. _strangers.Where(static one => one.Left > 1)
            .Select(static one => one with { Left = one.Left - 1 })];
        return accounts;
    }
}
