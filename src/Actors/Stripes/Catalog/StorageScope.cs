using Akka.Actor;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>The catalog or a majority of the members did not answer. The work may be retried.</summary>
sealed class StorageUnavailableException(string message) : Exception(message);

/// <summary>What the actors under /user/storage share.</summary>
/// <param name="Services">Null on a node without services.</param>
/// <param name="Catalog">A <see cref="CatalogActor"/>.</param>
sealed record StorageScope(
    NodePorts Ports, IActorRef Net, IActorRef Consensus, IActorRef Shards, IActorRef Files, IActorRef? Services,
    Func<AccountKeys> Keys, HolderClient Holders, IActorRef Catalog)
{
    /// <inheritdoc cref="AccountKeys.Account"/>
    public Bytes32 Account => Keys().Account;

    public PieceMask MaskOf(Bytes32 stripe) => new(Ports.ClusterKey.Span, stripe);

    /// <summary>Runs a short function in the catalog's actor once all shards are loaded. It sees every write and
    /// <see cref="SyncAsync"/> that completed before. Its result must not be lazy.</summary>
    /// <exception cref="StorageUnavailableException">The catalog is still loading.</exception>
    public Task<T> QueryAsync<T>(Func<StripeCatalog, T> query) => QueryAsync((catalog, _) => query(catalog));

    /// <summary>The same, with the atoms that the catalog reflects at that moment.</summary>
    public Task<T> QueryAsync<T>(Func<StripeCatalog, KnownAtoms, T> query) => CatalogQuery.AskAsync(Catalog, query);

    /// <summary>Catches up with a majority of the members.</summary>
    /// <exception cref="StorageUnavailableException">There is none.</exception>
    public async Task SyncAsync()
    {
        try
        {
            if (await Shards.Ask<object>(new SyncShards(), Deadlines.Shards) is not ShardsSynced and var answer)
                throw new StorageUnavailableException((answer as ShardFailed)?.Reason ?? "the shards are restarting");
        }
        catch (AskTimeoutException)
        {
            throw new StorageUnavailableException("the shards did not answer in time");
        }
    }
}
