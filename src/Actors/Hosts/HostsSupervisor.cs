using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Services;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Hosts;

/// <summary>To /user/os: reads the local replica anew. Answer: <see cref="HostSessionFound"/>.</summary>
sealed record FindHostSession(Bytes32 Key) : IDeadLetterSuppression;

/// <param name="Session">Null unless the key is that of a host.</param>
sealed record HostSessionFound(IActorRef? Session) : IDeadLetterSuppression;

/// <summary>To /user/os: this app was set in the directory, or removed from it.</summary>
sealed record HostedAppChanged(string App) : IDeadLetterSuppression;

/// <summary>/user/os/hosts: owns the roster and the strangers, and supervises a session for each host. It tells hosts
/// of changes, and the leader of the hosts that answer. It has no timer while there are no hosts.</summary>
sealed class HostsSupervisor : BackoffSupervisor, IInspectable
{
    public const string Name = "hosts";

    /// <summary>Pings and reports alternate, so that the leader hears of fresh answers.</summary>
    static readonly TimeSpan Interval = HostLimits.PingInterval / 2;

    readonly HostServices _services;
    readonly HostStrangers _strangers = new();
    readonly List<(Bytes32 Key, IActorRef Sender)> _waiting = [];

    /// <summary>The machines that had a role in each app at its last change.</summary>
    readonly Dictionary<string, Bytes32[]> _roles = [];
    string[] _members = [];
    long _ticks;
    int _reporting;
    bool _isReading, _hasRead, _hasNewcomer;

    HostsSupervisor(HostServices services)
    {
        _services = services;
        Receive<Tick>(_ => OnTick());
        Receive<FindHostSession>(find => LookUp(find.Key));
        Receive<StrangerMessage>(OnStranger);
        Receive<LocalTable>(OnTable);
        Receive<HostedAppChanged>(changed => OnChanged(changed.App));
        Receive<MembershipStatus>(standing => services.Members.Set(standing));
        Receive<PeerList>(OnPeers);
        Receive<SessionChanged>(OnSession);
        Receive<SessionEnded>(ended =>
        {
            if (ended.Session.Equals(Roster.Views.GetValueOrDefault(ended.Key)?.Session))
                Roster = Roster with { Views = Roster.Views.Remove(ended.Key) };
        });
        Receive<Reported>(_ =>
        {
            if (--_reporting == 0 && _hasNewcomer)
                Report();
        });
    }

    RosterSnapshot Roster { get => _services.Roster.Snapshot; set => _services.Roster.Snapshot = value; }

    public static Props Props(HostServices services) => NodeProps.Of(() => new HostsSupervisor(services));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["hosts"] = Roster.Current.Count,
        ["connected"] = Roster.Sessions.Count(static one => one.IsResponsive),
        ["running calls"] = _services.Calls.Running + _services.Scans.Running,
        ["waiting calls"] = _services.Calls.Waiting + _services.Scans.Waiting,
        ["running transfers"] = _services.Transfers.Running,
    };

    protected override void PreStart()
    {
        foreach (var app in _services.Ports.Directory.All())
            OnChanged(app.Name);
        Read();
    }

    protected override void PostStop() => Roster = Roster with { Views = [] };

    void LookUp(Bytes32 key)
    {
        _waiting.Add((key, Sender));
        Read();
    }

    void OnStranger(StrangerMessage message)
    {
        switch (message)
        {
            case StrangerCame came when _strangers.TryAdmit(came.Connection):
                LookUp(came.Connection.Remote);
                break;
            case StrangerCame:
                Sender.Tell(false);
                break;
            case StrangerLeft left:
                _strangers.Remove(left.Connection);
                break;
            case StrangerHasToken token:
                Sender.Tell(_strangers.TryPresent(token.Connection, token.Hash, _services.Now));
                break;
            case CheckRemoval check:
                Sender.Tell(_strangers.CheckRemoval(check.Key, _services.Now));
                break;
            case RemovalConfirmed confirmed:
                _strangers.ConfirmRemoval(confirmed.Key);
                break;
        }
    }

    void OnSession(SessionChanged changed)
    {
        var view = changed.View;
        if (!view.Session.Equals(SessionOf(view.Host.Key)))
            return;
        Roster = Roster with { Views = Roster.Views.SetItem(view.Host.Key, view) };
        _hasNewcomer |= changed.HasConnected;
        if (_hasNewcomer && _reporting == 0)
            Report();
    }

    /// <returns>Null unless it is a current host, and during the backoff of its session.</returns>
    IActorRef? SessionOf(Bytes32 key) => Roster.Current.GetValueOrDefault(key) is { } host ? Find(host.Name) : null;

    void OnTick()
    {
        if (_ticks++ % 2 == 1)
        {
            Report();
            Read();
            return;
        }
        _services.Node.Consensus.Tell(GetMembers.Instance);
        _services.Node.Net.Tell(new GetPeers());
        foreach (var host in Roster.Current.Values)
            Find(host.Name)?.Tell(new SessionMessages.Check());
    }

    void Read()
    {
        if (_isReading)
            return;
        _isReading = true;
        Background.Pipe(() => _services.Os.Ask<LocalTable>(new GetLocalTable(), Deadlines.Replica), Self,
            failure: static _ => new LocalTable(null, null));
    }

    void OnTable(LocalTable table)
    {
        _isReading = false;
        Roster = Roster with { IsLeader = table.Leader == _services.Members.Self };
        if (table.Rows is { } rows)
        {
            var (before, hosts) = (Roster, HostRows.All(rows).ToDictionary(static one => one.Key));
            var gone = before.Current.Values
                .Where(one => hosts.GetValueOrDefault(one.Key)?.Number != one.Number).ToList();
            Roster = before with
            {
                Current = hosts,
                Removed = !_hasRead || gone.Count > 0 || _waiting.Exists(one => IsNewlyRemoved(one.Key))
                    ? HostRows.AllRemoved(rows).ToDictionary(static one => one.Key) : before.Removed,
                Present = hosts.Keys.Where(key => HostPresence.IsPresent(rows, hosts[key])).ToHashSet(),
                Views = before.Views.RemoveRange(gone.Select(static one => one.Key)),
            };
            _hasRead = true;
            // A removed host dials again, and is told why once a majority has confirmed it.
            gone.ForEach(one => Release(one.Name));

            bool IsNewlyRemoved(Bytes32 key)
                => !before.Removed.ContainsKey(key) && HostRows.FindRemoved(rows, key) is not null;
        }
        foreach (var host in Roster.Current.Values)
            Keep(host.Name, () => HostSessionActor.Props(_services, host));
        foreach (var (key, sender) in _waiting)
            sender.Tell(new HostSessionFound(SessionOf(key)));
        _waiting.Clear();
        if (Roster.Current.Count == 0 && (_hasRead || _roles.Count == 0))
            Timers.Cancel(nameof(Tick));
        else if (!Timers.IsTimerActive(nameof(Tick)))
            Timers.StartPeriodicTimer(nameof(Tick), new Tick(), TimeSpan.Zero, Interval);
    }

    void OnChanged(string name)
    {
        var app = _services.Ports.Directory.Find(name);
        Bytes32[] now = [.. app?.Plan is { } plan ? HostRoles.MachinesOf(plan) : []];
        _roles.Remove(name, out var before);
        if (now.Length > 0)
            _roles[name] = now;
        foreach (var key in now.Union(before ?? []))
            SessionOf(key)?.Tell(new SessionMessages.Hint(app));
        // No host may have been able to connect to this member since the first one joined.
        if (Roster.Current.Count == 0 && app?.Pool is not null)
            Read();
    }

    /// <summary>Hosts follow the members to new keys and addresses.</summary>
    void OnPeers(PeerList peers)
    {
        var records = peers.Items.ToLookup(static one => one.Id.Ed25519Key(), static one => one.SignedRecord);
        string[] members = [.. _services.Members.All.Where(static one => one.IsCurrent).Select(one
            => $"{one.Key} {Convert.ToBase64String(records[one.Key].FirstOrDefault().Span)}")];
        if (members.SequenceEqual(_members))
            return;
        _members = members;
        foreach (var view in Roster.Sessions)
            view.Session.Tell(new SessionMessages.Hint(null));
    }

    /// <summary>A report that waits for a leader must not hold up those that follow.</summary>
    void Report()
    {
        _hasNewcomer = false;
        Bytes32[] heard = [.. Roster.Sessions.Where(static one => one.WasHeard(HostLimits.PingInterval))
            .Select(static one => one.Host.Key)];
        if (heard.Length == 0)
            return;
        _reporting++;
        Background.Pipe(async () =>
        {
            using var stale = new TimeLimit(_services.System, HostLimits.Responsive, default);
            await _services.Table.AskAsync(PoolCalls.Heard(heard).Idempotent(false), stale.Token);
        }, Self, success: static () => new Reported(), failure: static _ => new Reported());
    }

    /// <summary>From a session.</summary>
    /// <param name="HasConnected">Whether it has just admitted a connection.</param>
    public sealed record SessionChanged(SessionView View, bool HasConnected) : IDeadLetterSuppression;

    public sealed record SessionEnded(Bytes32 Key, IActorRef Session) : IDeadLetterSuppression;

    sealed record Tick;

    sealed record Reported : IDeadLetterSuppression;
}
