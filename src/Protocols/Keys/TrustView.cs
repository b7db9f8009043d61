using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Keys;

/// <summary>What a node has learned by comparing its key history with those of the other members.</summary>
/// <param name="Cleared">The members whose revocation this node cannot have missed.</param>
/// <param name="ClearsAll">The history is up to date and empty, so the cluster key is still a credential.</param>
sealed record TrustView(IReadOnlySet<Bytes32> Cleared, bool ClearsAll)
{
    public static TrustView Unknown { get; } = new(new HashSet<Bytes32>(), ClearsAll: false) { MayBeBehind = true };

    /// <summary>A majority of the members is in contact and knows no newer history.</summary>
    public bool IsConfirmed { get; init; }

    /// <summary>A connected member cannot be cleared until the node hears more members.</summary>
    public bool LacksWitnesses { get; init; }

    /// <summary>Other members may already use a key that this node lacks.</summary>
    public bool MayBeBehind { get; init; }

    /// <summary>Members say that their history excludes this node, and none says otherwise.</summary>
    public bool IsExcluded { get; init; }

    public bool Clears(Bytes32 peer) => ClearsAll || Cleared.Contains(peer);
}
