namespace QuilActors.Protocols.Peers;

/// <summary>Our addresses as peers observe them, which reveals a NAT. One peer may err or lie, so an address is
/// accepted once several hosts report it, and kept until they report another of the same family.</summary>
sealed class ObservedAddresses
{
    public const int WitnessesMin = 2;

    const int Max = 4;

    readonly Dictionary<PeerId, (string Host, Multiaddr Observed)> _told = [];

    /// <summary>The accepted addresses, the most reported first.</summary>
    public IReadOnlyList<Multiaddr> Believed { get; private set; } = [];

    /// <param name="from">The peer's own address.</param>
    /// <returns>Whether <see cref="Believed"/> changed.</returns>
    public bool OnTold(PeerId peer, Multiaddr from, Multiaddr observed)
    {
        if (observed.Reach <= Reach.Machine || observed.Port == 0 || (observed.Relay ?? from.Relay) is not null)
            return false;
        _told[peer] = (HostOf(from), observed.WithPeer(null));
        var told = _told.Values.GroupBy(entry => entry.Observed, entry => entry.Host)
            .Select(hosts => (Address: hosts.Key, Witnesses: hosts.Distinct().Count()))
            .Where(entry => entry.Witnesses >= WitnessesMin)
            .OrderByDescending(entry => entry.Witnesses)
            .ThenBy(entry => entry.Address.ToString(), StringComparer.Ordinal)
            .Select(entry => entry.Address).ToArray();
        var before = Believed;
        Believed = [.. told.Concat(before.Where(old => !told.Any(address => address.Kind == old.Kind))).Take(Max)];
        return !Believed.SequenceEqual(before);
    }

    /// <summary>Removes a disconnected peer's report. Addresses already accepted remain.</summary>
    public void Forget(PeerId peer) => _told.Remove(peer);

    static string HostOf(Multiaddr address)
        => System.Net.IPAddress.TryParse(address.Host, out var ip) ? IpReach.NetOfHost(ip).ToString() : address.Host;
}
