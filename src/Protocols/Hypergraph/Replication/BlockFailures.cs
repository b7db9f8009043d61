namespace QuilActors.Protocols.Hypergraph.Replication;

/// <summary>A lost block and one that cannot be read now have the same error code in every API, so an internal reason
/// tells them apart.</summary>
static class BlockFailures
{
    /// <summary>The reason if a member, holder or disk that may have an intact copy has failed to answer.</summary>
    public const string InDoubt = "BlockInDoubt";

    public static bool MayBeTemporary(string? reason) => reason == InDoubt;
}
