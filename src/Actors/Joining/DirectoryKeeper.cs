using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Services;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Protocols.Transport;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Joining;

/// <summary>/user/member-directory: keeps the node's <see cref="MemberDirectory"/> current, and dials those of its
/// members that are not connected. Since both sides dial, either can change its address.</summary>
sealed class DirectoryKeeper : ReceiveActor, IWithTimers
{
    const int SlotsPerRound = 8, DialsPerRound = 8;

    readonly NodePorts _ports;
    readonly NodeActors _actors;
    readonly ISharedFiles _files;
    MembershipStatus _standing = MembershipStatus.None;
    IReadOnlyList<ServerRow> _invited = [];
    bool _hasFailed;

    DirectoryKeeper(NodePorts ports, NodeActors actors)
    {
        (_ports, _actors, _files) = (ports, actors, ports.SharedFiles!);
        Receive<RoundDue>(_ => actors.Consensus.Tell(GetMembers.Instance));
        Receive<MembershipStatus>(standing =>
        {
            _standing = standing;
            actors.Net.Tell(new GetPeers());
        });
        Receive<PeerList>(OnPeers);
        Receive<ServerRow[]>(rows => _invited = rows);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(NodePorts ports, NodeActors actors)
        => NodeProps.Of(() => new DirectoryKeeper(ports, actors));

    protected override void PreStart()
    {
        var slot = TimeSpan.FromMilliseconds(_ports.Genesis.Profile.SlotMilliseconds);
        Timers.StartPeriodicTimer(nameof(RoundDue), new RoundDue(), slot, SlotsPerRound * slot);
    }

    /// <summary>Loopback addresses are left out, so that the copy of a home does not dial its original.</summary>
    string[] AddressesOf(IEnumerable<PeerInfo> peers) => ServerRow.TextsOf(AddressList.Best(peers
        .SelectMany(peer => peer.DialAddresses.Concat(AdvertisedBy(peer))).Where(static address => !address.IsLoopback)
        .Select(static address => address.WithPeer(null))));

    IReadOnlyList<Multiaddr> AdvertisedBy(PeerInfo peer)
        => SignedPeerRecord.TryOpen(peer.SignedRecord.Span, out var record, _ports.Signatures) ? record.Addresses : [];

    void OnPeers(PeerList list)
    {
        var stored = _files.Members;
        if ((OfChain()?.WithAddresses(key => stored?.AddressesOf(key) ?? []) ?? stored) is not { } directory)
            return;
        var peers = list.Items.ToLookup(static peer => peer.Id.Ed25519Key());
        directory = directory.WithAddresses(key => AddressesOf(peers[key]));
        if (_hasFailed || !directory.IsLike(stored))
            Store(directory);
        if (_standing.Validators.IsOpen || _ports.Keys.View.IsExcluded)
            return;
        var random = NodeRandomness.Of(Context.System).Random;
        var missing = directory.Members.Where(one => one.Key != _ports.Identity.PublicKey && !peers.Contains(one.Key));
        foreach (var member in missing.OrderBy(_ => random.Next()).Take(DialsPerRound))
            Dial(member);
    }

    /// <returns>Null while the head may show members of the past.</returns>
    MemberDirectory? OfChain()
    {
        var (active, current) = (_standing.ActiveKeys, _standing.CurrentKeys);
        var isCurrent = _standing.IsRecent && current.Contains(_ports.Identity.PublicKey)
            && RollbackStatus.Of(Context.System).Verdict.IsTrusted(StateParts.Finality);
        return !isCurrent ? null : new(_ports.Genesis.Filter, _standing.Changed, _standing.IsMarketOpen,
            [.. current.Where(key => !_standing.KeyHistory.Excludes(key)).Order()
                .Select(key => new DirectoryEntry(key, active.Contains(key), []))]);
    }

    void Store(MemberDirectory directory)
    {
        try
        {
            _files.StoreMembers(directory);
            _hasFailed = false;
        }
        catch (Refusal refusal)
        {
            if (!_hasFailed)
                Context.GetLogger().Warning("cannot store the members beside the node's key: {0}", refusal.Message);
            _hasFailed = true;
        }
    }

    void Dial(DirectoryEntry member)
    {
        var addresses = Visitors.AddressesOf(PeerId.FromEd25519(member.Key.ToArray()),
            member.Addresses is [] ? InvitedAddressesOf(member.Key) : member.Addresses);
        if (addresses.Length > 0)
            _actors.Net.Tell(new DialOnce(addresses, PeerSource.Configured), ActorRefs.NoSender);
        else if (_ports.HasServices && !_standing.KeyHistory.IsEmpty)
            _actors.Files.Tell(new GetServerRows());
    }

    IEnumerable<string> InvitedAddressesOf(Bytes32 key)
        => _invited.Where(row => row.PublicKey() == key).SelectMany(static row => row.Addresses);

    sealed record RoundDue;
}
