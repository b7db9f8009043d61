using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit;

/// <summary>The store of a simulated holder on a market.</summary>
sealed class MemoryAccountDisks : IAccountDisks
{
    public SortedDictionary<Bytes32, MemoryHolderDisk> Disks { get; } = [];

    public long FreeBytes { get; set; } = 1L << 40;

    public bool IsLeaving { get; set; }

    public IReadOnlyList<Bytes32> Accounts() => [.. Disks.Keys];

    public IHolderDisk Open(Bytes32 account)
        => Disks.TryGetValue(account, out var disk) ? disk : Disks[account] = new MemoryHolderDisk();

    public void Remove(Bytes32 account) => Disks.Remove(account);

    public void Purge()
    {
        // Removing has already freed the memory.
    }
}
