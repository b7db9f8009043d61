using QuilActors.Protocols.Rollback;

namespace QuilActors.Protocols.Admin;

/// <summary>Finds the members that run release 205bd0d0 or an earlier one. All releases send the same agent string,
/// but those lack the witness protocol.</summary>
sealed class OlderMembers
{
    /// <summary>A node that is starting may be identified before it has registered all its protocols.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    Dictionary<string, TimeSpan> _since = [];

    /// <param name="members">The connected members.</param>
    /// <param name="now">Monotonic.</param>
    /// <returns>Peer ids.</returns>
    public HashSet<string> Find(IEnumerable<PeerView> members, TimeSpan now)
    {
        _since = members
            .Where(static peer => peer.Agent.Length > 0 && !peer.Protocols.Contains(WitnessRequest.ProtocolId))
            .ToDictionary(static peer => peer.Id, peer => _since.GetValueOrDefault(peer.Id, now));
        return [.. _since.Where(pair => now - pair.Value >= Grace).Select(static pair => pair.Key)];
    }
}
