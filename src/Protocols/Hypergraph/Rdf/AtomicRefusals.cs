namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>Messages by which clients learn whether a node has transactions. Released nodes give them no error codes of
/// their own, so the texts must not change.</summary>
static class AtomicRefusals
{
    /// <summary>The start of the message.</summary>
    public const string NoTransactions = "atomic updates and compare-and-set need";

    public const string InvalidValue = "atomic must be true or false";
}
