using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Admin;

/// <summary>Answer: <see cref="UpgradeView"/>, which has no members while the chain is recovering.</summary>
sealed record GetUpgrade;

/// <summary>Votes for this program's highest level. The vote expires unless a quorum supports it, so repeat this until
/// the level is rising. Answer: <see cref="UpgradeView"/> or <see cref="UpgradeRefusal"/>.</summary>
sealed record FinishUpgrade(IReadOnlyList<string> Without);

/// <summary>/user/upgrade: tells peers which level this node supports, and asks the members for theirs. When the chain
/// reaches a new level, it locks older programs out of the journal and then raises the <see cref="LevelStatus"/>.
/// </summary>
sealed class UpgradeActor : ReceiveActor
{
    static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(3), AskTimeout = TimeSpan.FromSeconds(8);

    readonly ILoggingAdapter _log = Context.GetLogger();
    readonly LevelStatus _status = LevelStatus.Of(Context.System);
    readonly NodePorts _ports;
    readonly IActorRef _net, _consensus;
    bool _isRecording;

    UpgradeActor(NodePorts ports, IActorRef net, IActorRef consensus)
    {
        (_ports, _net, _consensus) = (ports, net, consensus);
        Receive<RequestReceived>(_ => Sender.Tell(new SendResponse(new[] { (byte)ports.SupportedLevel() })));
        Receive<LevelReached>(reached => Record(reached.Level));
        Receive<MembershipStatus>(standing => Record(standing.Level));
        Receive<Recorded>(OnRecorded);
        Receive<GetUpgrade>(_ => Reply(() => ViewAsync()));
        Receive<FinishUpgrade>(finish => Reply(() => FinishAsync(finish.Without)));
    }

    public static Props Props(NodePorts ports, IActorRef net, IActorRef consensus)
        => NodeProps.Of(() => new UpgradeActor(ports, net, consensus));

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(LevelReached));
        _consensus.Tell(GetMembers.Instance);
        for (var level = ChainLevel.Initial + 1; level <= ChainLevel.Highest; level++)
            _net.Tell(PeerProtocols.Level(level).ServedBy(Self));
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    void Reply<T>(Func<Task<T>> answer) => Background.Pipe(answer, Sender);

    void Record(int level)
    {
        if (_isRecording || level <= _status.Chain)
            return;
        _isRecording = true;
        Background.Pipe(() => _ports.RequireLevel(level), Self, success: () => new Recorded(level, null),
            failure: e => new Recorded(level, e.Message));
    }

    void OnRecorded(Recorded recorded)
    {
        _isRecording = false;
        if (recorded.Failure is { } failure)
        {
            _log.Warning("cannot record level {0} in the journal, and will retry: {1}", recorded.Level, failure);
            return;
        }
        _log.Info("the network runs at level {0}", recorded.Level);
        _status.Raise(recorded.Level);
    }

    async Task<object> FinishAsync(IReadOnlyList<string> without)
    {
        var view = await ViewAsync();
        if (view.Members.Count == 0 || view.IsRising || view.Level >= view.Highest)
            return view;
        if (await _consensus.Ask<MembershipStatus>(GetMembers.Instance, AskTimeout) is { Validators.IsOpen: true })
        {
            return new UpgradeRefusal("consensus is open, so the seats decide the level",
                "run `quil market upgrade` at each founder and validator");
        }
        if (without.Select(text => CoinAddress.ChainFault(text, _ports.Genesis.Chain))
            .FirstOrDefault(static one => one is not null) is { } fault)
            return new UpgradeRefusal(fault, "`quil upgrade` lists the members", IsUnknownMember: true);
        if (UpgradeCheck.Refusal(view, _ports.Identity.Address, without) is { } refusal)
            return refusal;
        await _consensus.Ask<MembershipStatus>(new VoteForLevel(view.Highest), AskTimeout);
        return view;
    }

    async Task<UpgradeView> ViewAsync()
    {
        var standing = await _consensus.Ask<MembershipStatus>(GetMembers.Instance, AskTimeout);
        var peers = await _net.Ask<PeerList>(new GetPeers(), AskTimeout);
        var names = new AdminViews(_ports.Admin);
        var members = await Task.WhenAll(standing.Members.Select(static fact => fact.Member)
            .Where(static member => member.State is not (MemberState.Left or MemberState.Kicked))
            .Select(async member => new MemberLevelView(names.NameOrAddress(member.Address), member.Address,
                member.PublicKey, $"{member.State}", await SupportedByAsync(member.PublicKey, peers))));
        var level = _status.Chain;
        return new UpgradeView(level, ChainLevel.Highest, standing.TargetLevel > level,
            [.. members.OrderBy(static member => member.Name, StringComparer.Ordinal)]);
    }

    /// <summary>Identify describes only the leading machine of a member, so a newer program is also asked.</summary>
    async Task<int?> SupportedByAsync(Bytes32 key, PeerList peers)
    {
        if (key == _ports.Identity.PublicKey)
            return _ports.SupportedLevel();
        var id = PeerId.FromEd25519(key.ToArray());
        if (peers.Items.FirstOrDefault(one => one.Id == id) is not { Silence: null, Protocols.Count: > 0 } peer)
            return null;
        var common = Math.Min(ChainLevel.AnnouncedBy(peer.Protocols), ChainLevel.Highest);
        if (common == ChainLevel.Initial)
            return common;
        return await PeerProtocols.Level(common).AskAsync(_net, id, default, PeerTimeout, AskTimeout - PeerTimeout);
    }

    sealed record Recorded(int Level, string? Failure);
}
