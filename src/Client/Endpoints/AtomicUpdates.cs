using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Client.Endpoints;

/// <summary>Sends atomic updates to a node, after checking once that it does not ignore the parameter, as programs
/// without transactions do.</summary>
/// <param name="send">Sends an update with the given value of <c>atomic</c>.</param>
sealed class AtomicUpdates(Func<string, string, CancellationToken, Task<(long Inserted, long Deleted)>> send)
{
    volatile bool _isUnderstood;

    /// <summary>Whether the endpoint has its own atomic updates. One that was written before there were any inherits
    /// the default, but may forward to a network without transactions.</summary>
    public static bool AreOfferedBy(ISparqlEndpoint endpoint) => endpoint is MemoryEndpoint
        || !endpoint.GetType().GetInterfaceMap(typeof(ISparqlEndpoint)).TargetMethods.Any(static method
            => method is { Name: nameof(ISparqlEndpoint.UpdateAtomicallyAsync), DeclaringType.IsInterface: true });

    /// <summary>Whether nothing was changed because there are no transactions yet.</summary>
    public static bool IsUnsupported(Exception fault)
        => fault.Message.StartsWith(AtomicRefusals.NoTransactions, StringComparison.Ordinal);

    public async Task<(long Inserted, long Deleted)> SendAsync(string update, CancellationToken cancel)
    {
        if (!_isUnderstood && !await RefusesInvalidValueAsync(cancel))
        {
            throw new GraphException(GraphFault.Unavailable, $"{AtomicRefusals.NoTransactions} a newer node",
                "upgrade all members, then run `quil upgrade finish`");
        }
        _isUnderstood = true;
        return await send("true", update, cancel);
    }

    async Task<bool> RefusesInvalidValueAsync(CancellationToken cancel)
    {
        try
        {
            await send("probe", "INSERT DATA {}", cancel);
            return false;
        }
        catch (Exception fault) when (fault.Message == AtomicRefusals.InvalidValue)
        {
            return true;
        }
    }
}
