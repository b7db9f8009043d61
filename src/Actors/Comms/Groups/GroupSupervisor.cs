using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using QuilActors.Actors.Comms.Contacts;
using QuilActors.Actors.Comms.Sessions;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Groups;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Comms.Groups;

/// <summary>/user/comms/groups: one child for each group of an identity, and their index.</summary>
[Experimental(Experiments.Diagnostic)]
sealed class GroupSupervisor : BackoffSupervisor
{
    const string IndexName = "index";
    const int EarlyMax = 1_000;

    static readonly CommsRefused NotReady = new(
        CommsError.NotReady, "the group journal is temporarily unavailable", "try again; see `quil log` for the cause");

    readonly IdentityKeys _self;
    readonly Vault _vault;
    readonly IActorRef _comms;
    readonly GroupSettings _settings;

    /// <summary>Includes groups that are still being written to the index.</summary>
    readonly Dictionary<Bytes32, IdentityAddress> _inviters = [];
    readonly SortedSet<Bytes32> _listed = [];

    /// <summary>Messages buffered until the index is loaded; null afterwards.</summary>
    List<(object Message, IActorRef Sender)>? _early = [];

    GroupSupervisor(IdentityKeys self, Vault vault, IActorRef comms, GroupSettings settings)
    {
        (_self, _vault, _comms, _settings) = (self, vault, comms, settings);
        Receive<IGroupsMessage>(message => Handle(message, Sender));
        Receive<PrivateReceived>(received => Handle(received, Sender));
        Receive<SessionLost>(lost => Handle(lost, Sender));
        Receive<CardRenewed>(renewed => Handle(renewed, Sender));
        Receive<GroupIndex.Listed>(OnListed);
        Receive<GroupIndex.Enlisted>(enlisted =>
        {
            var (group, inviter, first, sender) = enlisted.Entry;
            Start(group, inviter);
            Hand(group, first, sender);
        });
        Receive<GroupIndex.Delist>(delist =>
        {
            _inviters.Remove(delist.Group);
            _listed.Remove(delist.Group);
            Release(delist.Group.ToString());
            Find(IndexName)?.Tell(delist);
        });
        // Replies to a request for lost state; the next packet repeats the request if needed.
        Receive<PrivateQueued>(_ => { });
        Receive<PrivateRefused>(_ => { });
    }

    internal static CommsRefused Unknown { get; } = new(
        CommsError.UnknownName, "this node knows no such group", "create it, or ask its admin to add you");

    /// <param name="comms">Gets <see cref="SendPrivate"/>, <see cref="GroupInfo"/> and
    /// <see cref="GroupReceived"/>.</param>
    public static Props Props(IdentityKeys self, Vault vault, IActorRef comms, GroupSettings settings)
        => NodeProps.Of(() => new GroupSupervisor(self, vault, comms, settings));

    /// <summary>Asks the sender about a group that this node does not know, in case it lost its state.</summary>
    internal static void AskBack(PrivateReceived received, IActorRef comms)
    {
        if (GroupPacket.AskBack(received.Data.Span) is { } packet)
            comms.Tell(new SendPrivate(received.From.Address, received.Route, Reader.Groups, packet, Ticket: 0));
    }

    protected override void PreStart()
        => Keep(IndexName, () => NodeProps.Of(() => new GroupIndex(_self, _vault)));

    void OnListed(GroupIndex.Listed listed)
    {
        foreach (var unstored in _inviters.Keys.Except(_listed).ToList())
            _inviters.Remove(unstored);
        foreach (var (group, inviter) in listed.Groups)
            Start(group, inviter);
        (var early, _early) = (_early, null);
        early?.ForEach(one => Handle(one.Message, one.Sender));
    }

    void Handle(object message, IActorRef sender)
    {
        switch (message)
        {
            case not null when _early is { Count: < EarlyMax }:
                _early.Add((message, sender));
                break;
            case not null when _early is not null:
                Refuse(message, sender, NotReady);
                break;
            case PrivateReceived received:
                OnPacket(received, sender);
                break;
            case CreateGroup create:
                OnCreate(create, sender);
                break;
            case ListGroups or SessionLost or CardRenewed:
                foreach (var group in _listed)
                    Find(group.ToString())?.Tell(message, sender);
                break;
            case IGroupRequest wish:
                Hand(wish.Group, wish, sender);
                break;
        }
    }

    void OnCreate(CreateGroup create, IActorRef sender)
    {
        var (name, others, route) = create;
        if (_inviters.Count >= _settings.GroupsMax)
            sender.Tell(new CommsRefused(
                CommsError.GroupFull, $"this node is in {_inviters.Count} groups, which is its limit",
                $"raise quil.comms.groups-max, or leave one and wait {_settings.ForgetAfter.TotalDays:0} days"));
        else if (Group.Found(_self, name, others, route, create.Policy, _vault.Entropy, out var packet) is { } refused)
            sender.Tell(refused);
        else
            Enlist(new(GroupPacket.GroupOf(packet)!.Value, _self.Address, new GroupActor.InitGroup(packet), sender));
    }

    void OnPacket(PrivateReceived received, IActorRef sender)
    {
        var from = received.From.Address;
        if (GroupPacket.GroupOf(received.Data.Span) is not { } group || !_inviters.ContainsKey(group) && IsFull(from))
            sender.Tell(new PrivateTaken(received.Number));
        else if (_listed.Contains(group))
            Hand(group, received, sender);
        else if (_inviters.ContainsKey(group) || GroupPacket.Invites(received.Data.Span))
            Enlist(new(group, _inviters.GetValueOrDefault(group, from), received, sender));
        else
        {
            AskBack(received, _comms);
            sender.Tell(new PrivateTaken(received.Number));
        }
    }

    bool IsFull(IdentityAddress inviter) => _inviters.Count >= _settings.GroupsMax
        || _inviters.Values.Count(other => other == inviter) >= _settings.GroupsPerInviterMax;

    void Enlist(GroupIndex.Enlist entry)
    {
        if (Find(IndexName) is not { } index)
        {
            Refuse(entry.First, entry.Sender, NotReady);
            return;
        }
        _inviters[entry.Group] = entry.Inviter;
        index.Tell(entry);
    }

    void Start(Bytes32 group, IdentityAddress inviter)
    {
        _inviters[group] = inviter;
        _listed.Add(group);
        Keep(group.ToString(), () => NodeProps.Of(() => new GroupActor(group, _self, _vault, _comms, _settings)));
    }

    void Hand(Bytes32 group, object message, IActorRef sender)
    {
        if (Find(group.ToString()) is { } child)
            child.Tell(message, sender);
        else
            Refuse(message, sender, _listed.Contains(group) ? NotReady : Unknown);
    }

    /// <summary>A session needs no answer: it offers its packet again.</summary>
    static void Refuse(object message, IActorRef sender, CommsRefused why)
    {
        if (message is not (PrivateReceived or SessionLost or CardRenewed))
            sender.Tell(why);
    }
}
