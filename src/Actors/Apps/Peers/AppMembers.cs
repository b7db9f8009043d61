using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>A current or former member.</summary>
/// <param name="IsCurrent">It has neither left nor been kicked.</param>
/// <param name="IsConnected">It is this node, or a peer that responds.</param>
sealed record AppMember(Bytes32 Key, string Name, bool IsActive, bool IsCurrent, bool IsConnected, bool RunsApps)
{
    /// <summary>Null for this node, or if it is not connected.</summary>
    public PeerInfo? Peer { get; init; }
}

/// <summary>The members according to the chain and the peer network. Thread-safe.</summary>
sealed class AppMembers(ServicesSettings node) : IMachines
{
    static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    volatile MembershipStatus? _standing;
    volatile IReadOnlyList<PeerInfo> _peers = [];
    volatile AppMember[]? _all;

    public Bytes32 Self => node.Ports.Identity.PublicKey;

    /// <summary>They have names and connections, but are never among <see cref="All"/>.</summary>
    public IPoolHosts? Hosts { get; init; }

    /// <summary>Whether the chain has been read.</summary>
    public bool IsKnown => _standing is not null;

    /// <summary>Sorted by key. These are the founders until the chain has been read.</summary>
    public IReadOnlyList<AppMember> All => _all ?? Build();

    public bool HasMajority => 2 * All.Count(one => one.IsActive && one.IsConnected) > All.Count(one => one.IsActive);

    public bool IsConnected(Bytes32 key)
        => All.Any(one => one.Key == key && one.IsConnected) || Hosts?.IsConnected(key) == true;

    public bool IsCutOff(Bytes32 key) => Hosts?.IsCutOff(key) == true;

    public string NameOf(Bytes32 key) => key == Self ? node.Ports.Identity.Name
        : node.Ports.Admin.Names.GetValueOrDefault(NodeIdentity.AddressOf(key))
            ?? Hosts?.NameOf(key) ?? NodeIdentity.AddressOf(key).ToShortString();

    public void Set(MembershipStatus standing)
    {
        if (standing.Members.Count > 0)
            _standing = standing;
        _all = Build();
    }

    public void Set(PeerList peers)
    {
        _peers = peers.Items;
        _all = Build();
    }

    /// <summary>Like <see cref="All"/>, but up to date unless the node is too busy to tell.</summary>
    public async Task<IReadOnlyList<AppMember>> FetchAsync()
    {
        try
        {
            Set(await node.Net.Ask<PeerList>(new GetPeers(), Timeout));
            if (await node.Consensus.Ask<object>(GetMembers.Instance, Timeout) is MembershipStatus standing)
                Set(standing);
        }
        catch (AskTimeoutException)
        {
            // The previous list is the best that is known.
        }
        return All;
    }

    AppMember[] Build()
    {
        var (standing, founders) = (_standing, node.Ports.Genesis.MemberKeys);
        var (active, current) = (standing?.ActiveKeys ?? founders, standing?.CurrentKeys ?? founders);
        var history = node.Ports.Keys.Current.History;
        var peers = _peers.Where(static peer => peer.Silence is null).ToDictionary(static peer => peer.Id);
        return
        [
            .. from key in (standing?.KeysOf(static _ => true) ?? founders).Order()
               let isIn = !history.Excludes(key)
               let peer = peers.GetValueOrDefault(PeerId.FromEd25519(key.ToArray()))
               select new AppMember(key, NameOf(key), isIn && active.Contains(key), isIn && current.Contains(key),
                   key == Self || peer is not null,
                   key == Self || peer?.Protocols.Contains(AppPeerMessage.ProtocolId) == true)
               { Peer = peer },
        ];
    }
}
