using QuilActors.Protocols.Consensus;

namespace QuilActors.Protocols.Admin;

/// <summary>Finds the members whose program cannot work with this network, because it lacks the level of the
/// services.</summary>
sealed class OlderMembers
{
    /// <summary>A node that is starting may be identified before it has registered all its protocols.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    Dictionary<string, TimeSpan> _since = [];

    /// <param name="members">The connected members.</param>
    /// <param name="now">Monotonic.</param>
    /// <returns>Peer ids.</returns>
    public HashSet<string> Find(IEnumerable<PeerView> members, TimeSpan now, int level)
    {
        _since = members
            .Where(peer => peer.Agent.Length > 0 && ChainLevel.AnnouncedBy(peer.Protocols) < level)
            .ToDictionary(static peer => peer.Id, peer => _since.GetValueOrDefault(peer.Id, now));
        return [.. _since.Where(pair => now - pair.Value >= Grace).Select(static pair => pair.Key)];
    }
}
