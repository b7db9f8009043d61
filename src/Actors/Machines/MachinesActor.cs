using Akka.Actor;
using Akka.Cluster;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Machines;

namespace QuilActors.Actors.Machines;

/// <summary>The callbacks of <see cref="MachinesActor"/>.</summary>
sealed record MachinePorts
{
    /// <summary>This machine as it is now.</summary>
    public required Func<Machine> Self { get; init; }

    /// <summary>Receives the cluster state after each change.</summary>
    public required Action<ClusterState> Tell { get; init; }

    /// <summary>Called when this machine is asked to shut down gracefully.</summary>
    public required Action Leave { get; init; }
}

/// <summary>Exchanges status reports with the other machines and publishes the <see cref="ClusterState"/>.</summary>
sealed class MachinesActor : ReceiveActor, IWithTimers
{
    /// <summary>The actor name on every machine.</summary>
    public const string Name = "machines";

    static readonly TimeSpan TellEvery = TimeSpan.FromSeconds(1);

    readonly Cluster _cluster = Cluster.Get(Context.System);
    readonly Dictionary<string, Machine> _reports = [];
    readonly Dictionary<Address, MachineLag> _lags = [];
    readonly MachinePorts _ports;
    readonly string _self;
    ClusterState _told = ClusterState.Alone;

    public MachinesActor(MachinePorts ports)
    {
        _ports = ports;
        _self = AddressOf(_cluster.SelfAddress);
        Receive<ClusterEvent.IClusterDomainEvent>(_ => PublishState());
        Receive<ReportTick>(_ => SendReports());
        Receive<MachineReport>(report =>
        {
            _reports[report.Machine.Address] = report.Machine;
            PublishState();
        });
        Receive<ActorIdentity>(answer =>
        {
            if (answer is { MessageId: long asked, Subject.Path.Address: { } address })
                _lags.GetValueOrDefault(address)?.OnAnswered(new TimeSpan(asked), Now);
        });
        Receive<LeaveMachines>(_ => _ports.Leave());
        Receive<AskToLeave>(ask => TryFind(ask.Machine, member => Place(member).Tell(new LeaveMachines())));
        Receive<Drop>(drop => TryFind(drop.Machine, member => _cluster.Down(member.Address)));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The message that triggers an immediate report.</summary>
    public static object TellNow => ReportTick.Instance;

    static TimeSpan Now => Context.System.Scheduler.HighResMonotonicClock;

    protected override void PreStart()
    {
        _cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents,
            typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent));
        Timers.StartPeriodicTimer(ReportTick.Instance, ReportTick.Instance, TimeSpan.Zero, TellEvery);
    }

    protected override void PostStop()
    {
        _cluster.Unsubscribe(Self);
        _ports.Tell(ClusterState.Alone);
    }

    static string AddressOf(Address address) => Machine.AddressOf(address.Host ?? "", address.Port ?? 0);

    static ActorSelection Place(Member member)
        => Context.ActorSelection(new RootActorPath(member.Address) / "user" / Name);

    void SendReports()
    {
        var report = new MachineReport(_ports.Self());
        foreach (var member in _cluster.State.Members.Where(member => !member.Address.Equals(_cluster.SelfAddress)))
        {
            Place(member).Tell(report);
            // Akka.NET answers Identify in mailbox order, so the measured lag includes queueing.
            Place(member).Tell(new Identify(Now.Ticks));
            _lags.TryAdd(member.Address, new MachineLag());
            _lags[member.Address].OnAsked(Now);
        }
        Self.Tell(report);
    }

    void PublishState()
    {
        var state = _cluster.State;
        var members = state.Members.Where(static one => one.Status is MemberStatus.Up).ToList();
        foreach (var gone in _reports.Keys.Except(state.Members.Select(static one => AddressOf(one.Address))).ToList())
            _reports.Remove(gone);
        foreach (var gone in _lags.Keys.Except(state.Members.Select(static one => one.Address)).ToList())
            _lags.Remove(gone);
        // A machine that is not a member has no valid view of the others.
        _told = members.All(member => !member.Address.Equals(_cluster.SelfAddress))
            ? ClusterState.Alone
            : ClusterState.Of(_self, members.Select(member
                => new MachineState(Known(member), !state.Unreachable.Contains(member))
                {
                    Lag = _lags.GetValueOrDefault(member.Address)?.At(Now) ?? default,
                    Level = ChainLevel.AnnouncedBy(member.Roles),
                }));
        _ports.Tell(_told);
    }

    /// <summary>A member's last report, or a placeholder from the member list if it has sent none.</summary>
    Machine Known(Member member)
    {
        var address = AddressOf(member.Address);
        return _reports.GetValueOrDefault(address) ?? new Machine
        {
            Name = address,
            Host = member.Address.Host ?? "",
            Port = (ushort)(member.Address.Port ?? 0),
            Roles = Enum.GetValues<MachineRoles>().Where(role => member.HasRole(MachineSystem.RoleOf(role)))
                .Aggregate(MachineRoles.None, static (all, one) => all | one),
        };
    }

    void TryFind(string name, Action<Member> found)
    {
        var address = _told.Machines.FirstOrDefault(one => one.Machine.Name == name)?.Machine.Address;
        if (_cluster.State.Members.FirstOrDefault(member => AddressOf(member.Address) == address
            || (address is null && Known(member).Name == name)) is { } member)
            found(member);
    }

    sealed class ReportTick
    {
        public static readonly ReportTick Instance = new();
    }
}

/// <summary>Asks the named machine to shut down gracefully.</summary>
sealed record AskToLeave(string Machine);

/// <summary>Downs the named machine, whether or not it is reachable.</summary>
sealed record Drop(string Machine);
