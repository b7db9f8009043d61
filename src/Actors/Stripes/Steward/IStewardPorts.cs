using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Everything that a <see cref="Steward"/> uses of its node. A call that needs the catalog or other members
/// may throw <see cref="StorageUnavailableException"/>.</summary>
interface IStewardPorts
{
    /// <summary>The member's name.</summary>
    string Name { get; }

    /// <summary>The member's public key.</summary>
    Bytes32 Key { get; }

    uint AccountEpoch { get; }

    /// <summary>The level of the genesis, and the one that decides the formats now.</summary>
    (int First, int Now) Level { get; }

    RecoveryCipher Cipher { get; }

    StorageTuning Tuning { get; }

    HolderClient Holders { get; }

    /// <inheritdoc cref="Clock.Steady"/>
    Instant Steady { get; }

    /// <inheritdoc cref="Clock.Agreed"/>
    Instant? Agreed { get; }

    Bytes32 RandomId();

    PieceMask MaskOf(Bytes32 stripe);

    /// <summary>Reads this member's catalog, which may be behind, and may have writes that no majority has.</summary>
    Task<T> QueryAsync<T>(Func<StripeCatalog, T> query);

    /// <summary>Catches up with everything that a majority had before the call.</summary>
    Task SyncAsync();

    /// <summary>Waits until a majority has everything that earlier queries saw.</summary>
    Task ReplicateAsync();

    /// <summary>Throws if the catalog takes one of these blocks for deleted although a shard has its atom.</summary>
    Task ConfirmDeletedAsync(IEnumerable<BlobRef> blocks);

    /// <summary>Returns once a majority has the ops. After a failure, each may still take effect at any time.</summary>
    Task WriteAsync(IReadOnlyList<OpBody> ops);

    /// <summary>The verified bytes of a block, striped or not; empty if it cannot be read now.</summary>
    Task<ReadOnlyMemory<byte>> ReadBlockAsync(BlobRef block);
}
