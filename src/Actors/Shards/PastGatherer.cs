using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Shelves;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>Adds up the pages of a past, from another replica or from the journal, in bounded memory. One thread at a
/// time.</summary>
/// <param name="versions">Of the past.</param>
/// <param name="files">Null: all stays in memory.</param>
sealed class PastGatherer(VersionVector versions, IShelfFiles? files, ShardSettings settings)
{
    long _loose;

    public VersionVector Versions => versions;

    public AtomMap Atoms { get; private set; } = AtomMap.Empty();

    /// <summary>Of all pages.</summary>
    public long Bytes { get; private set; }

    public void Add(ShardPast page)
    {
        Atoms = Atoms.With(page.Ops);
        Bytes += page.Ops.Length;
        if ((_loose += page.Ops.Length) < settings.LooseBytesMax || files is null)
            return;
        _loose = 0;
        try
        {
            Atoms = ShelfWriter.Write(Atoms, settings.Rules, files.Create());
        }
        catch (IOException)
        {
            // The shard tries again, and tells why it fails, once it has begun with them.
        }
    }

    /// <summary>Work on the atoms, beside the actors where there are files.</summary>
    public Task<T> RunAsync<T>(Func<T> work) => files?.RunAsync(work) ?? Task.FromResult(work());
}
