using QuilActors.Protocols.Hypergraph;

namespace QuilActors.Storage.Ports;

/// <summary>The LSM store: files for the atoms that a shard does not keep in memory. The journal can rebuild
/// them.</summary>
interface ILsmStore
{
    /// <summary>Opens a shard's files for one incarnation of its actor.</summary>
    /// <param name="shard">Its number.</param>
    /// <param name="onDamage">Called once, on any thread, before a reader throws.</param>
    ILsmFiles Open(uint shard, Action onDamage);

    /// <summary>Deletes the files of a retired shard.</summary>
    void Remove(uint shard);

    /// <summary>Deletes the files of all shards with lower numbers.</summary>
    void RemoveBefore(uint shard);
}

/// <summary>One shard's LSM files: sorted runs and their manifest. A run that no manifest lists is deleted once it is
/// unused. Thread-safe.</summary>
interface ILsmFiles : IDisposable
{
    /// <summary>Damage was found, or <see cref="Discard"/> was called.</summary>
    bool IsDiscarded { get; }

    /// <summary>The last confirmed manifest; null if it is missing or unusable.</summary>
    LsmManifest? TakeFound();

    /// <summary>Starts a new sorted run.</summary>
    /// <exception cref="IOException">Also thrown by the returned output.</exception>
    IAtomOutput Create();

    /// <summary>Writes a manifest, after its files, without committing it.</summary>
    /// <exception cref="IOException">The committed manifest is unchanged.</exception>
    void Propose(LsmManifest list);

    /// <summary>Commits the last proposed manifest, which the next start will load.</summary>
    void Confirm();

    /// <summary>Discards the manifest, so that the next start finds none.</summary>
    void Discard();

    /// <summary>Runs long work in the background.</summary>
    Task<T> RunAsync<T>(Func<T> work);
}
