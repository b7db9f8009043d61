using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The store of a holder on a market: a separate <see cref="IHolderDisk"/> for each account, so that no
/// request can reach another account's pieces. Any call may throw <see cref="HolderDiskException"/>.</summary>
interface IAccountDisks
{
    long FreeBytes { get; }

    /// <summary>The operator's durable decision to leave the market.</summary>
    bool IsLeaving { get; set; }

    IReadOnlyList<Bytes32> Accounts();

    IHolderDisk Open(Bytes32 account);

    /// <summary>Removes an account atomically. <see cref="Purge"/> frees its space.</summary>
    void Remove(Bytes32 account);

    /// <summary>May take long, and may run on any thread.</summary>
    void Purge();
}
