using QuilActors.Protocols.Hypergraph.Shelves;

namespace QuilActors.Storage.Ports;

/// <summary>Where shards keep the atoms that are too many for memory. Nothing is there that their journals have not.
/// </summary>
public interface IShelfStore
{
    /// <summary>For one life of a shard's actor.</summary>
    /// <param name="shard">Its number.</param>
    /// <param name="onDamage">Called once, on any thread, before a reader throws.</param>
    IShelfFiles Open(uint shard, Action onDamage);

    /// <summary>Deletes the files of a shard that is no more.</summary>
    void Remove(uint shard);

    /// <summary>The same for all shards with lower numbers.</summary>
    void RemoveBefore(uint shard);
}

/// <summary>The files of one shard. One that no list names goes when nobody has it any more. Any thread may call.
/// </summary>
public interface IShelfFiles : IDisposable
{
    /// <summary>Damage was found, or <see cref="Discard"/> was called.</summary>
    bool IsDiscarded { get; }

    /// <summary>The list that was confirmed last; null when there is none, or none that can be used.</summary>
    ShelfList? TakeFound();

    /// <exception cref="IOException">From the output too.</exception>
    IAtomOutput Create();

    /// <summary>Stores a list, after its files, without making it count.</summary>
    /// <exception cref="IOException">The one that counts stays.</exception>
    void Propose(ShelfList list);

    /// <summary>The next start finds the list that was proposed last.</summary>
    void Confirm();

    /// <summary>The next start finds none.</summary>
    void Discard();

    /// <summary>For work of seconds.</summary>
    Task<T> RunAsync<T>(Func<T> work);
}
