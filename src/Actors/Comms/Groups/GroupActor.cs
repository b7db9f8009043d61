using System.Security.Cryptography;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Comms.Contacts;
using QuilActors.Actors.Comms.Sessions;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Groups;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Comms.Groups;

/// <summary>Runs one <see cref="Group"/> and its <see cref="GroupSync"/>. Output is sent only after the state that
/// produced it is stored.</summary>
sealed class GroupActor : EncryptedActor, IParts
{
    static readonly ExponentialBackoff Repeats = new(TimeSpan.FromSeconds(2), TimeSpan.FromMinutes(1));

    /// <summary>How long an actor without state waits for the group's charter.</summary>
    static readonly TimeSpan EmptyKept = TimeSpan.FromHours(1);

    readonly Bytes32 _id;
    readonly IdentityKeys _self;
    readonly IActorRef _comms;
    readonly GroupSettings _settings;

    /// <summary>The names of all stored parts, which are erased when the group ends.</summary>
    readonly HashSet<string> _parts = [];

    /// <summary>One packet in flight per member: a second could overtake a first that the session refused.</summary>
    readonly Dictionary<IdentityAddress, Offer> _offers = [];
    Group? _group;
    GroupSync? _sync;
    GroupInfo? _told;
    Instant? _timed;
    long? _shown;
    long _tickets;
    bool _isEnding;

    public GroupActor(Bytes32 id, IdentityKeys self, Vault vault, IActorRef comms, GroupSettings settings)
        : base(vault)
    {
        (_id, _self, _comms, _settings) = (id, self, comms, settings);
        Command<InitGroup>(found =>
        {
            OnPacket(self.Address, found.Invitation);
            Answer(static _ => null);
        });
        Command<AddToGroup>(add => ChangeRoster(group => group.Add(add.Member, Now)));
        Command<RemoveFromGroup>(remove => ChangeRoster(group => group.Remove(remove.Member, Now)));
        Command<HealGroup>(_ => Answer(static group => group.Heal(Now)));
        Command<SendToGroup>(send => Answer(group => group.Send(send.Data.Span, Now)));
        Command<ListGroups>(_ =>
        {
            if (_group is { WasEverMember: true })
                Answer(static _ => null);
        });
        Command<PrivateReceived>(OnReceived);
        Command<PrivateQueued>(queued => OnAnswer(queued.Ticket, isQueued: true));
        Command<PrivateRefused>(refused => OnAnswer(refused.Ticket, isQueued: false));
        Command<SessionLost>(lost =>
        {
            _group?.OnLettersLost(lost.Peer, Now);
            Proceed();
        });
        Command<CardRenewed>(renewed =>
        {
            _sync?.Probe(renewed.Peer, Now);
            Proceed();
        });
        Command<GroupTaken>(OnTaken);
        Command<OfferAgain>(again => SendOffer(_offers[again.To]));
        Command<ShowAgain>(_ => Deliver());
        Command<Due>(_ => OnDue());
        Command<Erased>(_ => Context.Parent.Tell(new GroupIndex.Delist(id)));
    }

    public override string PersistenceId => HiddenId;

    private protected override string StreamName => CommsNames.IdOf(_self, $"group/{_id}");

    protected override void Restore(IReadOnlyDictionary<string, byte[]> parts, bool isLost)
    {
        _parts.UnionWith(parts.Keys);
        _group = Group.Restore(_self, parts, _settings, Entropy, Now);
        _sync = _group is null ? null : new(_group, parts);
        foreach (var part in parts.Values)
            CryptographicOperations.ZeroMemory(part);
        ScheduleAt(Now + EmptyKept);
        Proceed();
    }

    private protected override void OnRolledBack()
    {
        _sync?.OnRolledBack();
        Proceed();
    }

    protected override void Collect() => _sync?.Store(this);

    void IParts.Put(string name, ReadOnlySpan<byte> value)
    {
        _parts.Add(name);
        Put(name, value);
    }

    void IParts.Erase(string name)
    {
        _parts.Remove(name);
        Erase(name);
    }

    void ChangeRoster(Func<Group, CommsRefused?> wish)
    {
        _sync?.BeforeRosterChange(Now);
        Proceed();
        Answer(wish);
    }

    void Answer(Func<Group, CommsRefused?> wish)
    {
        var sender = Sender;
        if ((_group is null ? GroupSupervisor.Unknown : wish(_group)) is { } refused)
        {
            sender.Tell(refused);
            return;
        }
        Proceed();
        var info = InfoOf(_group!);
        WhenStored(() => sender.Tell(info));
    }

    void OnReceived(PrivateReceived received)
    {
        if (_isEnding || _group is { HasRoom: false })
            return;
        var sender = Sender;
        OnPacket(received.From.Address, received.Data.Span);
        if (_sync is null || _sync.MustAskBack(received.From.Address))
            GroupSupervisor.AskBack(received, _comms);
        WhenStored(() => sender.Tell(new PrivateTaken(received.Number)));
        Proceed();
    }

    void OnPacket(IdentityAddress from, ReadOnlySpan<byte> packet)
    {
        _group ??= Group.Join(_self, packet, _settings, Entropy, Now);
        _sync ??= _group is null ? null : new(_group, null);
        if (_sync?.OnPacket(from, packet, Now) is { } error and not CommsError.Replay)
            Log.Debug("{0}: rejected a group message from {1}", error, from.ToShortString());
    }

    void OnAnswer(long ticket, bool isQueued)
    {
        if (_offers.Values.FirstOrDefault(one => one.Send.Ticket == ticket) is not { Send.To: var to } offer)
            return;
        if (isQueued)
            _sync!.OnQueued(to, offer.Last, Now);
        else
            _group!.OnRefused(to, Now);
        if (isQueued || !_group!.Outbox.Recipients.Contains(to))
        {
            _offers.Remove(to);
            Timers.Cancel(new OfferAgain(to));
        }
        Proceed();
    }

    void OnTaken(GroupTaken taken)
    {
        if (taken.Number != _shown)
            return;
        _shown = null;
        Timers.Cancel(new ShowAgain());
        _group!.OnTaken(taken.Number);
        Proceed();
    }

    void OnDue()
    {
        _timed = null;
        _group?.OnDeadline(Now);
        if (_group is null or { IsOver: true })
            End();
        Proceed();
    }

    void Proceed()
    {
        if (_group is not { } group)
            return;
        _sync!.Advance(Now);
        AskWrite();
        if (group.WasEverMember && InfoOf(group) is var info && !IsTold(info))
        {
            _told = info;
            WhenStored(() => _comms.Tell(info));
        }
        foreach (var to in group.Outbox.Recipients.Where(to => !_offers.ContainsKey(to)))
        {
            var (packet, last) = _sync.PacketFor(to);
            var offer = _offers[to] = new(new(to, group.Route, Reader.Groups, packet, ++_tickets), last, Repeats.First);
            WhenStored(() => SendOffer(offer));
        }
        if (_shown is null && (_shown = group.Unread?.Number) is not null)
            WhenStored(Deliver);
        ScheduleAt(group.IsOver ? Now : _sync.Deadline);
    }

    void SendOffer(Offer offer)
    {
        if (_isEnding)
            return;
        var again = new OfferAgain(offer.Send.To);
        _comms.Tell(offer.Send);
        Timers.StartSingleTimer(again, again, offer.Pause);
        _offers[again.To] = offer with { Pause = Repeats.After(offer.Pause) };
    }

    void Deliver()
    {
        if (_group?.Unread is not var (number, from, data))
            return;
        _comms.Tell(new GroupReceived(_id, from, data, number));
        Timers.StartSingleTimer(new ShowAgain(), new ShowAgain(), Repeats.First);
    }

    /// <summary>A timer that comes too early does no harm, so it is only ever brought forward.</summary>
    void ScheduleAt(Instant? deadline)
    {
        if (deadline is not { } due || _timed <= due)
            return;
        _timed = due;
        var ticks = Math.Clamp((due - Now).Ticks, TimeSpan.TicksPerMillisecond, TimeSpan.TicksPerDay);
        Timers.StartSingleTimer(new Due(), new Due(), TimeSpan.FromTicks(ticks));
    }

    void End()
    {
        (_group, _sync, _isEnding) = (null, null, true);
        foreach (var to in _offers.Keys)
            Timers.Cancel(new OfferAgain(to));
        _offers.Clear();
        foreach (var name in _parts)
            Erase(name);
        // By then the key slot has moved past the last event with a secret.
        WhenStored(() => Timers.StartSingleTimer(new Erased(), new Erased(), 3 * ForgetAfter));
    }

    bool IsTold(GroupInfo info) => _told is { } told
        && told == info with { Members = told.Members, Admins = told.Admins }
        && told.Members.SequenceEqual(info.Members);

    GroupInfo InfoOf(Group group) => new(
        group.Id, group.Name, group.Route, [.. group.Members], group.Admin is { } admin ? [admin] : [], group.Epoch,
        group.HasKey, group.IsMember, _sync!.Trouble)
    {
        Unsent = group.Unsent,
    };

    internal sealed record InitGroup(byte[] Invitation);

    sealed record Offer(SendPrivate Send, long Last, TimeSpan Pause);

    sealed record OfferAgain(IdentityAddress To);

    sealed record ShowAgain;

    sealed record Due;

    sealed record Erased;
}
