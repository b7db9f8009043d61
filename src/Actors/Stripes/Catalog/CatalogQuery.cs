using Akka.Actor;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <summary>To a <see cref="CatalogActor"/>: run a function on the complete catalog, and answer with its result.
/// </summary>
sealed class CatalogQuery(Func<StripeCatalog, KnownAtoms, object> query)
{
    public static readonly TimeSpan Timeout = Deadlines.Claim;

    /// <exception cref="StorageUnavailableException">The catalog did not answer in time.</exception>
    public static async Task<T> AskAsync<T>(IActorRef catalog, Func<StripeCatalog, KnownAtoms, T> query)
    {
        try
        {
            var message = new CatalogQuery((stripes, atoms) => new Result<T>(query(stripes, atoms)));
            return (await catalog.Ask<Result<T>>(message, Timeout)).Value;
        }
        catch (AskTimeoutException)
        {
            throw new StorageUnavailableException("this node is still loading the stripes");
        }
    }

    public object Run(StripeCatalog catalog, KnownAtoms atoms) => query(catalog, atoms);

    sealed class Result<T>(T value)
    {
        public T Value => value;
    }
}
