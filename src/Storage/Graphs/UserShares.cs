using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Storage.Graphs;

/// <summary>A per-user concurrency limit. Excess requests wait in a per-user queue, so that one user cannot fill the
/// shared slots or the shared queue.</summary>
sealed class UserShares(int placesEach)
{
    readonly Dictionary<string, (FifoSemaphore Gate, int Requests)> _users = [];

    /// <returns>To be disposed once.</returns>
    /// <exception cref="GraphException">The user's queue is full.</exception>
    public async Task<IDisposable> EnterAsync(string user, CancellationToken cancel)
    {
        var gate = Count(user, 1);
        try
        {
            return new Share(this, user, await gate.EnterAsync(cancel));
        }
        catch (OperationCanceledException)
        {
            Count(user, -1);
            throw;
        }
    }

    FifoSemaphore Count(string user, int more)
    {
        lock (_users)
        {
            var (gate, requests) = _users.TryGetValue(user, out var known) ? known : (new FifoSemaphore(placesEach), 0);
            if ((requests += more) > placesEach + GraphDatabase.WaitingMax)
            {
                throw new GraphException(GraphFault.Unavailable,
                    $"{GraphDatabase.WaitingMax} queries of this user are already waiting", "try again");
            }
            if (requests == 0) _users.Remove(user);
            else _users[user] = (gate, requests);
            return gate;
        }
    }

    sealed class Share(UserShares shares, string user, IDisposable place) : IDisposable
    {
        public void Dispose()
        {
            place.Dispose();
            shares.Count(user, -1);
        }
    }
}
